// Part of Raftlab, under the MIT License (see LICENSE).
//
// The given messages, with marks for pre-votes, no-ops and saved snapshots, and with hints in a refusal.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_MESSAGES_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_MESSAGES_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace raft {

struct LogEntry {
  int64_t term = 0;
  std::string command;
  bool is_noop = false;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command, is_noop))

struct RequestVoteArgs {
  int64_t term = 0;
  int candidate_id = -1;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
  bool pre_vote = false;
};
BOOST_DESCRIBE_STRUCT(RequestVoteArgs, (),
                      (term, candidate_id, last_log_index, last_log_term, pre_vote))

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
  int64_t try_index = 0;  // the next request should begin with this entry
  int64_t try_term = 0;   // or after the leader's last entry of this term, if it has one
};
BOOST_DESCRIBE_STRUCT(AppendEntriesReply, (), (term, success, try_index, try_term))

struct InstallSnapshotArgs {
  int64_t term = 0;
  int leader_id = -1;
  int64_t last_included_index = 0;
  int64_t last_included_term = 0;
  std::string data;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotArgs, (),
                      (term, leader_id, last_included_index, last_included_term, data))

struct InstallSnapshotReply {
  int64_t term = 0;
  bool is_saved = false;
};
BOOST_DESCRIBE_STRUCT(InstallSnapshotReply, (), (term, is_saved))

struct PreVoteArgs {
  int64_t next_term = 0;
  int candidate_id = -1;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(PreVoteArgs, (), (next_term, candidate_id, last_log_index, last_log_term))

// A pre-vote whose fields no test knows.
struct SurveyArgs {
  int64_t round = 0;
  int64_t length = 0;
  int64_t age = 0;
};
BOOST_DESCRIBE_STRUCT(SurveyArgs, (), (round, length, age))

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

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_MESSAGES_H_
