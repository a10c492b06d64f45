// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/migrations/old_results.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "grading/reports/grade_view.h"
#include "grading/students/owners.h"
#include "grading/submissions/file_names.h"
#include "grading/tables/text.h"

namespace grading {
namespace {

// The policy of the results that were graded in the formats 1 to 6.
constexpr LatePolicy kPolicyUpToFormat6 = {.uses_zone_of_deadline = false,
                                           .grades_each_side_of_merge = false,
                                           .most_retreats = 0,
                                           .spares_free_days = false};

// Such a result had one submission attempt, and the order of the gradings was that of the attempts.
void AddOnlyReceipt(OldResult* result) {
  if (!result->receipts.empty()) return;
  const Origin& origin = result->document.origins.front();
  result->receipts = {{.assignment = origin.assignment,
                       .time = origin.handed_in,
                       .number = origin.graded,
                       .late = origin.late,
                       .converted = true}};
}

// The number of a converted receipt is only its rank.
int64_t UploadNumber(const OldReceipt& receipt) { return receipt.converted ? 0 : receipt.number; }

// Has the grading that left `receipt` in `result` also made `other`?
bool IsOfSameGrading(const OldResult& result, const OldReceipt& receipt, const OldResult& other) {
  // A plain folder has nothing but its files that tells two attempts apart.
  const bool is_plain = receipt.time == 0 && UploadNumber(receipt) == 0 && receipt.commit.empty();
  if (is_plain && other.document.digest != result.document.digest) return false;
  const auto attempt = [](const OldReceipt& it) {
    return std::tuple(it.assignment, it.time, UploadNumber(it), it.commit);
  };
  return std::ranges::count(other.receipts, attempt(receipt), attempt) > 0;
}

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

GitChoice ChoiceOfRef(const std::string& ref) {
  const std::string name = ref.substr(ref.find(' ') + 1);
  return {ref.starts_with("branch ") ? name : "", ref.starts_with("tag ") ? name : ""};
}

Receipt ReceiptIn(const OldReceipt& old) {
  Receipt receipt = {.stages = old.stages,
                     .assignment = old.assignment,
                     .time = UnlessZero(old.time),
                     .late = old.late,
                     .draft = old.draft,
                     .chosen = UnlessZero(old.chosen),
                     .extension = UnlessZero(old.extension),
                     .commit = old.commit,
                     .ref = old.ref,
                     .asked = ChoiceOfRef(old.ref),
                     .history = old.history,
                     .doubts = old.doubts,
                     .has_our_solution = old.has_our_solution,
                     .documents = old.documents,
                     .packed_for = old.packed_for};
  if (old.converted) {
    receipt.rank = old.number;
  } else {
    receipt.number = UnlessZero(old.number);
  }
  if (old.active.last_upload != 0) receipt.active = old.active;
  if (old.converted || old.is_of_format_6) receipt.policy = kPolicyUpToFormat6;
  return receipt;
}

StoredResult ResultIn(OldResult old) {
  Grade& document = old.document;
  const Origin& origin = document.origins.front();
  const StageScore& score = document.sheet.stages.front();
  StoredResult result = {.submission = origin.submission,
                         .source = document.source,
                         .owners = document.owners,
                         .has_namesake = document.has_namesake,
                         .files = std::move(document.files),
                         .digest = origin.files,
                         .run = 1,
                         .judge = origin.judge,
                         .plan = origin.plan,
                         .graded = UnlessZero(origin.graded),
                         .framework = document.framework,
                         .compiler = document.compiler,
                         .raft = document.raft,
                         .findings = FindingsOfStage(document.findings, score.stage.name),
                         .build = std::move(document.build),
                         .runs = std::move(document.results),
                         .score = score};
  for (const OldReceipt& it : old.receipts) {
    if (!it.withdrawn) result.receipts.push_back(ReceiptIn(it));
  }
  std::erase_if(result.runs.tests,
                [&](const TestResult& it) { return it.test.stage != result.stage(); });
  if (!result.is_fault()) result.runs.fault.clear();
  return result;
}

void RestoreReceipts(std::vector<OldResult>* results) {
  for (OldResult& result : *results) AddOnlyReceipt(&result);
  for (OldResult& result : *results) {
    for (OldReceipt& receipt : result.receipts) {
      if (!receipt.stages.empty()) continue;
      std::set<std::string> stages = {receipt.assignment};
      for (const OldResult& other : *results) {
        if (IsOfSameGrading(result, receipt, other))
          stages.insert(other.document.origins.front().stage);
      }
      receipt.stages = {stages.begin(), stages.end()};
    }
  }
}

std::vector<OldResult> ResultsInside(const Grade& report) {
  const auto names_a_result = [](const Origin& origin) { return !origin.submission.empty(); };
  if (std::ranges::any_of(report.origins, names_a_result)) return {};
  std::vector<OldResult> results;
  for (StageScore score : report.sheet.stages) {
    if (score.tests.empty()) continue;
    const std::string stage = score.stage.name;
    Origin origin = {.files = score.possible > 0 ? report.digest : "", .judge = kUnknownJudge};
    if (const Origin* known = OriginOf(report, stage)) origin = *known;
    origin.stage = stage;
    origin.submission = report.submission;
    origin.assignment = stage;
    origin.late =
        std::ranges::count(FindingsOfStage(report.findings, stage), "late", &Finding::kind) > 0;
    results.push_back({.document = report});
    Grade& result = results.back().document;
    result.owners = OwnersWithNames(report);
    result.origins = {origin};
    std::erase_if(result.results.tests,
                  [&](const TestResult& it) { return it.test.stage != stage; });
    if (!score.changes.empty()) Recount({}, result.results.tests, &score);
    result.sheet.stages = {score};
    AddOnlyReceipt(&results.back());
  }
  return results;
}

}  // namespace grading
