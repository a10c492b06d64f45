// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/apply_oracle.h"

#include <algorithm>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "raft/members.h"
#include "report/viewer/recording.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "tests/harness/plural.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"

namespace tests {

// The state of lab 2's service: the beginnings of all commands so far.
struct ServiceState {
  int64_t index = 0;
  std::vector<std::string> commands;
};
BOOST_DESCRIBE_STRUCT(ServiceState, (), (index, commands))

namespace {

using raft::ApplyMsg;
using sim::Fail;
using sim::NodeId;

sim::Diagnosis BlameKindOfSnapshot(NodeId node, const ApplyMsg& msg) {
  const char* const kind = msg.kind == ApplyMsg::Kind::kNoop ? "kNoop" : "kCommand";
  return {.seen = {absl::StrFormat("This ApplyMsg holds a snapshot, but its kind is %s.", kind)},
          .step = raft_guesses::kKindOfSnapshot.Text(),
          .servers = {node}};
}

std::string Shown(const ApplyMsg& msg) {
  if (const std::optional<raft::Members> members = raft::MembersIn(msg.data)) {
    return "the members " + raft::ToString(*members) +
           (msg.kind == ApplyMsg::Kind::kCommand ? " as a kCommand" : "");
  }
  if (msg.kind == ApplyMsg::Kind::kNoop) return "no command";
  if (!std::ranges::all_of(msg.data, absl::ascii_isprint)) {  // probably a later lab's command
    const absl::StatusOr<std::string> text = labgob::Describe(msg.data);
    return text.ok() ? *text : absl::StrFormat("%d bytes", msg.data.size());
  }
  if (msg.data.size() <= 40) return "\"" + msg.data + "\"";
  return absl::StrFormat("\"%s...\" (%d bytes)", msg.data.substr(0, 20), msg.data.size());
}

}  // namespace

void ApplyOracle::Booted(NodeId node, int64_t index) {
  servers_[node] = {.last = index};
  // A single server may lead a term again, if it has crashed before it has saved that term.
  std::erase_if(places_, [node](const auto& place) { return place.second.by == node; });
}

void ApplyOracle::Placed(NodeId node, int64_t index, int64_t term,
                         std::optional<std::string> command) {
  Place place{.by = node, .command = std::move(command)};
  if (index > last_committed()) {
    places_.insert_or_assign({index, term}, std::move(place));
  } else if (index > 0 && committed_[static_cast<size_t>(index - 1)].msg.term == term) {
    CheckPlace(committed_[static_cast<size_t>(index - 1)].msg, place);
  }
}

void ApplyOracle::CheckPlace(const ApplyMsg& msg, const Place& place) const {
  const bool is_change = !place.command.has_value();
  if (is_change ? msg.kind == ApplyMsg::Kind::kNoop : msg.data == place.command) return;
  sim::Failure failure = sim::FailureOf(
      raft_rules::kStartIndex,
      absl::StrFormat(
          "n%d returned index %d and term %d for %s", place.by, msg.index, msg.term,
          is_change ? "a membership change" : "Start() of " + Shown({.data = *place.command})),
      {.advice = absl::StrFormat("But the entry with this index and term was applied as %s.",
                                 Shown(msg))});
  failure.index = msg.index;
  failure.lines = {MomentNow(sim::World::Current(), 0).line};
  sim::Fail(std::move(failure));
}

bool ApplyOracle::Applied(NodeId node, const ApplyMsg& msg) {
  world_.trace().Record(world_.now(), node, sim::Topic::kAply,
                        {static_cast<int64_t>(msg.kind), msg.index, msg.term}, msg.data, [&msg] {
                          return msg.kind == ApplyMsg::Kind::kSnapshot
                                     ? absl::StrFormat("snapshot %d/%d", msg.term, msg.index)
                                     : absl::StrFormat("%d/%d %s", msg.term, msg.index, Shown(msg));
                        });
  if (viewer::Recording* recording = world_.recording()) {
    const char* const what =
        msg.kind == ApplyMsg::Kind::kSnapshot ? "the snapshot through" : "entry";
    recording->Changed(node, viewer::Change::kApplied,
                       absl::StrFormat("applies %s %d of term %d", what, msg.index, msg.term),
                       msg.index, msg.term);
  }
  const bool counts =
      msg.kind == ApplyMsg::Kind::kSnapshot ? AppliedSnapshot(node, msg) : AppliedEntry(node, msg);
  if (counts) NoteTerm(node, msg);
  return counts;
}

void ApplyOracle::NoteTerm(NodeId node, const ApplyMsg& msg) {
  const Committed& first = committed_[static_cast<size_t>(msg.index - 1)];
  if (msg.term == first.msg.term || !other_term_.empty()) return;
  other_term_ = absl::StrFormat(
      "n%d applied %s %d with term %d, and n%d applied that index with term %d", node,
      msg.kind == ApplyMsg::Kind::kSnapshot ? "a snapshot through index" : "index", msg.index,
      msg.term, first.first_by, first.msg.term);
}

void ApplyOracle::CheckTerms(int64_t index, int64_t term) const {
  const Committed& first = committed_[static_cast<size_t>(index - 1)];
  const std::string seen =
      first.msg.term == term
          ? other_term_
          : absl::StrFormat("n%d applied index %d with term %d, but Start() had returned term %d",
                            first.first_by, index, first.msg.term, term);
  if (seen.empty()) return;
  Fail(raft_rules::kApplyTerm, seen,
       {.advice = "ApplyMsg::term is the term of the entry at that index, not the current term "
                  "(raft/apply.h). Lab 3 needs it to recognize its entries."});
}

bool ApplyOracle::AppliedSnapshot(NodeId node, const ApplyMsg& msg) {
  Server& server = servers_[node];
  const bool is_repeat = msg.index == server.last;
  if (msg.index <= server.last) {
    sim::FailUnlessExcused(
        is_repeat ? raft_rules::kSnapshotRepeat : raft_rules::kSnapshotOrder,
        absl::StrFormat(
            "n%d delivered a snapshot through index %d to its service, which has already applied "
            "index %d: a snapshot must move the service forward (section 7)",
            node, msg.index, server.last));
    if (!is_repeat || msg.index == 0) return false;
  }
  server.may_begin_anywhere = false;
  if (msg.index > last_committed()) {
    ReportBreach(
        raft_rules::kSnapshotContent, {},
        absl::StrFormat("n%d delivered a snapshot through index %d, but no server has applied "
                        "beyond index %d: a snapshot covers only applied entries (section 7)",
                        node, msg.index, last_committed()));
    return false;
  }
  const std::optional<int64_t> index = own_service_ ? msg.index : SnapshotIndex(msg.data);
  if (index != msg.index) {
    ReportBreach(raft_rules::kSnapshotContent, {},
                 absl::StrFormat(
                     "n%d delivered a snapshot labelled with index %d, but its bytes are %s", node,
                     msg.index,
                     index ? absl::StrFormat("the snapshot through index %d", *index)
                           : absl::StrFormat("not a snapshot that any service created (%d bytes)",
                                             msg.data.size())));
    return false;
  }
  server.last = msg.index;
  return true;
}

bool ApplyOracle::AppliedEntry(NodeId node, const ApplyMsg& msg) {
  Server& server = servers_[node];
  const bool may_begin = std::exchange(server.may_begin_anywhere, false) && msg.index >= 1 &&
                         msg.index <= last_committed() + 1;
  if (msg.index != server.last + 1 && !may_begin) {
    sim::Failure failure = sim::FailureOf(
        raft_rules::kApplyOrder,
        absl::StrFormat("n%d applied index %d %s", node, msg.index,
                        server.last > 0 ? absl::StrFormat("after index %d", server.last)
                                        : "as its first entry since startup"),
        {.citation = "Entries are applied in log order, each exactly once (Figure 2, Rules for All "
                     "Servers, rule 1)."});
    if (SnapshotIndex(msg.data).has_value()) failure.diagnosis = BlameKindOfSnapshot(node, msg);
    sim::FailUnlessExcused(std::move(failure));
    return false;
  }
  server.last = msg.index;
  if (msg.index > last_committed()) {
    CheckGiven(node, msg);
    if (const auto place = places_.find({msg.index, msg.term}); place != places_.end()) {
      CheckPlace(msg, place->second);
    }
    places_.erase(places_.begin(), places_.lower_bound({msg.index + 1, 0}));
    committed_.push_back({msg, node, MomentNow(world_, 0)});
    return true;
  }
  const Committed& first = committed_[static_cast<size_t>(msg.index - 1)];
  if (first.msg.kind == msg.kind && first.msg.data == msg.data) return true;
  sim::Failure failure = sim::FailureOf(
      raft_rules::kSameEntry,
      absl::StrFormat("n%d applied %s (ApplyMsg::term %d) at index %d, where n%d applied %s "
                      "(ApplyMsg::term %d) at %.3f s",
                      node, Shown(msg), msg.term, msg.index, first.first_by, Shown(first.msg),
                      first.msg.term, Seconds(first.at)),
      {.citation = "State Machine Safety (Figure 3): if a server has applied a log entry at a "
                   "given index, no other server will ever apply a different one for it."});
  failure.index = msg.index;
  failure.lines = {first.at.line, MomentNow(world_, 0).line};
  if (SnapshotIndex(msg.data).has_value()) failure.diagnosis = BlameKindOfSnapshot(node, msg);
  sim::FailUnlessExcused(std::move(failure));
  return true;
}

// A log holds a command at most as often as Start() was called with it.
void ApplyOracle::CheckGiven(NodeId node, const ApplyMsg& msg) {
  if (msg.kind != ApplyMsg::Kind::kCommand || own_service_) return;
  const auto known = commands_.find(msg.data);
  if (known == commands_.end()) {
    const bool is_cut = std::ranges::any_of(
        commands_, [&msg](const auto& given) { return given.first.starts_with(msg.data + '\0'); });
    return ReportBreach(
        raft_rules::kGivenCommands, {},
        absl::StrFormat("n%d applied %s (ApplyMsg::term %d) at index %d as a command, but it was "
                        "never passed to Start()",
                        node, Shown(msg), msg.term, msg.index),
        {.advice = is_cut ? "The command was truncated at a zero byte. Is it used as a C string?"
                          : "Deliver an entry that Raft adds itself, such as a new leader's no-op, "
                            "as ApplyMsg::Kind::kNoop."});
  }
  Command& command = known->second;
  if (++command.committed <= command.given) return;
  ReportBreach(
      raft_rules::kGivenCommands, {},
      absl::StrFormat("n%d applied %s (ApplyMsg::term %d) at index %d: the log so far contains it "
                      "%s, but it was passed to Start() only %s",
                      node, Shown(msg), msg.term, msg.index, Times(command.committed),
                      Times(command.given)),
      {.citation = "A leader appends a command once (Figure 2, Rules for Leaders, rule 2)."});
}

std::optional<raft::Members> ApplyOracle::LatestMembers() const {
  for (auto entry = committed_.rbegin(); entry != committed_.rend(); ++entry) {
    if (entry->msg.kind != ApplyMsg::Kind::kNoop) continue;
    if (std::optional<raft::Members> members = raft::MembersIn(entry->msg.data)) return members;
  }
  return std::nullopt;
}

const ApplyMsg* ApplyOracle::At(NodeId node, int64_t index) const {
  if (index < 1 || index > last_applied(node)) return nullptr;
  return &committed_[static_cast<size_t>(index - 1)].msg;
}

int64_t ApplyOracle::IndexOf(std::string_view text) const {
  int64_t index = last_committed();
  while (index > 0 &&
         committed_[static_cast<size_t>(index - 1)].msg.data.find(text) == std::string::npos) {
    --index;
  }
  return index;
}

std::vector<std::string> ApplyOracle::EntriesWith(std::string_view text) const {
  std::vector<std::string> entries;
  for (const Committed& entry : committed_) {
    if (entry.msg.data.find(text) == std::string::npos) continue;
    // A short text also occurs in the names of the fields, and in other values.
    const auto fields = labgob::DescribeFields(entry.msg.data, 4 * entry.msg.data.size() + 1000);
    const auto has_text = [text](const labgob::DescribedField& it) {
      return std::ranges::count(it.strings, text) > 0;
    };
    if (!fields.empty() && std::ranges::none_of(fields, has_text)) continue;
    entries.push_back(absl::StrFormat("%d/%d", entry.msg.term, entry.msg.index));
  }
  return entries;
}

std::string ApplyOracle::SnapshotAt(int64_t index) const {
  constexpr size_t kKeptBytes = 200;
  ServiceState state{.index = index, .commands = {}};
  for (int64_t i = 0; i < index; ++i) {
    state.commands.push_back(committed_[static_cast<size_t>(i)].msg.data.substr(0, kKeptBytes));
  }
  return labgob::Encode(state);
}

std::optional<int64_t> ApplyOracle::SnapshotIndex(const std::string& bytes) const {
  const auto state = labgob::Decode<ServiceState>(bytes);
  if (!state.ok() || state->index < 1 || state->index > last_committed()) return std::nullopt;
  if (bytes != SnapshotAt(state->index)) return std::nullopt;
  return state->index;
}

}  // namespace tests
