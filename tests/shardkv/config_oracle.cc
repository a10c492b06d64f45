// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/config_oracle.h"

#include <algorithm>
#include <functional>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/failure.h"
#include "sim/world/excuses.h"
#include "sim/world/occasions.h"
#include "tests/harness/plural.h"
#include "tests/shardkv/guesses.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using shardkv::Config;
using shardkv::Gid;
using shardkv::kNobody;

int CountMoves(const Config& before, const Config& after) {
  int moved = 0;
  for (size_t shard = 0; shard < after.shards.size(); ++shard) {
    moved += before.shards[shard] != after.shards[shard];
  }
  return moved;
}

// The smallest number of shards that must move to balance `before` over `groups`.
int FewestMoves(const Config& before, const shardkv::Groups& groups) {
  std::vector<int> had;  // the number of shards that each remaining or new group had
  for (const auto& [gid, servers] : groups) {
    had.push_back(static_cast<int>(std::ranges::count(before.shards, gid)));
  }
  std::ranges::sort(had, std::greater<>());
  const int shards = static_cast<int>(before.shards.size());
  const int all = static_cast<int>(had.size());
  int stay = 0;
  for (int rank = 0; rank < all; ++rank) {
    stay += std::min(had[static_cast<size_t>(rank)], shards / all + (rank < shards % all ? 1 : 0));
  }
  return shards - stay;
}

// An owner of a shard that is no group of the configuration.
std::optional<Gid> FindUnknownOwner(const Config& config) {
  for (const Gid gid : config.shards) {
    if (config.groups.empty() ? gid != kNobody : !config.groups.contains(gid)) return gid;
  }
  return std::nullopt;
}

// A Join or Leave is an occasion to divide the shards. It is done if the result is nearly even, or at
// least half of the way there: a wrong remainder is a mistake in the task, and not its absence.
void CountDivision(const Config& before, const Config& after) {
  if (after.groups == before.groups || after.shards.size() != before.shards.size()) return;
  // With more groups, hardly a shard is left to divide.
  if (after.groups.size() < 2 || 2 * after.groups.size() > after.shards.size()) return;
  const int needed = FewestMoves(before, after.groups);
  const int left = FewestMoves(after, after.groups);
  if (needed < 2) return;
  sim::CountOccasion(shardkv_rules::kDividesShards, /*is_done=*/2 * left <= needed);
}

}  // namespace

Config FirstConfig(int64_t shards) {
  return {
      .number = 0, .shards = std::vector<Gid>(static_cast<size_t>(shards), kNobody), .groups = {}};
}

std::string Shown(const Config& config) {
  return absl::StrFormat("configuration %d: groups %s, shards at %s", config.number,
                         config.groups.empty()
                             ? "none"
                             : absl::StrJoin(config.groups, " ",
                                             [](std::string* out, const auto& entry) {
                                               absl::StrAppend(out, entry.first);
                                             }),
                         absl::StrJoin(config.shards, " "));
}

std::string SentenceOf(const Config& config) {
  std::string text = Shown(config) + ".";
  text[0] = absl::ascii_toupper(text[0]);
  return text;
}

std::optional<sim::Failure> FindImbalance(const Config& config) {
  if (const std::optional<Gid> gid = FindUnknownOwner(config)) {
    return sim::FailureOf(
        shardkv_rules::kHasOwner,
        absl::StrFormat("a shard is assigned to %d, which is not a group in this configuration",
                        *gid),
        {.advice = SentenceOf(config)});
  }
  std::map<Gid, int> counts;
  for (const auto& [gid, servers] : config.groups) counts[gid] = 0;
  for (const Gid gid : config.shards) ++counts[gid];
  if (config.groups.empty()) return std::nullopt;
  const auto by_count = [](const auto& a, const auto& b) { return a.second < b.second; };
  const auto [least, most] = std::minmax_element(counts.begin(), counts.end(), by_count);
  if (most->second - least->second <= 1) return std::nullopt;
  return sim::FailureOf(
      shardkv_rules::kBalance,
      absl::StrFormat(
          "group %d has %d shards and group %d has %d: divide the shards as evenly as possible",
          most->first, most->second, least->first, least->second),
      {.advice = SentenceOf(config)});
}

std::optional<sim::Failure> FindWrongMoves(const Config& before, const Config& after) {
  if (auto imbalance = FindImbalance(after)) return imbalance;
  if (after.groups.empty()) return std::nullopt;
  const int moved = CountMoves(before, after);
  const int fewest = FewestMoves(before, after.groups);
  if (moved <= fewest) return std::nullopt;
  return sim::FailureOf(
      shardkv_rules::kFewestMoves,
      absl::StrFormat("%s moved, but %d would suffice: move as few shards as possible",
                      Counted(moved, "shard"), fewest),
      {.advice = absl::StrFormat("From %s to %s.", Shown(before), Shown(after))});
}

void ConfigOracle::Compare(const Config& config, const std::string& from) {
  const auto [it, is_new] = known_.try_emplace(config.number, Known{config, from});
  if (is_new) {
    const auto before = known_.find(config.number - 1);
    const auto after = known_.find(config.number + 1);
    if (before != known_.end()) CountDivision(before->second.config, config);
    if (after != known_.end()) CountDivision(config, after->second.config);
  }
  if (it->second.config == config) return;
  sim::Failure failure = sim::FailureOf(
      shardkv_rules::kSameConfiguration,
      absl::StrFormat(
          "%s has %s; %s has %s: a configuration must be identical everywhere and never change",
          from, Shown(config), it->second.from, Shown(it->second.config)));
  failure.diagnosis = {.object = {"configuration", absl::StrCat(config.number)},
                       .is_complete = true};
  sim::Fail(std::move(failure));
}

void ConfigOracle::Published(const Config& config) { Compare(config, "a Query"); }

void ConfigOracle::Booted(sim::NodeId server, bool has_snapshot) {
  servers_[server] = {.last = 0, .goes_on_anywhere = has_snapshot};
}

void ConfigOracle::LoadedSnapshot(sim::NodeId server) {
  Server& state = servers_[server];
  state.goes_on_anywhere = true;
  state.has_received_snapshot = true;
}

void ConfigOracle::Adopted(sim::NodeId server, const Config& config) {
  Server& state = servers_[server];
  // A service may queue what Raft delivers. It then executes older entries after it has received a
  // snapshot, so the snapshot can explain a later gap, too.
  const bool moves_forward =
      state.has_received_snapshot ? config.number > state.last : config.number == state.last + 1;
  if (!state.goes_on_anywhere && !moves_forward) {
    sim::Failure failure = sim::FailureOf(
        shardkv_rules::kAdoptInOrder,
        absl::StrFormat("n%d adopted configuration %d after configuration %d: every server must "
                        "adopt 1, 2, 3 and so on, once each, in log order",
                        server, config.number, state.last));
    sim::Fail(std::move(failure));
  }
  state.last = config.number;
  state.goes_on_anywhere = false;
  Compare(config, absl::StrCat("n", server));
}

void ConfigOracle::CheckAll(const std::vector<Config>& configs) {
  for (size_t number = 1; number < configs.size(); ++number) {
    const Config& config = configs[number];
    if (config.number != static_cast<int64_t>(number)) {
      sim::Fail(shardkv_rules::kQuery,
                absl::StrFormat("Query(%d) returned %s", number, Shown(config)));
    }
    Compare(config, "a Query");
    const Config& before = configs[number - 1];
    const bool has_same_groups = config.groups == before.groups;
    if (has_same_groups && CountMoves(before, config) <= 1) continue;  // perhaps a Move
    std::optional<sim::Failure> wrong = FindWrongMoves(before, config);
    if (!wrong.has_value()) continue;
    sim::Failure failure = *std::move(wrong);
    failure.diagnosis = {.object = {"configuration", absl::StrCat(number)}, .is_complete = true};
    if (has_same_groups) {
      failure.diagnosis.seen = {"The groups have not changed, so the call may have been a Move."};
      failure.diagnosis.step = shardkv_guesses::kMoveRebalances.Text();
    }
    sim::FailUnlessExcused(std::move(failure));
  }
  if (known_.empty() || known_.rbegin()->first < static_cast<int64_t>(configs.size())) return;
  const Known& beyond = known_.rbegin()->second;
  sim::Fail(shardkv_rules::kSameConfiguration,
            absl::StrFormat("%s has configuration %d, but the controller's newest is %d, according "
                            "to the last Query: a published configuration is never undone",
                            beyond.from, beyond.config.number, configs.size() - 1));
}

}  // namespace tests
