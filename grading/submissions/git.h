// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs git on a copy of a student's repository, in a sandbox and without any configuration.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_GIT_H_
#define RAFTLAB_GRADING_SUBMISSIONS_GIT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/runner_names.h"
#include "runner/system/run_limited.h"
#include "runner/system/sandbox.h"

namespace grading {

inline constexpr int64_t kLargestList = 16 << 20;                  // bytes of git's output
inline constexpr int64_t kLargestRepository = int64_t{512} << 20;  // bytes

class Git {
 public:
  // `sandbox` must outlive this object.
  Git(const Sandbox& sandbox, const std::string& repository);

  // Makes the repository writable, so that git can fetch the bundle into it.
  void Fill(const std::string& bundle);
  std::string bundle() const;  // as git names it

  // Runs `git ARGUMENTS` and keeps `most` bytes of its output. An error is a fault of the machine.
  absl::StatusOr<LimitedRun> Run(const std::vector<std::string>& arguments, int64_t most) const;

 private:
  const Sandbox& sandbox_;
  SandboxSpec spec_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_GIT_H_
