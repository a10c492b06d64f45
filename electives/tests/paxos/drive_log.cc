// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/drive_log.h"

#include <algorithm>
#include <span>

#include "paxos/log_messages.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests {

bool IsAbout(const labrpc::Call& call, int64_t slot) {
  return call.method == kAcceptLog &&
         ReadMessage<paxos::AcceptLogArgs>(call.args).commands.contains(slot);
}

CallContent ReadPaxosContent(const labrpc::Call& call) {
  if (call.method != kAcceptLog) return {};
  const auto request = ReadMessage<paxos::AcceptLogArgs>(call.args);
  return {.has_snapshot = request.forgotten.through > 0,
          .has_entries = !request.commands.empty(),
          .commit_index = request.chosen_through,
          .is_rejected = IsReply(call) && !ReadMessage<paxos::AcceptLogReply>(call.reply).ok};
}

std::function<bool()> IsAccepted(const Director& director, int64_t slot) {
  return [&director, slot, seen = size_t{0}]() mutable {
    const std::span calls = std::span(director.sent()).subspan(seen);
    seen += calls.size();
    return std::ranges::any_of(calls, [slot](const labrpc::Call& call) {
      return IsReply(call, kAcceptLog) && IsAbout(call, slot) &&
             ReadMessage<paxos::AcceptLogReply>(call.reply).ok;
    });
  };
}

bool Leads(Cluster& cluster, int server) {
  SleepMillis(9);
  return cluster.Leads(server);
}

void GiveHeadStart(Cluster& cluster, Director& director, const std::vector<int>& voters) {
  director.LoseAll();
  for (const int voter : voters) cluster.Pause(voter);
  SleepMillis(2000);
  for (const int voter : voters) cluster.Resume(voter);
}

void LetOnlyCall(Director& director, int server) {
  director.SetRule([server](const labrpc::Call& call) {
    return call.from == server ? Fate::kDeliver : Fate::kLose;
  });
}

void MayRestartAndAgree(Cluster& cluster) {
  if (!cluster.chance().Chance(1, 2, "last restart")) return;
  for (int server = 0; server < cluster.size(); ++server) cluster.Crash(server);
  cluster.HealAll();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

}  // namespace tests
