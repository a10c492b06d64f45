// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/plain_text.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "boost/locale/utf.hpp"
#include "tests/harness/plural.h"

namespace runner {
namespace {

namespace utf = boost::locale::utf;

constexpr std::string_view kReplacement = "\uFFFD";

bool IsForbidden(utf::code_point c) {
  const bool is_control = c < 0x20 || (c >= 0x7F && c < 0xA0);
  if (is_control) return c != '\n' && c != '\t';
  const bool changes_direction = (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
  return changes_direction || c == 0xFFFE || c == 0xFFFF;
}

}  // namespace

std::string PlainText(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  while (!bytes.empty()) {
    auto end = bytes.begin();
    const utf::code_point c = utf::utf_traits<char>::decode(end, bytes.end());
    const bool is_valid = utf::is_valid_codepoint(c);
    // The decoder also consumes the byte that breaks a sequence, which may begin a valid character.
    const std::string_view character(bytes.begin(), is_valid ? end : bytes.begin() + 1);
    text += is_valid && !IsForbidden(c) ? character : kReplacement;
    bytes.remove_prefix(character.size());
  }
  return text;
}

std::string CutText(std::string_view text, size_t most) {
  if (text.size() <= most) return std::string(text);
  while (most > 0 && utf::utf_traits<char>::is_trail(text[most])) --most;
  return absl::StrCat(std::string(text.substr(0, most)), "\n[",
                      Plural(static_cast<int64_t>(text.size() - most), "byte"), " more]");
}

std::string XmlEscape(std::string_view bytes) {
  // Escapes every >, so that the text contains no ]]>.
  return absl::StrReplaceAll(PlainText(bytes), {{"&", "&amp;"},
                                                {"<", "&lt;"},
                                                {">", "&gt;"},
                                                {"\"", "&quot;"},
                                                {"\t", "&#9;"},
                                                {"\n", "&#10;"}});
}

std::string WithCommas(int64_t number) {
  std::string digits = absl::StrCat(number);
  for (size_t at = digits.size(); at > (number < 0 ? 4u : 3u);) {
    at -= 3;
    digits.insert(at, 1, ',');
  }
  return digits;
}

std::string Plural(int64_t count, std::string_view noun) { return tests::Counted(count, noun); }

}  // namespace runner
