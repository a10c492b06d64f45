// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scripts for the tests of tests/oracles/diagnosis/. A test makes up the messages of three connected
// servers, and reads the diagnosis. No oracle checks the messages.

#ifndef RAFTLAB_SELFTEST_ORACLES_DIAGNOSIS_SCRIPT_H_
#define RAFTLAB_SELFTEST_ORACLES_DIAGNOSIS_SCRIPT_H_

#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "raft/messages.h"
#include "tests/oracles/diagnosis/failure_state.h"
#include "tests/oracles/rules.h"

namespace tests::diagnosis {

using ::testing::AllOf;
using ::testing::HasSubstr;

inline auto Guesses(const sim::Guess& guess) { return testing::EndsWith(guess.Text()); }
inline auto HasNoGuess() { return testing::EndsWith(" => "); }

class Script : public ::testing::Test {
 protected:
  static constexpr Servers kServers{.count = 3};
  // Many more than a diagnosis needs, and 4 s in all.
  static constexpr int kBeats = 40;

  Script() {
    for (NodeId node = 0; node < kServers.count; ++node) recent_.Booted(node, 0, now_);
  }

  void Wait(int millis) { now_ += millis * kMilli; }

  // Takes a call as far as `last`.
  template <class Args, class Reply>
  void Call(NodeId from, NodeId to, Rpc rpc, const Args& args, const Reply& reply,
            labrpc::Call::State last = labrpc::Call::State::kReplied) {
    labrpc::Call call{.id = ++calls_,
                      .from = from,
                      .to = to,
                      .method = absl::StrCat("Raft.", NameOf(rpc)),
                      .args = labgob::Encode(args),
                      .reply = labgob::Encode(reply)};
    for (int state = 0; state <= static_cast<int>(last); ++state) {
      now_ += kMilli / 10;
      call.state = static_cast<labrpc::Call::State>(state);
      recent_.Moved(call, reader_, now_, ++traced_outputs_);
    }
  }

  // Both other servers give the same answer.
  void Stand(NodeId node, int64_t term, bool yes, Position end = {}, Rpc rpc = Rpc::kVote) {
    for (const NodeId voter : {(node + 1) % 3, (node + 2) % 3}) {
      if (rpc == Rpc::kPreVote) {
        Call(node, voter, rpc, raft::PreVoteArgs{term, node, end.index, end.term},
             raft::PreVoteReply{term - 1, yes});
      } else {
        Call(node, voter, rpc, raft::RequestVoteArgs{term, node, end.index, end.term},
             raft::RequestVoteReply{term, yes});
      }
    }
  }

  // n0 leads term 1, and sends entries of that term.
  struct Request {
    int64_t previous = 0;
    size_t entries = 0;
    int64_t commit = 0;
    raft::AppendEntriesReply reply = {.term = 1, .success = true};
    std::string command = "x";
    int64_t term_at_zero = 0;  // prevLogTerm, if `previous` is 0
  };
  void Append(NodeId to, const Request& request,
              labrpc::Call::State last = labrpc::Call::State::kReplied) {
    const int64_t previous_term = request.previous > 0 ? 1 : request.term_at_zero;
    const raft::AppendEntriesArgs args{1,
                                       0,
                                       request.previous,
                                       previous_term,
                                       {request.entries, {1, request.command}},
                                       request.commit};
    Call(0, to, Rpc::kAppend, args, request.reply, last);
  }
  void Beat(const Request& to_n1, const Request& to_n2, int times = kBeats) {
    for (int beat = 0; beat < times; ++beat) {
      Wait(100);
      Append(1, to_n1);
      Append(2, to_n2);
    }
  }
  void Install(NodeId to, int64_t index, labrpc::Call::State last = labrpc::Call::State::kReplied) {
    Call(0, to, Rpc::kSnapshot, raft::InstallSnapshotArgs{1, 0, index, 1, ""},
         raft::InstallSnapshotReply{1}, last);
  }
  void Take(int64_t index) {
    recent_.Started(0, {.is_leader = true, .index = index, .term = 1}, now_);
  }
  void Apply(const std::vector<NodeId>& nodes, int64_t index) {
    for (const NodeId node : nodes) recent_.Applied(node, {.index = index}, now_);
  }
  // n0 and n1 store and apply five entries. n2 gets none.
  void CommitWithoutN2() {
    Stand(0, 1, true);
    Take(5);
    Append(1, {.entries = 5});
    Apply({0, 1}, 5);
  }

  FailureState failure_state() const {
    return {.recent = recent_,
            .servers = kServers,
            .now = now_,
            .steady = steady_,
            .members = members_,
            .runs = [](NodeId) { return true; },
            .link = [this](NodeId, NodeId) { return is_linked_; }};
  }
  // The facts, "=>", and the guess. Empty without a diagnosis.
  std::string Told(const sim::Rule& rule = raft_rules::kAgreement,
                   std::optional<NodeId> in_step = std::nullopt) const {
    const Found found = DiagnosisOf(failure_state(), sim::FailureOf(rule), in_step);
    if (!found.has_value() || found->empty()) return "";
    return absl::StrJoin(found->seen, " ") + " => " + found->step;
  }

  sim::World world_{{}};
  MessageReader reader_{world_};
  RecentHistory recent_{kServers, /*steady=*/true};
  Nanos now_ = 0;
  uint64_t calls_ = 0;
  int64_t traced_outputs_ = 0;
  bool steady_ = false;
  bool is_linked_ = true;
  std::optional<raft::Members> members_;
};

}  // namespace tests::diagnosis

#endif  // RAFTLAB_SELFTEST_ORACLES_DIAGNOSIS_SCRIPT_H_
