// Part of Raftlab, under the MIT License (see LICENSE).
//
// The graded files of a class, as programs that find copied code take them. The skeleton is with
// them, because everybody has that code.

#ifndef RAFTLAB_GRADING_REPORTS_SIMILARITY_H_
#define RAFTLAB_GRADING_REPORTS_SIMILARITY_H_

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"

namespace grading {

struct SimilarityRequest {
  std::string out_dir;  // of the class's grades
  std::string stage;
  std::string tree;  // the project's sources
  std::string to;    // the new folder
  std::map<std::string, std::string>
      reference;  // our files by path; they become one more submission
};

// For JPlag: submissions/NAME/raft/raft.cc, ..., and skeleton/raft/raft.cc, ... Returns the command
// to type next.
absl::StatusOr<std::string> WriteForJplag(const ClassGrades& grades,
                                          const SimilarityRequest& request);

// For Dolos, which compares single files: NAME.cc has all files of a submission. info.csv lists them.
absl::StatusOr<std::string> WriteForDolos(const ClassGrades& grades,
                                          const SimilarityRequest& request);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_SIMILARITY_H_
