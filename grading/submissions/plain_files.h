// Part of Raftlab, under the MIT License (see LICENSE).
//
// Sorts out the entries of a submission that must not be read: links, devices, and paths that lead
// out of it.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_PLAIN_FILES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_PLAIN_FILES_H_

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "grading/submissions/entries/entries.h"

namespace grading {

// Returns "a/b/c" for "./a//b/c", and for "a\b\c", which some Windows programs write. No value for a
// path that leads out of the submission.
std::optional<std::string> NormalPath(std::string path);

// Has macOS added this file to an archive?
bool IsJunk(const std::string& path);

// A path for a sentence: without control characters, and not too long.
std::string ShowPath(std::string_view path);

// The submission's files by their normal paths. An archive may have one path several times. Adds
// findings about the other entries.
using PlainFiles = std::map<std::string, std::vector<const Entry*>>;
PlainFiles FindPlainFiles(const Entries& entries, std::vector<Finding>* findings);

// A repository may have a whole handout. Returns the files without those in the handout's framework,
// where tests/raft/support/reads.cc could pass for the student's raft/reads.cc.
PlainFiles WithoutFramework(PlainFiles files);

// Collects files of one kind for a single finding.
class Examples {
 public:
  void Add(const std::string& file);

  // `one` and `several` are the predicates of the sentence: "is a link", "are links".
  void Report(Finding::Severity severity, const std::string& kind, const std::string& one,
              const std::string& several, std::vector<Finding>* findings) const;

 private:
  int count_ = 0;
  std::vector<std::string> examples_;
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_PLAIN_FILES_H_
