// Part of Raftlab, under the MIT License (see LICENSE).
//
// The line of the log with which a cluster separates two parts of a test.

#ifndef RAFTLAB_TESTS_HARNESS_START_OVER_H_
#define RAFTLAB_TESTS_HARNESS_START_OVER_H_

namespace tests {

inline constexpr char kStartOverLine[] = "all servers restart with empty disks";

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_START_OVER_H_
