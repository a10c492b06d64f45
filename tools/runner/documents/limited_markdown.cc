// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/documents/limited_markdown.h"

#ifdef RAFTLAB_HAS_CMARK

#include <cmark-gfm.h>
#include <cstdlib>
#include <mutex>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "runner/system/process.h"

namespace runner {
namespace {

constexpr size_t kMostResultBytes = 2 << 20;
constexpr size_t kMostAllocatedBytes = 64 << 20;
constexpr absl::Duration kMostParsingTime = absl::Seconds(2);

// cmark-gfm cannot recover from a failed allocation, so its process ends at the limit.
void ChargeAllocation(size_t bytes) {
  static size_t allocated = 0;
  allocated += bytes;
  if (allocated > kMostAllocatedBytes) _exit(1);
}

void* LimitedCalloc(size_t count, size_t size) {
  ChargeAllocation(count * size);
  return std::calloc(count, size);
}

void* LimitedRealloc(void* block, size_t size) {
  ChargeAllocation(size);
  return std::realloc(block, size);
}

// Writes each piece as its line, a space, its text and a zero byte.
int WorkInChild(absl::FunctionRef<MarkdownPieces(cmark_mem*)> work) {
  cmark_mem memory = {LimitedCalloc, LimitedRealloc, std::free};
  std::string output;
  for (const auto& [line, text] : work(&memory))
    absl::StrAppend(&output, line, " ", text, std::string(1, '\0'));
  if (output.size() > kMostResultBytes) return 1;
  return write(STDOUT_FILENO, output.data(), output.size()) == std::ssize(output) ? 0 : 1;
}

}  // namespace

std::optional<MarkdownPieces> WithinMarkdownLimits(
    absl::FunctionRef<MarkdownPieces(cmark_mem* memory)> work) {
  // A child of another thread would inherit this child's socket, and keep it open.
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  absl::StatusOr<Child> child = Child::Start([work] { return WorkInChild(work); });
  if (!child.ok()) return std::nullopt;
  const absl::StatusOr<std::string> output =
      OutputOfChild(*std::move(child), kMostParsingTime, /*is_interruptible=*/false);
  if (!output.ok()) return std::nullopt;
  MarkdownPieces pieces;
  for (const absl::string_view piece :
       absl::StrSplit(*output, absl::ByChar('\0'), absl::SkipEmpty())) {
    std::pair<std::string, std::string> parts = absl::StrSplit(piece, absl::MaxSplits(' ', 1));
    pieces.push_back({std::stoi(parts.first), std::move(parts.second)});
  }
  return pieces;
}

}  // namespace runner

#endif  // RAFTLAB_HAS_CMARK
