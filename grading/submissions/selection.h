// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds a student's files among a submission's entries. A lab that is in place (in_place.h) is first taken as
// it is written. Guesses are a repair for a submission that does not build so: a file may then be in any folder
// or inner archive, and may have a similar name (file_names.h). Each such choice is a finding.
//
// A copy of the skeleton is taken only if there is nothing else. Among other candidates, the folder
// with most of the lab's files wins, and then the nearest name. If the losers have other code, the
// finding "ambiguous" asks for a review. A file with a similar name and other functions is no
// candidate, but an added file (added_files.h).

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "grading/submissions/entries/entries.h"
#include "grading/submissions/entries/entry_tree.h"
#include "grading/submissions/intake.h"
#include "runner/documents/submit_note.h"

namespace grading {

struct Selection {
  std::map<std::string, std::string> contents;  // by path in the tree
  std::set<std::string> untouched;              // the paths of those that equal their skeleton
  std::set<std::string> added;                  // the paths of those that no manifest lists
  WantedFiles unread;  // the files that would be added if they had been read
  // By lab: the files outside of its folder that its sources may include.
  std::map<std::string, std::set<std::string>> outside;
  std::map<std::string, int64_t> committed;  // as in their entries
  std::vector<Finding> excuses;              // findings that matter only if the files do not build
  std::vector<Finding> findings;
  SubmitNote note;  // empty unless the files come from `./lab submit`

  bool has_work() const { return contents.size() > untouched.size() + added.size(); }
};

// Could this be a listed file?
bool MayBeEditable(std::string_view path, const std::vector<EditableFile>& editable);

// Is the file required, and not among the `taken` paths? The code of a source may have moved to a
// source that is not required. Then the build decides.
bool IsLacking(const EditableFile& file, const std::set<std::string>& taken,
               const std::vector<EditableFile>& editable);

// With guesses. `documents` are the paths of files that are taken elsewhere, so they are not left out.
Selection Select(const Entries& entries, const std::vector<EditableFile>& editable,
                 const std::set<std::string>& documents = {});

// The labs that are in place keep their names and their #include lines, and bring each file that these
// lines reach. `ours` has the paths of the given files.
Selection SelectAsWritten(const Entries& entries, const std::vector<EditableFile>& editable,
                          const std::set<std::string>& ours,
                          const std::set<std::string>& documents = {});

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SELECTION_H_
