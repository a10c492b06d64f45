// Part of Raftlab, under the MIT License (see LICENSE).
//
// The sources and the documents that a student's report shows, as they are stored in received/. Each
// source is compared with the student's previous assignment, or else with the skeleton.

#ifndef RAFTLAB_GRADING_REPORTS_GRADED_SOURCE_H_
#define RAFTLAB_GRADING_REPORTS_GRADED_SOURCE_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "grading/model/grade.h"

namespace grading {

// The files that students have got until a stage: their texts by stage, and by path.
using Skeletons = std::map<std::string, std::map<std::string, std::string>>;

// Of one version's sources, and of one document.
inline constexpr size_t kMostShownLines = 20'000;

struct ShownLine {
  enum class Kind { kKept, kWritten, kRemoved };
  Kind kind = Kind::kKept;
  std::string text;
};

struct ShownFile {
  std::string path;
  std::string base;  // that it is compared with: "the skeleton", or an assignment; may be empty
  std::vector<ShownLine> lines;
  bool is_cut = false;
  std::map<int, std::vector<std::string>> pictures;  // their bytes, by the line that refers to them
};

// One set of files, and the stages for which it counts.
struct ShownVersion {
  std::vector<std::string> stages;
  std::vector<ShownFile> files;
};

struct GradedSource {
  std::vector<ShownVersion> versions;          // in the order of the semester
  std::map<std::string, ShownFile> documents;  // those in plain text, by their digests
  std::map<std::string, std::string> pdfs;     // their bytes, by their digests
};

// Files that the folder has never stored are left out. A file that cannot be read is an error.
absl::StatusOr<GradedSource> ReadGradedSource(const Grade& grade, const std::string& out_dir,
                                              const Skeletons& skeletons);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_GRADED_SOURCE_H_
