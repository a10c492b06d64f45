// Part of Raftlab, under the MIT License (see LICENSE).
//
// Builds a shared object from a student's files and the given files around them. A server process
// of the judge loads this object. The compiler runs in the sandbox. It sees its own headers,
// the headers that students have, and the student's files, but no test, no judge, no key and no
// line of the reference.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_COMPILE_STUDENT_BUILD_H_
#define RAFTLAB_GRADING_SUBMISSIONS_COMPILE_STUDENT_BUILD_H_

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "grading/model/grade.h"
#include "runner/solution/plan.h"
#include "runner/solution/source_set.h"
#include "runner/system/sandbox.h"

namespace grading {

// Is called before each run of the compiler, with numbers of sources.
using OnCompile = std::function<void(int done, int all)>;

struct StudentBuildRequest {
  std::string files;                // the folder with the student's files: TakeSubmission()
  std::vector<std::string> taken;   // their paths in it; files of the reference's labs are ignored
  std::set<std::string> added;      // those that the manifests do not list
  std::set<std::string> untouched;  // those that equal their skeleton
  std::string tree;                 // the project's sources
  SourceSet source_set;
  std::string library;                               // the output file; its folder must exist
  std::string node_host;                             // the program that will load it; may be empty
  SandboxLimits limits = {.cpu = absl::Seconds(60),  // for each compiled file
                          .wall = absl::Seconds(180),
                          .memory_bytes = int64_t{2} << 30,
                          .file_bytes = int64_t{64} << 20,
                          .output_bytes = 64 << 10};
  OnCompile on_compile;
  // A scratch folder through which the builds of one command share objects, also across processes. It must
  // outlive them all. If the path is empty, nothing is shared.
  std::string shared_folder;
  std::string
      kept_folder;  // keeps those objects for later commands, except the reference's; may be empty
  std::function<int()> jobs;  // how many compilers may run right now; null means 1
  absl::Time deadline = absl::InfiniteFuture();  // running compilers are killed at this time
};

struct StudentBuild {
  BuildOutcome outcome;
  std::vector<Finding> findings;  // suspicious code, and the reason for a missing library
  std::set<std::string> unused;   // added files that have no effect on the library
  std::string broken;             // the source whose errors are in the outcome
};

// The files in kOpaqueFolder for the reference of the SourceSet. A header takes the place of the
// reference's headers, and a source is compiled with the reference.
std::vector<std::string> OpaqueFiles(const SourceSet& source_set, const std::string& tree);

// The result reports the student's mistakes. An error is a full disk, a sandbox that no longer
// works, an interrupt (Cancelled), or the request's deadline (DeadlineExceeded).
absl::StatusOr<StudentBuild> BuildStudent(const StudentBuildRequest& request,
                                          const Sandbox& sandbox);

// The first line of the compiler's --version: "c++ (Debian 12.2.0-14) 12.2.0".
std::string CompilerVersion();

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_COMPILE_STUDENT_BUILD_H_
