// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/submissions/gradescope_export.h"

#include <algorithm>
#include <cstdint>
#include <fcntl.h>
#include <set>
#include <sys/stat.h>
#include <utility>
#include <yaml-cpp/yaml.h>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "grading/students/owners.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/times.h"
#include "runner/system/files.h"

namespace grading {
namespace {

constexpr int64_t kLargestMetadata = int64_t{512} << 20;

// The metadata also has each autograder's output. That part can be huge, and is not always valid
// YAML. Ruby indents all of it by more than a submission's own keys, except for a closing quote.
// Of the student's other submissions, only the times stay: under keys that begin with ":other".
std::string WithoutResults(const std::string& metadata) {
  std::string kept;
  bool in_results = false, in_history = false;
  for (const absl::string_view line : absl::StrSplit(metadata, '\n')) {
    if (absl::StartsWith(line, "  :") || absl::StartsWith(line, "submission_")) {
      in_history = absl::StartsWith(line, "  :history:");
      in_results = in_history || absl::StartsWith(line, "  :results:");
    }
    absl::string_view time = line;
    if (in_history && (absl::ConsumePrefix(&time, "  - :created_at:") ||
                       absl::ConsumePrefix(&time, "    :created_at:"))) {
      absl::StrAppend(&kept, "  :other", kept.size(), ":", time, "\n");
    }
    if (!in_results && !absl::StartsWith(line, "...")) absl::StrAppend(&kept, line, "\n");
  }
  return kept;
}

// Ruby writes the keys as symbols, ":name", and a text of unknown encoding as "!binary".
YAML::Node FieldOf(const YAML::Node& map, const std::string& key) {
  if (!map.IsMap()) return {};
  if (map[":" + key].IsDefined()) return map[":" + key];
  return map[key].IsDefined() ? map[key] : YAML::Node();
}

std::string TextOf(const YAML::Node& map, const std::string& key) {
  const YAML::Node value = FieldOf(map, key);
  if (!value.IsScalar()) return "";
  std::string bytes;
  const bool is_binary =
      value.Tag().ends_with("binary") && absl::Base64Unescape(value.Scalar(), &bytes);
  return Trimmed(is_binary ? bytes : value.Scalar());
}

SubmissionPath ReadOne(const std::string& folder, const std::string& entry, const YAML::Node& about,
                       Remarks* remarks) {
  SubmissionPath one = {.path = absl::StrCat(folder, "/", entry)};
  std::vector<Student> senders;
  for (const YAML::Node& student : FieldOf(about, "submitters")) {
    senders.push_back({.student = TextOf(student, "name"),
                       .sis_user_id = TextOf(student, "sid"),
                       .email = TextOf(student, "email")});
    absl::StrAppend(&one.name, senders.back().student, "_");
  }
  one.name += entry;
  one.owners = OwnersOf(senders);
  const std::string created = TextOf(about, "created_at");
  if (const absl::StatusOr<TimeSpan> time = ParseTime(created); time.ok()) {
    one.handed_in = time->first_second;
  } else {
    remarks->push_back(absl::StrCat(kGradescopeMetadata, " has no clear time for ", entry, ": ",
                                    Quoted(created), "."));
  }
  // The export has the active submission. That is the last one, unless the student chose another.
  for (const auto& field : about.IsMap() ? about : YAML::Node()) {
    if (!field.first.Scalar().starts_with(":other")) continue;
    const int64_t other = ParseTime(field.second.Scalar()).value_or(TimeSpan()).first_second;
    if (one.handed_in != 0 && other > one.handed_in) one.chosen = std::max(one.chosen, other);
  }
  return one;
}

}  // namespace

absl::StatusOr<Download> ReadGradescopeExport(const std::string& folder,
                                              const std::vector<std::string>& entries) {
  const std::string path = absl::StrCat(folder, "/", kGradescopeMetadata);
  const auto wrong = [&](const std::string& why) {
    return absl::InvalidArgumentError(
        absl::StrCat(path, ": ", why, "; download the submissions from Gradescope again."));
  };
  const auto text = ReadRegularFile(AT_FDCWD, path, kLargestMetadata);
  const bool is_no_table = errno == ENOENT || errno == EINVAL || errno == EFBIG || errno == ELOOP;
  if (!text.has_value() && !is_no_table) return FileError("read", path, errno);
  if (!text.has_value()) return wrong("it cannot be read");
  std::set<std::string> unused(entries.begin(), entries.end());
  unused.erase(kGradescopeMetadata);
  Download download;
  Remarks& remarks = download.found.remarks;
  try {
    for (const auto& submission : YAML::Load(WithoutResults(DecodeText(*text).text))) {
      const std::string entry = submission.first.Scalar();
      SubmissionPath one = ReadOne(folder, entry, submission.second, &remarks);
      if (unused.erase(entry) > 0) {
        download.found.submissions.push_back(std::move(one));
      } else {
        remarks.push_back(absl::StrCat(kGradescopeMetadata, " names ", Quoted(one.name),
                                       ", but the download has no files for it."));
      }
    }
  } catch (const YAML::Exception& error) {
    return wrong(error.what());
  }
  if (download.found.submissions.empty())
    return wrong("none of the submissions that it lists is present");
  struct stat about {};
  stat(path.c_str(), &about);
  std::vector<SubmissionPath>& all = download.found.submissions;
  const Sighting sighting = {
      .last_upload = std::ranges::max(all, {}, &SubmissionPath::handed_in).handed_in,
      .file_date = about.st_mtime,
      .assignment = LastPart(folder).starts_with("assignment_") ? LastPart(folder) : ""};
  for (SubmissionPath& one : all) one.active = sighting;
  download.others = {unused.begin(), unused.end()};
  return download;
}

}  // namespace grading
