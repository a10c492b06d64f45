// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/requests.h"

#include <utility>

#include "tests/raft/support/elective_calls.h"
#include "tests/raft/support/faults/workload.h"
#include "tests/raft/support/one_server.h"

namespace tests {
namespace {

using enum raft::Change;

constexpr int64_t kLargestCommand = 300;  // bytes; each save has the whole log

}  // namespace

Requests::Requests(Cluster& cluster, Weather& weather, Operations operations)
    : cluster_(cluster), weather_(weather), operations_(std::move(operations)) {}

uint64_t Requests::DrawRarity(uint64_t most, const char* site) {
  return 1 + cluster_.chance().Choose(most, site);
}

int Requests::AnyServer() {
  return static_cast<int>(
      cluster_.chance().Choose(static_cast<uint64_t>(cluster_.size()), "server"));
}

std::string Requests::NextCommand() {
  return has_large_commands_ ? DrawCommand(cluster_, kLargestCommand) : cluster_.NewCommand();
}

void Requests::MakeFor(absl::Duration time) {
  const absl::Time end = sim::Now() + time;
  while (sim::Now() < end) {
    MakeRound();
    const bool is_long = cluster_.chance().Chance(1, 6, "long-pause");
    SleepMillis(5 + static_cast<int64_t>(cluster_.chance().Choose(is_long ? 600 : 100, "pause")));
  }
}

// Several servers may believe that they lead, and each of them gets requests.
void Requests::MakeRound() {
  for (const int server : cluster_.Shuffled()) {
    const bool leads = Probe(server);
    if (leads) weather_.Aim(server);
    if (leads || IsDue(16)) MakeRequestsOf(server);
  }
}

bool Requests::Probe(int server) {
  if (operations_.read && IsDue(2)) return operations_.read(server);
  if (!operations_.commands) {
    return cluster_.GetState(server).value_or(raft::GetStateReply()).is_leader;
  }
  return cluster_.Offer(server, NextCommand()).value_or(raft::StartReply()).is_leader;
}

void Requests::MakeRequestsOf(int server) {
  if (!operations_.commands) return;
  if (IsDue(8)) {
    for (uint64_t left = DrawRarity(12, "burst"); left > 0; --left)
      cluster_.Start(server, NextCommand());
  }
  // These requests run at the same moment as the next one.
  for (uint64_t left = IsDue(crowd_rarity_) ? DrawRarity(2, "crowd") : 0; left > 0; --left) {
    sim::Go("service", [&cluster = cluster_, server, command = NextCommand()] {
      cluster.Start(server, command);
    });
  }
  if (operations_.read && IsDue(2)) operations_.read(server);
  if (operations_.changes && IsDue(change_rarity_)) AskForChange(server);
  if (operations_.transfers && IsDue(5 + transfer_rarity_))
    ElectiveCalls(cluster_).Transfer(server, AnyServer());
}

void Requests::AskForChange(int server) {
  if (operations_.replacements && IsDue(2)) {
    const std::set<int> voters = DrawVoters();
    if (voters.size() != 1 || MayUseOneServer())
      ElectiveCalls(cluster_).ReplaceVoters(server, voters);
    return;
  }
  const int about = AnyServer();
  const raft::Members members = ElectiveCalls(cluster_).CommittedMembers();
  raft::Change change = members.voters.contains(about)     ? kRemove
                        : members.learners.contains(about) ? kPromote
                                                           : kAddLearner;
  if (IsDue(8)) change = static_cast<raft::Change>(cluster_.chance().Choose(3, "any-change"));
  // The leader may be one removal ahead of the members that the test has seen.
  const bool may_leave_one_voter = change == kRemove && members.voters.size() <= 3;
  if (may_leave_one_voter && !MayUseOneServer()) return;
  ElectiveCalls(cluster_).ChangeMembers(server, change, about);
}

std::set<int> Requests::DrawVoters() {
  raft::Members members = ElectiveCalls(cluster_).CommittedMembers();
  members.voters.merge(members.learners);
  std::set<int> voters;
  for (const int member : members.voters) {
    if (!IsDue(3)) voters.insert(member);
  }
  return voters;
}

}  // namespace tests
