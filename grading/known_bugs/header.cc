// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/header.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace grading {
namespace {

// Returns the offset of the first line after the header.
size_t EndOfHeader(const std::string& text) {
  size_t end = text.size();
  for (const char* next : {"\n\n", "\n\r\n", "\nIn:", "\nBefore:", "\nAfter:", "\nInclude:"}) {
    if (const size_t at = text.find(next); at != std::string::npos) end = std::min(end, at + 1);
  }
  return end;
}

}  // namespace

std::vector<std::string> HeaderLines(const std::string& text) {
  const std::string header = text.substr(0, EndOfHeader(text));
  std::vector<std::string> lines;
  for (const absl::string_view line :
       absl::StrSplit(absl::StripPrefix(header, "\xEF\xBB\xBF"), '\n', absl::SkipWhitespace())) {
    if (line.front() != '#') lines.emplace_back(absl::StripAsciiWhitespace(line));
  }
  return lines;
}

std::string WithField(const std::string& text, const std::string& key, const std::string& value) {
  std::string rest = WithoutField(text, key);
  return rest.insert(EndOfHeader(rest), absl::StrCat(key, ": ", value, "\n"));
}

std::string WithoutField(const std::string& text, const std::string& key) {
  const size_t end = EndOfHeader(text);
  std::vector<std::string> header = absl::StrSplit(text.substr(0, end), '\n', absl::SkipEmpty());
  std::erase_if(header, [&](const std::string& line) { return line.starts_with(key + ":"); });
  return absl::StrCat(absl::StrJoin(header, "\n"), "\n", text.substr(end));
}

std::optional<Witness> ParseWitness(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, ' ', absl::SkipEmpty());
  uint64_t seed = 0;
  if (words.size() != 2 || !absl::SimpleAtoi(words[1], &seed) || seed == 0) return std::nullopt;
  return Witness{.test = words[0], .seed = seed};
}

std::string WithWitness(const std::string& text, const Witness& witness) {
  return WithField(text, "Witness", absl::StrCat(witness.test, " ", witness.seed));
}

}  // namespace grading
