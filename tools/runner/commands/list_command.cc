// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "runner/commands/commands.h"
#include "runner/results/terminal.h"
#include "runner/system/status_macros.h"

namespace runner {

absl::StatusOr<int> ListCommand(const std::vector<std::string>& names, const Site& site) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site, Lister::kJudge));
  ASSIGN_OR_RETURN(const auto tests, SelectInCatalog(catalog, names));
  size_t width = 4;
  for (const Test& test : tests) width = std::max(width, test.name.size());
  std::string text = absl::StrFormat("stage  %-*s  points  title\n", width, "test");
  for (const Test& test : tests) {
    absl::StrAppend(&text, absl::StrFormat("%-5s  %-*s  %6g  %s\n", test.stage, width, test.name,
                                           test.points, test.title));
  }
  Print(text);
  return kPassed;
}

}  // namespace runner
