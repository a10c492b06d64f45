// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/shard_state.h"

#include <algorithm>

#include "shardkv/bytes.h"
#include "shardkv/design.h"

namespace shardkv {
namespace {

using Phase = Cell::Phase;

bool IsSettled(const Cell& cell) {
  return cell.phase == Phase::kAway || cell.phase == Phase::kHere;
}

}  // namespace

Result GroupState::Execute(const Command& command, int64_t now) {
  const size_t shard = command.shard;
  if (command.verb <= Verb::kOnePhase) {
    if (const std::optional<Result> refusal = Refusal(command)) return *refusal;
  }
  ShardData& data = cells[shard].data;
  switch (command.verb) {
    case Verb::kPlain:
      return data.Plain(Unpack<Part>(command.body), now,
                        design::kOneClientTable ? serials : data.serials);
    case Verb::kPeek:
      return data.Peek(Unpack<Part>(command.body));
    case Verb::kPrepare:
      return data.Prepare(Unpack<Part>(command.body), now);
    case Verb::kOnePhase:
      return OnePhase(Unpack<Plan>(command.body), now);
    case Verb::kAdopt:
      Adopt(Unpack<Config>(command.body));
      return {Status::kDone};
    case Verb::kInstall:
      return Install(shard, Unpack<Parcel>(command.body));
    case Verb::kDelete:
      outbox.erase({shard, Unpack<int64_t>(command.body)});
      return {Status::kDone};
    case Verb::kReported:
      unreported.erase({shard, Unpack<int64_t>(command.body)});
      return {Status::kDone};
    default:
      return Settle(command, now);
  }
}

std::optional<Result> GroupState::AnswerAtOnce(const Command& command) const {
  const size_t shard = command.shard;
  if (command.verb == Verb::kFetch) {
    const auto parcel = outbox.find({shard, Unpack<int64_t>(command.body)});
    if (parcel == outbox.end()) return Result{};
    return Result{Status::kDone, labgob::Encode(parcel->second)};
  }
  if (command.verb == Verb::kArrived) {
    return HasArrived(shard, Unpack<int64_t>(command.body)) ? Result{Status::kDone} : Result{};
  }
  const bool refuses_at_once = design::kRefusesAtOnce || command.verb == Verb::kCoordinate;
  if (refuses_at_once && command.verb <= Verb::kCoordinate) {
    if (std::optional<Result> refusal = Refusal(command)) return refusal;
  }
  if (design::kDuplicatesAtOnce && command.verb == Verb::kPlain && Serves(shard)) {
    const auto part = Unpack<Part>(command.body);
    const Serials& done = design::kOneClientTable ? serials : cells[shard].data.serials;
    const auto last = done.find(part.attempt.client);
    if (last != done.end() && last->second == part.attempt.serial) return Result{Status::kDone};
  }
  return std::nullopt;
}

std::set<int64_t> GroupState::Wanted() const {
  const bool is_moving =
      !outbox.empty() || !unreported.empty() || !std::ranges::all_of(cells, IsSettled);
  if (design::kWholeSteps && is_moving) return {};
  std::set<int64_t> numbers;
  for (const Cell& cell : cells) {
    if (IsSettled(cell)) numbers.insert(cell.number + 1);
  }
  return numbers;
}

bool GroupState::Serves(size_t shard) const {
  return cells[shard].phase == Phase::kHere && cells[shard].has_owner;
}

std::optional<Result> GroupState::Refusal(const Command& command) const {
  using design::Stale;
  const Cell& cell = cells[command.shard];
  if (!Serves(command.shard)) return Elsewhere(command.shard);
  if (design::kStale == Stale::kNone) return std::nullopt;
  const int64_t oldest = design::kStale == Stale::kBeforeLastMove ? cell.moved_in : cell.number;
  if (command.number < oldest) return Elsewhere(command.shard);
  if (design::kStale == Stale::kAnyOther && command.number > cell.number) {
    return Result{Status::kBehind, labgob::Encode(cell.number)};
  }
  return std::nullopt;
}

// Executes the commands that end an attempt. They also reach a shard that is not served.
Result GroupState::Settle(const Command& command, int64_t now) {
  Cell& cell = cells[command.shard];
  if (cell.phase != Phase::kHere && cell.phase != Phase::kClosing) {
    for (const auto& [move, parcel] : outbox) {
      if (command.verb != Verb::kDecide || move.first != command.shard) continue;
      const auto decision = parcel.data.Decided(Unpack<Proposal>(command.body).attempt);
      if (decision) return {Status::kDone, labgob::Encode(*decision)};
    }
    return Elsewhere(command.shard);
  }
  Result result{Status::kDone};
  if (command.verb == Verb::kDecide) {
    result.body = labgob::Encode(cell.data.Decide(Unpack<Proposal>(command.body), now));
  }
  if (command.verb == Verb::kFinish) cell.data.Finish(Unpack<Ending>(command.body), now);
  if (command.verb == Verb::kForget) cell.data.commits.erase(Unpack<Attempt>(command.body));
  PackIfFree(command.shard);
  return result;
}

Result GroupState::OnePhase(const Plan& plan, int64_t now) {
  const Part& any = plan.begin()->second;
  std::vector<Vote> votes;
  bool is_stalled = false;
  for (const auto& [shard, part] : plan) {
    is_stalled |= !Serves(shard);
    const Result result = Serves(shard) ? cells[shard].data.Prepare(part, now) : Result{};
    if (result.status == Status::kDone) votes.push_back(Unpack<Vote>(result.body));
  }
  Proposal proposal{.attempt = any.attempt};
  if (votes.size() == plan.size()) proposal.outcome = Combine(votes);
  if (!proposal.outcome) proposal.claim = ClaimOf(plan);
  Decision decision = cells[any.home].data.Decide(proposal, now);
  const bool writes = proposal.outcome && !proposal.outcome->refused_by;
  const Ending ending{any.attempt, writes, proposal.claim};
  for (const auto& [shard, part] : plan) {
    if (Serves(shard)) cells[shard].data.Finish(ending, now);
  }
  decision.is_stalled = is_stalled;
  return {Status::kDone, labgob::Encode(decision)};
}

void GroupState::Adopt(const Config& config) {
  if (!Wanted().contains(config.number)) return;
  if (design::kWholeSteps) ReportAdopted(config);
  for (size_t shard = 0; shard < cells.size(); ++shard) {
    if (IsSettled(cells[shard]) && cells[shard].number + 1 == config.number) {
      StepCell(shard, config);
    }
  }
}

void GroupState::StepCell(size_t shard, const Config& config) {
  Cell& cell = cells[shard];
  const Gid owner = config.shards[shard];
  cell.number = config.number;
  cell.has_owner = config.groups.contains(owner);
  if (!cell.has_owner) return;
  if (cell.keeper == gid && owner != gid) cell.phase = Phase::kClosing;
  if (cell.keeper != gid && owner == gid) {
    cell.phase = cell.keeper == kNobody ? Phase::kHere : Phase::kAwaited;
    cell.source = cell.keeper_servers;
  }
  if (cell.keeper != owner) cell.moved_in = config.number;
  cell.keeper = owner;
  cell.keeper_servers = config.groups.at(owner);
  PackIfFree(shard);
}

void GroupState::PackIfFree(size_t shard) {
  Cell& cell = cells[shard];
  if (cell.phase != Phase::kClosing) return;
  if (!design::kLocksMove && !cell.data.promises.empty()) return;
  if (design::kOneClientTable) cell.data.serials = serials;
  outbox[{shard, cell.number}] = {cell.number, cell.keeper_servers, std::exchange(cell.data, {})};
  cell.phase = Phase::kAway;
}

Result GroupState::Install(size_t shard, Parcel parcel) {
  Cell& cell = cells[shard];
  if (cell.phase == Phase::kAwaited && cell.number == parcel.number) {
    cell.phase = Phase::kHere;
    cell.data = std::move(parcel.data);
    if (design::kOneClientTable) {
      for (const auto& [client, serial] : std::exchange(cell.data.serials, {})) {
        serials[client] = std::max(serials[client], serial);
      }
    }
    if (design::kNewOwnerReports) unreported[{shard, cell.number}] = cell.source;
  }
  return HasArrived(shard, parcel.number) ? Result{Status::kDone} : Result{};
}

bool GroupState::HasArrived(size_t shard, int64_t number) const {
  const Cell& cell = cells[shard];
  return cell.number > number || (cell.number == number && cell.phase != Phase::kAwaited);
}

Result GroupState::Elsewhere(size_t shard) const {
  const Cell& cell = cells[shard];
  return {Status::kElsewhere,
          labgob::Encode(cell.phase == Phase::kAwaited ? cell.source : cell.keeper_servers)};
}

}  // namespace shardkv
