// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/result_document.h"

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "grading/reports/grade_view.h"
#include "grading/reports/old_formats.h"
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

std::vector<Receipt> ReceiptsIn(const Origin& origin) {
  // Up to format 5, a result had one hand-in, and the order of the gradings was that of the hand-ins.
  if (origin.arrivals.empty()) {
    return {ReceiptIn({.assignment = origin.assignment,
                       .time = origin.handed_in,
                       .number = origin.graded,
                       .late = origin.late,
                       .converted = true})};
  }
  std::vector<Receipt> receipts;
  for (const Arrival& arrival : origin.arrivals) receipts.push_back(ReceiptIn(arrival));
  return receipts;
}

// The part of the document that is about one of its stages.
StoredResult ResultOfStage(const Grade& document, const Origin& origin, const StageScore& score) {
  StoredResult result = {.submission = origin.submission,
                         .source = document.source,
                         .owners = document.owners,
                         .has_namesake = document.has_namesake,
                         .receipts = ReceiptsIn(origin),
                         .files = document.files,
                         .digest = origin.files,
                         .upload_digest = document.digest,
                         .judge = origin.judge,
                         .plan = origin.plan,
                         .graded = UnlessZero(origin.graded),
                         .framework = document.framework,
                         .compiler = document.compiler,
                         .raft = document.raft,
                         .findings = FindingsOfStage(document.findings, score.stage.name),
                         .build = document.build,
                         .runs = document.results,
                         .score = score};
  std::erase_if(result.runs.tests,
                [&](const TestResult& it) { return it.test.stage != result.stage(); });
  if (!result.is_fault()) result.runs.fault.clear();
  return result;
}

// Has the grading that left `receipt` in `result` also made `other`?
bool IsOfSameGrading(const StoredResult& result, const Receipt& receipt,
                     const StoredResult& other) {
  // A plain folder has nothing but its files that tells two hand-ins apart.
  const bool is_plain = !receipt.time && !receipt.number && receipt.commit.empty();
  if (is_plain && other.upload_digest != result.upload_digest) return false;
  const auto hand_in = [](const Receipt& it) {
    return std::tie(it.assignment, it.time, it.number, it.commit);
  };
  return std::ranges::count(other.receipts, hand_in(receipt), hand_in) > 0;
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

Receipt ReceiptIn(const Arrival& arrival) {
  Receipt receipt = {.stages = arrival.stages,
                     .assignment = arrival.assignment,
                     .time = UnlessZero(arrival.time),
                     .late = arrival.late,
                     .draft = arrival.draft,
                     .chosen = UnlessZero(arrival.chosen),
                     .extension = UnlessZero(arrival.extension),
                     .commit = arrival.commit,
                     .ref = arrival.ref,
                     .history = arrival.history,
                     .doubts = arrival.doubts,
                     .has_our_solution = arrival.has_our_solution,
                     .documents = arrival.documents,
                     .packed_for = arrival.packed_for,
                     .is_withdrawn = arrival.withdrawn};
  if (arrival.converted) {
    receipt.rank = arrival.number;
  } else {
    receipt.number = UnlessZero(arrival.number);
  }
  if (arrival.active.last_upload != 0) receipt.active = arrival.active;
  if (arrival.converted || arrival.is_of_format_6) receipt.policy = kPolicyUpToFormat6;
  return receipt;
}

Arrival ArrivalFor(const Receipt& receipt) {
  return {.assignment = receipt.assignment,
          .stages = receipt.stages,
          .time = receipt.time.value_or(0),
          .number = receipt.rank.value_or(receipt.number.value_or(0)),
          .late = receipt.late,
          .draft = receipt.draft,
          .chosen = receipt.chosen.value_or(0),
          .extension = receipt.extension.value_or(0),
          .converted = receipt.rank.has_value(),
          .commit = receipt.commit,
          .ref = receipt.ref,
          .history = receipt.history,
          .doubts = receipt.doubts,
          .active = receipt.active.value_or(Sighting()),
          .has_our_solution = receipt.has_our_solution,
          .is_of_format_6 = receipt.policy == kPolicyUpToFormat6,
          .documents = receipt.documents,
          .packed_for = receipt.packed_for,
          .withdrawn = receipt.is_withdrawn};
}

Grade DocumentOf(const StoredResult& result) {
  const Receipt& last = result.receipts.back();
  Origin origin = {.stage = result.stage(),
                   .files = result.digest,
                   .judge = result.judge,
                   .plan = result.plan,
                   .graded = result.graded.value_or(0),
                   .handed_in = last.time.value_or(0),
                   .submission = result.submission,
                   .assignment = last.assignment,
                   .late = last.late};
  for (const Receipt& receipt : result.receipts) origin.arrivals.push_back(ArrivalFor(receipt));
  Grade document = {.submission = result.submission,
                    .source = result.source,
                    .owners = result.owners,
                    .has_namesake = result.has_namesake,
                    .digest = result.upload_digest,
                    .framework = result.framework,
                    .compiler = result.compiler,
                    .raft = result.raft,
                    .origins = {std::move(origin)},
                    .findings = FindingsOfStage(result.findings, result.stage()),
                    .files = result.files,
                    .build = result.build,
                    .results = result.runs,
                    .sheet = {.stages = {result.score}}};
  CountLabs(&document.sheet);
  return document;
}

std::optional<StoredResult> ResultIn(const Grade& document) {
  if (document.origins.size() != 1 || document.sheet.stages.size() != 1) return std::nullopt;
  return ResultOfStage(document, document.origins.front(), document.sheet.stages.front());
}

void RestoreStagesOfReceipts(std::vector<StoredResult>* results) {
  for (StoredResult& result : *results) {
    for (Receipt& receipt : result.receipts) {
      if (!receipt.stages.empty()) continue;
      std::set<std::string> stages = {receipt.assignment};
      for (const StoredResult& other : *results) {
        if (IsOfSameGrading(result, receipt, other)) stages.insert(other.stage());
      }
      receipt.stages = {stages.begin(), stages.end()};
    }
  }
}

std::vector<StoredResult> ResultsInside(const Grade& report) {
  const auto names_a_result = [](const Origin& origin) { return !origin.submission.empty(); };
  if (std::ranges::any_of(report.origins, names_a_result)) return {};
  std::vector<StoredResult> results;
  for (const StageScore& score : report.sheet.stages) {
    if (score.tests.empty()) continue;
    const std::string& stage = score.stage.name;
    Origin origin = {.files = score.possible > 0 ? report.digest : "", .judge = kUnknownJudge};
    if (const Origin* known = OriginOf(report, stage)) origin = *known;
    origin.submission = report.submission;
    origin.assignment = stage;
    origin.late =
        std::ranges::count(FindingsOfStage(report.findings, stage), "late", &Finding::kind) > 0;
    StoredResult& result = results.emplace_back(ResultOfStage(report, origin, score));
    result.owners = OwnersWithNames(report);
    if (!score.changes.empty()) Recount({}, result.runs.tests, &result.score);
  }
  return results;
}

}  // namespace grading
