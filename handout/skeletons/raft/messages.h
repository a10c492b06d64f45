// Part of Raftlab, under the MIT License (see LICENSE).
//
// The RPCs between servers, from Figure 2. Figures, sections and names are those of
// "In Search of an Understandable Consensus Algorithm (Extended Version)" by Ongaro and Ousterhout.
//
// The tests read these messages, so keep the name and the type of every field below. If one of them
// is missing, no test passes. You may add other fields and RPCs. They change no rule, and the
// grading report lists them. A struct's description must list every field, or the code does not
// compile.

#ifndef RAFTLAB_RAFT_MESSAGES_H_
#define RAFTLAB_RAFT_MESSAGES_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace raft {

struct LogEntry {
  int64_t term = 0;
  std::string command;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command))

// Figure 2, RequestVote RPC.
struct RequestVoteArgs {
  int64_t term = 0;  // the candidate's
  int candidate_id = -1;
  int64_t last_log_index = 0;  // of the candidate's last entry
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(RequestVoteArgs, (), (term, candidate_id, last_log_index, last_log_term))

struct RequestVoteReply {
  int64_t term = 0;  // the voter's current term, for the candidate to update itself
  bool vote_granted = false;
};
BOOST_DESCRIBE_STRUCT(RequestVoteReply, (), (term, vote_granted))

// Figure 2, AppendEntries RPC. A heartbeat has no `entries`.
struct AppendEntriesArgs {
  int64_t term = 0;  // the leader's
  int leader_id = -1;
  int64_t prev_log_index = 0;  // of the entry right before `entries`
  int64_t prev_log_term = 0;
  std::vector<LogEntry> entries;
  int64_t leader_commit = 0;  // the leader's commit index
};
BOOST_DESCRIBE_STRUCT(AppendEntriesArgs, (),
                      (term, leader_id, prev_log_index, prev_log_term, entries, leader_commit))

struct AppendEntriesReply {
  int64_t term = 0;  // the follower's current term, for the leader to update itself
  bool success = false;
};
BOOST_DESCRIBE_STRUCT(AppendEntriesReply, (), (term, success))

// ---- [2D] Snapshots. ----

// Figure 13, InstallSnapshot RPC. Unlike in the paper, one message holds the whole snapshot, so
// there is no offset and no done.
struct InstallSnapshotArgs {
  int64_t term = 0;  // the leader's
  int leader_id = -1;
  int64_t last_included_index = 0;  // the snapshot replaces the log through this index
  int64_t last_included_term = 0;
  std::string data;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotArgs, (),
                      (term, leader_id, last_included_index, last_included_term, data))

struct InstallSnapshotReply {
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotReply, (), (term))

// ---- [2E] Steady leaders. The sections are those of Ongaro's dissertation. ----

// PreVote RPC (section 9.6): "Would you vote for me in the next term?" Neither the question nor the
// answer changes a server's state.
struct PreVoteArgs {
  int64_t next_term = 0;  // the term that would begin: the candidate's current term + 1
  int candidate_id = -1;
  int64_t last_log_index = 0;  // of the candidate's last entry
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(PreVoteArgs, (), (next_term, candidate_id, last_log_index, last_log_term))

struct PreVoteReply {
  int64_t term = 0;  // the answering server's current term, for the candidate to update itself
  bool would_vote = false;
};
BOOST_DESCRIBE_STRUCT(PreVoteReply, (), (term, would_vote))

// TimeoutNow RPC (section 3.10): the leader asks a server to start an election at once.
struct TimeoutNowArgs {
  int64_t term = 0;  // the leader's
  int leader_id = -1;
};
BOOST_DESCRIBE_STRUCT(TimeoutNowArgs, (), (term, leader_id))

struct TimeoutNowReply {
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(TimeoutNowReply, (), (term))

// The RequestVoteNow RPC has the arguments and the reply of RequestVote. A server sends it instead of
// RequestVote in the election that a TimeoutNow has started.

}  // namespace raft

#endif  // RAFTLAB_RAFT_MESSAGES_H_
