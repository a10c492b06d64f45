// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/arrival.h"

#include <cstdint>
#include <sstream>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/last_runs.h"
#include "runner/step_code.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace grading {
namespace {

struct FirstVisit {
  int64_t number = 0;
  std::string code;
};

std::string PathOfArrival(const Site& site, const Rung& rung) {
  return absl::StrCat(ProgressFolder(site), "/arrival-", rung.stage);
}

FirstVisit FurthestArrival(const Site& site, const Rung& rung) {
  std::istringstream text(ReadTextFile(PathOfArrival(site, rung)).value_or(""));
  FirstVisit arrival;
  const bool is_readable = static_cast<bool>(text >> arrival.number >> arrival.code);
  return is_readable && arrival.number <= rung.steps + 1 ? arrival : FirstVisit();
}

struct FileAtStart {
  std::string path;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(FileAtStart, (), (path, text))

// Empty in a handout, and for a stage that an earlier release has added.
Texts FilesAtStart(const Site& site, const std::string& stage) {
  using Files = std::vector<FileAtStart>;
  const std::string path = absl::StrCat(ProgressFolder(site), "/start-", stage, ".json");
  auto json = labgob::ParseJson(ReadTextFile(path).value_or(""));
  if (!json.ok()) return {};
  Texts files;
  for (const FileAtStart& file : labgob::FromJson<Files>(*std::move(json)).value_or(Files()))
    files[file.path] = file.text;
  return files;
}

// The student has got here without a test on the way, so only the files can tell whether the step is begun.
// For a step with stubs, step_advice.cc looks at those.
StepArrival ArrivalByLeap(const Site& site, const Rung& rung, const Texts& files) {
  std::vector<PageStep> steps = ReadSteps(site.root, rung.stage).value_or(std::vector<PageStep>());
  if (rung.number > std::ssize(steps)) return StepArrival::kByLeap;
  const PageStep step = steps[rung.number - 1];
  steps.resize(rung.number - 1);
  const bool is_untouched = step.introduces.empty() &&
                            IsUntouchedSince(FilesAtStart(site, rung.stage), files, step, steps);
  return is_untouched ? StepArrival::kJustNow : StepArrival::kByLeap;
}

}  // namespace

StepArrival ArrivalAt(const Site& site, const Rung& rung, const std::string& code,
                      const Texts& files) {
  constexpr int64_t kNearby = 2;  // one step's code often satisfies the next one, too
  if (code.empty()) return StepArrival::kLongAgo;  // the tool was started without the launcher
  const FirstVisit furthest = FurthestArrival(site, rung);
  if (rung.number >= furthest.number && code == furthest.code) return StepArrival::kJustNow;
  if (rung.number <= furthest.number) return StepArrival::kLongAgo;
  const bool has_edited_untested = furthest.number == 0 && !furthest.code.empty();
  if (has_edited_untested && rung.number == 1) return StepArrival::kLongAgo;
  const bool is_nearby = !has_edited_untested && rung.number - furthest.number <= kNearby;
  return is_nearby ? StepArrival::kJustNow : ArrivalByLeap(site, rung, files);
}

void RememberArrival(const Site& site, const Rung& rung, const std::string& code,
                     const Texts& files) {
  if (code.empty() || rung.number <= FurthestArrival(site, rung).number) return;
  const bool has_begun = ArrivalAt(site, rung, code, files) != StepArrival::kJustNow;
  WriteReport(PathOfArrival(site, rung),
              absl::StrCat(rung.number, " ", has_begun ? "-" : code, "\n"))
      .IgnoreError();
}

}  // namespace grading
