// Part of Raftlab, under the MIT License (see LICENSE).
//
// Some inputs take cmark-gfm quadratic time or memory, such as a wide table with many short rows. So a
// student's document is parsed only in a child process, within the limits of docs/formats.md.

#ifndef RAFTLAB_RUNNER_DOCUMENTS_LIMITED_MARKDOWN_H_
#define RAFTLAB_RUNNER_DOCUMENTS_LIMITED_MARKDOWN_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

struct cmark_mem;

namespace runner {

// A piece of a document's result, such as a block of HTML. Its text has no zero byte.
struct MarkdownPiece {
  int line = 0;
  std::string text;
};
using MarkdownPieces = std::vector<MarkdownPiece>;

// Runs `work` in the child, whose end frees all that it has allocated. It must give `memory` to cmark-gfm.
// Returns nothing if it exceeds a limit.
std::optional<MarkdownPieces> WithinMarkdownLimits(
    absl::FunctionRef<MarkdownPieces(cmark_mem* memory)> work);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_DOCUMENTS_LIMITED_MARKDOWN_H_
