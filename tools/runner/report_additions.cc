// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/report_additions.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "runner/results/report_sections.h"
#include "runner/solution/home_build.h"
#include "runner/system/process.h"
#include "sim/world/report_titles.h"
#include "sim/world/wrap.h"

namespace grading {
namespace {

constexpr char kInspectedLab[] = "raft";
constexpr char kIndentOfSection[] = "    ";

// tests/harness/replay.h explains the options. Any trouble only costs this section.
std::vector<std::string> WrongWriteLines(const std::string& program, const Run& run) {
  const bool is_hurried = InterruptSignal() != 0;  // Ctrl-C asks for the report now
  const absl::Duration timeout = absl::Seconds(is_hurried ? 3 : 20);
  std::vector<std::string> command = {program, "--replay", run.test, "--seed",
                                      absl::StrCat(run.seed)};
  command.insert(command.end(),
                 {"--strategy", run.strategy, "--wrong-write", "--expect-hash", run.hash});
  if (!run.stop_at.empty()) command.insert(command.end(), {"--stop-at", run.stop_at});
  const std::vector<std::string> lines = absl::StrSplit(
      OutputOf(command, timeout, /*is_interruptible=*/!is_hurried).value_or(""), '\n');
  std::string wrapped;
  for (size_t i = 1; i + 1 < lines.size(); ++i) {  // the first line has the fields
    const std::string& line = lines[i];
    wrapped +=
        sim::Wrapped(line, absl::StrCat(kIndentOfSection, line.starts_with(' ') ? "  " : ""));
  }
  return absl::StrSplit(wrapped, '\n', absl::SkipEmpty());
}

std::string CompilerWarnings(const Site& site, const std::string& program) {
  constexpr size_t kMostWarnings = 3;
  std::vector<std::string> warnings = WarningsAtHome({site.build, FolderOf(program)});
  if (const size_t count = warnings.size(); count > kMostWarnings) {
    warnings.resize(kMostWarnings);
    absl::StrAppend(&warnings.back(), " (and ", count - kMostWarnings, " more)");
  }
  return warnings.empty() ? "" : sim::Wrapped(absl::StrJoin(warnings, "\n"), kIndentOfSection);
}

}  // namespace

void AddToReport(const Campaign& campaign, const Site& site, Run* run) {
  const std::string& program = std::ranges::find(campaign.tests, run->test, &Test::name)->program;
  const std::string before = run->report.empty() ? run->message + "\n" : run->report;
  std::string report = before;
  // After a mistake of C++, any variable may be wrong. Isolated servers show no variables, and a program
  // that counts lines has no hooks.
  const bool has_misuse = run->report.find(sim::kGraveMisuseTitle) != std::string::npos;
  const auto launch = campaign.launches.find(program);
  const bool is_plain_run =
      launch == campaign.launches.end() || launch->second.kind == Launch::Kind::kPlain;
  if (FolderOf(program) == kInspectedLab && is_plain_run && !has_misuse)
    report = WithSection(report, sim::kWrongWriteTitle,
                         WrongWriteLines(site.ProgramPath(program), *run));
  report = WithSection(report, sim::kCompilerTitle,
                       absl::StrSplit(CompilerWarnings(site, program), '\n', absl::SkipEmpty()));
  if (report != before) run->report = report;
}

std::string CompilerWarningsText(const Campaign& campaign, const Site& site) {
  for (const std::string& program : ProgramsOf(campaign.tests)) {
    const std::string warnings = CompilerWarnings(site, program);
    if (!warnings.empty()) return absl::StrCat(sim::kCompilerTitle, ":\n", warnings);
  }
  return "";
}

}  // namespace grading
