// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/coverage.h"

#include <cstdio>
#include <filesystem>
#include <set>

#include "absl/strings/str_cat.h"
#include "runner/coverage/comparison.h"
#include "runner/coverage/lines.h"
#include "runner/coverage/situations.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

// solution/local_build.cc makes this folder.
std::string CountedObjects(const Site& site, const std::string& program) {
  return absl::StrCat(site.build, "/", FolderOf(program), "/covered");
}

std::string ReachedFile(const Site& site, const std::string& program) {
  return CountedObjects(site, program) + "/reached.jsonl";
}

// The student may edit during the runs, so the launcher keeps copies (tools/launcher/pinned_build.py).
CountedSources SourcesOf(const Site& site, const Catalog& catalog, const std::string& program) {
  const std::string copies = site.build + "/sources";
  return {.objects = CountedObjects(site, program),
          .root = site.root,
          .paths = LabOf(catalog.labs, program).SolutionPaths(site.root),
          .texts = std::filesystem::exists(copies) ? copies : site.root};
}

}  // namespace

absl::Status PrepareCoverage(const Site& site, Campaign* campaign) {
  for (const std::string& program : ProgramsOf(campaign->tests)) {
    RETURN_IF_ERROR(ResetCounters(CountedObjects(site, program)));
    std::remove(ReachedFile(site, program).c_str());
    campaign->launches[program] = {.path = site.ProgramPath(program) + "_covered",
                                   .arguments = {"--reached", ReachedFile(site, program)},
                                   .kind = Launch::Kind::kCovered};
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> CoverageText(const Site& site, const Catalog& catalog,
                                         const Campaign& campaign) {
  std::string text;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    std::set<std::string> stages;
    for (const Test& test : campaign.tests) {
      if (test.program == program) stages.insert(test.stage);
    }
    ASSIGN_OR_RETURN(const auto situations, ListSituations(site.ProgramPath(program)));
    ASSIGN_OR_RETURN(const auto reached, ReadReached(ReachedFile(site, program)));
    ASSIGN_OR_RETURN(const auto lines, ReadCounters(CountedObjects(site, program)));
    absl::StrAppend(&text, "\n", SituationsText(situations, stages, reached),
                    LinesText(lines, SourcesOf(site, catalog, program)));
  }
  return text +
         "Coverage is not graded. Your design may rule out a situation, and a line may belong\n"
         "to another stage. Otherwise, a bug can hide there: try more seeds. A failed run may end\n"
         "before the judge notes its situations.\n";
}

absl::StatusOr<std::string> ComparisonText(const Site& site, const Catalog& catalog,
                                           const Campaign& campaign, const Results& results) {
  std::string text;
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    Results of_lab = results;
    std::erase_if(of_lab.tests, [&](const TestResult& one) { return one.test.program != program; });
    if (of_lab.failed_tests() == 0) continue;
    ASSIGN_OR_RETURN(const auto situations, ListSituations(site.ProgramPath(program)));
    ASSIGN_OR_RETURN(const auto reached, ReadReachedRuns(ReachedFile(site, program)));
    const Lab& lab = LabOf(catalog.labs, program);
    const CountedProgram counted{.path = campaign.launches.at(program).path,
                                 .sources = SourcesOf(site, catalog, program),
                                 .situations = situations,
                                 .reached = reached};
    ASSIGN_OR_RETURN(const auto compared, CompareRuns(counted, of_lab));
    absl::StrAppend(&text, "\n==== ", lab.folder, ": failed runs compared with passed runs ====\n",
                    compared);
  }
  if (text.empty()) return text;
  return text +
         "Is the function of a report's step among the lines that never ran? Then look at the\n"
         "place that should call it, such as a Handle() or a sim::Go() in a constructor.\n";
}

}  // namespace runner
