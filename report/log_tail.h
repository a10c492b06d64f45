// Part of Raftlab, under the MIT License (see LICENSE).
//
// Keeps the end of a run's log.

#ifndef RAFTLAB_REPORT_LOG_TAIL_H_
#define RAFTLAB_REPORT_LOG_TAIL_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/world/observer.h"

namespace sim {

class LogTail final : public Observer {
 public:
  using IsWanted = absl::FunctionRef<bool(NodeId, Topic, std::string_view method)>;

  void OnLine(const LogLine& line) override;

  // Returns the last lines of each node, merged in order of time.
  std::vector<std::string> LastLines() const;
  // The same for a report: only the wanted lines, and none that repeats a recent one.
  std::vector<std::string> LastNews(IsWanted is_wanted) const;

 private:
  struct Remembered {
    int64_t order;
    Nanos at;
    Topic topic;
    std::string method;
    std::string line;
  };
  using Lines = std::map<NodeId, std::deque<Remembered>>;

  bool IsRepeat(const LogLine& line);

  int64_t count_ = 0;
  Lines last_;
  Lines news_;
  std::unordered_map<uint64_t, Nanos> last_of_shape_;  // never iterated
};

}  // namespace sim

#endif  // RAFTLAB_REPORT_LOG_TAIL_H_
