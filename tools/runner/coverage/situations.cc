// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/coverage/situations.h"

#include <fstream>
#include <sstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/json.h"
#include "report/text/wrap.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

template <typename Record>
absl::StatusOr<std::vector<Record>> ReadRecords(std::istream& lines) {
  std::vector<Record> records;
  for (std::string line; std::getline(lines, line);) {
    auto json = labgob::ParseJson(line);
    auto record = json.ok() ? labgob::FromJson<Record>(*std::move(json)) : json.status();
    if (!record.ok()) {
      return absl::InternalError(absl::StrCat(
          "a test program wrote a malformed line about situations: ", record.status().message(),
          "."));
    }
    records.push_back(*std::move(record));
  }
  return records;
}

std::string Describe(const tests::ListedSituation& situation) {
  std::string text = situation.sentence;
  if (!situation.tests.empty()) absl::StrAppend(&text, " ", situation.tests[0], " aims at this.");
  return absl::StrCat("  ", situation.id, "\n", sim::Wrapped(text, "    "));
}

}  // namespace

absl::StatusOr<std::vector<tests::ListedSituation>> ListSituations(const std::string& program) {
  const auto output = OutputOf({program, "--list-situations"}, absl::Seconds(30));
  if (!output.ok()) {
    return absl::InternalError(
        absl::StrCat("`", program, " --list-situations` ", output.status().message(), "."));
  }
  std::istringstream lines(*output);
  return ReadRecords<tests::ListedSituation>(lines);
}

absl::StatusOr<std::vector<tests::ReachedSituations>> ReadReachedRuns(const std::string& path) {
  std::ifstream lines(path);
  return ReadRecords<tests::ReachedSituations>(lines);
}

absl::StatusOr<std::set<std::string>> ReadReached(const std::string& path) {
  ASSIGN_OR_RETURN(const auto runs, ReadReachedRuns(path));
  std::set<std::string> ids;
  for (const tests::ReachedSituations& run : runs) ids.insert(run.ids.begin(), run.ids.end());
  return ids;
}

std::string SituationsText(const std::vector<tests::ListedSituation>& situations,
                           const std::set<std::string>& stages,
                           const std::set<std::string>& reached) {
  std::string text;
  for (const std::string& stage : stages) {
    int all = 0;
    int met = 0;
    std::string missed;
    for (const tests::ListedSituation& situation : situations) {
      if (situation.stage != stage) continue;
      ++all;
      if (reached.contains(situation.id)) {
        ++met;
      } else {
        missed += Describe(situation);
      }
    }
    if (all == 0) continue;
    absl::StrAppendFormat(&text, "Situations of %s: the runs reached %d of %d.%s\n%s", stage, met,
                          all, missed.empty() ? "" : " These were not observed:", missed);
  }
  return text;
}

}  // namespace runner
