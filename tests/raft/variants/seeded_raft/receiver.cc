// Part of Raftlab, under the MIT License (see LICENSE).

#include "receiver.h"

#include <algorithm>

#include "campaign.h"

namespace raft {

template <class Args, class Function>
void Receiver::Handle(labrpc::Service& service, std::string_view method, Function function) {
  service.Handle<Args>(method, [this, function](const Args& args) {
    sim::MutexLock lock(&node_.mutex);
    const auto reply = std::invoke(function, this, args);
    node_.Drive();
    node_.disk.AwaitAll();
    return reply;
  });
}

Receiver::Receiver(Node& node) : node_(node), state_(node.state) {
  labrpc::Service service("Raft");
  Handle<PreVoteArgs>(service, "PreVote", &Receiver::PreVote);
  Handle<PreVoteArgs>(service, "Poll", &Receiver::PreVote);
  Handle<SurveyArgs>(service, "Survey", [this](Receiver*, const SurveyArgs& args) {
    return PreVote(
        {.next_term = args.round, .last_log_index = args.length, .last_log_term = args.age});
  });
  Handle<RequestVoteArgs>(service, "RequestVote", [this](Receiver*, const RequestVoteArgs& args) {
    if (args.pre_vote) {
      const PreVoteReply reply = PreVote({.next_term = args.term,
                                          .last_log_index = args.last_log_index,
                                          .last_log_term = args.last_log_term});
      return RequestVoteReply{.term = reply.term, .vote_granted = reply.would_vote};
    }
    const bool ignores = HearsLeader() && node_.design.loyal.Make();
    return ignores ? RequestVoteReply{.term = state_.term} : Vote(args);
  });
  Handle<RequestVoteArgs>(service, "RequestVoteNow", &Receiver::Vote);
  Handle<AppendEntriesArgs>(service, "AppendEntries", &Receiver::AppendEntries);
  Handle<TimeoutNowArgs>(service, "TimeoutNow", &Receiver::TimeoutNow);
  service.Handle("InstallSnapshot", this, &Receiver::InstallSnapshot);
  labrpc::Serve(service);
}

bool Receiver::HearsLeader() const {
  return node_.leader() != nullptr ||
         sim::Now() - node_.leader_heard < node_.design.shortest_timeout;
}

bool Receiver::Follow(int64_t term) {
  node_.SeeTerm(term);
  if (term < state_.term) return false;
  node_.Begin(nullptr);
  node_.ResetTimer();
  node_.leader_heard = sim::Now();
  return true;
}

PreVoteReply Receiver::PreVote(const PreVoteArgs& args) const {
  const Position end{.term = args.last_log_term, .index = args.last_log_index};
  const bool keeps_leader = HearsLeader() && !node_.design.pre_votes_by_log_alone.Make();
  const bool may_win = args.next_term > state_.term && end >= state_.journal.end();
  return {.term = state_.term, .would_vote = may_win && !keeps_leader};
}

RequestVoteReply Receiver::Vote(const RequestVoteArgs& args) {
  node_.SeeTerm(args.term);
  const Position end{.term = args.last_log_term, .index = args.last_log_index};
  const bool is_free = state_.vote == -1 || state_.vote == args.candidate_id;
  if (args.term < state_.term || !is_free || end < state_.journal.end())
    return {.term = state_.term};
  sim::Log(sim::Topic::kVote, "term=%d granted to n%d", args.term, args.candidate_id);
  node_.Begin(nullptr);
  if (std::exchange(state_.vote, args.candidate_id) == -1) node_.disk.NoteBallotChange();
  node_.ResetTimer();
  return {.term = state_.term, .vote_granted = true};
}

AppendEntriesReply Receiver::AppendEntries(const AppendEntriesArgs& args) {
  if (!Follow(args.term)) return {.term = state_.term};
  if (!state_.journal.Agrees({.term = args.prev_log_term, .index = args.prev_log_index})) {
    const bool is_early = args.prev_log_index > state_.journal.end().index && !args.entries.empty();
    if (is_early && node_.design.keeps_early_requests.Make()) early_[args.prev_log_index] = args;
    return Refusal(args.prev_log_index);
  }
  Merge(args);
  const int64_t checked = args.prev_log_index + std::ssize(args.entries);
  state_.commit = std::max(state_.commit, std::min(args.leader_commit, checked));
  MergeEarlyRequests();
  return {.term = state_.term, .success = true};
}

AppendEntriesReply Receiver::Refusal(int64_t index) const {
  const Journal& journal = state_.journal;
  const Design::Backup backup = node_.design.backup.Make();
  if (index > journal.end().index)
    return {.term = state_.term, .try_index = journal.end().index + 1};
  if (backup == Design::Backup::kCommitIndex)
    return {.term = state_.term, .try_index = state_.commit + 1};
  const int64_t term = journal.PositionAt(index).term;
  return {.term = state_.term,
          .try_index = journal.FirstIndexFrom(term),
          .try_term = backup == Design::Backup::kEndOfCommonTerm ? term : 0};
}

void Receiver::Merge(const AppendEntriesArgs& args) {
  Journal& journal = state_.journal;
  int64_t index = args.prev_log_index;
  for (const LogEntry& entry : args.entries) {
    if (journal.Agrees({.term = entry.term, .index = ++index})) continue;
    journal.RemoveFrom(index);
    journal.Append(entry);
    node_.disk.NoteLogChange();
  }
}

void Receiver::MergeEarlyRequests() {
  while (!early_.empty() && early_.begin()->first <= state_.journal.end().index) {
    const AppendEntriesArgs args = std::move(early_.extract(early_.begin()).mapped());
    const Position previous{.term = args.prev_log_term, .index = args.prev_log_index};
    if (args.term == state_.term && state_.journal.Agrees(previous)) Merge(args);
  }
}

InstallSnapshotReply Receiver::InstallSnapshot(const InstallSnapshotArgs& args) {
  sim::MutexLock lock(&node_.mutex);
  if (Follow(args.term)) Install(args);
  const bool is_early = node_.design.answers_snapshot_early.Make();
  const InstallSnapshotReply reply{.term = state_.term, .is_saved = !is_early};
  if (is_early) {
    sim::Go("installer", [this] {
      sim::MutexLock later_lock(&node_.mutex);
      node_.Drive();
    });
    node_.disk.AwaitBallot();
  } else {
    node_.Drive();
    node_.disk.AwaitAll();
  }
  return reply;
}

void Receiver::Install(const InstallSnapshotArgs& args) {
  const Position base{.term = args.last_included_term, .index = args.last_included_index};
  if (base.index <= state_.commit) return;
  state_.commit = base.index;
  if (node_.design.commits_covered_snapshot.Make() && state_.journal.Agrees(base)) return;
  sim::Log(sim::Topic::kSnap, "installed %d/%d", base.term, base.index);
  state_.journal.Rebase(base, args.data, node_.design.old_entries.Make());
  node_.disk.NoteLogChange();
}

TimeoutNowReply Receiver::TimeoutNow(const TimeoutNowArgs& args) {
  node_.SeeTerm(args.term);
  if (args.term == state_.term) Campaign::Begin(node_, Campaign::Kind::kElectionNow);
  return {.term = state_.term};
}

}  // namespace raft
