// Part of Raftlab, under the MIT License (see LICENSE).
//
// A job, and the form of its output.
//
// A job has one map task for each input file, and one reduce task for each partition of the keys.
// Reduce task R makes the final file OutputName(R). This file has one line for each key of
// partition R: the key, a space, the result of Reduce(), and '\n'. The keys ascend in the order of
// std::string. A partition without keys has an empty final file.

#ifndef RAFTLAB_MAPREDUCE_JOB_H_
#define RAFTLAB_MAPREDUCE_JOB_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "sim/choices.h"

namespace mapreduce {

struct Job {
  std::vector<std::string> inputs;  // the names of the input files; there is at least one
  int reduces = 1;                  // the number of partitions, at least 1
  // [MB] A worker without a fault needs at most 90% of this time for the work of one task.
  absl::Duration timeout = absl::Seconds(10);
};

// A key is not empty, and has no white space. A value may have any bytes, or none.
struct KeyValue {
  std::string key;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(KeyValue, (), (key, value))

// Returns the partition of a key, from 0 to `reduces` - 1.
inline int PartitionOf(std::string_view key, int reduces) {
  return static_cast<int>(sim::HashBytes(key) % static_cast<uint64_t>(reduces));
}

// Returns the name of a partition's final file.
inline std::string OutputName(int partition) { return absl::StrCat("out-", partition); }

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_JOB_H_
