// Part of Raftlab, under the MIT License (see LICENSE).
//
// Histories as JSON Lines, with one operation per line, in any order. The first line names the
// schema and the model. It may be left out:
//
//   {"schema": "raftlab-history-1", "model": "kv"}
//   {"client": 1, "call": 100, "return": 250, "op": "append", "key": "x", "value": "1 7;"}
//   {"client": 3, "call": 300, "return": 420, "op": "get", "key": "x", "output": "1 7;"}
//   {"client": 1, "call": 500, "return": null, "op": "put", "key": "x", "value": "1 8;"}
//
// Times are whole nanoseconds. An operation without `return`, or with null, had no answer. It may
// have happened or not, and it has no outputs. The other fields depend on the model:
//
//   model         op                         inputs            outputs
//   kv            get                        key               output: text
//                 put, append                key, value: text
//   versioned-kv  get                        key               outcome: ok with output and version,
//                                                              or no_key
//                 put                        key, value,       outcome: ok, no_key, version, maybe
//                                            version
//   register      read                                         output
//                 write                      value
//                 cas                        expected, value   ok: true or false
//   counter       read                                         output
//                 add                        delta             output, or none
//   queue         enqueue                    value
//                 dequeue                                      output; null: the queue was empty
//   lock          acquire                    owner
//                 try_acquire, release       owner             ok: true or false
//   transactions                             steps: lists      seen: the texts that each get saw
//
// A step is ["get", key], or "put", "append" or "check" with a key and a text. If a check did not
// hold, no step had an effect. Then `refused_by` is its place, from 0 on, and it alone saw a text.
//
// Values are whole numbers unless the table says text. A text that is not UTF-8 is
// {"base64": "..."}. Bands show other events in the picture. Each band has its own line:
//
//   {"band": "partition", "begin": 240, "end": 310}
//
// A band without `end`, or with null, lasts until the end. Reading is strict, because a misread
// history may pass as legal. A missing field, an unknown field or a wrong type is an error that
// names the line.

#ifndef RAFTLAB_RUNNER_LINEARIZE_HISTORY_JSON_H_
#define RAFTLAB_RUNNER_LINEARIZE_HISTORY_JSON_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "runner/linearize/history_file.h"

namespace runner {

// For all models that WithModel knows. InvalidArgument: `line 3: "call" is missing`.
template <typename M>
absl::StatusOr<HistoryFile<M>> ParseHistory(std::string_view text);

// Returns the text that ParseHistory reads.
template <typename M>
std::string FormatHistory(const linearizability::History<M>& history,
                          const std::vector<Band>& bands = {});

// The model that the first line names, or nothing.
std::optional<std::string> ModelOfHistory(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_HISTORY_JSON_H_
