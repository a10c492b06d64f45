// Part of Raftlab, under the MIT License (see LICENSE).
//
// A Raft cluster and its weather.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WEATHER_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WEATHER_H_

#include "tests/cluster/weather.h"
#include "tests/raft/cluster.h"

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_FAULTS_WEATHER_H_
