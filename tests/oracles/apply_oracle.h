// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks every message of the apply channels: State Machine Safety (Figure 3), the channel's
// contract, and that each applied command was given to Start().

#ifndef RAFTLAB_TESTS_ORACLES_APPLY_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_APPLY_ORACLE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "raft/apply.h"
#include "raft/members.h"
#include "sim/world/world.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests {

class ApplyOracle {
 public:
  // With `own_service`, a later lab's service makes commands and snapshots that this oracle cannot
  // read.
  ApplyOracle(sim::World& world, const Servers& servers, bool own_service = false)
      : world_(world), own_service_(own_service), servers_(servers) {}

  // A server boots from a snapshot through `index`, or without one if `index` is 0.
  void Booted(sim::NodeId node, int64_t index);
  // The same for a later lab's snapshot. The first applied entry shows where the snapshot ends.
  void BootedFromOwnSnapshot(sim::NodeId node) {
    servers_[node] = {.last = 0, .may_begin_anywhere = true};
  }
  // A server is about to be given a command. The command may then be committed once.
  void Given(const std::string& command) { ++commands_[command].given; }
  // A leader has returned this place for a command, or without one for a change of the members.
  void Placed(sim::NodeId node, int64_t index, int64_t term, std::optional<std::string> command);
  // REQUIRES: called for every message of every apply channel, in order.
  // Returns false if the message breaks a rule of a later stage, and must be ignored.
  bool Applied(sim::NodeId node, const raft::ApplyMsg& msg);
  // Fails the run if two servers have applied one index with different terms, or `index` with
  // another term than `term`. A wrong term does no harm in lab 2, so only tests of its own ask.
  // REQUIRES: 1 <= index <= last_committed().
  void CheckTerms(int64_t index, int64_t term) const;

  // The message that the server has applied at `index` in this life, or null. Entries that a
  // snapshot covers count as applied.
  const raft::ApplyMsg* At(sim::NodeId node, int64_t index) const;
  int64_t last_applied(sim::NodeId node) const { return servers_[node].last; }
  // The largest index of an applied entry that contains `text`, or 0.
  int64_t IndexOf(std::string_view text) const;
  // All applied entries that contain `text`, each as "term/index".
  std::vector<std::string> EntriesWith(std::string_view text) const;
  // The members in the last members entry that any server has applied, or nothing (2F).
  std::optional<raft::Members> LatestMembers() const;
  // The largest index that any server has ever applied.
  int64_t last_committed() const { return static_cast<int64_t>(committed_.size()); }

  // The state of lab 2's service after the entry at `index`, as bytes.
  // REQUIRES: 1 <= index <= last_committed().
  std::string SnapshotAt(int64_t index) const;
  // The index for which SnapshotAt made these bytes; nothing if it did not make them.
  std::optional<int64_t> SnapshotIndex(const std::string& bytes) const;

 private:
  struct Server {
    int64_t last = 0;
    bool may_begin_anywhere = false;  // the end of its boot snapshot is unknown
  };
  struct Committed {
    raft::ApplyMsg msg;
    sim::NodeId first_by;
    Moment at;
  };
  // Counts how often a command was given, and how many committed entries hold it.
  struct Command {
    int given = 0;
    int committed = 0;
  };

  struct Place {
    sim::NodeId by;
    std::optional<std::string> command;
  };

  void CheckPlace(const raft::ApplyMsg& msg, const Place& place) const;
  bool AppliedSnapshot(sim::NodeId node, const raft::ApplyMsg& msg);
  bool AppliedEntry(sim::NodeId node, const raft::ApplyMsg& msg);
  void NoteTerm(sim::NodeId node, const raft::ApplyMsg& msg);
  void CheckGiven(sim::NodeId node, const raft::ApplyMsg& msg);

  sim::World& world_;
  const bool own_service_;
  PerServer<Server> servers_;
  std::vector<Committed> committed_;  // by index - 1
  std::unordered_map<std::string, Command> commands_;
  std::map<std::pair<int64_t, int64_t>, Place> places_;  // by index and term; not applied yet
  std::string other_term_;  // describes the first index that was applied with two terms
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_APPLY_ORACLE_H_
