// Part of Raftlab, under the MIT License (see LICENSE).
//
// Only --stages says which assignment a download belongs to. With last week's value, this week's uploads
// would count as punctual work for last week, so each upload that counts is checked against two other facts.

#ifndef RAFTLAB_GRADING_GRADEBOOK_UPLOAD_CHECKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_UPLOAD_CHECKS_H_

#include <optional>
#include <string>
#include <vector>

#include "grading/gradebook/choice.h"
#include "grading/gradebook/policy/assignments.h"

namespace grading {

// An upload to Canvas, Moodle or Gradescope, and the assignment that one grading has stored it under.
struct PlatformUpload {
  std::string id;     // the same in each download
  std::string stage;  // the last one of that grading
};

// Empty for a folder or a repository, which may serve for several assignments.
std::string IdOfUpload(const StoredResult& result, const Receipt& receipt);

std::vector<PlatformUpload> UploadsIn(const std::vector<StoredResult>& results,
                                      const Assignments& assignments);

// Returns a review flag if `./lab submit` has packed the chosen upload for another assignment, or if `uploads` has
// it under another one. A stage may always be graded along with a later one.
std::optional<Notice> QuestionAssignment(const Choice& choice,
                                         const std::vector<PlatformUpload>& uploads,
                                         const Assignments& assignments);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_UPLOAD_CHECKS_H_
