// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/step_progress.h"

#include <cstdint>
#include <sstream>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/guide/last_runs.h"
#include "runner/guide/step_code.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace runner {
namespace {

struct FirstVisit {
  int64_t number = 0;
  std::string code;
};

std::string PathOfProgress(const Site& site, const GuidedStep& position) {
  return absl::StrCat(ProgressFolder(site), "/arrival-", position.stage);
}

FirstVisit FurthestProgress(const Site& site, const GuidedStep& position) {
  std::istringstream text(ReadTextFile(PathOfProgress(site, position)).value_or(""));
  FirstVisit progress;
  const bool is_readable = static_cast<bool>(text >> progress.number >> progress.code);
  return is_readable && progress.number <= position.steps + 1 ? progress : FirstVisit();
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
StepProgress ProgressByLeap(const Site& site, const GuidedStep& position, const Texts& files) {
  std::vector<PageStep> steps =
      ReadSteps(site.root, position.stage).value_or(std::vector<PageStep>());
  if (position.number > std::ssize(steps)) return StepProgress::kByLeap;
  const PageStep step = steps[position.number - 1];
  steps.resize(position.number - 1);
  const bool is_untouched =
      step.introduces.empty() &&
      IsUntouchedSince(FilesAtStart(site, position.stage), files, step, steps);
  return is_untouched ? StepProgress::kJustNow : StepProgress::kByLeap;
}

}  // namespace

StepProgress ProgressAt(const Site& site, const GuidedStep& position, const std::string& code,
                        const Texts& files) {
  constexpr int64_t kNearby = 2;  // one step's code often satisfies the next one, too
  if (code.empty()) return StepProgress::kLongAgo;  // the tool was started without the launcher
  const FirstVisit furthest = FurthestProgress(site, position);
  if (position.number >= furthest.number && code == furthest.code) return StepProgress::kJustNow;
  if (position.number <= furthest.number) return StepProgress::kLongAgo;
  const bool has_edited_untested = furthest.number == 0 && !furthest.code.empty();
  if (has_edited_untested && position.number == 1) return StepProgress::kLongAgo;
  const bool is_nearby = !has_edited_untested && position.number - furthest.number <= kNearby;
  return is_nearby ? StepProgress::kJustNow : ProgressByLeap(site, position, files);
}

void RememberProgress(const Site& site, const GuidedStep& position, const std::string& code,
                      const Texts& files) {
  if (code.empty() || position.number <= FurthestProgress(site, position).number) return;
  const bool has_begun = ProgressAt(site, position, code, files) != StepProgress::kJustNow;
  WriteReport(PathOfProgress(site, position),
              absl::StrCat(position.number, " ", has_begun ? "-" : code, "\n"))
      .IgnoreError();
}

}  // namespace runner
