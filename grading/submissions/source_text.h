// Part of Raftlab, under the MIT License (see LICENSE).
//
// Small questions about the text of a C++ file. None of them needs a compiler.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"

namespace grading {

// The text without comments and white space, and its digest. So a skeleton stays the same if an
// editor changes its line ends or its indentation.
std::string BareCode(std::string_view text);
std::string CodeOf(std::string_view text);

// CodeOf() each form of the file ("raft/raft.cc") in the handouts of earlier releases.
std::vector<std::string> ReleasedSkeletonsOf(const std::string& path);

// The tokens without comments. A preprocessor line is one token, without its spaces. Operators
// other than "::" fall into their characters.
std::vector<std::string> TokensOf(std::string_view text);
bool IsWordLetter(char c);

// Does the text declare a namespace, and never mention the namespace `name`?
bool IsOfOtherNamespace(const std::string& text, const std::string& name);

// Replaces the path of each `#include "path"` by the result of `replace`.
std::string WithIncludes(const std::string& text,
                         absl::FunctionRef<std::string(const std::string&)> replace);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_
