// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/commands/withdraw.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/commands/log_entries.h"
#include "grading/gradebook/store/log_records.h"
#include "grading/tables/folders.h"
#include "grading/tables/times.h"
#include "runner/system/files.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

using RecordsByName = std::map<std::string, LogRecords>;

// The entries that a command may mean.
struct Candidates {
  std::set<int> entries;
  std::set<std::string> submissions;  // empty for all
};

std::string LineOf(const LogEntry& entry, const std::string& out_dir) {
  return absl::StrCat("\n  entry ", entry.number, ": ", absl::StrJoin(entry.stages, ","), ", ",
                      Plural(entry.submissions, "submission"), ", ",
                      entry.time == 0 ? "" : TimeText(entry.time) + ", ",
                      CommandOf(entry, out_dir));
}

absl::Status AskForNumber(const std::string& why, const std::set<int>& numbers,
                          const GradingLog& log, const std::string& out_dir) {
  std::string text = absl::StrCat("nothing is withdrawn, because ", why, ".");
  if (!numbers.empty())
    absl::StrAppend(&text, " Choose one with `", WithdrawalCommand("ENTRY", out_dir), "`:");
  for (const int number : numbers) text += LineOf(log[number - 1], out_dir);
  return absl::InvalidArgumentError(text);
}

std::set<int> EntriesThatCount(const GradingLog& log) {
  std::set<int> numbers;
  for (const LogEntry& entry : log) {
    if (!entry.is_withdrawn) numbers.insert(entry.number);
  }
  return numbers;
}

// What the entry has recorded, as a value that can be compared.
std::set<std::string> WorkOf(int entry, const Candidates& candidates, const RecordsByName& all) {
  std::set<std::string> work;
  for (const auto& [name, records] : all) {
    if (!candidates.submissions.empty() && !candidates.submissions.contains(name)) continue;
    for (const LogRecord& it : records) {
      if (std::ranges::count(it.entries, entry) == 0) continue;
      std::string text = absl::StrCat(name, " ", it.stage, " ", it.digest, " ", it.run);
      for (const Receipt& receipt : it.receipts) {
        absl::StrAppend(&text, " ", receipt.time.value_or(0), " ", receipt.number.value_or(0), " ",
                        receipt.commit);
        for (const TakenDocument& document : receipt.documents) text += document.sha256;
      }
      work.insert(std::move(text));
    }
  }
  return work;
}

// Takes the first reading that fits: the same paths, single submissions of a folder, or a moved download.
Candidates FindRepeated(const GradeOptions& typed, const LogEntry& wanted, const GradingLog& log,
                        const RecordsByName& all) {
  const auto has_options = [&](const LogEntry& it) {
    return it.options_digest == wanted.options_digest &&
           (typed.stages.empty() || it.stages == wanted.stages);
  };
  Candidates found;
  for (const LogEntry& it : log) {
    if (has_options(it) && it.paths_digest == wanted.paths_digest) found.entries.insert(it.number);
  }
  if (!found.entries.empty()) return found;
  for (const auto& [name, records] : all) {
    for (const LogRecord& record : records) {
      for (const std::string& path : typed.submissions) {
        if (!AreSameFile(path, record.source).value_or(false)) continue;
        found.submissions.insert(name);
        std::ranges::copy_if(record.entries, std::inserter(found.entries, found.entries.end()),
                             [&](int number) { return has_options(log[number - 1]); });
      }
    }
  }
  if (found.submissions.size() == typed.submissions.size()) return found;
  // Platforms give all downloads the same name, so only a time of collection tells them apart.
  found = {};
  for (const LogEntry& it : log) {
    if (has_options(it) && it.download == wanted.download && !typed.collected.empty())
      found.entries.insert(it.number);
  }
  return found;
}

absl::StatusOr<Candidates> LookUpCommand(const GradeOptions& typed, const Catalog& catalog,
                                         const GradingLog& log) {
  std::vector<Stage> stages;
  if (!typed.stages.empty()) {
    ASSIGN_OR_RETURN(const Catalog selected, SelectStages(catalog, typed.stages));
    stages = selected.stages;
  }
  ASSIGN_OR_RETURN(const LogEntry wanted, EntryOf(typed, catalog.course, stages));
  ASSIGN_OR_RETURN(const auto names, StoredNames(typed.out));
  RecordsByName all;
  for (const std::string& name : names) {
    ASSIGN_OR_RETURN(all[name], ReadRecords(typed.out, name, log));
  }
  const Candidates found = FindRepeated(typed, wanted, log, all);
  if (found.entries.empty()) {
    return AskForNumber("no entry of the log has this command", EntriesThatCount(log), log,
                        typed.out);
  }
  Candidates open = found;
  std::erase_if(open.entries, [&](int number) {
    const auto counts = [&](const std::string& it) { return log[number - 1].CountsFor(it); };
    if (found.submissions.empty()) return log[number - 1].is_withdrawn;
    return std::ranges::none_of(found.submissions, counts);
  });
  // A command that ran several times on the same files is one mistake.
  std::set<std::set<std::string>> works;
  for (const int number : open.entries) works.insert(WorkOf(number, open, all));
  if (works.size() > 1) {
    return AskForNumber("this command ran several times, on different files or with other results",
                        open.entries, log, typed.out);
  }
  if (open.entries.empty()) open.entries = {*found.entries.rbegin()};
  return open;
}

absl::StatusOr<Candidates> LookUp(const GradeOptions& typed, const Catalog& catalog,
                                  const GradingLog& log) {
  if (typed.submissions.empty())
    return AskForNumber("--withdraw needs an entry", EntriesThatCount(log), log, typed.out);
  int number = 0;
  const std::string& word = typed.submissions.front();
  const bool is_number = typed.submissions.size() == 1 && absl::SimpleAtoi(word, &number);
  // A folder may have a number as its name.
  if (!is_number || (!typed.stages.empty() && PathExists(word).value_or(false)))
    return LookUpCommand(typed, catalog, log);
  if (number >= 1 && number <= std::ssize(log)) return Candidates{.entries = {number}};
  return AskForNumber("the log has no entry " + word, EntriesThatCount(log), log, typed.out);
}

}  // namespace

absl::StatusOr<Withdrawal> Withdraw(const GradeOptions& typed, const Catalog& catalog) {
  ASSIGN_OR_RETURN(GradingLog log, ReadLog(typed.out));
  ASSIGN_OR_RETURN(const Candidates chosen, LookUp(typed, catalog, log));
  std::string text = "Withdrawn";
  if (!chosen.submissions.empty()) text += " for " + absl::StrJoin(chosen.submissions, ", ");
  text += ":";
  std::set<std::string> stage_names;
  for (const int number : chosen.entries) {
    LogEntry& entry = log[number - 1];
    if (chosen.submissions.empty()) entry.is_withdrawn = true;
    for (const std::string& name : chosen.submissions) {
      if (entry.CountsFor(name)) entry.withdrawn_submissions.push_back(name);
    }
    stage_names.insert(entry.stages.begin(), entry.stages.end());
    text += LineOf(entry, typed.out);
  }
  RETURN_IF_ERROR(WriteLog(typed.out, log));
  Withdrawal withdrawal = {
      .stages = catalog.stages,
      .text = text +
              "\nAn upload that another entry has graded too still counts. "
              "Nothing was deleted: to restore the others, grade them again.\n"};
  std::erase_if(withdrawal.stages, [&](const Stage& it) { return !stage_names.contains(it.name); });
  return withdrawal;
}

}  // namespace grading
