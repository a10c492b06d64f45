// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/source_text.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/submissions/crypto.h"
#include "grading/submissions/released_skeletons.txt.h"

namespace grading {
namespace {

// The position behind the first `end` from `from` on, or the end of the text.
size_t Behind(std::string_view text, std::string_view end, size_t from) {
  const size_t found = text.find(end, from);
  return found == text.npos ? text.size() : found + end.size();
}

// The position behind the string or character literal that begins at `from`.
size_t BehindString(std::string_view text, size_t from) {
  size_t i = from + 1;
  while (i < text.size() && text[i] != text[from] && text[i] != '\n') i += text[i] == '\\' ? 2 : 1;
  return std::min(i + 1, text.size());
}

// The position behind the token or comment that begins at `from`.
size_t BehindToken(std::string_view text, size_t from) {
  const std::string_view rest = text.substr(from);
  if (rest.starts_with("//")) return std::min(text.find_first_of("\r\n", from), text.size());
  if (rest.starts_with("/*")) return Behind(text, "*/", from + 2);
  if (rest.starts_with("::")) return from + 2;
  if (rest[0] == '"' || rest[0] == '\'') return BehindString(text, from);
  size_t end = from;
  const bool is_number = absl::ascii_isdigit(rest[0]);
  while (end < text.size() && (IsWordLetter(text[end]) || (is_number && text[end] == '\''))) ++end;
  if (end == from) return from + 1;
  if (text[end - 1] != 'R' || !text.substr(end).starts_with('"')) return end;
  const std::string fence(text.substr(end + 1, 16));  // of a raw string
  return Behind(text, absl::StrCat(")", fence.substr(0, fence.find('(')), "\""), end);
}

}  // namespace

std::string BareCode(std::string_view text) {
  if (text.starts_with("\uFEFF")) text.remove_prefix(3);
  std::string code;
  for (size_t i = 0; i < text.size();) {
    const std::string_view rest = text.substr(i);
    if (rest.starts_with("//")) {
      i = std::min(text.find_first_of("\r\n", i), text.size());
    } else if (rest.starts_with("/*")) {
      i = Behind(text, "*/", i + 2);
    } else if (rest.starts_with('"')) {
      const size_t end = BehindString(text, i);
      code += text.substr(i, end - i);
      i = end;
    } else {
      if (!absl::ascii_isspace(text[i])) code += text[i];
      ++i;
    }
  }
  return code;
}

std::string CodeOf(std::string_view text) { return Sha256Hex(BareCode(text)); }

bool IsWordLetter(char c) { return absl::ascii_isalnum(c) || c == '_' || !absl::ascii_isascii(c); }

std::vector<std::string> TokensOf(std::string_view text) {
  if (text.starts_with("\uFEFF")) text.remove_prefix(3);
  std::vector<std::string> tokens;
  bool in_directive = false;
  for (size_t at = 0, end = 0; at < text.size(); at = end) {
    end = BehindToken(text, at);
    const std::string_view token = text.substr(at, end - at);
    if (token == "\n" || token == "\r")
      in_directive = in_directive && tokens.back().ends_with('\\');
    if (token == "\n" && in_directive) tokens.back().pop_back();
    if (absl::ascii_isspace(token[0]) || token.starts_with("//") || token.starts_with("/*"))
      continue;
    if (!in_directive) tokens.emplace_back();
    tokens.back() += token;
    in_directive |= token == "#";
  }
  return tokens;
}

std::vector<std::string> ReleasedSkeletonsOf(const std::string& path) {
  std::vector<std::string> digests;
  for (const absl::string_view line : absl::StrSplit(embedded::released_skeletons_txt, '\n')) {
    if (line.substr(line.find(' ') + 1) == path)
      digests.emplace_back(line.substr(0, line.find(' ')));
  }
  return digests;
}

bool IsOfOtherNamespace(const std::string& text, const std::string& name) {
  bool has_other = false;
  for (absl::string_view line : absl::StrSplit(text, absl::ByAnyChar("\r\n"))) {
    line = absl::StripLeadingAsciiWhitespace(line);
    const bool is_used = absl::ConsumePrefix(&line, "using ");
    if (!absl::ConsumePrefix(&line, "namespace ") || absl::StrContains(line, '=')) continue;
    const absl::string_view found = line.substr(0, line.find_first_of(" {;:"));
    if (found == name) return false;
    has_other |= !found.empty() && !is_used;
  }
  return has_other;
}

std::string WithIncludes(const std::string& text,
                         absl::FunctionRef<std::string(const std::string&)> replace) {
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  for (std::string& line : lines) {
    const size_t begin = line.find('"') + 1;  // npos + 1 is 0
    const size_t end = line.find('"', begin);
    if (begin == 0 || end == line.npos) continue;
    std::string directive = line.substr(0, begin);
    std::erase_if(directive, absl::ascii_isspace);
    if (directive != "#include\"") continue;
    line.replace(begin, end - begin, replace(line.substr(begin, end - begin)));
  }
  return absl::StrJoin(lines, "\n");
}

}  // namespace grading
