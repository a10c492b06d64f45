// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 3B: situations that rarely arise by chance.

#include <cstdint>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "tests/harness/registry.h"
#include "tests/kvraft/kv_cluster.h"

namespace tests {
namespace {

// Notices a text that leaves Raft's saved state and is not in the snapshot. A correct snapshot may
// have another form for it. So this only chooses the moment of a crash, and decides no verdict.
class DiskWatch {
 public:
  void Expect(const std::string& text) { sent_.insert(text); }

  bool MissesAText(const sim::Disk& disk) {
    for (const std::string& text : sent_) {
      if (absl::StrContains(disk.state, text)) logged_.insert(text);
    }
    bool misses = false;
    std::erase_if(logged_, [&](const std::string& text) {
      sent_.erase(text);
      if (absl::StrContains(disk.state, text)) return false;
      misses |= !absl::StrContains(disk.snapshot, text);
      return true;
    });
    return misses;
  }

 private:
  std::set<std::string> sent_;    // not saved yet
  std::set<std::string> logged_;  // in the saved state
};

// The next snapshot repairs a wrong one, so only a crash between the two shows the mistake. The slow
// disk makes the service's fibers wait for each other, so entries are applied during a snapshot.
LAB_TEST(Kv3B, CrashAfterSnapshot, 3, "A busy server crashes right after a snapshot") {
  constexpr int kClients = 4;
  constexpr int kAppends = 40;
  constexpr int kMostCrashes = 2;
  KvCluster cluster(world, {.servers = 1,
                            .clients = kClients,
                            .max_raft_state = 200,
                            .slowest_save = absl::Milliseconds(8)});
  Cluster& servers = cluster.servers();
  DiskWatch watch;
  int crashes = 0;
  cluster.SetSaved([&](int server) {
    if (!watch.MissesAText(world.disk(server)) || ++crashes > kMostCrashes) return;
    servers.CrashAfter(server, Cluster::CrashPoint::kSave, 1);
  });
  int working = kClients;
  for (int client = 0; client < kClients; ++client) {
    sim::Go(absl::StrCat("client ", client), [&, client] {
      for (int i = 0; i < kAppends; ++i) {
        const std::string text = cluster.NewText();
        watch.Expect(text);
        cluster.Append(client, "k", text);
      }
      --working;
    });
  }
  while (working > 0) {
    SleepMillis(20);
    if (!servers.up(0)) servers.RestartAndConnect(0);
  }
  cluster.SetSaved({});
  servers.RestartAndConnect(0);
  cluster.Get(0, "k");
  cluster.CheckHistory();
}

}  // namespace
}  // namespace tests
