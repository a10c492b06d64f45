// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4C] Messages may come late or twice. So a group remembers the last attempt of each client, and
// answers a repeated question in the same way.

#include "shardkv/transaction_state.h"

#include <algorithm>
#include <utility>

namespace shardkv {

// ---- In every group that takes part. ----

Vote TransactionState::Prepare(const Part& part,
                               const std::function<const std::string*(const std::string&)>& find) {
  if (const auto known = prepared.find(part.attempt); known != prepared.end()) {
    return known->second.vote;  // the coordinator has asked again
  }
  // The decision has overtaken this request. Its locks would hold up other clients for nothing.
  if (finished[part.attempt.client_id] >= part.attempt) return {.answer = Vote::Answer::kTooLate};
  if (MustYield(part)) return {.answer = Vote::Answer::kLocked};  // [4D]
  Prepared promise{.coordinator = part.coordinator};
  for (const auto& [place, step] : part.steps) {
    const std::string* stored = find(step.key);
    if (stored == nullptr) return {.answer = Vote::Answer::kNotHere};
    if (IsLocked(step.key, step.writes())) return {.answer = Vote::Answer::kLocked};
    // A step sees the writes of the steps before it.
    const auto written = promise.writes.find(step.key);
    const std::string value = written != promise.writes.end() ? written->second : *stored;
    if (step.kind == Step::Kind::kCheck && value != step.value) {
      return {.answer = Vote::Answer::kRefused, .seen = {{place, value}}};
    }
    if (step.kind == Step::Kind::kGet) promise.vote.seen[place] = value;
    if (step.kind == Step::Kind::kPut) promise.writes[step.key] = step.value;
    if (step.kind == Step::Kind::kAppend) promise.writes[step.key] = value + step.value;
    if (!step.writes()) promise.reads.insert(step.key);
  }
  promise.vote.answer = Vote::Answer::kYes;
  return prepared.emplace(part.attempt, std::move(promise)).first->second.vote;
}

TransactionState::Texts TransactionState::Finish(const Attempt& attempt, bool is_committed) {
  Attempt& last = finished[attempt.client_id];
  last = std::max(last, attempt);
  // [4D] The elder has had its turn.
  if (is_committed && elder.has_value() && elder->attempt.client_id == attempt.client_id) {
    elder.reset();
  }
  auto promise = prepared.extract(attempt);
  if (promise.empty() || !is_committed) return {};
  return std::move(promise.mapped().writes);
}

bool TransactionState::IsLocked(const std::string& key, bool for_writing) const {
  return std::ranges::any_of(prepared, [&](const auto& entry) {
    const Prepared& other = entry.second;
    return other.writes.contains(key) || (for_writing && other.reads.contains(key));
  });
}

std::map<Attempt, std::vector<int>> TransactionState::Waiting() const {
  std::map<Attempt, std::vector<int>> waiting;
  for (const auto& [attempt, promise] : prepared) waiting[attempt] = promise.coordinator;
  return waiting;
}

// ---- In the coordinator. ----

Record TransactionState::Open(const Attempt& attempt) {
  Record& record = decided[attempt.client_id];
  if (record.attempt.sequence == attempt.sequence && record.fate == Fate::kDone) return record;
  if (record.attempt >= attempt) return {.attempt = attempt};  // the client has gone on
  record = {.attempt = attempt, .fate = Fate::kOpen};
  return record;
}

Record TransactionState::Decide(const Record& decision) {
  const Attempt& attempt = decision.attempt;
  const auto found = decided.find(attempt.client_id);
  // Without a record, nobody has committed the attempt, and nobody ever will.
  if (found == decided.end() || found->second.attempt != attempt) return {.attempt = attempt};
  if (found->second.fate == Fate::kOpen) found->second = decision;
  return found->second;
}

void TransactionState::Learn(const std::map<int64_t, Record>& records) {  // [4D]
  for (const auto& [client_id, record] : records) {
    Record& known = decided[client_id];
    // Both groups may know the same attempt, and only one of them its decision.
    const bool is_decided = record.attempt == known.attempt && known.fate == Fate::kOpen;
    if (record.attempt > known.attempt || is_decided) known = record;
  }
}

// ---- [4D] The oldest transaction gets its keys. ----

bool TransactionState::MustYield(const Part& part) const {
  if (!elder.has_value() || elder->birth() >= part.birth()) return false;
  if (elder->attempt.client_id == part.attempt.client_id) return false;  // it has a new transaction
  return std::ranges::any_of(part.steps, [&](const auto& mine) {
    return std::ranges::any_of(
        elder->steps, [&](const auto& other) { return mine.second.key == other.second.key; });
  });
}

void TransactionState::RememberElder(const Part& part) {
  // After so many refusals of others, the elder would be back if its client still existed.
  constexpr int64_t kMostRefusals = 50;
  const bool is_older = !elder.has_value() || part.birth() <= elder->birth() ||
                        elder->attempt.client_id == part.attempt.client_id;
  if (!is_older && ++refusals <= kMostRefusals) return;
  elder = part;
  refusals = 0;
}

}  // namespace shardkv
