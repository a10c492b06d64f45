// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds warnings that repeat each other. The tool and the test programs share this header.

#ifndef RAFTLAB_REPORT_TEXT_WARNING_KEY_H_
#define RAFTLAB_REPORT_TEXT_WARNING_KEY_H_

#include <string>

#include "absl/strings/ascii.h"
#include "sim/warning.h"

namespace sim {

// How the texts of these warnings begin. To recognise a warning, use its kind.
inline constexpr char kMisuseWarning[] = "C++ error: ";
inline constexpr char kRaceWarning[] = "data race: ";
// The title of a report's section with the guess, and its first words.
inline constexpr char kGuessTitle[] = "where to look";
inline constexpr char kGuessPrefix[] = "Our guess: ";

// The text without its servers, terms and times. Line numbers stay: they follow a colon.
inline std::string KeyOfWarning(const std::string& text) {
  std::string key;
  bool is_line = false;
  for (const char c : text) {
    const bool is_digit = absl::ascii_isdigit(static_cast<unsigned char>(c));
    if (!is_digit) is_line = c == ':';
    if (!is_digit || is_line) key += c;
  }
  return key;
}

// Equal for all warnings about one mistake. A test may warn with a bare sentence, which is then all
// that identifies the mistake.
inline std::string IdentityOf(const Warning& warning) {
  const std::string kind(kWarningKindNames[static_cast<size_t>(warning.kind)]);
  const bool is_bare = warning.place.empty() && warning.subject.empty();
  return kind + '\n' +
         (is_bare ? KeyOfWarning(warning.text) : warning.place + '\n' + warning.subject);
}

}  // namespace sim

#endif  // RAFTLAB_REPORT_TEXT_WARNING_KEY_H_
