// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_COMMAND_LINE_SHELL_WORD_H_
#define RAFTLAB_COMMAND_LINE_SHELL_WORD_H_

#include <string>

#include "absl/strings/str_replace.h"

namespace command_line {

// Quotes the word if necessary, so that a printed command works when it is pasted.
inline std::string ForShell(const std::string& word) {
  if (word.find_first_of(" \t\n'\"\\$`&|;<>()*?[]{}#!~") == word.npos) return word;
  return "'" + absl::StrReplaceAll(word, {{"'", R"('\'')"}}) + "'";
}

}  // namespace command_line

#endif  // RAFTLAB_COMMAND_LINE_SHELL_WORD_H_
