// Part of Raftlab, under the MIT License (see LICENSE).
//
// A traced output is something that a machine has done: a call, a reply, a save, or a report to the test. In a
// run with a log, each one comes with the student's code behind it. A report shows the code of the
// outputs that contradict each other. That needs no knowledge of the protocol, or of the design.

#ifndef RAFTLAB_SIM_WORLD_TRACED_OUTPUTS_H_
#define RAFTLAB_SIM_WORLD_TRACED_OUTPUTS_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/border.h"
#include "sim/failure.h"

namespace sim {

struct TracedOutput {
  Nanos at = 0;
  NodeId node = 0;
  std::string what;  // such as "calls Raft.RequestVote of n2"
  std::vector<Origin> origins;
  bool is_reply = false;
  std::string name = {};  // of the machine in a report; empty: "n" and its number
  Output::Kind kind = Output::Kind::kSend;
  // `what` has the words of a lab.
  bool is_reworded = false;
  // Among the outputs behind a failure, the most informative one has rank 0.
  int rank = 0;
};

// Two accesses to the same memory without an order (races/detector.h).
struct Race {
  std::string key;      // equal for the races of one mistake
  TracedOutput traced;  // its origins are the earlier access and the later one
};

class TracedOutputs {
 public:
  static constexpr int64_t kNone = -1;

  // The judge looks at the output between these two calls. The numbers are those of the trace's lines.
  void Begin(NodeId node, const Output& output, int64_t next_line);
  void End(int64_t last_line);
  // The number of the output that the judge is looking at, or kNone.
  int64_t current() const { return is_open_ ? std::ssize(all_) - 1 : kNone; }

  // Gives the current output the words of a lab, such as "calls Reduce()".
  void Reword(std::string what) {
    if (is_open_) reworded_[current()] = std::move(what);
  }

  // The outputs that contradict each other in this failure, or that its diagnosis names, in the order of
  // time. Code that merely ran last is usually correct, so there may be none.
  std::vector<TracedOutput> Behind(const Failure& failure) const;

 private:
  // Many outputs share their words and their code.
  struct Kept {
    Nanos at;
    Nanos in_code_at;  // as in Origin
    int64_t first_line;
    int64_t last_line;
    const TracedOutput* shared;
    NodeId node;
    Output::Kind kind;
  };

  std::vector<Kept> all_;
  std::map<uint64_t, TracedOutput> shared_;  // by a hash
  bool is_open_ = false;
  std::map<int64_t, std::string> reworded_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_TRACED_OUTPUTS_H_
