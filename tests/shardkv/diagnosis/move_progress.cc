// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/move_progress.h"

#include <algorithm>
#include <tuple>

#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {

bool MoveProgress::IsBehind(Party group, int64_t number) const {
  return scene_.NumberOf(group).value_or(number) < number;
}

std::vector<Talk> MoveProgress::PollsOf(Party group) const {
  return scene_.TalksOf(scene_.journal.Find(scene_.lately(), [&](const ShardJournal::Exchange& e) {
    return e.from == group && e.to == kControllers;
  }));
}

std::vector<Talk> MoveProgress::TalksAbout(const ShardMove& move) const {
  const auto is_in = [&](Party party) { return party == move.from || party == move.to; };
  const auto is_about = [&](const ShardJournal::Exchange& e) {
    if (!e.is_between_groups() || !is_in(e.from)) return false;
    const std::optional<int64_t> shard = ShardIn(e.call.args);
    if (!shard) return is_in(e.to) && e.from != e.to;
    const int64_t number = NumberIn(e.call.args).value_or(move.number);
    return shard == move.shard && (number == move.number || !IsMove(move.shard, number));
  };
  ShardJournal::Exchanges calls = scene_.journal.Find(scene_.BeginOf(move.number), is_about);
  // If moves name their shards, the other calls may belong to transactions.
  const auto has_no_shard = [](const ShardJournal::Exchange* e) { return !ShardIn(e->call.args); };
  if (std::ranges::any_of(scene_.work, &ClientWork::is_transaction) &&
      !std::ranges::all_of(calls, has_no_shard)) {
    std::erase_if(calls, has_no_shard);
  }
  return scene_.TalksOf(calls);
}

bool MoveProgress::IsUnderWay(const ShardMove& move) const {
  const std::vector<Talk> talks = TalksAbout(move);
  return !talks.empty() && talks.back().last().call.sent_at >= scene_.lately();
}

bool MoveProgress::IsOver(const ShardMove& move) const {
  const std::vector<Talk> talks = TalksAbout(move);
  if (talks.empty() || talks.back().agrees() == false || IsUnderWay(move)) return false;
  return scene_.NumberOf(move.to) > move.number || !PollsOf(move.to).empty();
}

std::optional<ShardMove> MoveProgress::LeastAdvancedMove(Party group, int64_t number) const {
  std::optional<ShardMove> least;
  std::pair<bool, int64_t> least_rank;
  for (const ShardMove& move : moves_) {
    if (move.number != number || move.from == shardkv::kNobody) continue;
    if (move.from != group && move.to != group) continue;
    const std::pair<bool, int64_t> rank(!IsUnderWay(move),
                                        std::ranges::count(TalksAbout(move), true, &Talk::agrees));
    if (!least || rank < least_rank) std::tie(least, least_rank) = std::pair(move, rank);
  }
  return least;
}

bool MoveProgress::WasServedAfter(const ShardMove& move) const {
  const ShardJournal::Event* adoption = scene_.AdoptionOf(move.from, move.number);
  if (adoption == nullptr) return false;
  return std::ranges::any_of(scene_.work, [&](const ClientWork& work) {
    const auto is_in_shard = [&](const std::string& key) {
      return scene_.ShardOf(key) == move.shard;
    };
    return work.began > adoption->at && !work.is_open() &&
           std::ranges::any_of(work.keys, is_in_shard);
  });
}

bool MoveProgress::IsMove(size_t shard, int64_t number) const {
  return std::ranges::any_of(moves_, [&](const ShardMove& move) {
    return move.shard == shard && move.number == number && move.from != shardkv::kNobody;
  });
}

}  // namespace tests
