// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 2B: the number and the size of the messages for a command.

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/harness/registry.h"
#include "tests/oracles/rules.h"
#include "tests/raft/cluster.h"

namespace tests {
namespace {

LAB_TEST(Raft2B, RPCBytes, 3, "Each command is sent to each peer once") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitAgreement("99", {.expected = 3});
  const int64_t before = cluster.network().bytes();

  const int64_t commands = raft_rules::kBytes.count(1);
  const int64_t size = raft_rules::kBytes.count(2);
  for (int i = 0; i < commands; ++i) {
    std::string command(size, ' ');
    for (char& c : command) c = static_cast<char>('a' + cluster.chance().Choose(26, "letter"));
    cluster.AwaitAgreement(command, {.expected = 3});
  }

  const int64_t sent = cluster.network().bytes() - before;
  const int64_t allowed = raft_rules::kBytes.count();
  if (sent > allowed) {
    cluster.Fail(
        raft_rules::kBytes,
        absl::StrFormat("%d bytes were sent for %d commands of %d bytes to 2 followers", sent,
                        commands, size),
        {.advice = absl::StrFormat("Expected at most %d, about one copy per follower. A leader "
                                   "should not send an entry again before a reply can arrive.",
                                   allowed)});
  }
}

LAB_TEST(Raft2B, RPCBytesAfterElection, 2, "A new leader does not send the whole log again") {
  Cluster cluster(world, {.servers = 3});
  constexpr int kCommands = 20;
  constexpr int kSize = 5000;
  constexpr int64_t kLogBytes = int64_t{kCommands} * kSize;
  for (int i = 0; i < kCommands; ++i) {
    cluster.AwaitAgreement(cluster.NewCommand().append(kSize, 'x'), {.expected = 3});
  }
  // Each follower needs one copy of the log, and gets ten if each request has all entries.
  const bool sends_only_news = cluster.network().bytes() < 2 * 5 * kLogBytes;
  cluster.CheckUsesNextIndex();
  // Messages to the old leader do not count, because it cannot be reached.
  const int old_leader = cluster.AwaitOneLeader();
  const auto received = [&] {
    return cluster.network().received_bytes(cluster.After(old_leader)) +
           cluster.network().received_bytes(cluster.After(old_leader, 2));
  };
  const int64_t before = received();

  cluster.Disconnect(old_leader);
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 2, .retry = true});

  const int64_t sent = received() - before;
  const int64_t allowed = raft_rules::kBytesAfterElection.count();
  sim::CountOccasion(raft_rules::kUsesNextIndex, /*is_done=*/sends_only_news || sent <= allowed);
  if (sent > allowed) {
    cluster.Fail(
        raft_rules::kBytesAfterElection,
        absl::StrFormat(
            "two servers sent each other %d bytes to elect a leader and to agree on one short "
            "command, though both already had the same %d commands of %d bytes",
            sent, kCommands, kSize),
        {.advice = absl::StrFormat("Expected at most %d.", allowed),
         .citation = "next_index begins one past the new leader's last entry, and moves back only "
                     "when a follower rejects a request (Figure 2; section 5.3)."});
  }
}

// Checks the cost of ten commands. Returns false if the leader's term ended meanwhile.
bool CommandsAreCheap(Cluster& cluster) {
  // The test waits for all commands but the first and the last.
  const int64_t awaited = raft_rules::kCommandRpcs.count(1) - 2;
  const int leader = cluster.AwaitOneLeader();
  const int64_t before = cluster.TotalReceivedRpcs();

  const auto first = cluster.Start(leader, "1");
  if (!first.has_value() || !first->is_leader) return false;
  std::vector<std::string> commands;
  int64_t last = first->index;
  for (int i = 1; i < awaited + 2; ++i) {
    commands.push_back(cluster.NewCommand());
    const auto reply = cluster.Start(leader, commands.back());
    if (!reply.has_value() || !reply->is_leader || reply->term != first->term) return false;
    if (reply->index != last + 1) {
      cluster.Fail(
          raft_rules::kStartAppends,
          absl::StrFormat(
              "two commands submitted in a row to the leader of term %d got indices %d and %d",
              first->term, last, reply->index),
          {.advice = "Expected consecutive indices."});
    }
    last = reply->index;
  }
  for (int i = 1; i <= awaited; ++i) {
    const auto command = cluster.AwaitApplied(first->index + i, cluster.size(), first->term);
    if (!command.has_value()) return false;
    if (*command != commands[static_cast<size_t>(i - 1)]) {
      cluster.Fail(
          raft_rules::kStartIndex,
          absl::StrFormat("\"%s\" was applied at index %d, where the leader had put \"%s\"",
                          *command, first->index + i, commands[static_cast<size_t>(i - 1)]));
    }
  }
  for (int server = 0; server < cluster.size(); ++server) {
    const auto state = cluster.GetState(server);
    if (state.has_value() && state->term != first->term) return false;
  }

  const int64_t used = cluster.TotalReceivedRpcs() - before;
  // Each follower may get a request for each entry, one for each commit, and some repeated ones.
  const int64_t allowed = raft_rules::kCommandRpcs.count();
  if (used > allowed) {
    cluster.Fail(raft_rules::kCommandRpcs,
                 absl::StrFormat("%d RPCs for %d commands on 3 servers", used,
                                 raft_rules::kCommandRpcs.count(1)),
                 {.advice = absl::StrFormat("Expected at most %d.", allowed)});
  }
  return true;
}

LAB_TEST(Raft2B, Count, 3, "RPC counts are not too high") {
  Cluster cluster(world, {.servers = 3});
  cluster.AwaitOneLeader();
  const int64_t election = cluster.TotalReceivedRpcs();
  if (election < 1 || election > raft_rules::kElectionRpcs.count()) {
    cluster.Fail(
        raft_rules::kElectionRpcs,
        absl::StrFormat("%d RPCs until the first leader was seen", election),
        {.advice = absl::StrFormat("Expected 1 to %d.", raft_rules::kElectionRpcs.count())});
  }
  bool cheap = false;
  for (int tries = 0; tries < 5 && !cheap; ++tries) {
    if (tries > 0) SleepMillis(3000);
    cheap = CommandsAreCheap(cluster);
  }
  if (!cheap) {
    cluster.Fail(
        raft_rules::kLeaderStays,
        "in 5 tries on a reliable network, no leader kept its term and accepted all 10 commands");
  }
  cluster.CheckIdle();
}

}  // namespace
}  // namespace tests
