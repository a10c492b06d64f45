// Part of Raftlab, under the MIT License (see LICENSE).
//
// Puts the student's log under each Raft server of a test, in place of the atomic disk of lab 2.
//
// A save of Raft becomes calls of the log on the same machine (save_entries.h). The save and all later
// outputs reach the world only after Flush() has returned. At a boot, Raft gets the data that Open()
// returns. A Persister promises that a crash during a save loses the save, so such a save is removed
// with TruncateFrom().

#ifndef RAFTLAB_TESTS_STORAGE_LOGGED_SERVERS_H_
#define RAFTLAB_TESTS_STORAGE_LOGGED_SERVERS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/world/host.h"
#include "sim/world/world.h"
#include "storage/program.h"
#include "tests/storage/diagnosis/sector_picture.h"
#include "tests/storage/log_watch.h"
#include "tests/storage/save_entries.h"

namespace tests {

class LoggedServers final : public sim::Host {
 public:
  // The servers of this run get logs. REQUIRES: the test has made no cluster yet.
  static void Install(sim::World& world);
  // REQUIRES: the test has made its cluster.
  static LoggedServers& Current();

  LoggedServers(sim::World& world, std::unique_ptr<sim::Host> machines)
      : world_(world), chance_(world.choices("disk")), machines_(std::move(machines)) {}

  // After this many more saves, the next save of the server takes until its crash.
  void StallAfter(sim::NodeId node, int saves) { servers_.at(node).life.saves_left = saves; }
  // Damages a random old sector. REQUIRES: the server is off.
  void Damage(sim::NodeId node);
  // True if Open() has reported damage. Then the machine runs no Raft.
  bool HasRefused(sim::NodeId node) const { return servers_.at(node).life.has_refused; }

  void Boot(const sim::BootImage& image) override;
  void PowerOff(sim::NodeId node) override;
  sim::StepResult Step(sim::NodeId node, sim::Nanos now, std::vector<sim::Input> inputs) override;
  std::vector<sim::FiberWait> Waits(sim::NodeId node) override { return machines_->Waits(node); }
  std::string TakePrinted() override { return machines_->TakePrinted(); }

 private:
  using Exchange = std::pair<storage::LogCall, storage::LogAnswer>;
  // An output that the world has not seen. The disk has not seen the exchanges of a save either.
  struct Held {
    sim::Output output;
    std::vector<Exchange> exchanges;
  };
  struct Life {
    bool is_open = false;
    bool has_refused = false;
    bool has_raft = false;
    std::optional<int> saves_left;
    sim::StepResult machine;  // its clock, its next timer, and outputs that are not held yet
    std::deque<Held> held;
    std::vector<sim::Input> inbox;
    SaveEntries entries;
  };
  struct Server {
    std::unique_ptr<SectorPicture> picture;
    std::optional<LogWatch> watch;
    int64_t saves = 0;  // that the world has seen
    bool has_data = false;
    Life life;
  };

  void Recover(sim::NodeId node, Server& server);
  void Run(sim::NodeId node, Life& life, std::vector<sim::Input> inputs);
  // Returns the next held outputs. Only the first can be a save, so the world cannot drop a save.
  sim::StepResult Release(Server& server, sim::Nanos now);
  // Shows the watch the first `events` beginnings, operations and results.
  static void Show(const std::vector<Exchange>& exchanges, size_t events, LogWatch& watch);

  sim::World& world_;
  sim::Choices& chance_;
  std::unique_ptr<sim::Host> machines_;
  std::map<sim::NodeId, Server> servers_;
  RaftLogSituations situations_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_LOGGED_SERVERS_H_
