// Part of Raftlab, under the MIT License (see LICENSE).
//
// Ephemeral nodes in the home of a client (coord_cluster.h), and the end of their session.

#ifndef RAFTLAB_TESTS_COORD_HOMES_H_
#define RAFTLAB_TESTS_COORD_HOMES_H_

#include <cstddef>

#include "absl/time/time.h"
#include "coord/operation.h"
#include "tests/coord/coord_cluster.h"

namespace tests {

// The longest life of a silent session with this timeout.
absl::Duration LongestSilence(absl::Duration timeout);

coord::Operation NewEphemeral(CoordCluster& cluster, int client);
// Makes the client's home, with some ephemeral nodes in it.
void MoveIn(CoordCluster& cluster, int client, int nodes = 1);
size_t NodesAtHome(CoordCluster& cluster, int reader, int client);
// Waits until all nodes of the silent client are gone. `timeout` is that of its session. If the test
// `has_no_faults`, a failure also tells whether the session ends late or never.
void AwaitEmptyHome(CoordCluster& cluster, int reader, int client, absl::Duration timeout,
                    bool has_no_faults = false);

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_HOMES_H_
