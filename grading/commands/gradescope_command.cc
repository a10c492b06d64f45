// Part of Raftlab, under the MIT License (see LICENSE).
//
// `./lab gradescope` makes the course key, and lets handout/autograder.py write the archive.

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/choices.h"
#include "grading/commands.h"
#include "grading/course_site.h"
#include "grading/reports/exports/platforms.h"
#include "grading/submissions/crypto.h"
#include "runner/course.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seed_plan.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

constexpr int kUsualMinutes = 10;  // Gradescope's default
constexpr int kLeastMinutes = 5;   // a shorter limit leaves no time after the build
constexpr int kMostMinutes = 40;   // Gradescope's own limit

// In the form of `grade --stages`.
absl::StatusOr<std::string> StagesOf(const AutograderOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const auto stages, LoadStages(site));
  std::vector<std::string> known;
  for (const Stage& stage : stages) known.push_back(stage.name);
  if (options.stage.empty() == options.stages.empty()) {
    return absl::InvalidArgumentError(
        "which stages? `./lab gradescope 2B` grades lab 2 up to 2B, and `./lab gradescope --stages "
        "2B` grades only 2B.");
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
  const auto last = std::ranges::find(stages, options.stage, &Stage::name);
  const auto first = std::ranges::find(stages, last->lab, &Stage::lab);
  return absl::StrJoin(known.begin() + (first - stages.begin()),
                       known.begin() + (last - stages.begin()) + 1, ",");
}

// The absolute path of the course key. A missing default key continues one that is in use already: that of an earlier
// autograder beside the zip file, or that of the manual's folder grades/.
absl::StatusOr<std::string> KeyFileOf(const AutograderOptions& options, const Course& course,
                                      const std::string& out) {
  const std::string path = options.key_file.empty() ? SharedKeyFile(course, out) : options.key_file;
  if (options.key_file.empty() && course.grading.key.empty()) {
    const std::filesystem::path beside = std::filesystem::absolute(out).parent_path();
    absl::StatusOr<std::string> in_use = ReadKeyFile(beside / "course.key");
    if (!in_use.ok()) in_use = ReadKeyFile(beside / "grades/course.key");
    RETURN_IF_ERROR(MakeKeyFile(path, in_use.value_or("")));
  }
  RETURN_IF_ERROR(ReadKeyFile(path).status());
  return std::filesystem::absolute(path).string();
}

absl::Status CheckMinutes(const std::string& text) {
  int minutes = 0;
  if (absl::SimpleAtoi(text, &minutes) && minutes >= kLeastMinutes && minutes <= kMostMinutes) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat("--minutes ", text,
                                                 ": expected a whole number from ", kLeastMinutes,
                                                 " to ", kMostMinutes, "."));
}

// The CPU seconds that one seed of these stages may need. They grow with the number of calls. This
// is at least twice the need of our solutions of 2A to 4B, in a run without the race detector.
double SecondsOfASeed(const std::string& stages, const std::vector<UsualCost>& costs) {
  constexpr double kOfATest = 0.1;
  constexpr double kOfACall = 500e-6;
  double seconds = kOfATest;
  for (const absl::string_view stage : absl::StrSplit(stages, ',')) {
    for (const UsualCost& cost : costs) {
      if (absl::StrContains(cost.test, absl::StrCat(stage, ".")))
        seconds += kOfATest + kOfACall * cost.rpcs;
    }
  }
  return seconds;
}

struct Container {
  double cpus = 0.5;  // Gradescope's default
  int seeds = 0;      // that it can finish
};

// The smallest of Gradescope's sizes that can finish `seeds` seeds, or else the largest.
Container ChooseContainer(double seconds_of_a_seed, int seeds, int minutes) {
  constexpr double kBudget = 0.6;  // of the time limit, as in gradescope/run_autograder
  Container container;
  for (const double cpus : {0.5, 1.0, 2.0, 4.0}) {
    container = {cpus, static_cast<int>(cpus * minutes * 60 * kBudget / seconds_of_a_seed)};
    if (container.seeds >= seeds) break;
  }
  return container;
}

// The shortest of Gradescope's time limits in which the seeds can finish, or else the longest.
int MinutesFor(double seconds_of_a_seed, int seeds) {
  int minutes = kUsualMinutes;
  while (minutes < kMostMinutes && ChooseContainer(seconds_of_a_seed, seeds, minutes).seeds < seeds)
    minutes += kUsualMinutes;
  return minutes;
}

std::string Or(const std::string& given, const std::string& otherwise) {
  return given.empty() ? otherwise : given;
}

}  // namespace

absl::Status CheckVisibility(const std::string& visibility) {
  if (IsGradescopeVisibility(visibility)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("--visibility ", visibility,
                   ": expected hidden, after_due_date, after_published or visible."));
}

absl::StatusOr<int> GradescopeCommand(const AutograderOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const Course course, ReadCourse(site.root));
  ASSIGN_OR_RETURN(const auto stages, StagesOf(options, site));
  const std::string seeds = Or(options.seeds, SharedSeeds(course));
  ASSIGN_OR_RETURN(const auto wanted_seeds, ParseSeedsOrPlan(seeds));
  const int wanted = static_cast<int>(wanted_seeds.size());
  ASSIGN_OR_RETURN(const auto costs, LoadCosts(site));
  const double seconds = SecondsOfASeed(stages, costs);
  const std::string minutes = Or(options.minutes, absl::StrCat(MinutesFor(seconds, wanted)));
  const std::string visibility = Or(options.visibility, "hidden");
  const std::string out = Or(options.out, "autograder.zip");
  RETURN_IF_ERROR(CheckMinutes(minutes));
  RETURN_IF_ERROR(CheckVisibility(visibility));
  RETURN_IF_ERROR(OutputFile::Open("--out", out).status());
  RETURN_IF_ERROR(CheckTestsOfCourse(site, stages));
  ASSIGN_OR_RETURN(const auto key, KeyFileOf(options, course, out));
  RETURN_IF_ERROR(CheckIsNoInput("--out", out, {key}));
  const Container container = ChooseContainer(seconds, wanted, std::stoi(minutes));
  Print(absl::StrFormat(
      "On Gradescope, select the container with %.1f CPU. It has time for about %d seeds.\n",
      container.cpus, container.seeds));
  if (container.seeds < wanted) {
    Print(
        "If time runs out before the last seed, the points that students see may differ from their "
        "final points. Raise --minutes, or use fewer seeds.\n");
  }
  RETURN_IF_ERROR(CheckStandardOutput());
  std::vector<std::string> words = {
      "autograder", stages, seeds, minutes, visibility, key, std::filesystem::absolute(out)};
  if (options.out.empty()) words.emplace_back("--default-name");
  if (!course.folder.empty()) words.push_back("--course=" + course.folder);
  return Exec(PythonProgram("handout", words));
}

}  // namespace grading
