// Part of Raftlab, under the MIT License (see LICENSE).
//
// Decodes the text files that some Windows tools save. This needs only headers of Boost, whereas iconv
// is a separate library in conda-forge, which every program with a scenario would have to link.

#ifndef RAFTLAB_TESTS_HARNESS_UTF16_H_
#define RAFTLAB_TESTS_HARNESS_UTF16_H_

#include <cstring>
#include <optional>
#include <string>
#include <string_view>

#include "boost/endian/conversion.hpp"
#include "boost/locale/encoding_utf.hpp"

namespace tests {

// Converts a file that begins with UTF-16's byte order mark to UTF-8, or returns nothing if it is
// malformed. Any other file keeps its bytes. The result has no byte order mark.
inline std::optional<std::string> Utf8OfFile(std::string_view bytes) {
  namespace conv = boost::locale::conv;
  if (!bytes.starts_with("\xFF\xFE") && !bytes.starts_with("\xFE\xFF")) {
    return std::string(bytes.substr(bytes.starts_with("\uFEFF") ? 3 : 0));
  }
  if (bytes.size() % 2 != 0) return std::nullopt;
  std::u16string units(bytes.size() / 2, 0);
  std::memcpy(units.data(), bytes.data(), bytes.size());
  if (units[0] != u'\uFEFF') {
    for (char16_t& unit : units) boost::endian::endian_reverse_inplace(unit);
  }
  try {
    return conv::utf_to_utf<char>(units.substr(1), conv::stop);
  } catch (const conv::conversion_error&) {
    return std::nullopt;
  }
}

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_UTF16_H_
