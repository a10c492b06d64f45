// Part of Raftlab, under the MIT License (see LICENSE).
//
// The compiler reads the student's real files, so that diagnostics and debuggers point to them. Its result
// therefore counts only if nobody has written to these files since the build read them.

#ifndef RAFTLAB_RUNNER_SOLUTION_SOURCE_STAMP_H_
#define RAFTLAB_RUNNER_SOLUTION_SOURCE_STAMP_H_

#include "absl/status/status.h"
#include "absl/time/clock.h"
#include "runner/solution/source_tree.h"

namespace runner {

// Remembers the ctime of each file that is looked up, and of its folders. Unlike the text or the mtime, the
// ctime also reveals a change that was undone.
class SourceStamp : public DiskTree {
 public:
  using DiskTree::DiskTree;

  std::optional<std::string> Read(const std::string& path) override;

  // `inputs` are the files that a compiler has read, including those outside of the tree.
  bool IsIntact(const std::vector<std::string>& inputs) const;

 private:
  const absl::Time taken_ = absl::Now();
  std::map<std::string, std::optional<absl::Time>> ctimes_;  // by place; empty for a missing file
};

inline absl::Status FilesChanged() {
  return absl::AbortedError("your files changed while the command was running. Run it again.");
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_SOURCE_STAMP_H_
