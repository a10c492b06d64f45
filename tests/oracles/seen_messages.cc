// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/seen_messages.h"

#include <functional>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "tests/oracles/added_fields.h"
#include "tests/oracles/rules.h"

namespace tests {

// The names are those of raft/messages.h: labgob decodes unchanged structs on its fast path.
namespace seen {
struct LogEntry {
  int64_t term = 0;
  std::string command;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command))
struct RequestVoteArgs {
  int64_t term = 0;
  int candidate_id = -1;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(RequestVoteArgs, (), (term, candidate_id, last_log_index, last_log_term))
struct RequestVoteReply {
  int64_t term = 0;
  bool vote_granted = false;
};
BOOST_DESCRIBE_STRUCT(RequestVoteReply, (), (term, vote_granted))
struct AppendEntriesArgs {
  int64_t term = 0;
  int leader_id = -1;
  int64_t prev_log_index = 0;
  int64_t prev_log_term = 0;
  std::vector<LogEntry> entries;
  int64_t leader_commit = 0;
};
BOOST_DESCRIBE_STRUCT(AppendEntriesArgs, (),
                      (term, leader_id, prev_log_index, prev_log_term, entries, leader_commit))
struct AppendEntriesReply {
  int64_t term = 0;
  bool success = false;
};
BOOST_DESCRIBE_STRUCT(AppendEntriesReply, (), (term, success))
struct InstallSnapshotArgs {
  int64_t term = 0;
  int64_t last_included_index = 0;
  int64_t last_included_term = 0;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotArgs, (), (term, last_included_index, last_included_term))
// The complete struct, with the data that no oracle reads.
struct WholeSnapshotArgs {
  int64_t term = 0;
  int leader_id = -1;
  int64_t last_included_index = 0;
  int64_t last_included_term = 0;
  std::string data;
};
BOOST_DESCRIBE_STRUCT(WholeSnapshotArgs, (),
                      (term, leader_id, last_included_index, last_included_term, data))
struct InstallSnapshotReply {
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotReply, (), (term))
struct PreVoteArgs {
  int64_t next_term = 0;
  int candidate_id = -1;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(PreVoteArgs, (), (next_term, candidate_id, last_log_index, last_log_term))
struct PreVoteReply {
  int64_t term = 0;
  bool would_vote = false;
};
BOOST_DESCRIBE_STRUCT(PreVoteReply, (), (term, would_vote))
struct TimeoutNowArgs {
  int64_t term = 0;
  int leader_id = -1;
};
BOOST_DESCRIBE_STRUCT(TimeoutNowArgs, (), (term, leader_id))
struct TimeoutNowReply {
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(TimeoutNowReply, (), (term))
}  // namespace seen

namespace {

std::string Abridged(const std::string& command) {
  std::string text = "\"";
  command.size() <= 13 ? text.append(command) : text.append(command, 0, 10).append("...");
  text += '"';
  return text;
}

}  // namespace

Moment MomentNow(sim::World& world, uint64_t event) {
  return {event, world.now(), world.trace().last_line()};
}

namespace {

sim::Failure ContradictionOf(const sim::Rule& rule, const std::vector<Moment>& earlier,
                             std::string message, sim::Explanation explanation) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.explanation.Advise(CaveatOnAddedField(rule));
  for (const Moment& moment : earlier) failure.lines.push_back(moment.line);
  failure.lines.push_back(MomentNow(sim::World::Current(), 0).line);
  return failure;
}

}  // namespace

void FailForMessage(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                    sim::Explanation explanation) {
  FailWithHint(rule, earlier, std::move(message), std::move(explanation), /*hint=*/"");
}

void FailWithHint(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                  sim::Explanation explanation, std::string_view hint) {
  if (sim::World::Current().options().variation.only_symptoms) throw SilentFailure();
  if (sim::Excuse(rule, explanation.After(message))) return;
  sim::Failure failure = ContradictionOf(rule, earlier, std::move(message), std::move(explanation));
  failure.diagnosis.step = hint;
  sim::Fail(std::move(failure));
}

void ReportBreach(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                  sim::Explanation explanation, int64_t index) {
  if (!sim::Excuse(rule, explanation.After(message)))
    FailSafety(rule, earlier, std::move(message), std::move(explanation), index);
}

void FailSafety(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                sim::Explanation explanation, int64_t index) {
  sim::Failure failure = ContradictionOf(rule, earlier, std::move(message), std::move(explanation));
  failure.index = index;
  sim::Fail(std::move(failure));
}

int64_t SeenAppend::TermOf(int64_t index) const {
  return index == prev_log_index ? prev_log_term
                                 : entries[static_cast<size_t>(index - prev_log_index - 1)].term;
}

template <class Message, class Whole>
Message MessageReader::Read(Kind& kind, std::string_view bytes) {
  // All values of a type begin with the same description, so it is checked only once.
  if (kind.description.empty() || !bytes.starts_with(kind.description)) {
    const auto changes = labgob::CompareFields<Whole>(bytes);
    if (changes.ok() && !changes->missing.empty()) {
      sim::Fail(
          raft_rules::kMessageFields,
          absl::StrFormat("%s has no field %s", kind.name, absl::StrJoin(changes->missing, ", ")),
          {.advice = "Keep the field names and types of raft/messages.h (Figures 2 and 13): the "
                     "tests use them to check the rules."});
    }
    if (changes.ok() && !changes->added.empty() && !kind.may_have_more) {
      for (const std::string& field : changes->added) NoteAddedField(kind.name, field);
      const std::string added = absl::StrJoin(changes->added, ", ");
      const std::string text = absl::StrFormat(
          "%s has a field that the paper does not have, %s; each such message still counts as a "
          "standard Raft message, unless it is marked as a pre-vote",
          kind.name, added);
      world_.Remark({.kind = sim::Warning::Kind::kExtraField,
                     .text = text,
                     .subject = absl::StrFormat("%s: %s", kind.name, added)});
    }
    if (changes.ok()) kind.description = changes->description;
  }
  absl::StatusOr<Message> message = labgob::Decode<Message>(bytes);
  if (message.ok()) return *std::move(message);
  sim::Fail(raft_rules::kMessageFields,
            absl::StrFormat("%s cannot be read: %s", kind.name, message.status().message()),
            {.advice = "Keep the field types of raft/messages.h."});
}

SeenVote MessageReader::Vote(std::string_view args) {
  const auto vote = Read<seen::RequestVoteArgs>(vote_args_, args);
  return {vote.term, vote.last_log_index, vote.last_log_term};
}

SeenReply MessageReader::VoteReply(std::string_view reply) {
  const auto vote = Read<seen::RequestVoteReply>(vote_reply_, reply);
  return {vote.term, vote.vote_granted};
}

std::shared_ptr<const SeenAppend> MessageReader::Append(std::string_view args) {
  if (last_append_ != nullptr && args == last_args_) return last_append_;
  const auto read = Read<seen::AppendEntriesArgs>(append_args_, args);
  auto append = std::make_shared<SeenAppend>();
  append->term = read.term;
  append->prev_log_index = read.prev_log_index;
  append->prev_log_term = read.prev_log_index == 0 ? 0 : read.prev_log_term;
  append->sent_prev_log_term = read.prev_log_term;
  append->leader_commit = read.leader_commit;
  append->entries.reserve(read.entries.size());
  for (const seen::LogEntry& sent : read.entries) {
    if (sent.term < 1) {
      sim::Fail(raft_rules::kMessageFields,
                absl::StrFormat("AppendEntriesArgs carries an entry of term %d", sent.term),
                {.citation = "An entry has the term in which a leader accepted it, and the first "
                             "election is for term 1 (Figure 2)."});
    }
    append->entries.push_back({.term = sent.term,
                               .command = std::hash<std::string>()(sent.command),
                               .shown = Abridged(sent.command)});
    if (std::optional<raft::Members> members = raft::MembersIn(sent.command)) {
      append->entries.back().shown = raft::ToString(*members);
      append->entries.back().members = std::make_shared<raft::Members>(*std::move(members));
    }
  }
  last_args_ = args;
  return last_append_ = std::move(append);
}

SeenReply MessageReader::AppendReply(std::string_view reply) {
  if (last_append_reply_.has_value() && reply == last_reply_) return *last_append_reply_;
  const auto append = Read<seen::AppendEntriesReply>(append_reply_, reply);
  last_reply_ = reply;
  return last_append_reply_.emplace(SeenReply{append.term, append.success});
}

SeenSnapshot MessageReader::Snapshot(std::string_view args) {
  const auto snapshot =
      Read<seen::InstallSnapshotArgs, seen::WholeSnapshotArgs>(snapshot_args_, args);
  return {snapshot.term, snapshot.last_included_index, snapshot.last_included_term};
}

std::optional<raft::Members> MessageReader::MembersInSnapshot(std::string_view args) {
  return raft::MembersIn(Read<seen::WholeSnapshotArgs>(snapshot_args_, args).data);
}

SeenReply MessageReader::SnapshotReply(std::string_view reply) {
  return {.term = Read<seen::InstallSnapshotReply>(snapshot_reply_, reply).term, .yes = false};
}

SeenVote MessageReader::PreVote(std::string_view args) {
  const auto question = Read<seen::PreVoteArgs>(pre_vote_args_, args);
  return {question.next_term, question.last_log_index, question.last_log_term};
}

SeenReply MessageReader::PreVoteReply(std::string_view reply) {
  const auto answer = Read<seen::PreVoteReply>(pre_vote_reply_, reply);
  return {answer.term, answer.would_vote};
}

int64_t MessageReader::TimeoutNow(std::string_view args) {
  return Read<seen::TimeoutNowArgs>(timeout_now_args_, args).term;
}

int64_t MessageReader::TimeoutNowReply(std::string_view reply) {
  return Read<seen::TimeoutNowReply>(timeout_now_reply_, reply).term;
}

int64_t MessageReader::TermOfReply(std::string_view method, std::string_view reply) {
  if (AsksForVote(method)) return VoteReply(reply).term;
  if (method == "Raft.AppendEntries") return AppendReply(reply).term;
  if (method == "Raft.InstallSnapshot") return SnapshotReply(reply).term;
  return 0;
}

void MessageReader::Other(const std::string& method) {
  const bool has_label = method.ends_with(']');
  if (!absl::StartsWith(method, "Raft.") || has_label) return;
  const std::string text = absl::StrFormat(
      "%s is not one of the paper's RPCs; the tests assume that it carries no information", method);
  world_.Remark({.kind = sim::Warning::Kind::kUnknownRpc, .text = text, .subject = method});
}

}  // namespace tests
