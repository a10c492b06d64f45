// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/fields.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/files.h"

namespace grading {
namespace {

std::pair<std::string, std::string> AtFirstSpace(absl::string_view text) {
  return absl::StrSplit(text, absl::MaxSplits(' ', 1));
}

}  // namespace

Fields Fields::Read(const std::string& path) {
  const std::string text = ReadTextFile(path).value_or("");
  Fields fields;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    const auto [key, value] = AtFirstSpace(line);
    if (!value.empty()) fields.Add(key, value);
  }
  return fields;
}

std::vector<std::string> Fields::All(const std::string& key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? std::vector<std::string>() : found->second;
}

std::string Fields::One(const std::string& key) const {
  const auto found = values_.find(key);
  return found == values_.end() ? "" : found->second.back();
}

std::map<std::string, std::string> Fields::Pairs(const std::string& key) const {
  std::map<std::string, std::string> pairs;
  for (const std::string& value : All(key)) pairs.insert(AtFirstSpace(value));
  return pairs;
}

absl::Status Fields::Write(const std::string& path) const {
  std::string text;
  for (const auto& [key, values] : values_) {
    for (const std::string& value : values) absl::StrAppend(&text, key, " ", value, "\n");
  }
  return WriteIfChanged(path, text);
}

absl::Status WriteIfChanged(const std::string& path, const std::string& text) {
  const absl::StatusOr<std::string> old = ReadTextFile(path);
  if (old.ok() && *old == text) return absl::OkStatus();
  // An interrupt must not leave half a file, which would look like a whole one.
  const std::string part = path + ".part";
  std::ofstream file(part, std::ios::binary);
  file << text;
  file.close();
  if (file && std::rename(part.c_str(), path.c_str()) == 0) return absl::OkStatus();
  return absl::InternalError(absl::StrCat("cannot write ", path, ": ", std::strerror(errno), "."));
}

std::string FingerprintOf(const std::string& text) {
  return absl::StrCat(absl::Hex(std::hash<std::string>()(text), absl::kZeroPad16));
}

}  // namespace grading
