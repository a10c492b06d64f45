// Part of Raftlab, under the MIT License (see LICENSE).
//
// Small questions about the text of a C++ file. None of them needs a compiler.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "grading/model/runner_names.h"
#include "runner/solution/skeletons.h"
#include "runner/solution/tokens.h"

namespace grading {

// The digest of BareCode().
std::string CodeOf(std::string_view text);

// Does the text declare a namespace, and never mention the namespace `name`?
bool IsOfOtherNamespace(const std::string& text, const std::string& name);

// Replaces the path of each `#include "path"` by the result of `replace`. With the `marks` "<>", it does
// so for each `#include <path>`.
std::string WithIncludes(const std::string& text,
                         absl::FunctionRef<std::string(const std::string&)> replace,
                         std::string_view marks = "\"\"");

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SOURCE_TEXT_H_
