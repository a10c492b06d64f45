// Part of Raftlab, under the MIT License (see LICENSE).
//
// The requests of a swarm test. Each run draws its own mix of the operations that its stage has: how
// often each one comes, how large the commands are, and how many requests come at the same moment.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_REQUESTS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_REQUESTS_H_

#include <cstdint>
#include <functional>
#include <set>
#include <string>

#include "tests/raft/cluster.h"
#include "tests/raft/support/faults/weather.h"

namespace tests {

class Requests {
 public:
  struct Operations {
    bool commands = true;
    bool transfers = false;                     // 2E
    bool changes = false;                       // 2F
    bool replacements = false;                  // 2G
    std::function<bool(int server)> read = {};  // 2H; true if the read has begun
  };

  // Aims the weather at each leader that it finds.
  Requests(Cluster& cluster, Weather& weather, Operations operations);

  // Makes requests for this time. Some of them go to followers, and some make no sense.
  void MakeFor(absl::Duration time);

 private:
  // Returns a number from 1 to `most`. An operation comes once in so many rounds.
  uint64_t DrawRarity(uint64_t most, const char* site);
  bool IsDue(uint64_t rarity) { return cluster_.chance().Chance(1, rarity, "request"); }
  int AnyServer();
  std::string NextCommand();
  void MakeRound();
  // Returns true if the server says that it leads.
  bool Probe(int server);
  void MakeRequestsOf(int server);
  void AskForChange(int server);
  std::set<int> DrawVoters();

  Cluster& cluster_;
  Weather& weather_;
  const Operations operations_;
  const uint64_t transfer_rarity_ = DrawRarity(30, "transfers");
  const uint64_t change_rarity_ = DrawRarity(4, "changes");
  const uint64_t crowd_rarity_ = DrawRarity(8, "crowds");
  const bool has_large_commands_ = cluster_.chance().Chance(1, 3, "large-commands");
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_REQUESTS_H_
