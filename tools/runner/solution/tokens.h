// Part of Raftlab, under the MIT License (see LICENSE).
//
// Splits the text of a C++ file into tokens. Any text is accepted, a byte order mark is skipped, and no macro
// is expanded.

#ifndef RAFTLAB_RUNNER_SOLUTION_TOKENS_H_
#define RAFTLAB_RUNNER_SOLUTION_TOKENS_H_

#include <string>
#include <string_view>
#include <vector>

namespace runner {

// The text without comments and white space. So a skeleton stays the same if an editor changes its
// line ends or its indentation.
std::string BareCode(std::string_view text);

// The tokens without comments. A preprocessor line is one token, without its spaces. Operators
// other than "::" fall into their characters.
std::vector<std::string> TokensOf(std::string_view text);
bool IsWordLetter(char c);

struct NumberedToken {
  std::string_view text;
  int line = 0;
};

// Unlike TokensOf(), this keeps the tokens of a preprocessor line apart. They point into `text`.
std::vector<NumberedToken> NumberedTokensOf(std::string_view text);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_TOKENS_H_
