// Part of Raftlab, under the MIT License (see LICENSE).
//
// Makes text safe to show if student code may have influenced it.

#ifndef RAFTLAB_RUNNER_SYSTEM_PLAIN_TEXT_H_
#define RAFTLAB_RUNNER_SYSTEM_PLAIN_TEXT_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace runner {

// Returns well-formed UTF-8, with newline and tab as the only control characters. U+FFFD replaces
// invalid bytes, all other control characters, characters that change the direction of text,
// and characters that XML 1.0 forbids.
std::string PlainText(std::string_view bytes);

// The text if it has at most `most` bytes; else its first whole characters and "[N bytes more]".
std::string CutText(std::string_view text, size_t most);

// The same text, escaped for a double-quoted attribute or for the text of an XML element.
std::string XmlEscape(std::string_view bytes);

// 1234567 as "1,234,567".
std::string WithCommas(int64_t number);

// "1 seed", "10 seeds".
std::string Plural(int64_t count, std::string_view noun);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_PLAIN_TEXT_H_
