// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab gradescope` makes the course key, and lets handout/autograder.py write the archive.

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/commands.h"
#include "grading/course_site.h"
#include "grading/reports/platforms.h"
#include "grading/submissions/crypto.h"
#include "runner/course.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"

namespace grading {
namespace {

// With these seeds, the reference solution needs half of the default budget for all stages of lab
// 2. The default budget is 6 minutes on half a core.
constexpr char kAutograderSeeds[] = "40";
constexpr int kLeastMinutes = 5;  // a shorter limit leaves no time after the build
constexpr int kMostMinutes = 40;  // Gradescope's own limit

// In the form of `grade --stages`.
absl::StatusOr<std::string> StagesOf(const AutograderOptions& options, const Site& site) {
  const auto stages = LoadStages(site);
  if (!stages.ok()) return stages.status();
  std::vector<std::string> known;
  for (const Stage& stage : *stages) known.push_back(stage.name);
  if (options.stage.empty() == options.stages.empty()) {
    return absl::InvalidArgumentError(
        "which stages? `./lab gradescope 2B` grades lab 2 up to 2B, `./lab gradescope --stages "
        "2B` that one alone.");
  }
  const std::vector<std::string> wanted = options.stages.empty()
                                              ? std::vector<std::string>{options.stage}
                                              : absl::StrSplit(options.stages, ',');
  for (const std::string& stage : wanted) {
    if (std::ranges::find(known, stage) != known.end()) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        "no stage is called ", stage, NearestHint(stage, known), " `./lab list` shows all."));
  }
  if (!options.stages.empty()) return options.stages;
  const auto last = std::ranges::find(*stages, options.stage, &Stage::name);
  const auto first = std::ranges::find(*stages, last->lab, &Stage::lab);
  return absl::StrJoin(known.begin() + (first - stages->begin()),
                       known.begin() + (last - stages->begin()) + 1, ",");
}

// The absolute path of the course key. By default a new key is made next to the zip file.
absl::StatusOr<std::string> KeyFileOf(const AutograderOptions& options, const std::string& out) {
  std::filesystem::path path = options.key_file;
  if (path.empty()) {
    path = std::filesystem::absolute(out).parent_path() / "course.key";
    if (absl::Status made = MakeKeyFile(path); !made.ok()) return made;
  }
  if (const auto key = ReadKeyFile(path); !key.ok()) return key.status();
  return std::filesystem::absolute(path).string();
}

absl::Status CheckMinutes(const std::string& text) {
  int minutes = 0;
  if (absl::SimpleAtoi(text, &minutes) && minutes >= kLeastMinutes && minutes <= kMostMinutes) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat("--minutes ", text, ": it is a whole number from ",
                                                 kLeastMinutes, " to ", kMostMinutes, "."));
}

absl::Status CheckVisibility(const std::string& visibility) {
  if (IsGradescopeVisibility(visibility)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "--visibility ", visibility, ": it is hidden, after_due_date, after_published or visible."));
}

std::string Or(const std::string& given, const std::string& otherwise) {
  return given.empty() ? otherwise : given;
}

}  // namespace

int GradescopeCommand(const AutograderOptions& options, const Site& site) {
  const auto stages = StagesOf(options, site);
  if (!stages.ok()) return Complain(stages.status());
  const std::string seeds = Or(options.seeds, kAutograderSeeds);
  const std::string minutes = Or(options.minutes, "10");
  const std::string visibility = Or(options.visibility, "hidden");
  const std::string out = Or(options.out, "autograder.zip");
  absl::Status checked = ParseSeeds(seeds).status();
  checked.Update(CheckMinutes(minutes));
  checked.Update(CheckVisibility(visibility));
  checked.Update(OutputFile::Open("--out", out).status());
  if (!checked.ok()) return Complain(checked);
  const auto key = KeyFileOf(options, out);
  if (!key.ok()) return Complain(key.status());
  const absl::StatusOr<Course> course = ReadCourse(site.root);
  if (!course.ok()) return Complain(course.status());
  std::vector<std::string> words = {
      "autograder", *stages, seeds, minutes, visibility, *key, std::filesystem::absolute(out)};
  if (!course->folder.empty()) words.push_back("--course=" + course->folder);
  return Complain(Exec(PythonProgram("handout", words)));
}

}  // namespace grading
