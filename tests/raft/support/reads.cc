// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/reads.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "report/known_failure.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"
#include "tests/raft/support/elective_calls.h"

namespace tests {

Reads::Reads(sim::World& world, const Cluster::Options& options)
    : voters_(options.founders), cluster_(world, Watched(options)) {}

Cluster::Options Reads::Watched(Cluster::Options options) {
  options.steady = true;
  options.service_event = [this](int server, const std::string& event, const std::string& bytes) {
    if (event == "read") Answered(server, bytes);
  };
  options.service_message = [this](const labrpc::Call& call) {
    if (call.state != labrpc::Call::State::kReplied) return;
    sim::Nanos& newest = answered_[{call.from, call.to}];
    newest = std::max(newest, call.sent_at);
  };
  return options;
}

std::optional<std::string> Reads::Start(int server) {
  const std::string id = absl::StrCat("r", reads_.size() + 1);
  sim::World& world = cluster_.world();
  world.trace().Record(world.now(), server, sim::Topic::kCmnd, {}, id,
                       [&] { return absl::StrCat("read ", id, " begins"); });
  reads_[id] = {
      .server = server, .began = MomentNow(world, 0), .applied_before = cluster_.last_committed()};
  if (!ElectiveCalls(cluster_).StartRead(server, id)) return std::nullopt;
  return id;
}

void Reads::AwaitRead() {
  const absl::Time deadline = sim::Now() + raft_rules::kReadEnds.time();
  const Read* last = nullptr;
  for (; sim::Now() < deadline; SleepMillis(10)) {
    for (int server = 0; server < cluster_.size(); ++server) {
      const auto state = cluster_.connected(server) ? cluster_.GetState(server) : std::nullopt;
      if (!state.has_value() || !state->is_leader) continue;
      const std::optional<std::string> id = Start(server);
      if (!id.has_value()) continue;
      const Read& read = reads_[*id];
      if (AwaitAnswer(read, deadline)) return;
      last = &read;
    }
  }
  sim::Failure failure = sim::FailureOf(
      raft_rules::kReadEnds, "no read completed within " + raft_rules::kReadEnds.Shown() +
                                 ", though a majority is connected");
  const sim::KnownFailure known(failure);
  failure.diagnosis = FindBlockedRead(last);
  cluster_.Fail(std::move(failure));
}

void Reads::AwaitManyReads() {
  const int leader = cluster_.AwaitOneLeader();
  const auto before = cluster_.GetState(leader);
  std::vector<std::string> open;
  for (uint64_t left = 2 + cluster_.chance().Choose(8, "reads"); left > 0; --left) {
    if (const auto id = Start(leader)) open.push_back(*id);
    if (cluster_.chance().Chance(1, 4, "write")) cluster_.Start(leader, cluster_.NewCommand());
    if (cluster_.chance().Chance(1, 4, "gap")) sim::SleepFor(absl::Microseconds(300));
  }
  const size_t begun = open.size();
  const absl::Time deadline = sim::Now() + raft_rules::kReadEnds.time();
  for (; !open.empty() && sim::Now() < deadline; SleepMillis(10)) {
    std::erase_if(open, [this](const std::string& id) { return reads_[id].index.has_value(); });
    const auto state = cluster_.GetState(leader);
    if (!before.has_value() || !state.has_value() || !state->is_leader ||
        state->term != before->term)
      return;
  }
  if (open.empty()) return;
  sim::Failure failure = sim::FailureOf(
      raft_rules::kReadEnds,
      absl::StrFormat("n%d began %d reads within a few milliseconds, and kept its term", leader,
                      begun),
      {.advice =
           absl::StrFormat("After %s it had completed %d of them, but not %s.",
                           raft_rules::kReadEnds.Shown(), begun - open.size(), open.front())});
  const sim::KnownFailure known(failure);
  failure.diagnosis = FindBlockedRead(&reads_[open.front()]);
  cluster_.Fail(std::move(failure));
}

sim::Diagnosis Reads::FindBlockedRead(const Read* last) const {
  const RaftHealth health = cluster_.Health();
  if (health.blocked.has_value()) return *health.blocked;
  if (!health.leader.has_value()) return {.seen = {health.summary}};
  std::string fact = "began a read, but never sent kRead, although a majority replies to it";
  if (last == nullptr || last->server != *health.leader) {
    fact = "returned false from StartRead()";
  } else if (last->index.has_value()) {
    fact = absl::StrFormat("answered a read with index %d, but never applied it", *last->index);
  } else if (!health.has_committed_in_term) {
    fact = "began a read, but never sent kRead. No entry of its own term is committed";
  }
  return {.seen = {absl::StrFormat("The leader n%d %s.", *health.leader, fact), health.summary},
          .step = raft_guesses::kStuckRead.Text(),
          .servers = {*health.leader}};
}

bool Reads::AwaitAnswer(const Read& read, absl::Time deadline) {
  for (; sim::Now() < deadline; SleepMillis(2)) {
    if (read.index == 0 || cluster_.HasApplied(read.server, read.index.value_or(0))) return true;
    if (!cluster_.Leads(read.server)) break;
  }
  return false;
}

void Reads::Answered(int server, const std::string& bytes) {
  const raft::ApplyMsg answer = labgob::Decode<raft::ApplyMsg>(bytes).value_or(raft::ApplyMsg{});
  const auto found = reads_.find(answer.data);
  if (found == reads_.end() || found->second.server != server) {
    cluster_.Accuse(server, raft_rules::kReadId,
                    absl::StrFormat("n%d answered a read that it was never asked for", server),
                    {.advice = "The data of kRead must be the id that StartRead() received."});
  }
  Read& read = found->second;
  sim::World& world = cluster_.world();
  world.trace().Record(world.now(), server, sim::Topic::kAply, {answer.index}, answer.data, [&] {
    return absl::StrCat("read ", answer.data, " has index ", answer.index);
  });
  if (answer.index < read.applied_before) {
    FailSafety(raft_rules::kReadFresh, {read.began},
               absl::StrFormat("n%d answered read %s with index %d, but index %d was applied "
                               "before the read began at %.3f s",
                               server, answer.data, answer.index, read.applied_before,
                               Seconds(read.began)),
               {.advice = "The read is stale (dissertation, section 6.4)."});
  }
  if (!voters_change_) CheckConfirmed(answer.data, read);
  read.index = answer.index;
}

void Reads::CheckConfirmed(const std::string& id, const Read& read) const {
  int voters = 0;
  int confirmed = 0;
  for (int voter = 0; voter < cluster_.size(); ++voter) {
    if (voters_.has_value() && !voters_->contains(voter)) continue;
    const auto sent = answered_.find({read.server, voter});
    ++voters;
    confirmed += voter == read.server || (sent != answered_.end() && sent->second >= read.began.at);
  }
  if (2 * confirmed > voters) return;
  FailSafety(raft_rules::kReadConfirmed, {read.began},
             absl::StrFormat("n%d answered read %s, which began at %.3f s, but only %d of %d "
                             "voters have confirmed its leadership since then",
                             read.server, id, Seconds(read.began), confirmed, voters),
             {.advice = "A majority must reply to requests sent after the read began "
                        "(dissertation, section 6.4)."});
}

}  // namespace tests
