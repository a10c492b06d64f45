// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/course_limits.h"

#include <cstdlib>

#include "labgob/json.h"
#include "runner/system/files.h"
#include "sim/world/adjustable.h"

namespace runner {

void PassLimitsToTests(const std::string& root) {
  unsetenv(sim::kLimitsVariable);
  const auto course = labgob::ParseJson(ReadTextFile(root + "/course.json").value_or(""));
  if (!course.ok() || !course->contains("limits")) return;
  setenv(sim::kLimitsVariable, labgob::DumpLine(course->at("limits")).c_str(), /*overwrite=*/1);
}

}  // namespace runner
