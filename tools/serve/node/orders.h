// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between a server and a process with the student's code. The server sends its orders
// for all machines of the process at once, and waits for one report.

#ifndef RAFTLAB_SERVE_NODE_ORDERS_H_
#define RAFTLAB_SERVE_NODE_ORDERS_H_

#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "sim/border.h"

namespace sim {
BOOST_DESCRIBE_STRUCT(BootImage, (), (node, servers, life, state, snapshot, config))
BOOST_DESCRIBE_STRUCT(Input, (), (kind, id, method, bytes))
BOOST_DESCRIBE_STRUCT(Frame, (), (module, offset))
BOOST_DESCRIBE_STRUCT(Origin, (), (fiber, note, frames, start, at, is_memory_error))
BOOST_DESCRIBE_STRUCT(Output, (), (kind, at, id, to, has_extra, method, bytes, extra, origins))
BOOST_DESCRIBE_STRUCT(StepResult, (), (outputs, clock, next_timer))
}  // namespace sim

namespace serve {

struct Order {
  enum class Kind : uint8_t { kBoot, kStep, kEnd };
  Kind kind = Kind::kStep;
  size_t machine =
      0;  // the machines of a process have the numbers 0, 1, ... in the order of their boots
  std::optional<sim::BootImage> image;  // for kBoot
  std::vector<uint64_t> seeds;          // for kBoot: four random numbers
  sim::Nanos now = 0;                   // for kStep
  std::vector<sim::Input> inputs;       // for kStep
};
BOOST_DESCRIBE_STRUCT(Order, (), (kind, machine, image, seeds, now, inputs))

struct Report {
  std::vector<sim::StepResult> steps;  // one for each kStep
  std::optional<std::string> failure;  // then the process ends
};
BOOST_DESCRIBE_STRUCT(Report, (), (steps, failure))

// A message on a pipe is its length, and its bytes. Both functions wait, and fail if the other process
// has ended.
bool WriteToPipe(int pipe, const std::string& bytes);
std::optional<std::string> ReadFromPipe(int pipe);

}  // namespace serve

#endif  // RAFTLAB_SERVE_NODE_ORDERS_H_
