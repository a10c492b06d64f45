// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/inspection.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "raft/apply.h"
#include "report/recorded_variables.h"
#include "report/text/layout.h"
#include "report/text/warning_key.h"
#include "report/viewer/recording.h"
#include "sim/world/world.h"
#include "tests/harness/plural.h"
#include "tests/kvraft/diagnosis/replicas.h"
#include "tests/kvraft/guesses.h"

namespace tests::service {
namespace {

using sim::ReportSection;
using sim::variables::Incident;
using sim::variables::Inspection;

// By their time. Each run is a process of its own.
std::map<Nanos, Inquiry>& Inquiries() {
  static auto* const inquiries = new std::map<Nanos, Inquiry>;
  return *inquiries;
}

// The outer container's own name keeps a command short. A small subscript, such as a shard's number, keeps its output short.
std::string NameForVar(std::string_view path) {
  const std::vector<std::string_view> subscripts = SubscriptsOf(path);
  path = path.substr(0, path.find('['));
  const std::string name(path.substr(path.rfind('.', path.rfind('.') - 1) + 1));
  const bool has_small_number = !subscripts.empty() && subscripts[0].size() <= 2 &&
                                subscripts[0].find_first_not_of("0123456789") == path.npos;
  return has_small_number ? absl::StrFormat("'%s[%s]'", name, subscripts[0]) : name;
}

// The picture and the suggested replays begin at the first marked write.
void PointAtFirstWrite(Inspection* result) {
  const auto mark = std::ranges::find_if(result->marks, &SelectedEvent::write);
  if (mark == result->marks.end()) return;
  const std::string_view path = mark->detail != nullptr ? mark->detail->path : mark->write->path;
  sim::VariableEvidence& evidence = result->evidence;
  evidence.node = mark->write->node;
  evidence.at_ns = mark->write->moment.step_at;
  evidence.options = absl::StrFormat("--var %s --node %d", NameForVar(path), evidence.node);
  // The machine's step takes a little time of its own.
  evidence.state_options = absl::StrFormat(
      "--state %.4f %s", static_cast<double>(evidence.at_ns) / 1e9 + 1e-4, evidence.options);
  result->culprit = FieldOf(path);
}

sim::variables::ServiceWords::Receipt ReceiptIn(std::string_view bytes) {
  const raft::ApplyMsg msg = labgob::Decode<raft::ApplyMsg>(bytes).value_or(raft::ApplyMsg());
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot)
    return {absl::StrCat("a snapshot through index ", msg.index), msg.data};
  return {absl::StrCat("entry ", msg.index), msg.data};
}

// What a restarted server lacks, its snapshot may have lacked already.
void AddSnapshotOfRestart(const sim::variables::Stream& stream, Inspection* result) {
  for (const SelectedEvent& mark : result->marks) {
    if (!mark.event->trigger.has_snapshot) continue;
    if (const auto save = LastNewSnapshot(stream, mark.event->node, mark.event->moment.at))
      return result->origins.push_back(*save);
  }
}

Inspection Inspect(const FieldHistory& history, const Incident& incident) {
  const Inquiry inquiry =
      incident.rule.empty() ? Inquiry() : Inquiries()[sim::World::Current().now()];
  const Finding difference = CompareReplicas(history, inquiry.until);
  const bool has_other_cause =
      inquiry.is_explained || incident.has_stopped || incident.rule.starts_with("raft.");
  // Once replicas differ, correct code produces wrong values, so any other finding would mislead.
  const bool is_cause = !difference.empty() && !has_other_cause;
  const Finding main = is_cause ? difference : inquiry.find ? inquiry.find(history) : Finding();

  Inspection result = {.marks = main.marks,
                       .is_conclusive = is_cause || main.is_explanation,
                       .words = {.groups = history.groups(), .receipt = ReceiptIn}};
  std::erase_if(result.words.groups,
                [](const auto& it) { return !it.second.starts_with("group"); });
  std::vector<ReportSection>& sections = result.evidence.sections;
  if (!main.facts.empty())
    sections.push_back({ReportSection::Kind::kFacts, sim::kFactsTitle, main.facts, /*pinned=*/{0}});
  if (!is_cause && !difference.empty())
    sections.push_back(
        {ReportSection::Kind::kSeparateMistake, "possibly a separate mistake", difference.facts});
  if (!main.hint.empty())
    sections.push_back(
        {ReportSection::Kind::kHint, sim::kGuessTitle, {sim::kGuessPrefix + main.hint}});
  PointAtFirstWrite(&result);
  return result;
}

}  // namespace

void InspectService(Groups groups) {
  // A test may use several clusters in a row, on the same machines.
  const int64_t first_line = sim::World::Current().trace().last_line();
  const auto inspect = [groups = std::move(groups), first_line](sim::variables::Stream stream,
                                                                const Incident& incident,
                                                                viewer::Recording*) {
    while (!stream.events.empty() && stream.events.front()->moment.line < first_line)
      stream.events = stream.events.subspan(1);
    Inspection result = Inspect(FieldHistory(stream, groups), incident);
    AddSnapshotOfRestart(stream, &result);
    return result;
  };
  sim::variables::SetServiceInspector(inspect, kReceiptReport);
  sim::AddGuesses(kvraft_guesses::kOfRules);
}

void Inquire(Inquiry inquiry) { Inquiries()[sim::World::Current().now()] = std::move(inquiry); }

Finding FindLargestContainer(const FieldHistory& history, NodeId server) {
  struct Size {
    size_t bytes = 0;
    size_t values = 0;
    const Change* newest = nullptr;
  };
  std::map<std::string, Size> sizes;
  for (const auto& [path, change] : history.StateAt(server, sim::kNever)) {
    if (change->text().empty()) continue;
    Size& size = sizes[FieldOf(path)];
    size.bytes += std::max(change->bytes().size(), sizeof(int64_t));
    ++size.values;
    if (size.newest == nullptr || change->at() > size.newest->at()) size.newest = change;
  }
  if (sizes.empty()) return {};
  const auto& [field, size] =
      *std::ranges::max_element(sizes, {}, [](const auto& it) { return it.second.bytes; });
  return {.facts = {absl::StrFormat("The largest field of n%d is %s, with %s.", server,
                                    ShortPath(field), Counted(size.values, "value"))},
          .marks = {size.newest->AsSelectedEvent()}};
}

}  // namespace tests::service
