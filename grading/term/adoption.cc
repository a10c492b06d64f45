// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/adoption.h"

#include <algorithm>
#include <string>

#include "grading/reports/old_formats.h"
#include "grading/students/owners.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/text.h"
#include "grading/term/stages.h"

namespace grading {
namespace {

// Was `name` made from `given`, with a '_' for each byte outside of ASCII?
bool HasLostLetters(const std::string& name, std::string given) {
  const auto is_high = [](unsigned char c) { return c >= 0x80; };
  if (std::ranges::none_of(given, is_high)) return false;
  std::ranges::replace_if(given, is_high, '_');
  return SafeName(given) == name;
}

// Old owners have no names, and call Moodle's number an id. The path of the source has both facts.
std::vector<std::string> OwnersWithNames(const Grade& grade) {
  std::vector<Student> senders = SendersOf(grade.owners);
  const std::string entry = LastPart(grade.source);
  if (senders.size() == 1 && !senders[0].id.empty()) {
    Student& sender = senders[0];
    const size_t number = entry.rfind("_" + sender.id);
    if (number != entry.npos) sender.student = entry.substr(0, number);
    const bool is_moodle = entry.find("_assignsubmission_") != entry.npos ||
                           sender.student.find(' ') != sender.student.npos;
    if (is_moodle) sender.id = ParticipantId(sender.id);
  } else if (senders.size() == 1 && grade.submission.ends_with("_" + entry)) {  // Gradescope
    senders[0].student = grade.submission.substr(0, grade.submission.size() - entry.size() - 1);
    std::ranges::replace(senders[0].student, '_', ' ');
    // Each byte of a letter outside of ASCII had become '_', so such a name is lost.
    if (senders[0].student.find("  ") != std::string::npos) senders[0].student.clear();
  } else if (senders.empty() && HasLostLetters(grade.submission, WithoutArchiveSuffix(entry))) {
    senders.push_back({.submission = SafeName(WithoutArchiveSuffix(entry))});
  }
  return OwnersOf(senders);
}

}  // namespace

std::vector<Grade> ResultsInside(const Grade& grade) {
  const bool is_counted_anew = std::ranges::any_of(
      grade.origins, [](const Origin& origin) { return !origin.submission.empty(); });
  std::vector<Grade> results;
  for (const StageScore& stored : grade.sheet.stages) {
    if (is_counted_anew || stored.tests.empty()) continue;
    const std::string& stage = stored.stage.name;
    Grade result = OnlyStage(grade, stage);
    if (result.origins.empty()) {
      result.origins.push_back({.stage = stage,
                                .files = stored.possible > 0 ? grade.digest : "",
                                .judge = kUnknownJudge});
    }
    Origin& origin = result.origins[0];
    origin.submission = grade.submission;
    origin.assignment = stage;
    origin.late = std::ranges::count(result.findings, "late", &Finding::kind) > 0;
    result.owners = OwnersWithNames(grade);
    StageScore& score = result.sheet.stages[0];
    if (!score.changes.empty()) Recount({}, result.results.tests, &score);
    results.push_back(std::move(result));
  }
  return results;
}

}  // namespace grading
