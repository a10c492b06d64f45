// Part of Raftlab, under the MIT License (see LICENSE).
//
// Histories as plain text, written by hand or by other programs. There is one operation per line,
// in any order, with blanks between the words.
//
//   # the model comes first, and may be left out
//   model kv
//   1 100 250 append x "1 7;"
//   3 300 420 get x "1 7;"
//   1 500 - put x "1 8;"
//   band 240 310 partition
//
// An operation is client, call, return, op, inputs and outputs, in the order of the table in
// history_json.h. The word - stands for null, for example if there was no answer. A word may be in
// quotes, with escapes as in C. A band is begin, end (- if none) and name. Comments begin with #.

#ifndef RAFTLAB_RUNNER_LINEARIZE_HISTORY_PLAIN_H_
#define RAFTLAB_RUNNER_LINEARIZE_HISTORY_PLAIN_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "runner/linearize/history_file.h"

namespace runner {

// For all models but transactions. InvalidArgument: `line 3: "call" is missing`.
template <typename M>
absl::StatusOr<HistoryFile<M>> ParsePlainHistory(std::string_view text);

// The model that the text names, or nothing.
std::optional<std::string> ModelOfPlainHistory(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_HISTORY_PLAIN_H_
