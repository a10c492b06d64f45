// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/suspects.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "report/text/warning_key.h"
#include "report/text/wrap.h"
#include "runner/system/plain_text.h"
#include "runner/system/sort.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

// A situation, or some neighbouring lines.
struct Suspect {
  ptrdiff_t passed = 0;
  std::string text;
};

// Lists the rarest suspects. A choice among equally rare ones would be a guess, so the list has all
// of them or none.
std::string RarestText(std::vector<Suspect> suspects, size_t most, size_t failed, size_t passed) {
  Sort(suspects, {}, &Suspect::passed);
  std::string text;
  for (size_t i = 0; i < suspects.size(); ++i) {
    const ptrdiff_t count = suspects[i].passed;
    if (suspects.size() > most && count == suspects[most].passed) break;
    if (i == 0 || count != suspects[i - 1].passed) {
      absl::StrAppendFormat(&text, "  in %d of %d failed runs, and in %d of %d passed runs:\n",
                            failed, failed, count, passed);
    }
    text += suspects[i].text;
  }
  return text;
}

// For each line, the number of passed runs with its rarest way. True if that way is a branch.
using SuspectLines = std::map<int, std::pair<ptrdiff_t, bool>>;

void AddBlocks(const std::string& root, const std::string& path, const SuspectLines& lines,
               std::vector<Suspect>* blocks) {
  constexpr int kLargestGap = 3;  // between the numbers of two lines in a block
  constexpr int kShownLines = 4;
  LinesOfFile numbers;
  for (const auto& [number, rarest] : lines) numbers[number] = true;
  int previous = -kLargestGap;
  int in_block = 0;
  for (const SourceLine& line : CountedLinesOf(InTree(root, path), numbers)) {
    const auto [passed, is_branch] = lines.at(line.number);
    if (line.number - previous > kLargestGap || blocks->back().passed != passed) {
      blocks->push_back({.passed = passed});
      in_block = 0;
    }
    previous = line.number;
    if (++in_block == kShownLines + 1) blocks->back().text += "    ...\n";
    if (in_block > kShownLines) continue;
    absl::StrAppendFormat(&blocks->back().text, "    %s:%d%s: %s\n", PlainText(path), line.number,
                          is_branch ? " (one branch)" : "", line.text);
  }
}

}  // namespace

std::string StepsText(const std::vector<DiagnosedRun>& failed, const std::string& strategy) {
  constexpr size_t kMostSteps = 4;
  struct Step {
    std::string key;
    const DiagnosedRun* first = nullptr;
    int runs = 0;
  };
  std::vector<Step> steps;
  for (const DiagnosedRun& one : failed) {
    const std::string key = sim::KeyOfWarning(absl::AsciiStrToLower(one.step));
    auto step = std::ranges::find(steps, key, &Step::key);
    if (step == steps.end()) step = steps.insert(step, {.key = key, .first = &one});
    ++step->runs;
  }
  if (steps.size() < 2) return "";
  std::erase_if(steps, [](const Step& step) { return step.key.empty(); });
  Sort(steps, std::greater(), &Step::runs);
  steps.resize(std::min(steps.size(), kMostSteps));
  std::string text =
      steps.size() == 1
          ? "Only some reports have a \"where to look\".\n"
          : "The reports differ in \"where to look\". Begin with a step that they share.\n";
  for (const auto& [key, first, runs] : steps) {
    absl::StrAppendFormat(
        &text, "  in %d of %d failed runs, such as %s\n%s%s", runs, failed.size(),
        ReplayLine(*first->run, strategy), sim::Wrapped(PlainText(first->step), "    "),
        first->run->place.empty() ? "" : "    " + PlainText(first->run->place) + "\n");
  }
  return text;
}

std::string SuspectSituationsText(const Contrast<std::string>& contrast,
                                  const std::vector<tests::ListedSituation>& situations) {
  constexpr size_t kMostSituations = 3;
  const auto counts = contrast.FindSuspects();
  std::vector<Suspect> suspects;
  for (const tests::ListedSituation& situation : situations) {
    if (!counts.contains(situation.id)) continue;
    suspects.push_back({counts.at(situation.id), sim::Wrapped(situation.sentence, "    ")});
  }
  const std::string list = RarestText(std::move(suspects), kMostSituations, contrast.failed.size(),
                                      contrast.passed.size());
  return list.empty() ? "" : "These situations correlate with the failure:\n" + list;
}

std::string SuspectLinesText(const Contrast<CodeWay>& contrast, const std::string& root) {
  constexpr size_t kMostBlocks = 6;
  std::map<std::string, SuspectLines> files;
  for (const auto& [way, passed] : contrast.FindSuspects()) {
    const std::pair rarity(passed, way.branch != CodeWay::kWholeLine);
    auto& rarest = files[way.path].try_emplace(way.line, rarity).first->second;
    rarest = std::min(rarest, rarity);
  }
  std::vector<Suspect> blocks;
  for (const auto& [path, lines] : files) AddBlocks(root, path, lines, &blocks);
  const std::string list =
      RarestText(std::move(blocks), kMostBlocks, contrast.failed.size(), contrast.passed.size());
  if (list.empty()) return "";
  return "In a sample of the runs, these lines of your code correlate with the failure.\n"
         "Each may be the mistake, or may only lead to it or follow from it.\n" +
         list;
}

}  // namespace runner
