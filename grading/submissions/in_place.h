// Part of Raftlab, under the MIT License (see LICENSE).
//
// A lab is in place if the submission has it as it was locally: in a folder with the lab's name, with
// the student's work, and with each header that a given file includes. The grader builds such
// a lab as it is written. If that fails, it guesses only at a file that is missing.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_IN_PLACE_H_
#define RAFTLAB_GRADING_SUBMISSIONS_IN_PLACE_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "grading/submissions/candidates.h"

namespace grading {

// All paths are those of the submission.
struct LabInPlace {
  std::string home;           // the lab's folder, as in "ada/raft"
  std::set<std::string> own;  // the student's files in it
  // Set if the folder around `home` is a whole handout or student's folder: "ada/", or "" for the top.
  std::optional<std::string> workspace;

  // The folder around `home`, with its slash.
  std::string top() const { return home.substr(0, home.rfind('/') + 1); }  // npos + 1 is 0
};

// By the lab's folder in the tree: "raft".
using LabsInPlace = std::map<std::string, LabInPlace>;

LabsInPlace FindLabsInPlace(const PlainFiles& files, const std::vector<EditableFile>& editable,
                            const Candidates& candidates);

// Removes each candidate that played no part in the build locally, or another part than that of the
// listed file. raft/timers/election.cpp is no version of raft/election.cc, whatever its name.
void DropNeedlessGuesses(const LabsInPlace& labs, const PlainFiles& files, Candidates* candidates);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_IN_PLACE_H_
