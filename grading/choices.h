// Part of Raftlab, under the MIT License (see LICENSE).
//
// The choices that decide a stage's runs: its seeds and their key, the Raft, the strategy, the scoring policy, and
// whether data races cost points. An option comes first, then course.toml, and then the folder. The folder's choices
// are read from its last results, so a withdrawn command leaves none behind. A new stage continues those of the stage
// that was graded last, except for the scoring policy and the races.
//
// The folder has a copy of each key that it has used: course.key, or keys/DIGEST.key for a key that was named.

#ifndef RAFTLAB_GRADING_CHOICES_H_
#define RAFTLAB_GRADING_CHOICES_H_

#include <string>

#include "absl/status/statusor.h"
#include "grading/commands.h"
#include "grading/gradebook/store/store.h"

namespace grading {

// The value of --stages. It may be left out only for stored submissions, or in a course of one stage.
absl::StatusOr<std::string> ChooseStages(const GradeOptions& options, const Store& store,
                                         const Site& site);

// Writes nothing. `all` has all stages.
absl::StatusOr<Choices> MakeChoices(const GradeOptions& options, const Catalog& all,
                                    const Store& store);

// Stores the keys and the settings, and notes the choices in `grades` for the class page.
absl::Status KeepChoices(const GradeOptions& options, const Course& course, ClassGrades* grades);

// After a withdrawal, the class page names the strategy and the scoring policies of the results that are left.
void NoteChoicesThatCount(Store* store);

// The key and the value of --seeds that `grade` and `gradescope` share by default. Without a course, the key is
// beside the command's `output`. It may not exist yet.
std::string SharedKeyFile(const Course& course, const std::string& output);
std::string SharedSeeds(const Course& course);

// Might an autograder with the default options have run other seeds?
bool DiffersFromAutograder(const GradeOptions& options, const Course& course);

}  // namespace grading

#endif  // RAFTLAB_GRADING_CHOICES_H_
