// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds warnings that repeat each other. The tool and the test programs share this header.

#ifndef RAFTLAB_SIM_WORLD_WARNING_KEY_H_
#define RAFTLAB_SIM_WORLD_WARNING_KEY_H_

#include <string>

#include "absl/strings/ascii.h"

namespace sim {

// The beginning of each warning that names such a mistake.
inline constexpr char kMisuseWarning[] = "mistake of C++: ";
inline constexpr char kRaceWarning[] = "data race: ";
// The title of a report's section with the guess.
inline constexpr char kGuessTitle[] = "where to look";

// One mistake causes warnings with many servers, terms and times. They all have the same key. Line
// numbers count: they follow a colon.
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

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_WARNING_KEY_H_
