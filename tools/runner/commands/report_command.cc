// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "report/text/layout.h"
#include "runner/commands/commands.h"
#include "runner/feedback/isolation.h"
#include "runner/feedback/last_mistakes.h"
#include "runner/feedback/report_additions.h"
#include "runner/results/screen.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

absl::StatusOr<size_t> ParseMistakeNumber(const std::string& typed, size_t count) {
  size_t number = 0;
  const bool is_number = absl::SimpleAtoi(typed, &number);
  if (is_number && number >= 1 && number <= count) return number;
  return absl::InvalidArgumentError(absl::StrCat("there is no mistake ", typed,
                                                 "; the last test found ", Plural(count, "mistake"),
                                                 ", numbered from 1."));
}

// `test` completes only the report that it shows, because that takes further runs.
absl::Status CompleteStoredReport(const Site& site, Run* run) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  Campaign campaign;
  campaign.tests = catalog.TestsAndStepChecks();
  campaign.Follow(catalog);
  const auto test = std::ranges::find(campaign.tests, run->test, &Test::name);
  if (test == campaign.tests.end()) return absl::OkStatus();  // such as a deleted test of one's own

  std::map<std::string, Isolation> isolations;
  if (run->isolated) {
    ASSIGN_OR_RETURN(isolations, IsolateOwnServers(site, {test->program}));
    campaign.launches[test->program] = JudgeOf(site, test->program, isolations.at(test->program));
  }
  CompleteReport(campaign, site, run);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<int> ReportCommand(const std::string& typed_number, const Site& site) {
  std::vector<ListedMistake> mistakes = ReadLastMistakes(site);
  if (mistakes.empty()) {
    Print("There is no mistake to report: the last ./lab test found none, or none has run yet.\n");
    return kPassed;
  }
  ASSIGN_OR_RETURN(const size_t number, ParseMistakeNumber(typed_number, mistakes.size()));
  ListedMistake& mistake = mistakes[number - 1];
  // The launcher builds the lab only if it still has the code that was tested.
  const bool has_same_code = site.labs.contains(mistake.lab);
  const bool is_complete = number == 1 && !mistake.run.sections.empty();
  if (has_same_code && !is_complete) RETURN_IF_ERROR(CompleteStoredReport(site, &mistake.run));

  const std::string title =
      absl::StrCat("==== Mistake ", number, " of ", mistakes.size(), ": ", mistake.title, " ====");
  Print(Paint(mistake.run.verdict, Fitted(PlainText(title)), UseColour()) + "\n");
  sim::FailureStory story = StoryOf(mistake.run);
  Print(sim::WholeReportText({story.rest.front()}) + story.text + "\n");
  story.rest.erase(story.rest.begin());  // the headline
  Print(sim::WholeReportText(story.rest));
  if (!has_same_code) {
    Print(
        Fitted("Your code has changed since this test. Test again for current line numbers and all "
               "the evidence.\n"));
  }
  return kPassed;
}

}  // namespace runner
