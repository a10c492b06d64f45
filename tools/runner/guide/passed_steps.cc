// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/passed_steps.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/json.h"
#include "runner/guide/defined_functions.h"
#include "runner/guide/last_runs.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"

namespace runner {
namespace {

// A function that has only moved to another file keeps its digest.
std::vector<CodeDigest> DigestsOfFunctions(const Texts& files) {
  std::map<std::string, std::string> codes;
  for (const auto& [path, text] : files) {
    const FileCode file = SplitIntoFunctions(text);
    for (const DefinedFunction& function : file.functions)
      codes[function.name + "()"] += function.code;
    codes[path] = file.rest;
  }
  std::vector<CodeDigest> digests;
  digests.reserve(codes.size());
  for (const auto& [name, code] : codes)
    digests.push_back({name, absl::StrCat(absl::Hex(std::hash<std::string>()(code)))});
  return digests;
}

// The names of the changed, new and removed functions, and then those of files with other changes.
std::vector<std::string> ChangedCode(const std::vector<CodeDigest>& before,
                                     const std::vector<CodeDigest>& now) {
  std::map<std::string, std::pair<std::string, std::string>> digests;
  for (const CodeDigest& it : before) digests[it.name].first = it.digest;
  for (const CodeDigest& it : now) digests[it.name].second = it.digest;
  std::vector<std::string> functions;
  std::vector<std::string> files;
  for (const auto& [name, both] : digests) {
    if (both.first != both.second) (name.ends_with("()") ? functions : files).push_back(name);
  }
  functions.insert(functions.end(), files.begin(), files.end());
  return functions;
}

std::string ChangesRow(std::vector<std::string> names) {
  constexpr size_t kMostNames = 8;
  if (names.empty()) return "";
  std::string more;
  if (names.size() > kMostNames) {
    more = absl::StrCat(", and ", names.size() - kMostNames, " more");
    names.resize(kMostNames);
  }
  return absl::StrCat("Changed since then: ", absl::StrJoin(names, ", "), more, ".\n");
}

// Up to release 0.22.0, only last.json had the place of the last guided test.
std::vector<PassedStep> StepsBeforeWholeStage(const Site& site, const std::string& stage,
                                              const std::vector<PageStep>& steps) {
  std::vector<PassedStep> passed;
  for (const ReachedStep& last : ReadLastRuns(site).rungs) {
    const auto end = std::ranges::find(steps, last.rung.title, &PageStep::title);
    const bool is_gone = end == steps.end() && !last.rung.is_whole_stage();
    if (last.rung.stage != stage || is_gone) continue;
    for (auto step = steps.begin(); step != end; ++step) passed.push_back({step->title});
  }
  return passed;
}

}  // namespace

PassedSteps::PassedSteps(const Site& site, const std::string& stage, const Texts& files)
    : path_(absl::StrCat(ProgressFolder(site), "/passed-", stage, ".json")),
      steps_(ReadSteps(site.root, stage).value_or(std::vector<PageStep>())),
      code_(DigestsOfFunctions(files)) {
  const absl::StatusOr<std::string> text = ReadTextFile(path_);
  if (!text.ok()) {
    passed_ = StepsBeforeWholeStage(site, stage, steps_);
  } else if (auto json = labgob::ParseJson(*text); json.ok()) {
    passed_ = labgob::FromJson<std::vector<PassedStep>>(*std::move(json)).value_or(passed_);
  }
}

const PassedStep* PassedSteps::Find(int64_t number) const {
  if (number > std::ssize(steps_)) return nullptr;
  const auto step = std::ranges::find(passed_, steps_[number - 1].title, &PassedStep::title);
  return step == passed_.end() ? nullptr : &*step;
}

std::string PassedSteps::PraiseRow(const GuidedStep& reached) const {
  const int64_t last = std::min<int64_t>(reached.checked, std::ssize(steps_));
  int64_t first = last + 1;
  while (first > 1 && Find(first - 1) == nullptr) --first;
  if (first > last) return "";
  if (first < last) return absl::StrCat("Well done: steps ", first, " to ", last, " pass.\n");
  return absl::StrCat("Well done: step ", last, " (", steps_[last - 1].title, ") passes.\n");
}

StepNews PassedSteps::NewsAt(const GuidedStep& reached) const {
  const PassedStep* const passed = Find(reached.number);
  if (passed == nullptr) return {.furthest = reached, .rows = PraiseRow(reached)};

  GuidedStep furthest = reached;
  while (Find(furthest.number) != nullptr) furthest.checked = furthest.number++;
  furthest.title = furthest.number > std::ssize(steps_) ? "" : steps_[furthest.number - 1].title;
  std::string rows = absl::StrCat(PlaceOf(furthest), ": step ", reached.number,
                                  " passed before, but fails now.\n");
  if (!passed->code.empty()) rows += ChangesRow(ChangedCode(passed->code, code_));
  return {.furthest = furthest, .has_passed_before = true, .rows = rows};
}

void PassedSteps::Remember(const GuidedStep& reached) {
  for (int64_t at = 0; at < std::min<int64_t>(reached.number - 1, std::ssize(steps_)); ++at) {
    std::erase_if(passed_, [&](const PassedStep& it) { return it.title == steps_[at].title; });
    passed_.push_back({steps_[at].title, code_});
  }
  if (!passed_.empty()) WriteReport(path_, labgob::ToLine(passed_)).IgnoreError();
}

}  // namespace runner
