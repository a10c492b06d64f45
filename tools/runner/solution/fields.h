// Part of Raftlab, under the MIT License (see LICENSE).
//
// The small files of a build folder. Each line is a key, a space and a value, and a key may repeat.
// Unlike JSON, this needs no escapes, so CMake can write it with generator expressions.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_RUNNER_SOLUTION_FIELDS_H_
#define RAFTLAB_RUNNER_SOLUTION_FIELDS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace grading {

class Fields {
 public:
  // A missing file has no fields. A line without a value is skipped.
  static Fields Read(const std::string& path);

  // REQUIRES: the value has no newline.
  void Add(const std::string& key, const std::string& value) { values_[key].push_back(value); }

  std::vector<std::string> All(const std::string& key) const;
  // The last value, or "" if there is none.
  std::string One(const std::string& key) const;
  // For values with two parts, such as "raft /path/of/raft". Returns the second parts by the first.
  std::map<std::string, std::string> Pairs(const std::string& key) const;

  absl::Status Write(const std::string& path) const;

 private:
  std::map<std::string, std::vector<std::string>> values_;
};

// Keeps the file's date if it has this text already, so that ninja builds nothing again.
absl::Status WriteIfChanged(const std::string& path, const std::string& text);

// A short digest that tells versions in one build folder apart. It is no defence against an attacker.
std::string FingerprintOf(const std::string& text);

}  // namespace grading

#endif  // RAFTLAB_RUNNER_SOLUTION_FIELDS_H_
