// Part of Raftlab, under the MIT License (see LICENSE).
//
// Scripts for the tests of the oracles. The servers do nothing. The test makes up their messages
// and sends them in any order. Each event takes a millisecond.

#ifndef RAFTLAB_SELFTEST_ORACLES_ORACLE_SCRIPT_H_
#define RAFTLAB_SELFTEST_ORACLES_ORACLE_SCRIPT_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "labgob/labgob.h"
#include "labrpc/network.h"
#include "raft/members.h"
#include "raft/messages.h"
#include "selftest/sim/scenario.h"
#include "tests/oracles/message_oracles.h"

namespace tests {

class OracleScript {
 public:
  OracleScript(sim::World& world, const Servers& servers, bool steady = false,
               const std::optional<std::set<int>>& founders = std::nullopt)
      : world_(world), oracles_(world, servers, steady, founders) {}

  using Message = uint64_t;

  // --- Any message. ---

  template <class Args>
  Message Send(int from, int to, const std::string& method, const Args& args) {
    const Message id = next_++;
    labrpc::Call& call = calls_[id];
    call.id = id;
    call.from = from;
    call.to = to;
    call.method = "Raft." + method;
    call.args = labgob::Encode(args);
    call.sent_at = world_.now();
    Pass();
    oracles_.Moved(call);
    return id;
  }
  void Arrive(Message id) {
    Pass();
    calls_.at(id).state = labrpc::Call::State::kHandling;
    oracles_.Moved(calls_.at(id));
  }
  // Makes a duplicate of the message.
  Message Copy(Message id) {
    const Message copy = next_++;
    calls_[copy] = calls_.at(id);
    calls_[copy].id = copy;
    calls_[copy].duplicate = true;
    return copy;
  }
  template <class Reply>
  void Answer(Message id, const Reply& reply) {
    Pass();
    calls_.at(id).state = labrpc::Call::State::kReplySent;
    calls_.at(id).reply = labgob::Encode(reply);
    oracles_.Moved(calls_.at(id));
  }

  // The reply reaches the caller.
  void Return(Message id) {
    calls_.at(id).state = labrpc::Call::State::kReplied;
    oracles_.Moved(calls_.at(id));
  }

  // --- RequestVote. ---

  Message AskVote(int from, int to, int64_t term, int64_t last_index = 0, int64_t last_term = 0) {
    return Send(from, to, "RequestVote",
                raft::RequestVoteArgs{.term = term,
                                      .candidate_id = from,
                                      .last_log_index = last_index,
                                      .last_log_term = last_term});
  }
  void Vote(Message id, int64_t term, bool granted = true) {
    Answer(id, raft::RequestVoteReply{.term = term, .vote_granted = granted});
  }
  // A whole election: the candidate saves and asks, each voter saves and grants.
  void Elect(int leader, int64_t term, const std::vector<int>& voters, int64_t last_index = 0,
             int64_t last_term = 0) {
    Save(leader);
    for (int voter : voters) {
      const Message vote = AskVote(leader, voter, term, last_index, last_term);
      Arrive(vote);
      Save(voter);
      Vote(vote, term);
    }
  }

  // --- AppendEntries. An entry is given by its term. Its command depends on index and term. ---

  struct Entries {
    int64_t prev_index = 0;
    int64_t prev_term = 0;
    std::vector<int64_t> terms = {};
    int64_t commit = 0;
  };
  static std::vector<raft::LogEntry> Commands(const Entries& entries) {
    std::vector<raft::LogEntry> result;
    int64_t index = entries.prev_index;
    for (int64_t term : entries.terms) {
      ++index;
      result.push_back({term, std::to_string(index) + " of term " + std::to_string(term)});
    }
    return result;
  }
  Message Append(int from, int to, int64_t term, const Entries& entries) {
    return Send(from, to, "AppendEntries",
                raft::AppendEntriesArgs{.term = term,
                                        .leader_id = from,
                                        .prev_log_index = entries.prev_index,
                                        .prev_log_term = entries.prev_term,
                                        .entries = Commands(entries),
                                        .leader_commit = entries.commit});
  }
  void Reply(Message id, int64_t term, bool success = true) {
    raft::AppendEntriesReply reply;
    reply.term = term;
    reply.success = success;
    Answer(id, reply);
  }
  // The request arrives. The receiver saves its state and acknowledges the request.
  void Accept(Message id, int64_t term) {
    Arrive(id);
    Save(calls_.at(id).to);
    Reply(id, term);
  }

  // The leader sends one members entry (2F).
  Message AppendMembers(int from, int to, int64_t term, int64_t prev_index, int64_t prev_term,
                        const raft::Members& members, int64_t commit = 0) {
    return Send(from, to, "AppendEntries",
                raft::AppendEntriesArgs{.term = term,
                                        .leader_id = from,
                                        .prev_log_index = prev_index,
                                        .prev_log_term = prev_term,
                                        .entries = {{term, raft::ToBytes(members)}},
                                        .leader_commit = commit});
  }

  // --- InstallSnapshot. ---

  Message Install(int from, int to, int64_t term, int64_t index, int64_t index_term,
                  const std::string& data = "state") {
    return Send(from, to, "InstallSnapshot",
                raft::InstallSnapshotArgs{.term = term,
                                          .leader_id = from,
                                          .last_included_index = index,
                                          .last_included_term = index_term,
                                          .data = data});
  }
  void Installed(Message id, int64_t term) { Answer(id, raft::InstallSnapshotReply{term}); }

  // --- The RPCs of 2E. ---

  Message AskPreVote(int from, int to, int64_t next_term, int64_t last_index = 0,
                     int64_t last_term = 0) {
    return Send(from, to, "PreVote",
                raft::PreVoteArgs{.next_term = next_term,
                                  .candidate_id = from,
                                  .last_log_index = last_index,
                                  .last_log_term = last_term});
  }
  void WouldVote(Message id, int64_t term, bool would_vote = true) {
    Answer(id, raft::PreVoteReply{.term = term, .would_vote = would_vote});
  }
  Message TellTimeoutNow(int from, int to, int64_t term) {
    return Send(from, to, "TimeoutNow", raft::TimeoutNowArgs{.term = term, .leader_id = from});
  }
  // The reply arrives.
  void Receive(Message id) {
    Pass();
    calls_.at(id).state = labrpc::Call::State::kReplied;
    oracles_.Moved(calls_.at(id));
  }

  // --- Other events. ---

  void Save(int node) {
    Pass();
    oracles_.Persisted(node);
  }
  void Apply(int node, int64_t index, int64_t term = 1) {
    Pass();
    oracles_.Applied(
        node,
        {.kind = raft::ApplyMsg::Kind::kCommand, .index = index, .term = term, .data = "command"});
  }
  // The leader of `term` accepts a command through Start().
  void Take(int node, int64_t term, int64_t index) {
    const Moment asked = oracles_.Now();
    Pass();
    oracles_.TookCommand(node, term, index, asked, "command");
  }
  void Restart(int node) {
    Pass();
    world_.Crash(node);
    world_.Boot(node, world_.node_count(), "");
  }
  void Wait(int64_t seconds) { sim::SleepFor(absl::Seconds(seconds)); }
  MessageOracles& oracles() { return oracles_; }

 private:
  static void Pass() { sim::SleepFor(absl::Milliseconds(1)); }

  sim::World& world_;
  MessageOracles oracles_;
  Message next_ = 1;
  std::map<Message, labrpc::Call> calls_;
};

// Runs a script and returns the verdict and message of the oracles; empty if they find no fault. A
// warning or a remark counts as a fault, too.
inline std::string Verdict(const std::function<void(OracleScript&)>& script, const Servers& servers,
                           bool steady = false,
                           const std::optional<std::set<int>>& founders = std::nullopt) {
  const sim::RunResult result =
      sim::RunScenario({.nodes = servers.end(), .test = [&](sim::World& world) {
                          sim::BootAll(world);
                          OracleScript run(world, servers, steady, founders);
                          script(run);
                        }});
  if (result.verdict != sim::Verdict::kPass) {
    return std::string(sim::VerdictName(result.verdict)) + ": " + result.WholeMessage();
  }
  if (!result.warnings.empty()) return "warning: " + result.warnings.front().text;
  return result.remarks.empty() ? "" : "remark: " + result.remarks.front().text;
}
inline std::string Verdict(const std::function<void(OracleScript&)>& script, int servers = 3) {
  return Verdict(script, Servers{.count = servers});
}

}  // namespace tests

#endif  // RAFTLAB_SELFTEST_ORACLES_ORACLE_SCRIPT_H_
