// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/shard_life.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

// The first adoption of the configuration by the group, or kNever.
sim::Nanos AdoptionOf(const GroupHistory& past, Party group, int64_t number) {
  for (const GroupHistory::Event& event : past.events()) {
    if (event.number == number && past.PartyOf(event.node) == group) return event.at;
  }
  return sim::kNever;
}

sim::Nanos BeginOf(const GroupHistory& past, const ShardMove& move) {
  return std::min(AdoptionOf(past, move.from, move.number), AdoptionOf(past, move.to, move.number));
}

std::vector<ShardMove> MovesOfKey(const GroupHistory& past, const std::string& key) {
  std::vector<ShardMove> moves = MovesOf(past.configs(), past.shards());
  const size_t shard = shardkv::ShardOf(key, past.shards());
  std::erase_if(moves, [shard](const ShardMove& move) { return move.shard != shard; });
  return moves;
}

std::string OwnersOf(const GroupHistory& past, const std::string& key, sim::Nanos until) {
  constexpr size_t kMostOwners = 3;
  std::vector<std::string> owners;
  for (const ShardMove& move : MovesOfKey(past, key)) {
    const sim::Nanos adopted = AdoptionOf(past, move.to, move.number);
    if (adopted != sim::kNever && BeginOf(past, move) > until) break;
    // A move begins at the last group that had the shard.
    const auto was_nobodys = [&](int64_t number) {
      const auto config = past.configs().find(number);
      return config != past.configs().end() && move.shard < config->second.shards.size() &&
             config->second.shards[move.shard] == shardkv::kNobody;
    };
    if (!owners.empty() && was_nobodys(move.number - 1))
      owners.push_back(absl::StrCat("nobody in configuration ", move.number - 1));
    owners.push_back(absl::StrFormat(
        "group %d from configuration %d on (%s)", move.to, move.number,
        adopted == sim::kNever ? "not adopted yet" : "adopted at " + shown::Time(adopted)));
    while (owners.size() > kMostOwners) owners.erase(owners.begin());
  }
  return absl::StrFormat(
      "The key %s is in shard %d.%s", linearizability::Quoted(key),
      shardkv::ShardOf(key, past.shards()),
      owners.empty() ? "" : " Its last owners: " + absl::StrJoin(owners, ", ") + ".");
}

// The last restart or snapshot of the move's groups in this time, or "".
std::string LastLoadOf(const GroupHistory& past, const ShardMove& move, sim::Nanos since,
                       sim::Nanos until) {
  using Kind = GroupHistory::Event::Kind;
  std::string last;
  for (const GroupHistory::Event& event : past.events()) {
    const Party group = past.PartyOf(event.node);
    if (event.kind == Kind::kAdoption || event.at < since || event.at > until) continue;
    if (group != move.from && group != move.to) continue;
    last =
        absl::StrFormat("At %s, n%d of group %d has %s.", shown::Time(event.at), event.node, group,
                        event.kind == Kind::kRestart    ? "restarted"
                        : event.kind == Kind::kSnapshot ? "loaded its leader's snapshot"
                                                        : "restarted from a snapshot");
  }
  return last;
}

// Returns the methods of the calls.
std::string AddCallsOf(const GroupHistory& past, const ShardMove& move, sim::Nanos until,
                       sim::Diagnosis* diagnosis) {
  const sim::Nanos begin = BeginOf(past, move);
  const CallJournal::Entries calls = past.calls().Find(begin, [&](const CallJournal::Entry& it) {
    const Party from = past.PartyOf(it.call.from);
    const Party to = past.PartyOf(it.call.to);
    return it.call.sent_at <= until &&
           ((from == move.from && to == move.to) || (from == move.to && to == move.from));
  });
  if (calls.empty() && past.calls().Covers(begin)) {
    diagnosis->seen.push_back(
        absl::StrFormat("Groups %d and %d have not called each other in or after configuration %d.",
                        move.from, move.to, move.number));
  }
  if (!calls.empty())
    diagnosis->seen.emplace_back("The last calls between these groups, for any shard:");
  return AddCalls(past.calls(), calls, diagnosis);
}

}  // namespace

std::optional<ShardMove> LastMoveOf(const GroupHistory& past, const std::string& key,
                                    sim::Nanos until) {
  std::optional<ShardMove> last;
  for (const ShardMove& move : MovesOfKey(past, key)) {
    if (move.from != shardkv::kNobody && BeginOf(past, move) < until) last = move;
  }
  return last;
}

std::optional<ShardMove> AwaitedMoveOf(const GroupHistory& past, const std::string& key) {
  const std::vector<ShardMove> own = MovesOfKey(past, key);
  if (own.empty()) return std::nullopt;
  const Party owner = own.back().to;
  if (AdoptionOf(past, owner, own.back().number) != sim::kNever)
    return LastMoveOf(past, key, sim::kNever);
  std::optional<ShardMove> last;
  for (const ShardMove& move : MovesOf(past.configs(), past.shards())) {
    const bool takes_part =
        move.from != shardkv::kNobody && (move.from == owner || move.to == owner);
    if (takes_part && AdoptionOf(past, owner, move.number) != sim::kNever) last = move;
  }
  return last;
}

void AddLifeOfShard(const GroupHistory& past, const std::string& key,
                    const std::optional<ShardMove>& move, sim::Nanos until,
                    sim::Diagnosis* diagnosis) {
  sim::Diagnosis life{.seen = {OwnersOf(past, key, until)}};
  if (move.has_value()) {
    const std::string load = LastLoadOf(past, *move, BeginOf(past, *move), until);
    if (!load.empty()) life.seen.push_back(load);
    const std::string methods = AddCallsOf(past, *move, until, &life);
    diagnosis->step = absl::StrFormat(
        "The move of shard %d from group %d to group %d in configuration %d: %s, and the entries "
        "that adopt the configuration, install the shard and delete it.%s%s",
        move->shard, move->from, move->to, move->number,
        methods.empty() ? "the loop that begins a move" : "the callers and handlers of " + methods,
        load.empty() ? "" : " Then the state of a move in a snapshot, and after a restart.",
        diagnosis->step.empty() ? "" : " Then: " + diagnosis->step);
  }
  diagnosis->seen.insert(diagnosis->seen.begin(), life.seen.begin(), life.seen.end());
  diagnosis->acts.insert(diagnosis->acts.begin(), life.acts.begin(), life.acts.end());
}

}  // namespace tests
