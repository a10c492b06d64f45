// Part of Raftlab, under the MIT License (see LICENSE).
//
// Messages between servers, as directed tests read them. Fields of Figure 2 are found by name, and
// other fields are ignored.

#ifndef RAFTLAB_TESTS_RAFT_WIRE_H_
#define RAFTLAB_TESTS_RAFT_WIRE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "labrpc/network.h"
#include "tests/cluster/calls.h"

namespace tests {

inline constexpr char kRequestVote[] = "Raft.RequestVote";
inline constexpr char kAppendEntries[] = "Raft.AppendEntries";
inline constexpr char kInstallSnapshot[] = "Raft.InstallSnapshot";
inline constexpr char kPreVote[] = "Raft.PreVote";
inline constexpr char kRequestVoteNow[] = "Raft.RequestVoteNow";
inline constexpr char kTimeoutNow[] = "Raft.TimeoutNow";

struct TermOnly {
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(TermOnly, (), (term))

struct VoteRequest {
  int64_t term = 0;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
};
BOOST_DESCRIBE_STRUCT(VoteRequest, (), (term, last_log_index, last_log_term))

struct VoteReply {
  int64_t term = 0;
  bool vote_granted = false;
};
BOOST_DESCRIBE_STRUCT(VoteReply, (), (term, vote_granted))

struct AppendRequest {
  int64_t term = 0;
  int64_t prev_log_index = 0;
  int64_t prev_log_term = 0;
  std::vector<TermOnly> entries;
  int64_t leader_commit = 0;

  // Index and term of the last entry, or of the previous entry if the message has none.
  int64_t last_index() const { return prev_log_index + static_cast<int64_t>(entries.size()); }
  int64_t last_term() const { return entries.empty() ? prev_log_term : entries.back().term; }
};
BOOST_DESCRIBE_STRUCT(AppendRequest, (),
                      (term, prev_log_index, prev_log_term, entries, leader_commit))

struct AppendReply {
  int64_t term = 0;
  bool success = false;
};
BOOST_DESCRIBE_STRUCT(AppendReply, (), (term, success))

struct InstallRequest {
  int64_t term = 0;
  int64_t last_included_index = 0;
  int64_t last_included_term = 0;
};
BOOST_DESCRIBE_STRUCT(InstallRequest, (), (term, last_included_index, last_included_term))

VoteRequest ReadVoteRequest(const labrpc::Call& call);
VoteReply ReadVoteReply(const labrpc::Call& call);
AppendRequest ReadAppendRequest(const labrpc::Call& call);
AppendReply ReadAppendReply(const labrpc::Call& call);
InstallRequest ReadInstallRequest(const labrpc::Call& call);
TermOnly ReadInstallReply(const labrpc::Call& call);
int64_t ReadReplyTerm(const labrpc::Call& call);  // of any of the three RPCs

// True unless the call belongs to the log below a service.
inline bool IsOfService(const labrpc::Call& call) {
  return !call.method.starts_with("Raft.") && !call.method.starts_with("PaxosLog.");
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_WIRE_H_
