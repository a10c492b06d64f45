// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/run_findings.h"

#include <algorithm>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "grading/reports/stored_sections.h"
#include "runner/system/plain_text.h"
#include "sim/warning.h"

namespace grading {
namespace {

constexpr size_t kMostMessage = 2000;  // bytes

// The first reason why a test's runs do not count, as the end of a sentence.
std::string WhyLeftOut(const TestResult& result) {
  for (const Run& run : result.runs) {
    if (run.verdict == Verdict::kSkip) return absl::StrCat("it was skipped, since ", run.message);
    if (run.verdict == Verdict::kFrameworkFault) {
      return absl::StrCat("the framework failed: ", run.message);
    }
  }
  return "there was no time";
}

// The text may quote a message of the test, which may name the test again.
Finding WarningAboutTest(const std::string& kind, const std::string& test,
                         const std::string& text) {
  const std::vector<std::string> between = absl::StrSplit(text, test);
  Finding finding = {Finding::Severity::kWarning, kind, between.front()};
  for (size_t i = 1; i < between.size(); ++i) {
    finding.AppendTestName(test);
    finding.text += between[i];
  }
  return finding;
}

// The first refused system call in the test's runs, or null.
const std::string* RefusalIn(const TestResult& result) {
  for (const Run& run : result.runs) {
    for (const sim::Warning& warning : run.warning_records) {
      if (warning.kind == sim::Warning::Kind::kRefusal) return &warning.text;
    }
  }
  return nullptr;
}

// The solution may be correct on a real machine, so a person must decide. An error asks for that look.
void AddLossByRefusal(const StageScore& stage, const Results& results,
                      std::vector<Finding>* findings) {
  const std::string* refusal = nullptr;
  double weight = 0;  // of the tests that have both a loss and a refusal
  for (const TestResult& result : results.tests) {
    const auto score = std::ranges::find(stage.tests, result.test.name, &TestScore::test);
    if (score == stage.tests.end() || result.losses() == 0 || RefusalIn(result) == nullptr)
      continue;
    weight += score->weight;
    if (refusal == nullptr) refusal = RefusalIn(result);
  }
  const double half = stage.possible / 2;
  if (stage.points >= half || weight <= half) return;
  findings->push_back({.severity = Finding::Severity::kError,
                       .kind = "lost-by-refusal",
                       .text = absl::StrCat("Stage ", stage.stage.name,
                                            " has lost most of its points in tests in which ",
                                            PlainText(*refusal), "."),
                       .stages = {stage.stage.name}});
}

}  // namespace

void AddRemarks(const Results& results, std::vector<Finding>* findings) {
  constexpr size_t kMostRemarks = 50;
  std::set<std::string> told;
  const auto add = [&](const std::string& kind, const std::string& sentence, const Run& run) {
    if (told.size() >= kMostRemarks || !told.insert(sentence).second) return;
    findings->push_back(
        WarningAboutTest(kind, run.test, absl::StrCat(sentence, " (first in ", run.test, ")")));
  };
  for (const TestResult& result : results.tests) {
    for (const Run& run : result.runs) {
      for (const std::string& note : run.notes) add("unusual", note, run);
      for (const sim::Warning& warning : run.warning_records) {
        if (warning.kind == sim::Warning::Kind::kRefusal) add("refused-call", warning.text, run);
      }
    }
  }
}

void AddOpenPoints(const ScoreSheet& sheet, const Results& results,
                   std::vector<Finding>* findings) {
  for (const StageScore& stage : sheet.stages) AddLossByRefusal(stage, results, findings);
  for (const TestResult& result : results.tests) {
    for (const StageScore& stage : sheet.stages) {
      const auto score = std::ranges::find(stage.tests, result.test.name, &TestScore::test);
      if (score == stage.tests.end()) continue;
      const int faults = result.Count(Verdict::kFrameworkFault);
      if (!score->graded) {
        findings->push_back(WarningAboutTest(
            "open-points", score->test,
            absl::StrCat(score->test, " leaves ", score->weight,
                         score->weight == 1 ? " point" : " points",
                         " undecided, because most of its runs are inconclusive; in the first, ",
                         WhyLeftOut(result), ". Decide whether the submission has earned them.")));
      } else if (faults > 0) {
        findings->push_back(WarningAboutTest(
            "framework-fault", score->test,
            absl::StrCat(faults, " of ", result.runs.size(), " runs of ", score->test,
                         " do not count; in the first, ", WhyLeftOut(result),
                         ". Check whether the submission caused this.")));
      }
    }
  }
}

void BoundTexts(Results* results) {
  constexpr size_t kMostReports = size_t{512} << 10;
  constexpr size_t kMostWarnings = 10;  // per test
  const size_t most = kMostReports / std::max<size_t>(1, results->tests.size());
  for (TestResult& result : results->tests) {
    const Run* const failure = result.FirstFailure();
    const Run* const loss = result.FirstLoss();
    const auto fault = std::ranges::find(result.runs, Verdict::kFrameworkFault, &Run::verdict);
    std::set<std::string> told;
    for (auto run = result.runs.begin(); run != result.runs.end(); ++run) {
      const auto cut = [&](Run* part) {
        const bool is_shown = part == failure || part == loss || (run == fault && part == &*run);
        part->report = is_shown ? CutText(part->report, most) : "";
        if (!is_shown) part->places.clear();
        part->message = CutText(part->message, kMostMessage);
      };
      cut(&*run);
      for (Run& later : run->behind) cut(&later);
      std::erase_if(run->warning_records, [&](const sim::Warning& warning) {
        return told.size() >= kMostWarnings || !told.insert(warning.text).second;
      });
      run->warnings = sim::TextsOfWarnings(run->warning_records);
    }
  }
  KeepShownSections(results);
}

}  // namespace grading
