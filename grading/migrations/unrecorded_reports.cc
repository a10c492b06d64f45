// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/unrecorded_reports.h"

#include <cstdio>
#include <vector>

#include "absl/strings/str_cat.h"
#include "grading/model/runner_names.h"
#include "grading/tables/folders.h"
#include "runner/system/files.h"
#include "runner/system/generated_files.h"
#include "runner/system/plain_text.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

// `document` shows that Raftlab has written reports beside it. The last report is adopted last, so it
// shows that all are done. Returns whether any was copied.
absl::StatusOr<bool> KeepReportsOf(const std::string& out_dir, const std::string& below,
                                   const char* document, const std::vector<std::string>& reports) {
  const std::string folder = out_dir + below;
  ASSIGN_OR_RETURN(const bool has_document, PathExists(folder + document));
  ASSIGN_OR_RETURN(const bool is_done, IsRecorded(folder + reports.back()));
  if (!has_document || is_done) return false;
  ASSIGN_OR_RETURN(const FolderEntries present, ListByKind(folder));
  bool has_copied = false;
  for (const std::string& name : reports) {
    const std::string path = folder + name;
    ASSIGN_OR_RETURN(const bool is_recorded, IsRecorded(path));
    if (is_recorded || !present.files.contains(name)) continue;
    ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));
    for (std::string copy = absl::StrCat(out_dir, "/originals/reports", below, name);;
         copy += "+") {
      const absl::StatusOr<std::string> earlier = ReadTextFile(copy);
      if (earlier.ok() && *earlier != text) continue;
      RETURN_IF_ERROR(absl::IsNotFound(earlier.status()) ? CopyWholeFile(path, copy)
                                                         : earlier.status());
      break;
    }
    RETURN_IF_ERROR(AdoptFile(RecordBeside(path), path));
    has_copied = true;
  }
  return has_copied;
}

}  // namespace

absl::Status KeepUnrecordedReports(const std::string& out_dir) {
  ASSIGN_OR_RETURN(const FolderEntries students, ListByKind(out_dir + "/submissions"));
  for (const std::string& name : students.folders) {
    RETURN_IF_ERROR(KeepReportsOf(out_dir, absl::StrCat("/submissions/", name, "/"), "grade.json",
                                  {"grader.html", "report.html"})
                        .status());
  }
  ASSIGN_OR_RETURN(const bool has_copied,
                   KeepReportsOf(out_dir, "/", "grades.json",
                                 {"grades.csv", "canvas.csv", "moodle.csv", "junit.xml",
                                  "tests.html", "grades.html"}));
  if (has_copied) {
    std::fprintf(
        stderr,
        "lab: the earlier reports, with any edits of yours, are kept in %s/originals/reports.\n",
        PlainText(out_dir).c_str());
  }
  return absl::OkStatus();
}

}  // namespace grading
