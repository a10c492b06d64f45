// Part of Raftlab, under the MIT License (see LICENSE).
//
// The history of a run: one event per line for people, and a hash of all events for machines.
// The same seed gives the same hash, in a suite or alone, in every build.

#ifndef RAFTLAB_SIM_WORLD_TRACE_H_
#define RAFTLAB_SIM_WORLD_TRACE_H_

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "sim/border.h"
#include "sim/choices.h"
#include "sim/sim.h"
#include "sim/world/observer.h"

namespace sim {

class Trace {
 public:
  // A verbose trace makes lines, and tells them to its observers. A quiet trace only hashes.
  void SetVerbose(bool verbose) { verbose_ = verbose; }
  bool verbose() const { return verbose_; }
  Observers& observers() { return observers_; }

  // Adds an event. All but `text` goes into the hash. Only a verbose trace calls `text`.
  void Record(Nanos at, NodeId node, Topic topic, std::initializer_list<int64_t> values,
              std::string_view bytes, absl::FunctionRef<std::string()> text);
  // Adds a line that is not an event, such as a student's log line. It never changes the hash.
  void Line(Nanos at, NodeId node, Topic topic, std::string_view text);
  // The same for a line that only the picture shows.
  void Unlisted(Nanos at, NodeId node, Topic topic, absl::FunctionRef<std::string()> text);
  // The next line is about a message, and gets these two fields of LogLine.
  void SetMessage(std::string_view method, uint64_t shape) {
    next_ = {.method = method, .shape = shape};
  }

  // The number of the last line, from 0 on; -1 in a quiet trace. The recording has the same numbers.
  int64_t last_line() const { return lines_ - 1; }
  uint64_t hash() const { return hash_; }
  uint64_t events() const { return events_; }

 private:
  static constexpr size_t kMostLineBytes = 16 << 10;  // longer lines are cut

  bool verbose_ = false;
  Observers observers_;
  uint64_t hash_ = 0;
  uint64_t events_ = 0;
  int64_t lines_ = 0;
  LogLine next_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_TRACE_H_
