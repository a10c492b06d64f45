// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/steps.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "runner/system/files.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

// A course's table from release 0.18.0 has two keys that are no longer used, and lacks two others.
void NormaliseKeys(nlohmann::json* steps) {
  for (nlohmann::json& step : *steps) {
    if (!step.is_object()) continue;
    for (const char* const unused : {"reaches", "keeps"}) step.erase(unused);
    for (const char* const optional : {"introduces", "changes"})
      step.emplace(optional, nlohmann::json::array());
  }
}

std::string StepRange(int64_t first, int64_t last) {
  if (first == last) return absl::StrCat("step ", first);
  return absl::StrCat("steps ", first, last == first + 1 ? " and " : " to ", last);
}

}  // namespace

absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage) {
  const std::string path = absl::StrCat("handout/pages/steps/", stage, ".json");
  const absl::StatusOr<std::string> text = ReadTextFile(absl::StrCat(root, "/", path));
  if (absl::IsNotFound(text.status())) return std::vector<PageStep>();
  if (!text.ok()) return text.status();
  auto json = labgob::ParseJson(*text);
  if (json.ok()) NormaliseKeys(&*json);
  auto steps =
      json.ok() ? labgob::FromJson<std::vector<PageStep>>(*std::move(json)) : json.status();
  if (steps.ok()) return steps;
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", steps.status().message(),
                                                 ". To test without the steps, add --all."));
}

std::string RungRow(const Rung& rung) {
  std::string row = rung.stage + ": ";
  if (rung.checked > 0)
    absl::StrAppend(&row, "The checks of ", StepRange(1, rung.checked), " pass. ");
  if (rung.checked + 1 < rung.number)
    absl::StrAppend(&row, "Not checked: ", StepRange(rung.checked + 1, rung.number - 1), ". ");
  if (rung.is_whole_stage()) return row + "Next: the whole stage, one failure at a time.\n";
  return absl::StrCat(row, "Next: step ", rung.number, " of ", rung.steps, ", ", rung.title, ".\n");
}

std::string TaskText(const PageStep& step) {
  // The table's lines are wrapped for the page, so they are joined into list items and paragraphs.
  std::vector<std::string> paragraphs;
  for (const std::string& line : step.text) {
    const bool begins_paragraph = line.empty() || line.starts_with("- ");
    if (begins_paragraph || paragraphs.empty()) paragraphs.emplace_back();
    absl::StrAppend(&paragraphs.back(), line, " ");
  }
  std::string text;
  for (const std::string& paragraph : paragraphs) {
    text += paragraph.starts_with("- ")
                ? sim::Wrapped(paragraph.substr(2), "    ").replace(0, 4, "  - ")
                : sim::Wrapped(paragraph, "  ");
  }
  return text;
}

}  // namespace grading
