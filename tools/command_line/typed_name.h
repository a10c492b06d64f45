// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_COMMAND_LINE_TYPED_NAME_H_
#define RAFTLAB_COMMAND_LINE_TYPED_NAME_H_

#include <cstdlib>
#include <string>
#include <string_view>

namespace command_line {

// Messages call the launcher ./lab. Returns the text with the name that works in the user's working
// folder, which the file `lab` has derived. Apply it only on the way to the terminal, because files
// are read in other places. handout/usage_error.py has the same function for Python.
inline std::string WithTypedName(std::string_view text) {
  constexpr std::string_view kWritten = "./lab";
  const char* const typed = std::getenv("RAFTLAB_COMMAND");
  if (typed == nullptr) return std::string(text);
  std::string result;
  size_t copied = 0;
  for (size_t at = text.find(kWritten); at != text.npos; at = text.find(kWritten, at + 1)) {
    const size_t end = at + kWritten.size();
    const bool begins_word = at == 0 || text.substr(at - 1, 1).find_first_of(" \n`(") == 0;
    const bool has_arguments = text.substr(end, 1).find_first_of(" \n") == 0;
    if (!begins_word || !has_arguments) continue;
    result.append(text.substr(copied, at - copied)).append(typed);
    copied = end;
  }
  return result.append(text.substr(copied));
}

}  // namespace command_line

#endif  // RAFTLAB_COMMAND_LINE_TYPED_NAME_H_
