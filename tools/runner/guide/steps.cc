// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/steps.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/json.h"
#include "report/text/wrap.h"
#include "runner/system/files.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

// Adds the optional keys. A course's table from release 0.18.0 has two that are no longer used.
void NormaliseKeys(nlohmann::json* steps) {
  for (nlohmann::json& step : *steps) {
    if (!step.is_object()) continue;
    for (const char* const unused : {"reaches", "keeps"}) step.erase(unused);
    for (const char* const optional : {"introduces", "changes", "uses"})
      step.emplace(optional, nlohmann::json::array());
    step.emplace("section", "");
  }
}

}  // namespace

absl::StatusOr<std::vector<PageStep>> ReadSteps(const std::string& root, const std::string& stage) {
  const std::string path = absl::StrCat("handout/pages/steps/", stage, ".json");
  const absl::StatusOr<std::string> text = ReadTextFile(InTree(root, path));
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

std::string PlaceOf(const GuidedStep& position) {
  if (position.is_whole_stage()) return position.stage + ", after the last step";
  return absl::StrCat(position.stage, ", step ", position.number, " of ", position.steps, " (",
                      position.title, ")");
}

std::string TaskText(const PageStep& step, const std::string& stage) {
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
  if (step.section.empty()) return text;
  return absl::StrCat(text, "  Explained in \"", step.section, "\": ./lab read ", stage, "\n");
}

}  // namespace runner
