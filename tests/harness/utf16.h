// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decodes the text files that some Windows tools save. This needs only a header of Boost, whereas iconv
// is a separate library in conda-forge, which every program with a scenario would have to link.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_TESTS_HARNESS_UTF16_H_
#define RAFTLAB_TESTS_HARNESS_UTF16_H_

#include <iterator>
#include <optional>
#include <string>
#include <string_view>

#include "boost/locale/utf.hpp"

namespace tests {

inline bool HasUtf16Mark(std::string_view bytes) {
  return bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
}

// Returns UTF-8 without the byte order mark, or nothing if the text is malformed.
// REQUIRES: HasUtf16Mark(bytes)
inline std::optional<std::string> FromUtf16(std::string_view bytes) {
  namespace utf = boost::locale::utf;
  if (bytes.size() % 2 != 0) return std::nullopt;
  const bool is_big_endian = bytes.starts_with("\xFE");
  std::u16string units;
  for (size_t at = 2; at < bytes.size(); at += 2) {
    const auto high = static_cast<unsigned char>(bytes[is_big_endian ? at : at + 1]);
    const auto low = static_cast<unsigned char>(bytes[is_big_endian ? at + 1 : at]);
    units.push_back(static_cast<char16_t>(high << 8 | low));
  }
  std::string text;
  for (auto next = units.begin(); next != units.end();) {
    const utf::code_point point = utf::utf_traits<char16_t>::decode(next, units.end());
    if (!utf::is_valid_codepoint(point)) return std::nullopt;
    utf::utf_traits<char>::encode(point, std::back_inserter(text));
  }
  return text;
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_UTF16_H_
