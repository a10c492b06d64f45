// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/downloads.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "grading/students/directory.h"
#include "grading/students/owners.h"
#include "grading/students/roster.h"
#include "grading/students/titles.h"
#include "grading/students/worksheet.h"
#include "grading/submissions/file_names.h"
#include "grading/submissions/gradescope_export.h"
#include "grading/tables/patterns.h"
#include "grading/tables/times.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// The facts in the name of an entry.
struct NamedEntry {
  std::string submission;
  Student sender;
  std::string file;  // the student's own name for it; empty for a folder
  bool late = false;
  bool is_upload = true;  // false for a link or a text that was typed into the platform
  int64_t number = 0;     // of the upload
};
using NamedEntries = std::map<std::string, NamedEntry>;  // by the entry's name

// Canvas's lib/content_zipper.rb writes these names. The name of a group may end in a short number.
std::optional<NamedEntry> ParseCanvas(const std::string& entry) {
  constexpr char kAnonymous[] =
      R"((LATE_)?(anon_[A-Za-z0-9]{5})_(?:(\d+)_(.+)|((?:link|text)\.html)))";
  constexpr char kNamed[] =
      R"((.*?(?:_\d\d?(?=_(?:LATE_|late_)?\d{3,}_(?:\d{3,}_|link\.|text\.)))?))"
      R"(_(LATE_|late_)?(\d+)_(?:(\d+)_(.+)|((?:link|text)\.html)))";
  const auto upload_number = [](const std::string& digits) {
    int64_t number = 0;
    return absl::SimpleAtoi(digits, &number) ? number : 0;
  };
  if (const MatchGroups parts = MatchWhole(kAnonymous, entry); !parts.empty()) {
    return NamedEntry{.submission = parts[2],
                      .file = parts[4] + parts[5],
                      .late = !parts[1].empty(),
                      .is_upload = !parts[4].empty(),
                      .number = upload_number(parts[3])};
  }
  const MatchGroups parts = MatchWhole(kNamed, entry);
  if (parts.empty()) return std::nullopt;
  return NamedEntry{.submission = absl::StrCat(parts[1], "_", parts[3]),
                    .sender = {.student = parts[1], .id = parts[3]},
                    .file = parts[5] + parts[6],
                    .late = !parts[2].empty(),
                    .is_upload = !parts[5].empty(),
                    .number = upload_number(parts[4])};
}

// Moodle's mod/assign/classes/downloader.php writes these names. The default group has no number.
std::optional<NamedEntry> ParseMoodle(const std::string& entry) {
  constexpr char kPattern[] = R"((.+?)(?:_(\d+))?_assignsubmission_([a-z]+)_?(.*))";
  static const auto* const nameless = new std::set<std::string>{
      "participant", "teilnehmerin", "participante", "partecipante", "deelnemer"};
  if (!absl::StrContains(entry, "_assignsubmission_")) return std::nullopt;
  const MatchGroups parts = MatchWhole(kPattern, entry);
  if (parts.empty()) return std::nullopt;
  NamedEntry named = {.submission = parts[1], .file = parts[4], .is_upload = parts[3] == "file"};
  if (!nameless->contains(KeyOf(parts[1]))) named.sender.student = parts[1];
  if (!parts[2].empty()) {
    named.sender.id = ParticipantId(parts[2]);
    absl::StrAppend(&named.submission, "_", parts[2]);
  }
  return named;
}

NamedEntries ParseAll(const std::vector<std::string>& entries,
                      std::optional<NamedEntry> (*parse)(const std::string&)) {
  constexpr size_t kLongestEntry = 1000;
  NamedEntries named;
  for (const std::string& entry : entries) {
    if (entry.size() > kLongestEntry) continue;
    if (std::optional<NamedEntry> one = parse(entry)) named.emplace(entry, *std::move(one));
  }
  return named;
}

// Has one of the students uploaded the same thing twice? Each archive or folder is a whole solution.
bool HasTwins(const NamedEntries& named) {
  std::set<std::pair<std::string, std::string>> seen;
  return std::ranges::any_of(named, [&](const auto& entry) {
    std::string thing = Folded(entry.second.file);
    std::erase_if(thing, absl::ascii_isdigit);
    const bool is_folder =
        !absl::StrContains(thing, '.') && thing != "makefile" && thing != "readme";
    if (is_folder || HasArchiveSuffix(entry.first)) thing.clear();
    return !seen.emplace(entry.second.submission, thing).second;
  });
}

// Plain names such as "ada_2026_10_lab.zip" look like those of Canvas. But there a number belongs
// to one name, and most entries have that form. If all entries begin with one word, as in
// "lab_1_4001_ada", that word may be no student.
NamedEntries NamedEntriesOf(const std::vector<std::string>& entries) {
  NamedEntries named = ParseAll(entries, ParseMoodle);
  if (!named.empty()) return named;
  named = ParseAll(entries, ParseCanvas);
  std::map<std::string, std::string> names;  // by id
  for (const auto& [entry, one] : named) {
    const Student& sender = one.sender;
    if (names.emplace(sender.id, sender.student).first->second != sender.student) return {};
  }
  const auto has_first_name = [&](const auto& it) { return it.second == names.begin()->second; };
  if (!names.contains("") && std::ranges::all_of(names, has_first_name) && HasTwins(named))
    return {};
  const bool is_most = 2 * named.size() >= entries.size();
  return is_most || names.size() > 2 ? named : NamedEntries();
}

// Adds the entry to its student's submission.
void AddEntry(const std::string& path, const NamedEntry& entry, SubmissionPath* submission) {
  submission->name = entry.submission;
  submission->owners = OwnersOf({entry.sender});
  submission->late |= entry.late;
  submission->number = std::max(submission->number, entry.number);
  if (entry.file.empty() || std::filesystem::is_directory(path)) {
    submission->path = path;
  } else {
    submission->path = absl::StrCat(path.substr(0, path.rfind('/') + 1), entry.submission);
    submission->loose.push_back({.name = entry.file, .path = path});
  }
}

Download FromNames(const std::string& folder, const std::vector<std::string>& entries) {
  const NamedEntries named = NamedEntriesOf(entries);
  Download download;
  std::map<std::string, SubmissionPath> submissions;
  std::map<std::string, int> uploads;
  for (const auto& [entry, one] : named) uploads[one.submission] += one.is_upload ? 1 : 0;
  for (const std::string& entry : entries) {
    const auto found = named.find(entry);
    // A submission has loose files or one folder. Any further folder would be lost in it.
    if (found == named.end() || (found->second.is_upload && uploads[found->second.submission] > 1 &&
                                 std::filesystem::is_directory(absl::StrCat(folder, "/", entry)))) {
      download.others.push_back(entry);
    } else if (found->second.is_upload) {
      AddEntry(absl::StrCat(folder, "/", entry), found->second,
               &submissions[found->second.submission]);
    }
  }
  // A student without any upload gets a grade that needs a review.
  for (const auto& [entry, one] : named) {
    if (one.is_upload) continue;
    download.found.remarks.push_back(absl::StrCat(
        Quoted(entry), " is not graded, because it is a link or a text, and not an upload."));
    if (submissions.contains(one.submission)) continue;
    AddEntry(absl::StrCat(folder, "/", entry), one, &submissions[one.submission]);
  }
  for (auto& [name, submission] : submissions) {
    download.found.submissions.push_back(std::move(submission));
  }
  return download;
}

// A name without the characters that Moodle removes from the name of a file.
std::string AsInFileName(std::string name) {
  std::erase_if(name, [](char c) { return absl::StrContains(R"(&<>"`|':\/)", c); });
  return absl::StrJoin(absl::StrSplit(Folded(name), absl::ByAnyChar(" _"), absl::SkipEmpty()), " ");
}

std::string GroupKey(const std::string& name) { return "group " + AsInFileName(name); }

// Moodle's submissions by "participant 501", and by the name, which may be that of a group. A name
// that fits two submissions or two of the `groups` finds nothing.
std::map<std::string, SubmissionPath*> MoodleSubmissions(std::vector<SubmissionPath>* submissions,
                                                         const std::set<std::string>& groups) {
  std::map<std::string, SubmissionPath*> found;
  std::set<std::string> seen, unclear = {"", GroupKey("")};
  for (const std::string& group : groups) {
    if (!seen.insert(GroupKey(group)).second) unclear.insert(GroupKey(group));
  }
  for (SubmissionPath& submission : *submissions) {
    const std::string& path = submission.loose.empty() ? submission.path : submission.loose[0].path;
    const std::optional<NamedEntry> entry = ParseMoodle(LastPart(path));
    if (!entry) continue;
    for (const std::string& key : {entry->sender.id, GroupKey(entry->sender.student)}) {
      if (!found.emplace(key, &submission).second) unclear.insert(key);
    }
  }
  for (const std::string& key : unclear) found.erase(key);
  return found;
}

// Reads a status such as "Draft (not submitted) - Extension granted until: 8 October 2026". In each
// language, only an extension has a year. Returns false if its date cannot be read.
bool ReadStatus(const std::string& status, DateOrder order, SubmissionPath* submission) {
  constexpr char kYear[] = R"(\b20\d\d\b)";
  submission->draft = std::ranges::any_of(KnownTitles().drafts, [&](const std::string& word) {
    return Folded(status).starts_with(Folded(word));
  });
  for (const std::string& part : std::vector<std::string>(absl::StrSplit(status, " - "))) {
    if (part.size() > 200 || FindMatch(kYear, part).empty()) continue;
    for (size_t at = part.find(' '); at != part.npos; at = part.find(' ', at + 1)) {
      const absl::StatusOr<TimeSpan> time = ParseTime(part.substr(at), order);
      if (!time.ok()) continue;
      submission->extension = std::max(submission->extension, time->last_second);
      return true;
    }
    return false;
  }
  return true;
}

// A worksheet of another assignment may have the same number for somebody else. Before Moodle 4.1,
// the name of a group stands before that of its member.
bool HasOtherName(const SubmissionPath& submission, const Student& student) {
  const std::vector<Student> senders = SendersOf(submission.owners);
  if (senders.empty() || senders[0].student.empty()) return false;
  const auto has_words = [](const std::string& whole, const std::string& part) {
    const std::vector<std::string> words = WordsIn(AsInFileName(whole));
    return std::ranges::all_of(WordsIn(AsInFileName(part)), [&](const std::string& word) {
      return std::ranges::count(words, word) > 0;
    });
  };
  return !has_words(senders[0].student, student.student) &&
         !has_words(student.student, senders[0].student);
}

}  // namespace

void MarkNamesakes(std::vector<SubmissionPath>* submissions) {
  std::map<std::string, SubmissionPath*> first;  // by the keys of names
  for (SubmissionPath& submission : *submissions) {
    std::vector<Student> senders = SendersOf(submission.owners);
    if (senders.empty()) senders.push_back({.student = submission.name});
    for (const Student& sender : senders) {
      for (const std::string& key : NameKeys(sender.student)) {
        SubmissionPath* other = first.emplace(key, &submission).first->second;
        if (other != &submission) other->has_namesake = submission.has_namesake = true;
      }
    }
  }
}

size_t StudentsInDownload(const std::vector<std::string>& entries) {
  if (std::ranges::count(entries, kGradescopeMetadata) > 0) {
    return std::max<size_t>(1, entries.size() - 1);
  }
  std::set<std::string> students;
  for (const auto& [entry, one] : NamedEntriesOf(entries)) students.insert(one.submission);
  return students.size();
}

absl::StatusOr<Download> ReadDownload(const std::string& folder,
                                      const std::vector<std::string>& entries) {
  absl::StatusOr<Download> download = std::ranges::count(entries, kGradescopeMetadata) > 0
                                          ? ReadGradescopeExport(folder, entries)
                                          : FromNames(folder, entries);
  if (download.ok()) MarkNamesakes(&download->found.submissions);
  return download;
}

absl::Status ApplyWorksheet(const std::string& path, std::vector<SubmissionPath>* submissions,
                            Remarks* remarks) {
  ASSIGN_OR_RETURN(const Table table, ReadWorksheet(path, KnownTitles().handed_in));
  remarks->insert(remarks->end(), table.remarks.begin(), table.remarks.end());
  const StudentColumns students(table);
  const ColumnNumber times = table.Find(KnownTitles().handed_in);
  const ColumnNumber groups = table.Find(KnownTitles().group);
  const ColumnNumber status = table.Find(KnownTitles().status);
  std::vector<std::string> texts;
  std::set<std::string> names_of_groups;
  for (const TableRow& row : table.rows) {
    texts.push_back(row[times]);
    names_of_groups.insert(row[groups]);
  }
  const DateOrder order = OrderOfDates(texts);
  const std::map<std::string, SubmissionPath*> known =
      MoodleSubmissions(submissions, names_of_groups);
  std::map<SubmissionPath*, std::vector<Student>> senders;
  for (const TableRow& row : table.rows) {
    Student student = students.StudentIn(row);
    const size_t digits = student.id.find_last_not_of("0123456789") + 1;  // npos + 1 is 0
    student.id = ParticipantId(student.id.substr(digits));
    auto found = known.find(GroupKey(row[groups]));
    if (found == known.end()) {
      found = known.find(student.id);
      if (found != known.end() && HasOtherName(*found->second, student)) found = known.end();
    }
    const bool has_time = !KeyOf(row[times]).empty();  // Moodle writes "-" for none
    const std::string place = absl::StrCat(table.PlaceOf(row), " (", student.student, ")");
    if (found == known.end()) {
      if (has_time) remarks->push_back(place + " is not used: the download has no files for it.");
      continue;
    }
    senders[found->second].push_back(student);
    if (!ReadStatus(row[status], order, found->second)) {
      remarks->push_back(absl::StrCat(place, ": the date in ", Quoted(row[status]),
                                      " is not used. Write an extension into deadlines.csv."));
      continue;  // without its time the upload needs review, and gets no penalty by a guess
    }
    if (!has_time) continue;
    const absl::StatusOr<TimeSpan> time = ParseTime(row[times], order);
    if (time.ok()) {
      found->second->handed_in = time->first_second;
    } else {
      remarks->push_back(absl::StrCat(place, ": the time ", Quoted(row[times]),
                                      " is not used: ", time.status().message(), "."));
    }
  }
  for (const auto& [submission, students_of_it] : senders) {
    submission->owners = OwnersOf(students_of_it);
  }
  return absl::OkStatus();
}

}  // namespace grading
