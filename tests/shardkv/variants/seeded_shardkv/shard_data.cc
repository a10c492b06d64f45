// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_data.h"

#include <algorithm>

#include "shardkv/design.h"

namespace shardkv {

Result ShardData::Plain(const Part& part, int64_t now, Serials& done) {
  const Attempt& attempt = part.attempt;
  const bool writes = part.steps.begin()->second.writes();
  if (writes && attempt.serial <= done[attempt.client]) return {Status::kDone};
  const bool is_locked = ObstacleOf(part, now) != Obstacle::kNone;
  SetClaim(attempt.client, is_locked ? ClaimOf({{part.home, part}}) : std::nullopt, now);
  if (is_locked) return {Status::kLocked};
  const Promise promise = Evaluate(part, now);
  if (!writes) return {Status::kDone, labgob::Encode(promise.vote)};
  for (const auto& [key, value] : promise.writes) values[key] = value;
  done[attempt.client] = attempt.serial;
  return {Status::kDone};
}

Result ShardData::Peek(const Part& part) const {
  Vote vote;
  for (const auto& [place, step] : part.steps) {
    if (!step.writes()) vote.found[step.key] = ValueOf(step.key);
  }
  return {Status::kDone, labgob::Encode(vote)};
}

Result ShardData::Prepare(const Part& part, int64_t now) {
  if (!promises.contains(part.attempt)) {
    if (HasEnded(part.attempt)) return {Status::kRefused};
    if (ObstacleOf(part, now) != Obstacle::kNone) {
      // An attempt that waits for many keys takes long, so it cannot wait for its end to claim them.
      if (now - part.born / 1000 > absl::ToInt64Milliseconds(design::kClaimLife)) {
        SetClaim(part.attempt.client, Claim{.born = part.born, .keys = Evaluate(part, now).keys},
                 now);
      }
      return {Status::kLocked};
    }
    for (const auto& [key, value] : part.expected) {
      if (ValueOf(key) != value) return {Status::kRefused};
    }
    promises[part.attempt] = Evaluate(part, now);
  }
  return {Status::kDone, labgob::Encode(promises[part.attempt].vote)};
}

Decision ShardData::Decide(const Proposal& proposal, int64_t now) {
  const Attempt& attempt = proposal.attempt;
  const bool is_over = proposal.outcome && promises.contains(attempt);
  const bool writes = is_over && !proposal.outcome->refused_by;
  if (is_over) outcomes[attempt.client] = {attempt.serial, *proposal.outcome};
  if (writes && !proposal.others.empty()) commits[attempt] = {now, proposal.others};
  Finish({attempt, writes, proposal.claim}, now);
  return Decided(attempt).value_or(Decision{});
}

void ShardData::Finish(const Ending& ending, int64_t now) {
  const Attempt& attempt = ending.attempt;
  if (const auto promise = promises.extract(attempt); promise && ending.writes) {
    for (const auto& [key, value] : promise.mapped().writes) values[key] = value;
  }
  if (HasEnded(attempt)) return;
  ended[attempt.client] = attempt;
  SetClaim(attempt.client, ending.claim, now);
}

std::optional<Decision> ShardData::Decided(const Attempt& attempt) const {
  if (!HasEnded(attempt) || promises.contains(attempt)) return std::nullopt;
  Decision decision{.writes = commits.contains(attempt)};
  const auto last = outcomes.find(attempt.client);
  if (last != outcomes.end() && last->second.first == attempt.serial) {
    decision.outcome = last->second.second;
  }
  return decision;
}

Obstacle ShardData::ObstacleOf(const Part& part, int64_t now) const {
  const std::pair age(part.born, part.attempt.client);
  Obstacle worst = Obstacle::kNone;
  for (const auto& [place, step] : part.steps) {
    for (const auto& [holder, promise] : promises) {
      if (holder == part.attempt || !promise.keys.contains(step.key)) continue;
      if (design::kSharedReads && !step.writes() && !promise.writes.contains(step.key)) continue;
      if (std::pair(promise.born, holder.client) <= age) return Obstacle::kOlder;
      worst = Obstacle::kYounger;
    }
    for (const auto& [client, claim] : claims) {
      if (client == part.attempt.client || claim.until < now) continue;
      if (claim.keys.contains(step.key) && std::pair(claim.born, client) < age) {
        return Obstacle::kOlder;
      }
    }
  }
  return worst;
}

std::string ShardData::ValueOf(const std::string& key) const {
  const auto found = values.find(key);
  return found == values.end() ? "" : found->second;
}

bool ShardData::HasEnded(const Attempt& attempt) const {
  const auto last = ended.find(attempt.client);
  return last != ended.end() && attempt <= last->second;
}

Promise ShardData::Evaluate(const Part& part, int64_t now) const {
  Promise promise{.home = part.home, .born = part.born, .made = now};
  for (const auto& [place, step] : part.steps) {
    promise.keys.insert(step.key);
    const std::string value =
        promise.writes.contains(step.key) ? promise.writes[step.key] : ValueOf(step.key);
    if (step.kind == Step::Kind::kGet) promise.vote.seen[place] = value;
    if (step.kind == Step::Kind::kPut) promise.writes[step.key] = step.value;
    if (step.kind == Step::Kind::kAppend) promise.writes[step.key] = value + step.value;
    if (step.kind == Step::Kind::kCheck && value != step.value) promise.vote.failed[place] = value;
  }
  return promise;
}

void ShardData::SetClaim(uint64_t client, const std::optional<Claim>& claim, int64_t now) {
  std::erase_if(claims,
                [&](const auto& old) { return old.first == client || old.second.until < now; });
  if (!claim) return;
  claims[client] = {claim->born, now + absl::ToInt64Milliseconds(design::kClaimLife), claim->keys};
}

}  // namespace shardkv
