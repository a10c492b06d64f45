// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/classroom.h"

#include <filesystem>
#include <map>
#include <set>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "grading/students/accounts.h"
#include "grading/students/owners.h"
#include "grading/students/roster.h"
#include "grading/students/titles.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/patterns.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

struct Member {
  Student student;
  std::string review;  // a link into the repository for which the classroom has given points
};
using Members = std::map<std::string, Member>;  // by folded account

absl::StatusOr<Members> ReadMembers(const std::string& path, Remarks* remarks) {
  if (!std::filesystem::exists(path)) return Members();
  const TableForm form = {.columns = {{"username"}, {"submission_tag"}, KnownTitles().email},
                          .wanted = "the table of Classroom 50, with the column username"};
  absl::StatusOr<Table> table = ReadTable(path, form);
  if (table.ok() && !table->Find(form.columns[0])) table = LacksColumn(*table, "username", form);
  if (absl::IsUnavailable(table.status())) return table.status();
  if (!table.ok()) {
    remarks->push_back(
        absl::StrCat(Quoted(kClassroomScores), " is not used: ", table.status().message()));
    return Members();
  }
  const StudentColumns columns(*table);
  const ColumnNumber review = table->Find({"review_url"});
  Members members;
  for (const TableRow& row : table->rows) {
    const Student known = columns.StudentIn(row);
    // An account at GitHub may differ from the login in the course's roster.
    members.emplace(
        Folded(known.sis_login_id),
        Member{{.submission = known.sis_login_id, .student = known.student, .email = known.email},
               Folded(row[review])});
  }
  members.erase("");
  return members;
}

// The account that follows the name of the download's folder. Teams of two assignments may have one
// name and other members, so a team's name is no account.
std::string AccountAfterFolder(const std::string& folder, const std::string& name) {
  constexpr char kDownload[] = "(.+)[-_]submissions(_[0-9_t]+)?";
  constexpr char kTeam[] = "(group|team)([-_0-9].*)?";
  const std::string around = Folded(LastPart(folder));
  const MatchGroups parts = MatchWhole(kDownload, around);
  if (parts.empty() || !name.starts_with(parts[1] + "-")) {
    return "";
  }
  const std::string account = name.substr(parts[1].length() + 1);
  return !MatchWhole(kTeam, account).empty() ? "" : account;
}

}  // namespace

absl::Status ReadClassroom(const std::string& folder, FoundSubmissions* found) {
  ASSIGN_OR_RETURN(const auto read,
                   ReadMembers(absl::StrCat(folder, "/", kClassroomScores), &found->remarks));
  const Members& members = read;
  std::set<std::string> names, with_repository;
  for (const SubmissionPath& one : found->submissions) names.insert(Folded(one.name));
  std::map<std::string, std::string> accounts =
      AccountsIn(names, [&](const std::string& account) { return members.contains(account); });
  for (const std::string& name : names) {
    const std::string account = AccountAfterFolder(folder, name);
    if (!account.empty()) accounts[name] = account;
    with_repository.insert(accounts[name]);
  }
  for (SubmissionPath& one : found->submissions) {
    if (!one.owners.empty()) continue;
    const std::string account = accounts[Folded(one.name)];
    std::vector<Student> senders;
    if (members.contains(account)) {
      senders.push_back(members.at(account).student);
    } else if (!account.empty()) {
      senders.push_back({.submission = account});
    }
    for (const auto& [other, member] : members) {
      const bool is_partner = !with_repository.contains(other) &&
                              absl::StrContains(member.review, "/" + Folded(one.name) + "/");
      if (!is_partner) continue;
      senders.push_back(member.student);
      found->remarks.push_back(absl::StrCat(Quoted(one.name), " counts for ", Quoted(other),
                                            ", as in ", kClassroomScores, "."));
    }
    one.owners = OwnersOf(senders);
  }
  return absl::OkStatus();
}

}  // namespace grading
