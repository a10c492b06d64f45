// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/result_document.h"

#include <string>
#include <utility>

#include "grading/reports/grade_view.h"

namespace grading {
namespace {

// The policy of the results that were graded in the formats 1 to 6.
constexpr LatePolicy kPolicyUpToFormat6 = {.uses_zone_of_deadline = false,
                                           .grades_each_side_of_merge = false,
                                           .most_retreats = 0,
                                           .spares_free_days = false};

std::vector<Receipt> ReceiptsIn(const Origin& origin) {
  std::vector<Receipt> receipts;
  for (const Arrival& arrival : origin.arrivals) receipts.push_back(ReceiptIn(arrival));
  return receipts;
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
  const Origin& origin = document.origins.front();
  const StageScore& score = document.sheet.stages.front();
  if (origin.arrivals.empty()) return std::nullopt;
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

}  // namespace grading
