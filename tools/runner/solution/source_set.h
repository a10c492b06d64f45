// Part of Raftlab, under the MIT License (see LICENSE).
//
// The files that a lab's servers are built from: the student's, and the given ones around them.
// Each build takes this list from here. All paths are in the tree.

#ifndef RAFTLAB_RUNNER_SOLUTION_SOURCE_SET_H_
#define RAFTLAB_RUNNER_SOLUTION_SOURCE_SET_H_

#include <string>
#include <vector>

#include "runner/labs.h"
#include "runner/solution/source_tree.h"

namespace runner {

// Students' own builds include this header before each file.
inline constexpr char kPrecompiled[] = "cmake/precompiled.h";
inline constexpr char kExports[] = "cmake/server_exports.txt";
inline constexpr char kChecksums[] = "MANIFEST.sha256";  // of a handout's given files
// For each lab below another one, a folder with the headers that hide its reference.
inline constexpr char kOpaqueFolder[] = "grading/submissions/opaque";

// The given files around the student's files in one lab.
struct SourceSet {
  std::vector<std::string>
      folders;  // the lab and those below it, if their solutions are the student's
  std::vector<std::string> header_folders;  // their headers are given, without subfolders
  std::vector<std::string> files;
  std::vector<std::string> sources;  // those of `files` that are compiled
  // The skeleton stands in for these files if the submission does not have them.
  std::vector<std::string> replaceable;
  // The reference's files. They are compiled and removed before any student file is there.
  std::vector<std::string> unseen;
  std::vector<LabFolder> labs;  // those of `folders`
};

// The servers of `lab` consist of its own files and of those of the labs that it builds on. The
// solutions of those are the submission's or, with `reference_below`, the reference's.
// `tree` has the project's sources.
SourceSet SourceSetOf(const std::vector<Lab>& labs, const Lab& lab, bool reference_below,
                      const std::string& tree);

std::vector<std::string> GivenHeaders(const SourceSet& source_set, const std::string& tree);
// All given files. In a handout, a header that the student has put beside them is none.
std::vector<std::string> GivenFiles(const SourceSet& source_set, const std::string& tree);

// Is the file one of the student's in that lab?
bool IsStudents(const SourceSet& source_set, const std::string& path);

// Would the student's file lie in a lab that is the reference's?
bool IsInReference(const SourceSet& source_set, const std::string& path);

// The student's files that the manifests list, with those of later stages.
std::vector<std::string> StudentsFiles(const std::vector<Lab>& labs, const SourceSet& source_set);

// The guided skeleton of a listed file, with all stages. A lab without a folder of skeletons has
// them in its sources, beside the code of `#if LAB_SOLUTION`.
absl::StatusOr<std::string> ReadSkeleton(const std::string& tree, const std::string& path);

// The position of the stage in its lab, from 0.
int StageNumber(const Lab& lab, const std::string& stage);

// The number of the first stage of `lab` that needs this file of the student. It is larger than the
// number of every stage if no stage needs the file. Every stage needs an added file.
int FirstNeed(const Lab& lab, const std::string& path);

// The compiler of students' files, and its options for each file.
std::string CompilerPath();
std::string CompilerOptions();
// The options with which a source finds its headers, in a copy of the tree at `top`. Its path begins with
// its lab's folder. So `#include <log.h>` finds raft/log.h, unless the system has such a header.
std::vector<std::string> IncludeOptions(const SourceSet& source_set, const std::string& source,
                                        const std::string& top = ".");
// The options that link objects to the servers' library. `top` has the given files.
std::vector<std::string> LinkerOptions(const std::string& top = ".");

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_SOURCE_SET_H_
