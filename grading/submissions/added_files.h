// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the files that a student has added to a lab. They lie in the folders from which the lab's
// listed files were taken, or in their subfolders. The build decides later which of them are needed
// (runner/solution/linking.h).

#ifndef RAFTLAB_GRADING_SUBMISSIONS_ADDED_FILES_H_
#define RAFTLAB_GRADING_SUBMISSIONS_ADDED_FILES_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "grading/submissions/in_place.h"
#include "grading/submissions/plain_files.h"

namespace grading {

// A lab in a submission, after its listed files were chosen.
struct LabPlace {
  std::string lab;                       // its folder in the tree: "raft"
  std::vector<std::string> given;        // the names of its given files
  const LabInPlace* in_place = nullptr;  // null unless the lab is in place
  std::set<std::string> folders;         // of the submission
  std::set<std::string> names;           // that the manifest lists
  std::set<std::string> taken;           // the paths in the submission of the listed files
  int64_t files = 0;                     // that were taken
  int64_t bytes = 0;
};

struct AddedFiles {
  std::map<std::string, std::string> paths;  // in the submission, by the path in the tree
  std::set<std::string> unread;              // names of files whose content is still needed
  std::set<std::string> reported;            // paths that have a finding
  std::vector<Finding> findings;
};

// The warning that the file `taken` became `wanted`, although other files differ from it.
Finding RivalsFinding(const std::string& wanted, const std::string& taken,
                      std::vector<std::string> rivals);

// `files` are those that are neither taken nor reported yet. `included` has the names in the
// #include lines of the taken files.
AddedFiles FindAddedFiles(const PlainFiles& files, const std::vector<LabPlace>& labs,
                          std::set<std::string> included);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_ADDED_FILES_H_
