// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/tokens.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"

namespace runner {
namespace {

std::string_view WithoutByteOrderMark(std::string_view text) {
  constexpr std::string_view kMark = "\uFEFF";
  return text.starts_with(kMark) ? text.substr(kMark.size()) : text;
}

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

// `directive` is the text so far, without spaces.
bool ExpectsPath(std::string_view directive) {
  return directive == "#include" || directive == "#include_next" || directive == "#import" ||
         directive.ends_with("__has_include(");
}

}  // namespace

std::vector<NumberedToken> NumberedTokensOf(std::string_view text) {
  text = WithoutByteOrderMark(text);
  std::vector<NumberedToken> tokens;
  int line = 1;
  for (size_t at = 0, end = 0; at < text.size(); at = end) {
    end = BehindToken(text, at);
    const std::string_view token = text.substr(at, end - at);
    const bool is_comment = token.starts_with("//") || token.starts_with("/*");
    if (!is_comment && !absl::ascii_isspace(token[0])) tokens.push_back({token, line});
    line += static_cast<int>(std::ranges::count(token, '\n'));
  }
  return tokens;
}

std::string BareCode(std::string_view text) {
  std::string code;
  for (const NumberedToken& token : NumberedTokensOf(text)) code += token.text;
  return code;
}

bool IsWordLetter(char c) { return absl::ascii_isalnum(c) || c == '_' || !absl::ascii_isascii(c); }

std::vector<std::string> TokensOf(std::string_view text) {
  text = WithoutByteOrderMark(text);
  std::vector<std::string> tokens;
  bool in_directive = false;
  for (size_t at = 0, end = 0; at < text.size(); at = end) {
    // A path in angle brackets is one token, so it keeps its spaces.
    const bool is_path = in_directive && text[at] == '<' && ExpectsPath(tokens.back());
    end = is_path ? std::min(text.find_first_of(">\r\n", at), text.size()) : BehindToken(text, at);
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

}  // namespace runner
