// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "runner/commands/commands.h"
#include "runner/guide/last_runs.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/system/generated_files.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace runner {

absl::StatusOr<int> SearchCommand(const SearchOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(const auto seed, ParseSeed(options.seed));
  for (const auto& [option, text] :
       {std::pair("--seconds", options.seconds), std::pair("--deviations", options.deviations)}) {
    if (uint32_t number = 0; absl::SimpleAtoi(text, &number) && number > 0) continue;
    return absl::InvalidArgumentError(
        absl::StrCat(option, " ", text, ": give a positive integer."));
  }
  std::string program;
  std::vector<std::string> names;
  for (const std::string& word : options.names) {
    ASSIGN_OR_RETURN(const auto tests, SelectTests(catalog.CandidatesFor(word), word));
    for (const Test& test : tests) {
      if (!program.empty() && program != test.program) {
        return absl::InvalidArgumentError(
            "a search is limited to the tests of one lab. Name a stage, as in `./lab search 2B`.");
      }
      program = test.program;
      names.push_back(test.name);
    }
  }
  const std::string page = options.html.empty() ? "search.html" : options.html;
  const std::vector<std::string> command = {site.ProgramPath(program),
                                            "--search",
                                            absl::StrJoin(names, ","),
                                            "--seed",
                                            absl::StrCat(seed),
                                            "--seconds",
                                            options.seconds,
                                            "--deviations",
                                            options.deviations,
                                            "--html",
                                            page};
  if (!options.html.empty()) {
    RETURN_IF_ERROR(CheckIsNoInput("--html", page));
    return Exec(command);
  }
  // The test program writes the page, so its content is known only afterwards.
  RETURN_IF_ERROR(PrepareToReplace(RecordOfOutputs(site), page, ""));
  ASSIGN_OR_RETURN(const int code, RunInForeground(command));
  RETURN_IF_ERROR(AdoptFile(RecordOfOutputs(site), page));
  return code;
}

}  // namespace runner
