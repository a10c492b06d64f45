// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adds Raft to the recording of a run (report/viewer/recording.h): the meaning of the messages, and the
// servers' states and logs as the messages show them. Does nothing if the run is not recorded.

#ifndef RAFTLAB_TESTS_ORACLES_RECORDER_H_
#define RAFTLAB_TESTS_ORACLES_RECORDER_H_

#include <cstdint>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "sim/world/world.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests {

class Recorder {
 public:
  // The servers have empty disks.
  Recorder(sim::World& world, const Servers& servers);

  // REQUIRES: called whenever a message between servers leaves or arrives.
  void Moved(const labrpc::Call& call);
  // The server says that it leads, or that it does not.
  void Says(sim::NodeId node, int64_t term, bool leads);
  // The server has taken a command, for which it was asked at this moment.
  void Took(sim::NodeId node, int64_t term, int64_t index, const std::string& command,
            const Moment& asked);
  // The server's service has applied the entries through `index`.
  void Applied(sim::NodeId node, int64_t index);
  // The server's log begins after a snapshot through `index`.
  void Compacted(sim::NodeId node, int64_t index, int64_t term);
  // The server has saved its state, or has booted from it.
  void Saved(sim::NodeId node);
  void Booted(sim::NodeId node);
  // A new recording has begun. Adds what is known of each server.
  void BeginAgain(const Servers& servers);

 private:
  enum class Role { kFollower, kCandidate, kLeader };
  struct State {
    Role role = Role::kFollower;
    int64_t term = 0;
    sim::NodeId vote = -1;  // -1: none
    int64_t commit = 0;
    bool operator==(const State&) const = default;
  };
  struct Entry {
    int64_t term = 0;  // 0: no message has shown the entry
    std::string text;
    int64_t lost = 0;  // term of an applied entry whose place it took
  };
  using Entries = std::vector<Entry>;
  struct Log {
    Entries entries;
    Entries saved;  // the log that a crash would leave
    int64_t applied = 0;
    int64_t changed_at = -1;  // lines of the recording
    int64_t saved_at = -1;
  };
  void RequestLeft(const labrpc::Call& call);
  void ReplyLeft(const labrpc::Call& call);
  void Becomes(sim::NodeId node, const State& state);
  // The server is in this term or a later one.
  void Reaches(sim::NodeId node, int64_t term);
  // The server's log has these entries after the index `before`. A save after the line `since` has
  // them, too.
  void Holds(sim::NodeId node, int64_t before, const std::vector<SeenEntry>& entries,
             int64_t since);
  // False for an index that a wrong server made up, far beyond each log.
  static bool IsPlausible(const Log& log, int64_t index) {
    constexpr int64_t kFar = 1'000'000;
    return index >= 0 && index < static_cast<int64_t>(log.entries.size()) + kFar;
  }
  // The log ends at `index` at most.
  void EndsAt(sim::NodeId node, int64_t index);
  // Adds the log to the recording. Its first `keep` entries have not changed.
  void Record(sim::NodeId node, size_t keep);
  void RecordState(sim::NodeId node);

  viewer::Recording* recording() const { return world_.recording(); }
  bool active() const { return recording() != nullptr; }

  sim::World& world_;
  MessageReader reader_;
  PerServer<State> states_;
  PerServer<Log> logs_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_RECORDER_H_
