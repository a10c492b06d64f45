// Part of Raftlab, under the MIT License (see LICENSE).
//
// The core of ./lab linearize: turns the text of a history into a verdict, a text and an HTML page.

#ifndef RAFTLAB_RUNNER_LINEARIZE_LINEARIZE_H_
#define RAFTLAB_RUNNER_LINEARIZE_LINEARIZE_H_

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "linearizability/report.h"
#include "runner/linearize/jepsen_history.h"

namespace runner {

struct Linearization {
  linearizability::Verdict verdict = linearizability::Verdict::kUnknown;
  std::string text;
  std::string html;
};

// `file` names the history in messages. An empty `format` is detected,
// and an empty `model` is taken from the history. Errors are InvalidArgument, with a sentence.
absl::StatusOr<Linearization> Linearize(const std::string& file, std::string_view history,
                                        const std::string& format, const std::string& model,
                                        const linearizability::Limits& limits,
                                        const JepsenOptions& jepsen = {});

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_LINEARIZE_H_
