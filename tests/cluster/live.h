// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lets a scenario that takes over a test's run (tests/play/) find the test's cluster, which is a
// local variable of the test.

#ifndef RAFTLAB_TESTS_CLUSTER_LIVE_H_
#define RAFTLAB_TESTS_CLUSTER_LIVE_H_

namespace tests {

// The cluster of this type that was made last. Its constructor sets this, and its destructor clears it.
template <class ClusterType>
inline ClusterType* g_live = nullptr;

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_LIVE_H_
