// Part of Raftlab, under the MIT License (see LICENSE).
//
// The history of a run: one event per line for people, and a hash of all events for machines.
// The same seed gives the same hash, in a suite or alone, in every build.

#ifndef RAFTLAB_SIM_WORLD_TRACE_H_
#define RAFTLAB_SIM_WORLD_TRACE_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/border.h"
#include "sim/choices.h"
#include "sim/sim.h"
#include "viewer/recording.h"

namespace sim {

// `   4.310s n4  VOTE  term=4 granted to n2`
std::string FormatEvent(Nanos at, NodeId node, Topic topic, std::string_view text);

class Trace {
 public:
  // Receives each line as it happens, but only while the trace is verbose.
  using LineSink = std::function<void(Nanos, NodeId, Topic, const std::string& line)>;

  // A verbose trace makes lines and keeps each node's last lines. A quiet trace only hashes.
  void SetVerbose(bool verbose) { verbose_ = verbose; }
  bool verbose() const { return verbose_; }
  void SetLineSink(LineSink sink) { sink_ = std::move(sink); }
  // Begins a recording of the run for its picture. REQUIRES: the trace is verbose.
  void BeginRecording() { recording_ = std::make_unique<viewer::Recording>(); }
  // Null if the run is not recorded, or if the recording is full.
  viewer::Recording* recording() const { return is_full() ? nullptr : recording_.get(); }
  // The recording when the run has ended, full or not. Null if there is none.
  viewer::Recording* whole_recording() const { return recording_.get(); }

  // Adds an event. All but `text` goes into the hash. Only a verbose trace calls `text`.
  void Record(Nanos at, NodeId node, Topic topic, std::initializer_list<int64_t> values,
              std::string_view bytes, absl::FunctionRef<std::string()> text);
  // Adds a line that is not an event, such as a student's log line. It never changes the hash.
  void Line(Nanos at, NodeId node, Topic topic, std::string_view text);

  // The same for a line that only the picture shows.
  void Unlisted(Nanos at, NodeId node, Topic topic, absl::FunctionRef<std::string()> text);
  // The next line repeats an earlier line if their shapes are equal. By default, the text is the shape.
  void SetShape(uint64_t shape) { shape_ = shape; }
  // The number of the last line, from 0 on; -1 in a quiet trace. The recording has the same numbers.
  int64_t last_line() const { return lines_ - 1; }

  uint64_t hash() const { return hash_; }
  uint64_t events() const { return events_; }

  // Returns the last lines of each node, merged in order of time.
  std::vector<std::string> LastLines() const;
  // The same for a report: only the lines of these nodes and of the test, without repeated lines. No
  // nodes means all nodes.
  std::vector<std::string> LastNews(const std::vector<NodeId>& nodes, bool with_disk) const;

 private:
  struct Remembered {
    int64_t order;
    Nanos at;
    Topic topic;
    std::string line;
  };
  using Lines = std::map<NodeId, std::deque<Remembered>>;
  static constexpr size_t kLinesPerNode = 60;
  static constexpr size_t kMostLineBytes = 16 << 10;  // longer lines are cut
  // A server that repeats something without a pause makes millions of lines. The recording has the
  // first ones, and the failure.
  static constexpr size_t kMostRecorded = 200'000;

  bool IsRepeat(Nanos at, NodeId node, Topic topic, std::string_view text);
  bool is_full() const {
    return recording_ != nullptr && recording_->lines().size() >= kMostRecorded;
  }

  bool verbose_ = false;
  LineSink sink_;
  std::unique_ptr<viewer::Recording> recording_;
  uint64_t hash_ = 0;
  uint64_t events_ = 0;
  int64_t lines_ = 0;
  Lines last_;
  Lines news_;
  std::optional<uint64_t> shape_;
  std::unordered_map<uint64_t, Nanos> last_of_shape_;  // never iterated
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_TRACE_H_
