// Part of Raftlab, under the MIT License (see LICENSE).
//
// received/settings.json has the choices of a grades folder that its results cannot show.

#ifndef RAFTLAB_GRADING_GRADEBOOK_STORE_SETTINGS_H_
#define RAFTLAB_GRADING_GRADEBOOK_STORE_SETTINGS_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace grading {

// What course.toml said when a stage was graded, and what was used. A key is stored as its digest.
struct ChoiceInCourse {
  std::string stage;
  std::string of_course;
  std::string chosen;

  bool operator==(const ChoiceInCourse&) const = default;
};

// An empty field is not recorded yet.
struct FolderSettings {
  std::string free_days_order;
  std::string time_zone;
  std::vector<ChoiceInCourse> choices;
};

absl::StatusOr<FolderSettings> ReadSettings(const std::string& out_dir);

// REQUIRES: the caller holds the folder's lock alone.
absl::Status ChangeSettings(const std::string& out_dir,
                            absl::FunctionRef<void(FolderSettings*)> change);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_STORE_SETTINGS_H_
