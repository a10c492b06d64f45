// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/write_evidence.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/variable_hooks.h"
#include "sim/world/diagnoser.h"
#include "sim/world/excuses.h"
#include "sim/world/last_steps.h"
#include "sim/world/object_history.h"

namespace sim::variables {
namespace {

constexpr auto kWrites = ReportSection::Kind::kWrites;

// The rows that a screen of 35 has for this evidence.
constexpr size_t kRows = 12;
constexpr size_t kFewestRows = 5;

int64_t g_first_line = -1;

size_t RowsLeftBy(const VariableEvidence& evidence) {
  size_t used = 0;
  for (const ReportSection& section : evidence.sections) {
    if (section.kind == kWrites) used += 1 + section.lines.size();
  }
  return kRows - std::min(used, kRows);
}

std::vector<ReadField> FieldsReadBy(NodeId node, Recorder& recorder) {
  std::vector<ReadField> fields;
  for (const void* const address : LastReads()) {
    const Leaf leaf = recorder.LeafAt(node, address);
    if (!leaf.path.empty() && std::ranges::count(fields, leaf.path, &ReadField::path) == 0)
      fields.push_back({std::string(leaf.path), std::string(leaf.text)});
  }
  return fields;
}

void AddOrigins(const Write& last_turn, const std::vector<Step>& origins,
                VariableEvidence* evidence) {
  const auto is_last_step = [&last_turn](const Step& it) {
    return IsOfSameStep(*it.first, last_turn);
  };
  if (HandlesMessage({&last_turn}) && std::ranges::none_of(origins, is_last_step)) {
    evidence->sections.push_back(
        {kWrites, "the step that stopped", LinesOfStep({&last_turn}, /*in_full=*/origins.empty())});
  }
  if (origins.empty()) return;
  Lines lines;
  std::vector<std::string_view> paths;
  for (const Step& origin : origins) {
    std::ranges::move(LinesOfStep(origin, /*in_full=*/lines.empty()), std::back_inserter(lines));
    paths.push_back(origin.first->path);
  }
  evidence->sections.push_back({kWrites, "the last writes of the values that it was using", lines});
  evidence->options = TraceOptions(paths, last_turn.node);
}

bool AddHistory(std::span<const Write> writes, const Diagnosis& diagnosis,
                VariableEvidence* evidence) {
  const StateObject& object = diagnosis.object;
  if (object.subscript.empty()) return false;
  const Lines lines = HistoryOf(object, writes, diagnosis.until, RowsLeftBy(*evidence));
  if (lines.empty()) return false;
  evidence->sections.push_back(
      {kWrites, absl::StrCat("the history of ", object.kind, " ", object.subscript), lines});
  return true;
}

// Unless one machine is caught in the act, the mistake may be on either side of a conversation.
std::vector<NodeId> MachinesOf(const Incident& incident, std::span<const Write> writes) {
  std::vector<NodeId> nodes = incident.diagnosis.servers;
  if (nodes.empty() && incident.accused != kJudge) nodes = {incident.accused};
  const bool is_about_one = incident.verdict == Verdict::kSafety ||
                            (!nodes.empty() && nodes.front() == NodeInStep::node());
  nodes.resize(std::min<size_t>(nodes.size(), is_about_one ? 1 : 2));
  if (!nodes.empty()) return nodes;
  for (const Write& write : writes) {
    if (std::ranges::count(nodes, write.node) == 0) nodes.push_back(write.node);
  }
  return nodes;
}

void AddLastSteps(std::span<const Write> writes, const Incident& incident,
                  const std::vector<Step>& origins, VariableEvidence* evidence) {
  const bool is_about_time =
      incident.verdict == Verdict::kLiveness || incident.verdict == Verdict::kBudget;
  StepsWanted wanted = {.nodes = MachinesOf(incident, writes),
                        .until = incident.diagnosis.until,
                        .with_timers = is_about_time,
                        .rows = RowsLeftBy(*evidence)};
  std::string title = "the last distinct steps";
  if (const Slip* const slip = FirstSlipOfSafety(); slip != nullptr && slip->server != kJudge) {
    wanted = {.nodes = {slip->server}, .until = slip->at, .rows = wanted.rows};
    title += " before " + slip->rule.id + " was violated";
  }
  for (const Step& origin : origins) wanted.shown_elsewhere.insert(origin.first->place);
  const Lines lines = LastDistinctSteps(writes, wanted);
  if (!lines.empty()) evidence->sections.push_back({kWrites, title + ", latest first", lines});
}

}  // namespace

std::string AddEvidenceOfWrites(Recorder& recorder, const Incident& incident,
                                VariableEvidence* evidence) {
  std::span<const Write> writes = recorder.Writes();
  while (!writes.empty() && writes.front().moment.line < g_first_line) writes = writes.subspan(1);
  std::vector<Step> origins;
  const bool has_crashed =
      incident.verdict == Verdict::kCrash || incident.verdict == Verdict::kContract;
  if (incident.has_stopped && has_crashed && recorder.LastTurn().node == incident.accused) {
    origins = FindOrigins(incident.accused, FieldsReadBy(incident.accused, recorder),
                          incident.bad_index, writes);
    AddOrigins(recorder.LastTurn(), origins, evidence);
  }
  if (RowsLeftBy(*evidence) >= kFewestRows && !AddHistory(writes, incident.diagnosis, evidence))
    AddLastSteps(writes, incident, origins, evidence);
  return origins.size() == 1 ? std::string(origins.front().first->place) : "";
}

void ForgetEarlierWrites(int64_t line) { g_first_line = line; }

Lines WriteLines(const Write& write, const std::string& what) {
  return {absl::StrFormat("n%d at %.3f s, %s: %s", write.node,
                          static_cast<double>(write.moment.at) / 1e9, write.cause, what),
          absl::StrFormat("  %s", write.place)};
}

std::string TraceOptions(const std::vector<std::string_view>& paths, NodeId node) {
  std::vector<std::string> names;
  for (const std::string_view path : paths) {
    if (std::ranges::count(names, path) == 0) names.emplace_back(path);
  }
  return names.empty() ? ""
                       : absl::StrFormat("--var %s --node %d", absl::StrJoin(names, ","), node);
}

}  // namespace sim::variables
