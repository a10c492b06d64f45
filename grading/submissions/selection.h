// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the files that a student may edit among a submission's entries. A lab that is in place is
// taken as it built at home (in_place.h). Otherwise a file may be in any folder or inner archive,
// and may have a similar name (file_names.h). Each such choice is a finding.
//
// A copy of the skeleton is taken only if there is nothing else. Among other candidates, the folder
// with most of the lab's files wins, and then the nearest name. If the losers have other code, the
// finding "ambiguous" asks for a look. A file with a similar name and other functions is no
// candidate, but an added file (added_files.h).

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "grading/submissions/entries.h"
#include "grading/submissions/intake.h"

namespace grading {

struct Selection {
  std::map<std::string, std::string> contents;  // by path in the tree
  std::set<std::string> untouched;              // the paths of those that equal their skeleton
  std::set<std::string> added;                  // the paths of those that no manifest lists
  std::set<std::string> unread;  // the names of files that would be added if they had been read
  std::map<std::string, int64_t> committed;  // as in their entries
  std::vector<Finding> findings;

  bool has_work() const { return contents.size() > untouched.size() + added.size(); }
};

// Could this be a listed file?
bool MayBeEditable(std::string_view path, const std::vector<EditableFile>& editable);

// Is the file required, and not among the `taken` paths? The code of a source may have moved to a
// source that is not required. Then the build decides.
bool IsLacking(const EditableFile& file, const std::set<std::string>& taken,
               const std::vector<EditableFile>& editable);

Selection Select(const Entries& entries, const std::vector<EditableFile>& editable);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_
