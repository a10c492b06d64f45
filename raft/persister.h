// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server's disk, as Raft sees it. It holds two byte strings that survive a crash: Raft's state
// and the service's snapshot. A save is atomic, and durable when the call returns.
//
// Some tests have slow disks. There a save takes a few milliseconds of virtual time, and other
// fibers run meanwhile. A crash during a save loses the save. So hold your mutex during a save. Then
// the state cannot change, and no message that depends on the save leaves too early. Slow replies
// are no problem here, because the tests allow time for slow saves.

#ifndef RAFTLAB_RAFT_PERSISTER_H_
#define RAFTLAB_RAFT_PERSISTER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/time/time.h"
#include "labgob/labgob.h"
#include "sim/fiber.h"
#include "sim/slow_disk.h"

namespace raft {

class Persister {
 public:
  // `state` and `snapshot` are the contents of the disk at boot. Both are empty at the first boot.
  // A save takes up to `slowest_save`.
  Persister(std::string state, std::string snapshot, absl::Duration slowest_save)
      : state_(std::move(state)),
        disk_(slowest_save),
        state_size_(state_.size()),
        snapshot_(std::move(snapshot)) {}
  Persister(const Persister&) = delete;
  Persister& operator=(const Persister&) = delete;

  // Replaces the state and keeps the snapshot.
  void Save(std::string state);
  // Replaces both at once. No crash can leave one of them new and the other one old.
  void Save(std::string state, std::string snapshot);
  // In the tests, this is Save(labgob::Encode(*state)). Under ./lab serve it is faster: many saves
  // in a row cost one encoding, which happens when all fibers wait. So `*state` must be a member of
  // your server, and no fiber may wait between a change of `*state` and its save.
  template <class State>
  void SaveEncoded(const State* state) {
    SaveResultOf([state] { return labgob::Encode(*state); });
  }

  // The state that was on the disk at boot. Read it once, at boot: later saves do not change it.
  const std::string& booted_state() const { return state_; }
  // The size of the last saved state, in bytes.
  size_t state_size() const { return state_size_; }
  // The snapshot that is on the disk now. A save may change it, so Raft reads it under the mutex of its saves.
  // A service may read it at boot without that mutex, but must not keep the reference while it waits.
  const std::string& snapshot() const { return snapshot_; }

 private:
  void SaveResultOf(std::function<std::string()> encode);

  const std::string state_;  // at boot; later saves go to the disk only
  sim::SlowDisk disk_;
  size_t state_size_;
  std::string snapshot_;
};

}  // namespace raft

#endif  // RAFTLAB_RAFT_PERSISTER_H_
