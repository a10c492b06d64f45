// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/kept_branches.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "command_line/shell_word.h"
#include "grading/term/log_records.h"
#include "grading/term/store.h"
#include "runner/results/terminal.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// Empty for HEAD.
std::string OptionOf(const GitChoice& choice) {
  if (!choice.tag.empty()) return "--tag " + command_line::ForShell(choice.tag);
  return choice.branch.empty() ? "" : "--branch " + command_line::ForShell(choice.branch);
}

// Empty unless a repository was graded in the stage. A later assignment that was graded along with
// the stage decides only if the stage never was the last of a command.
std::optional<GitChoice> LastChoice(const std::string& name, const std::string& stage,
                                    const LogRecords& records, const GradingLog& log) {
  std::optional<GitChoice> last;
  std::tuple<bool, bool, int> best;
  for (const LogRecord& record : records) {
    if (record.stage != stage || record.receipts.empty()) continue;
    const Receipt& receipt = record.receipts.front();
    if (receipt.commit.empty()) continue;
    for (const int entry : record.entries) {
      const std::tuple rank(receipt.assignment == stage, receipt.asked != GitChoice(), entry);
      if (!log[entry - 1].CountsFor(name) || rank < best) continue;
      best = rank;
      last = receipt.asked;
    }
  }
  return last;
}

}  // namespace

absl::Status KeepBranches(const GradeOptions& options, const std::string& stage,
                          std::vector<SubmissionPath>* submissions) {
  if (!options.branch.empty() || !options.tag.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(options.out));
  ASSIGN_OR_RETURN(const auto names, StoredNames(options.out));
  std::map<std::string, GitChoice> known;  // by submission
  std::map<std::string, size_t> users;     // by option
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(options.out, name, log));
    if (const std::optional<GitChoice> last = LastChoice(name, stage, records, log))
      ++users[OptionOf(known[name] = *last)];
  }
  GitChoice usual;
  for (const auto& [name, choice] : known) {
    if (2 * users[OptionOf(choice)] > known.size()) usual = choice;
  }
  std::set<std::string> kept;
  for (SubmissionPath& from : *submissions) {
    from.git = known.contains(from.name) ? known[from.name] : usual;
    if (from.git != GitChoice()) kept.insert(OptionOf(from.git));
  }
  if (!kept.empty())
    Print(PlainText(absl::StrCat("The repositories keep ", absl::StrJoin(kept, ", "), ".\n")));
  return absl::OkStatus();
}

}  // namespace grading
