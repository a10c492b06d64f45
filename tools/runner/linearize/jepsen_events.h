// Part of Raftlab, under the MIT License (see LICENSE).
//
// The events in the files of Jepsen, Knossos and Porcupine. An operation is two events: its invocation
// and its completion. As EDN, the events are maps, alone or inside one vector or list:
//
//   {:process 0, :type :invoke, :f :cas, :value [1 4]}
//
// In a log, an event is a line. Its beginning may be missing, as in Jepsen's history.txt:
//
//   INFO  jepsen.util - 0   :invoke   :cas   [1 4]

#ifndef RAFTLAB_RUNNER_LINEARIZE_JEPSEN_EVENTS_H_
#define RAFTLAB_RUNNER_LINEARIZE_JEPSEN_EVENTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/linearize/edn.h"

namespace runner {

struct JepsenEvent {
  enum class Type : uint8_t {
    kInvoke,
    kOk,
    kFail,  // the operation has not happened
    kInfo,  // it may have happened, or may still happen
  };
  int line = 0;
  std::optional<int64_t> process;  // nothing: the nemesis, which brings the faults
  Type type = Type::kInfo;
  std::string function;  // ":cas"
  Edn key;
  Edn value;
  bool has_error = false;  // only in a log
};

struct JepsenEvents {
  std::vector<JepsenEvent> all;
  int other_lines = 0;  // of a log
};

// InvalidArgument: `line 3: has no :type`.
absl::StatusOr<JepsenEvents> ReadEdnEvents(std::string_view text);
absl::StatusOr<JepsenEvents> ReadLogEvents(std::string_view text);

// Returns "edn", "jepsen-log" or "porcupine-log", or nothing if the text looks like none of them.
std::optional<std::string> JepsenFormatOf(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_JEPSEN_EVENTS_H_
