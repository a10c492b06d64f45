// Part of Raftlab, under the MIT License (see LICENSE).
//
// The JSON files in which a build folder keeps its settings and the results of earlier builds.

#ifndef RAFTLAB_RUNNER_SOLUTION_RECORDS_H_
#define RAFTLAB_RUNNER_SOLUTION_RECORDS_H_

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "labgob/json.h"
#include "runner/system/files.h"

namespace runner {

// Keeps the file's date if it has this text already, so that ninja builds nothing again.
absl::Status WriteIfChanged(const std::string& path, const std::string& text);

template <class T>
absl::Status WriteRecord(const std::string& path, const T& record) {
  return WriteIfChanged(path, labgob::ToLine(record));
}

// Returns an empty record if the file is missing, damaged or in another release's format, so that
// the build repeats the work.
template <class T>
T ReadRecord(const std::string& path) {
  absl::StatusOr<nlohmann::json> json = labgob::ParseJson(ReadTextFile(path).value_or(""));
  return json.ok() ? labgob::FromJson<T>(*std::move(json)).value_or(T()) : T();
}

// A short digest that tells versions in one build folder apart. It is no defence against an attacker.
std::string FingerprintOf(const std::string& text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_RECORDS_H_
