// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of a machine in lab M. The first machine runs the coordinator, and each other machine
// runs a worker.

#ifndef RAFTLAB_MAPREDUCE_PROGRAM_H_
#define RAFTLAB_MAPREDUCE_PROGRAM_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "sim/border.h"

namespace mapreduce {

inline constexpr sim::NodeId kCoordinatorNode = 0;

// The Job in the coordinator's BootImage::config. Workers get no configuration.
struct JobConfig {
  std::vector<std::string> inputs;
  int reduces = 1;
  int64_t timeout_millis = 0;
};
BOOST_DESCRIBE_STRUCT(JobConfig, (), (inputs, reduces, timeout_millis))

// The entry point of the program.
void RunProgram(const sim::BootImage& image);

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_PROGRAM_H_
