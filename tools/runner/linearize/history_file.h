// Part of Raftlab, under the MIT License (see LICENSE).
//
// The content of a file with a history. The formats are in history_json.h, history_plain.h and
// jepsen_history.h.

#ifndef RAFTLAB_RUNNER_LINEARIZE_HISTORY_FILE_H_
#define RAFTLAB_RUNNER_LINEARIZE_HISTORY_FILE_H_

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "linearizability/model.h"
#include "runner/linearize/history_fields.h"
#include "runner/linearize/history_page.h"

namespace runner {

// If a file has only an order, its n-th event has the time n * kEventNanos.
inline constexpr int64_t kEventNanos = 1'000'000;

template <linearizability::Model M>
struct HistoryFile {
  linearizability::History<M> history;
  std::vector<int> lines;  // the line of each operation, from 1
  std::vector<Band> bands;
  bool counts_events = false;
  std::vector<std::string> notes;  // sentences about how the file was read
};

inline constexpr char kModelNames[] =
    "kv, versioned-kv, register, counter, queue, lock and transactions";

// Calls take(model) with the model of this name. Returns false if there is none.
template <typename Function>
bool WithModel(std::string_view name, Function take) {
  namespace lin = linearizability;
  const auto is_it = [&]<typename M>(M model) {
    if (name != kModelName<M>) return false;
    take(model);
    return true;
  };
  return is_it(lin::KvModel()) || is_it(lin::VersionedKvModel()) || is_it(lin::RegisterModel()) ||
         is_it(lin::CounterModel()) || is_it(lin::QueueModel()) || is_it(lin::LockModel()) ||
         is_it(lin::TransactionModel());
}

// InvalidArgument: `line 3: "call" is missing`.
inline absl::Status WrongLine(int line, const std::string& what) {
  return absl::InvalidArgumentError(absl::StrCat("line ", line, ": ", what));
}

// The lines that are not blank, with their numbers from 1.
inline std::vector<std::pair<int, std::string_view>> NonBlankLines(std::string_view text) {
  std::vector<std::pair<int, std::string_view>> lines;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.find_first_not_of(" \t\r") != line.npos) lines.emplace_back(number, line);
  }
  return lines;
}

template <typename Reader>
absl::Status TakeBand(int line, Reader reader, const char* key_of_name, std::vector<Band>* bands) {
  Band& band = bands->emplace_back();
  reader.Field("begin", band.begin_ns);
  reader.Optional("end", band.end_ns);
  reader.Field(key_of_name, band.name);
  if (const std::string wrong = reader.Complaint(); !wrong.empty()) return WrongLine(line, wrong);
  if (!band.end_ns || *band.end_ns >= band.begin_ns) return absl::OkStatus();
  return WrongLine(line, R"("end" is before "begin")");
}

// Reads the operation of a line with a reader of history_fields.h, and adds it to the file.
template <typename Reader, typename M>
absl::Status TakeOperation(int line, Reader reader, HistoryFile<M>* file) {
  linearizability::OperationOf<M> op;
  FieldsOf<M>(reader, op);
  if (const std::string wrong = reader.Complaint(); !wrong.empty()) return WrongLine(line, wrong);
  if (op.return_ns && *op.return_ns < op.call_ns) {
    return WrongLine(line, R"("return" is before "call")");
  }
  file->history.push_back(std::move(op));
  file->lines.push_back(line);
  return absl::OkStatus();
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_LINEARIZE_HISTORY_FILE_H_
