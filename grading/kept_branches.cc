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
#include "grading/gradebook/store/log_records.h"
#include "grading/gradebook/store/store.h"
#include "grading/regrade.h"
#include "grading/reports/review.h"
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
    // With this review flag, HEAD was nobody's choice.
    const bool is_doubtful = std::ranges::count(receipt.doubts, kOtherBranch, &Finding::kind) > 0;
    if (receipt.commit.empty() || (is_doubtful && receipt.asked == GitChoice())) continue;
    for (const int entry : record.entries) {
      const std::tuple rank(receipt.assignment == stage, receipt.asked != GitChoice(), entry);
      if (!log[entry - 1].CountsFor(name) || rank < best) continue;
      best = rank;
      last = receipt.asked;
    }
  }
  return last;
}

// By submission. `names` are all that the class has after this command.
absl::StatusOr<std::map<std::string, GitChoice>> ChoicesOf(const std::set<std::string>& names,
                                                           const std::string& stage,
                                                           const std::string& out_dir) {
  ASSIGN_OR_RETURN(const GradingLog log, ReadLog(out_dir));
  std::map<std::string, GitChoice> choices;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(const LogRecords records, ReadRecords(out_dir, name, log));
    if (const auto last = LastChoice(name, stage, records, log)) choices[name] = *last;
  }
  std::map<std::string, size_t> users;  // by option
  GitChoice usual;
  for (const auto& [name, choice] : choices) {
    if (2 * ++users[OptionOf(choice)] > names.size()) usual = choice;
  }
  for (const std::string& name : names) choices.emplace(name, usual);
  return choices;
}

}  // namespace

absl::Status KeepBranches(const GradeOptions& options, const std::vector<Stage>& stages,
                          std::vector<SubmissionPath>* submissions) {
  if (!options.branch.empty() || !options.tag.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(std::set<std::string> names, StoredNames(options.out));
  for (const SubmissionPath& from : *submissions) names.insert(from.name);
  std::set<std::string> kept;
  for (auto stage = stages.rbegin(); stage != stages.rend(); ++stage) {
    ASSIGN_OR_RETURN(const auto choices, ChoicesOf(names, stage->name, options.out));
    for (SubmissionPath& from : *submissions) {
      const GitChoice& choice = choices.at(from.name);
      if (choice == GitChoice() || IsStored(from, options.out)) continue;
      if (stage == stages.rbegin()) from.git = choice;
      kept.insert(OptionOf(choice));
      if (from.git == choice) continue;
      return absl::InvalidArgumentError(absl::StrCat(
          stage->name, " was graded with ", OptionOf(choice), ", but ", stages.back().name,
          " was not: grade them separately, or pass --branch or --tag for both."));
    }
  }
  if (!kept.empty())
    Print(PlainText(absl::StrCat("The repositories keep ", absl::StrJoin(kept, ", "), ".\n")));
  return absl::OkStatus();
}

}  // namespace grading
