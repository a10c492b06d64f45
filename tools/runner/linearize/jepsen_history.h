// Part of Raftlab, under the MIT License (see LICENSE).
//
// Makes a history from Jepsen's events (jepsen_events.h). The functions choose the model:
//
//   :read, :write, :cas    register; with values such as [key value], one register for each key
//   :get, :put, :append    kv, as in Porcupine's tests
//   :acquire, :release     lock, which anybody may release
//
// Only the order of the events counts, as in Knossos: in real files, :time sometimes goes backwards. An
// operation that ends with :fail is left out. One that ends with :info, or never, is open.

#ifndef RAFTLAB_RUNNER_LINEARIZE_JEPSEN_HISTORY_H_
#define RAFTLAB_RUNNER_LINEARIZE_JEPSEN_HISTORY_H_

#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/linearize/history_file.h"
#include "runner/linearize/jepsen_register.h"

namespace runner {

// The facts about registers that no file has.
struct JepsenOptions {
  std::string initial = "nil";  // as EDN
  bool ignores_nil_reads = false;

  bool operator==(const JepsenOptions&) const = default;
};

template <typename M>
struct ModelAndFile {
  M model;
  HistoryFile<M> file = {};
};
using JepsenHistory =
    std::variant<ModelAndFile<JepsenRegister>, ModelAndFile<linearizability::KvModel>,
                 ModelAndFile<linearizability::LockModel>>;

// `format` is "edn", "jepsen-log" or "porcupine-log". In the last one, a :cas that fails without an
// error has found another value. InvalidArgument: `line 3: completes an operation that ...`.
absl::StatusOr<JepsenHistory> ParseJepsenHistory(std::string_view text, const std::string& format,
                                                 const JepsenOptions& options);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_JEPSEN_HISTORY_H_
