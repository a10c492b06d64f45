// Part of Raftlab, under the MIT License (see LICENSE).
//
// One Raft server. Sections and figures refer to "In Search of an Understandable Consensus
// Algorithm (Extended Version)", Ongaro and Ousterhout, 2014.

#ifndef RAFTLAB_RAFT_RAFT_H_
#define RAFTLAB_RAFT_RAFT_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "messages.h"
#include "raft/apply.h"
#include "raft/members.h"
#include "raft/options.h"
#include "raft/persister.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace raft {

// The replicated log: a compacted prefix, the entries after it, and the members in both.

class RaftLog {
 public:
  int64_t base() const { return base_; }  // the last index of the snapshot
  int64_t last() const { return base_ + std::ssize(entries_); }
  int64_t last_term() const { return TermAt(last()); }
  const std::vector<LogEntry>& entries() const { return entries_; }

  const LogEntry& At(int64_t index) const {
    SIM_REQUIRE(index > base_ && index <= last(), "the log does not hold this entry");
    return entries_[index - base_ - 1];
  }
  int64_t TermAt(int64_t index) const { return index == base_ ? base_term_ : At(index).term; }
  bool Matches(int64_t index, int64_t term) const {
    return index >= base_ && index <= last() && TermAt(index) == term;
  }
  bool IsNoNewerThan(int64_t index, int64_t term) const {
    return std::pair(last_term(), last()) <= std::pair(term, index);
  }
  // The last index up to `index` whose term is at most `term`, or unknown (findConflictByTerm).
  int64_t LastWithTermAtMost(int64_t index, int64_t term) const {
    index = std::min(index, last());
    while (index >= base_ && index > 0 && TermAt(index) > term) --index;
    return index;
  }
  std::vector<LogEntry> Slice(int64_t from, int64_t most) const {
    const auto begin = entries_.begin() + (from - base_ - 1);
    return {begin, begin + std::min(most, last() - from + 1)};
  }

  const Members& members() const { return members_.rbegin()->second; }
  int64_t members_index() const { return members_.rbegin()->first; }
  const Members& MembersAt(int64_t index) const {
    return std::prev(members_.upper_bound(index))->second;
  }

  void Append(LogEntry entry) {
    if (auto members = MembersIn(entry.command)) members_[last() + 1] = *std::move(members);
    entries_.push_back(std::move(entry));
  }
  void TruncateFrom(int64_t index) {
    entries_.resize(index - base_ - 1);
    members_.erase(members_.lower_bound(index), members_.end());
  }
  void CompactThrough(int64_t index) {
    members_[index] = Members(MembersAt(index));
    members_.erase(members_.begin(), members_.find(index));
    base_term_ = TermAt(index);
    entries_.erase(entries_.begin(), entries_.begin() + (index - base_));
    entries_.shrink_to_fit();
    base_ = index;
  }
  void Reset(int64_t index, int64_t term, Members members) {
    base_ = index;
    base_term_ = term;
    entries_ = {};
    members_ = {{index, std::move(members)}};
  }

 private:
  int64_t base_ = 0;
  int64_t base_term_ = 0;
  std::vector<LogEntry> entries_;
  std::map<int64_t, Members> members_;  // by index; the first one is at base_
};

// A leader's knowledge of one follower, after etcd's tracker.Progress.

struct Progress {
  enum class State {
    kProbe,      // one request at a time, until the logs are known to match
    kReplicate,  // many requests at a time; `next` moves when they leave
    kSnapshot,   // a snapshot is on its way
  };

  void Become(State new_state, int64_t new_next) {
    state = new_state;
    next = std::max(new_next, match + 1);
    paused = false;
    inflight.clear();
    ++epoch;
  }

  State state = State::kProbe;
  int64_t match = 0;
  int64_t match_term = 0;  // of the entry at `match`, which the leader may have compacted
  int64_t next = 1;
  int64_t epoch = 0;             // counts the changes of state: older failures mean nothing
  bool paused = false;           // a probe or a snapshot is on its way
  int64_t sent_tick = 0;         // when entries or a snapshot last left
  int64_t sent_commit = 0;       // the highest commit index that the follower was told
  std::deque<int64_t> inflight;  // the last index of each open request
  int64_t heard_tick = -1;       // of the last reply
  int64_t acked_round = 0;       // the newest round of reads that the follower has confirmed
};

// Raft as a state machine without fibers, clocks or I/O, after etcd's RawNode. Its owner feeds it
// ticks, requests and replies, and then carries out the Ready that has collected their effects.

// The leader's notes on a request, until its reply comes.
struct Sent {
  int64_t term = 0;
  int64_t epoch = 0;
  int64_t round = 0;
  int64_t prev = 0;
  int64_t last = 0;
  int64_t last_term = 0;
  bool heartbeat = false;
};

struct Message {
  int to = -1;
  std::variant<PreVoteArgs, RequestVoteArgs, AppendEntriesArgs, InstallSnapshotArgs, TimeoutNowArgs>
      args;
  Sent sent = {};
  bool urgent = false;  // RequestVoteNow
};

struct Ready {
  std::vector<Message> early;  // may leave while the disk writes (dissertation, 10.2.1)
  std::optional<std::string> state;
  std::optional<std::string> snapshot;
  std::vector<Message> held;  // leave after the save
  std::vector<ApplyMsg> apply;
};

class Core {
 public:
  Core(int servers, int me, const Options& options, const std::string& state,
       const std::string& snapshot);

  int64_t term() const { return term_; }
  bool is_leader() const { return role_ == Role::kLeader; }
  bool takes_commands() const { return is_leader() && successor_ < 0; }

  void Tick();
  bool HasReady() const;
  Ready TakeReady();
  // The last Ready is on the disk.
  void Advance();

  // Each returns the index of the new entry, or 0.
  int64_t Propose(std::string command);
  int64_t ProposeChange(Change change, int server);
  int64_t ProposeVoters(const std::set<int>& voters);
  bool Transfer(int successor);
  bool Read(std::string id);
  void Compact(int64_t index, std::string snapshot);

  PreVoteReply OnPreVote(const PreVoteArgs& args);
  RequestVoteReply OnVote(const RequestVoteArgs& args, bool urgent);
  AppendEntriesReply OnAppend(const AppendEntriesArgs& args);
  InstallSnapshotReply OnSnapshot(const InstallSnapshotArgs& args);
  TimeoutNowReply OnTimeoutNow(const TimeoutNowArgs& args);

  void OnPreVoteReply(int from, const Sent& sent, const PreVoteReply& reply);
  void OnVoteReply(int from, const Sent& sent, const RequestVoteReply& reply);
  void OnAppendReply(int from, const Sent& sent, const AppendEntriesReply& reply);
  void OnSnapshotReply(int from, const Sent& sent, const InstallSnapshotReply& reply);
  void OnUnreachable(int from, const Sent& sent);
  // Adopts a newer term.
  void SeeTerm(int64_t term);

 private:
  enum class Role { kFollower, kPreCandidate, kCandidate, kLeader };
  struct PendingRead {
    std::string id;
    int64_t round = 0;
  };

  void ResetTimer();
  void BecomeFollower();
  bool HearLeader(int64_t term);
  bool IsLoyal() const;
  bool MayCampaign() const;
  void PreCampaign();
  void Campaign(bool urgent);
  void CountVote(int from);
  void BecomeLeader();
  void TickLeader();

  // The highest value that a majority of the voters has reached; in a joint phase, both majorities.
  template <class ValueOf>
  int64_t QuorumValue(ValueOf value_of) const;
  std::set<int> OtherVoters() const;
  void TrackMembers();
  bool MayChange() const;
  bool HasCaughtUp(int learner) const;

  int64_t Append(LogEntry entry);
  Progress* Heard(int from, const Sent& sent, int64_t reply_term);
  void Acknowledge(int from, Progress& progress, const Sent& sent);
  void MaybeCommit();
  void MaybeHandOver();
  void Flush();
  void SendEntries(int to, Progress& progress);
  void SendAppend(int to, Progress& progress, int64_t prev, int64_t prev_term,
                  std::vector<LogEntry> entries, bool heartbeat);

  const int me_;
  const Options options_;

  int64_t term_ = 0;
  int vote_ = -1;
  RaftLog log_;
  std::string snapshot_;

  Role role_ = Role::kFollower;
  int64_t commit_ = 0;
  int64_t delivered_ = 0;
  int64_t now_ = 0;  // in ticks, as all times here
  int64_t election_at_ = 0;
  int64_t loyal_until_ = 0;
  int64_t campaign_ = 0;  // counts pre-votes and elections
  std::set<int> votes_;

  // On a leader.
  std::map<int, Progress> progress_;
  int64_t stable_ = 0;  // the last index on this server's disk
  int64_t elected_at_ = 0;
  int64_t heartbeat_at_ = 0;
  bool heartbeat_due_ = false;
  int successor_ = -1;
  int64_t transfer_until_ = 0;
  int64_t round_ = 0;
  std::deque<PendingRead> reads_;

  bool state_dirty_ = false;
  bool snapshot_dirty_ = false;
  bool flush_due_ = false;
  Ready ready_;
};

class Raft {
 public:
  // The result of Start().
  struct StartResult {
    bool is_leader = false;  // if false, the command was ignored
    int64_t index = 0;       // where the command will appear if it is ever committed
    int64_t term = 0;        // the current term
  };
  // The result of GetState().
  struct State {
    int64_t term = 0;
    bool is_leader = false;
  };

  // Creates server `me` of `peers.size()`. `peers[i]` is the connection to server i, and
  // `peers[me]` is not needed. The server resumes from the persister's state and starts its own
  // fibers. The constructor must return at once. Both pointers outlive the server.
  Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
       ApplyChannel* apply_channel, const Options& options = {});
  Raft(const Raft&) = delete;
  Raft& operator=(const Raft&) = delete;

  // --- For the service above. Each method may be called at any time and returns at once. ---

  // If this server is the leader, begins to replicate the command. If the leader crashes or loses
  // an election, the command may get lost. Committed commands appear in the apply channel.
  StartResult Start(std::string command);

  // The current term, and whether this server believes that it is the leader.
  State GetState();

  // Compacts the log through `index` (section 7). `snapshot` is the service's state after the entry
  // at `index`, which the service has received. Older snapshots are ignored.
  void Snapshot(int64_t index, std::string snapshot);

  // 2E: if this server is the leader, begins to hand its leadership to `successor`. Returns false
  // if this is not possible. Start() refuses commands until `successor` leads, or until an election
  // timeout has passed in vain.
  bool TransferLeadership(int successor);

  // 2F: if this server is the leader, begins to change the cluster by one server. The change is an
  // entry in the log, at the returned index. The index is 0 if the change makes no sense, or if it
  // is too early for it.
  StartResult ChangeMembers(Change change, int server);

  // 2G: if this server is the leader, begins to replace all voters by these at once. Each of them is
  // a voter already, or a learner that has caught up. Returns what ChangeMembers() returns.
  StartResult ReplaceVoters(const std::set<int>& voters);

  // 2H: if this server is the leader, begins a read and returns true. The answer appears in the
  // apply channel, as kRead with this id. If the server stops leading, there may be no answer.
  bool StartRead(std::string id);

  // --- The RPCs of Figure 2 and Figure 13, on the side of the receiver. ---

  RequestVoteReply RequestVote(const RequestVoteArgs& args);
  AppendEntriesReply AppendEntries(const AppendEntriesArgs& args);
  InstallSnapshotReply InstallSnapshot(const InstallSnapshotArgs& args);

  // --- The RPCs of 2E, on the side of the receiver. ---

  PreVoteReply PreVote(const PreVoteArgs& args);
  RequestVoteReply RequestVoteNow(const RequestVoteArgs& args);
  TimeoutNowReply TimeoutNow(const TimeoutNowArgs& args);

 private:
  // Only the loop's fiber touches `core_`. All other fibers post events to it, so there is no mutex.
  using Event = std::function<void()>;
  enum class Release { kAtOnce, kWhenSaved };

  void RunLoop();
  void RunTicker();
  void RunApplier();
  // Carries out one Ready: early messages, one save, held messages and replies, committed entries.
  void HandleReady();
  // Runs `step` on the loop, and waits for its result.
  template <class Step>
  auto Ask(Release release, Step step);
  void Transmit(Message message);
  // Calls a peer on a new fiber. `done` runs on the loop, with the reply or without.
  template <class Reply, class Args, class Done>
  void CallPeer(int peer, const char* method, Args args, Done done);

  const std::vector<labrpc::ClientEnd> peers_;
  Persister* const persister_;
  ApplyChannel* const apply_channel_;

  Core core_;
  sim::Channel<Event> inbox_{1 << 30};
  sim::Channel<ApplyMsg> to_apply_{1 << 30};
  std::vector<Event> held_replies_;
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_RAFT_H_
