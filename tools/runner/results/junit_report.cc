// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/junit_report.h"

#include <algorithm>
#include <map>

#include "runner/results/junit_file.h"
#include "runner/results/report_text.h"

namespace runner {

std::string JunitReport(const Results& results) {
  JunitFile file;
  std::map<std::string, pugi::xml_node> suites;
  for (const TestResult& result : results.tests) {
    pugi::xml_node& suite = suites[result.test.stage];
    if (!suite) suite = file.AddSuite(result.test.stage);
    const size_t dot = result.test.name.find('.');
    pugi::xml_node test =
        AddCase(suite, result.test.name.substr(0, dot), result.test.name.substr(dot + 1));
    double ms = 0;
    for (const Run& run : result.runs) ms += run.real_ms;
    SetTime(test, ms / 1000);

    const Verdict verdict = result.Summary();
    if (verdict == Verdict::kSkip) {
      SetAttribute(test.append_child("skipped"), "message",
                   result.runs.empty() ? "not run" : result.runs.front().message);
    } else if (verdict != Verdict::kPass) {
      const Run& run = *std::ranges::find(result.runs, verdict, &Run::verdict);
      AddProblem(test, IsFailure(verdict) ? "failure" : "error", VerdictName(verdict), run.message,
                 FailureText(result, results.strategy, /*colour=*/false));
    }
  }
  return file.Text();
}

}  // namespace runner
