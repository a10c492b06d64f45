// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft may keep entries that its snapshot covers, or compact only now and then, as long as its state
// stays within the budget. Its follower then needs a snapshot only after a longer absence. The *lag* is the
// number of entries that a test must add for this. It is a multiple of the service's snapshot interval,
// and 0 for a Raft that compacts at once.

#ifndef RAFTLAB_TESTS_RAFT_SNAPSHOT_LAG_H_
#define RAFTLAB_TESTS_RAFT_SNAPSHOT_LAG_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests {

// Lets a follower miss ever more entries, until its leader sends a snapshot. Returns 0 if that never
// happens, which Cluster::CheckInstallation reports. The servers start over, and their old state is lost.
// REQUIRES: three servers, all messages travel, and all services make snapshots.
int64_t MeasureLag(Cluster& cluster);

// Sets a rule under which every permitted leader sends `follower` a snapshot, once the third server has
// helped to commit enough entries. Snapshots are held, and entries for the follower are lost.
// Heartbeats and their replies travel, because some leaders learn only from a rejection that their
// entries are lost, and others send no snapshot to a silent follower. REQUIRES: three servers.
void HoldSnapshots(Director& director, int leader, int follower);

// Director::Retry for a schedule that needs an InstallSnapshot, and that begins with new servers.
class SnapshotRetries {
 public:
  SnapshotRetries(Cluster& cluster, Director& director) : cluster_(cluster), director_(director) {}

  // The schedule gets the lag, which is measured after the first try without an InstallSnapshot.
  void Retry(const std::function<bool(int64_t lag)>& schedule);
  int64_t lag() const { return lag_.value_or(0); }

 private:
  Cluster& cluster_;
  Director& director_;
  std::optional<int64_t> lag_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SNAPSHOT_LAG_H_
