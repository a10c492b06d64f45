// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <map>
#include <set>
#include <string_view>

#include "absl/strings/match.h"
#include "tests/shardkv/situations.h"
#include "tests/shardkv/situations/course.h"

namespace tests {
namespace {

namespace rows = shardkv_situations;

// Returns false if the shard has no values.
bool SeeValuesOf(const Course& course, const ShardMove& move) {
  constexpr size_t kManyKeys = 100;
  constexpr size_t kManyBytes = 10'000;
  std::set<std::string_view> keys;
  for (const Course::Work& work : course.work) {
    if (work.ended > course.ChangeOf(move.number).began) continue;
    for (const shardkv::Step& step : work.steps) {
      if (!step.writes() || course.ShardOf(step) != move.shard) continue;
      keys.insert(step.key);
      rows::kUnusualValues.ReachIf(step.value.empty() || absl::StrContains(step.value, '\0'));
      rows::kLargeShard.ReachIf(keys.size() >= kManyKeys || step.value.size() >= kManyBytes);
    }
  }
  return !keys.empty();
}

void SeeMove(const Course& course, const ShardMove& move) {
  constexpr sim::Nanos kIdleTime = 5'000'000'000;
  for (const ShardMove& other : course.moves) {
    rows::kComesBack.ReachIf(other.number < move.number && other.shard == move.shard &&
                             other.from == move.to);
    rows::kTwoSources.ReachIf(other.number == move.number && other.to == move.to &&
                              other.from != move.from);
  }
  rows::kOtherSize.ReachIf(course.history.SizeOf(move.from) != course.history.SizeOf(move.to));
  if (!SeeValuesOf(course, move)) return;
  rows::kMove.Reach();
  rows::kNobody.ReachIf(course.ConfigOf(move.number - 1).shards[move.shard] == shardkv::kNobody);
  const sim::Nanos began = course.ChangeOf(move.number).began;
  rows::kIdleMove.ReachIf(course.work.back().began > began &&
                          std::ranges::none_of(course.work, [began](const Course::Work& work) {
                            return work.ended > began && work.began < began + kIdleTime;
                          }));
}

// The time at which the group has committed the write.
sim::Nanos CommitOf(const Course& course, const Course::Work& write, Party group) {
  const std::string& text = write.steps[0].value;
  if (text.empty()) return sim::kNever;
  for (const GroupHistory::Entry* entry :
       course.history.EntriesOf(group, write.began, write.ended)) {
    if (absl::StrContains(entry->step.data, text)) return entry->at;
  }
  return sim::kNever;
}

// REQUIRES: a change has begun while the operation was open.
void SeeWriteAcrossChange(const Course& course, const Course::Work& write) {
  if (rows::kWriteFollowsShard.reached() && rows::kArrivalDuringRetry.reached()) return;
  const size_t shard = course.ShardOf(write.steps[0]);
  const Party owner = course.ConfigAt(write.began).shards[shard];
  const sim::Nanos committed = CommitOf(course, write, owner);
  for (const auto& [group, at] : write.asked) {
    rows::kWriteFollowsShard.ReachIf(group != owner && at > committed);
  }
  for (const ShardMove& move : course.moves) {
    const sim::Nanos began = course.ChangeOf(move.number).began;
    rows::kArrivalDuringRetry.ReachIf(move.to == owner && move.shard != shard &&
                                      began > committed && began < write.ended);
  }
}

void SeeReadAcrossChange(const Course& course, const Course::Work& get) {
  if (rows::kReadAcrossMove.reached()) return;
  const shardkv::Step& step = get.steps[0];
  const Party owner = course.ConfigAt(get.began).shards[course.ShardOf(step)];
  for (const Course::Work& write : course.work) {
    rows::kReadAcrossMove.ReachIf(write.began > get.began && write.ended < get.ended &&
                                  write.answered_by != owner && write.Writes(step.key));
  }
}

void SeeOperation(const Course& course, const Course::Work& work) {
  const size_t shard = course.ShardOf(work.steps[0]);
  const shardkv::Config& config = course.ConfigAt(work.began);
  const int64_t last_number = course.ConfigAt(work.ended).number;
  for (const auto& [group, at] : work.asked) {
    int64_t number = course.ConfigAt(at).number;
    while (number > 0 && course.ConfigOf(number).shards[shard] != group) --number;
    rows::kNeverOwner.ReachIf(number == 0);
  }
  const bool writes = work.steps[0].writes();
  if (last_number > config.number) {
    writes ? SeeWriteAcrossChange(course, work) : SeeReadAcrossChange(course, work);
  } else if (writes && config.number > 0 && work.ended != sim::kNever && !work.is_abandoned) {
    rows::kWriteAtOldOwner.ReachIf(course.ChangeOf(config.number).returned <= work.began &&
                                   work.answered_by != config.shards[shard]);
  }
}

// Without transactions, all calls between groups belong to moves.
void SeeRestarts(const Course& course) {
  const auto party = [&course](sim::NodeId node) { return course.history.PartyOf(node); };
  const CallJournal::Entries calls =
      course.history.calls().Find(0, [&](const CallJournal::Entry& it) {
        return party(it.call.from) > 0 && party(it.call.to) > 0;
      });
  for (const GroupHistory::Event& event : course.history.events()) {
    if (rows::kRestartInMove.reached()) return;
    if (!event.is_restart()) continue;
    const Party group = course.history.PartyOf(event.node);
    const int64_t number = course.ConfigAt(event.at).number;
    for (const CallJournal::Entry* exchange : calls) {
      rows::kRestartInMove.ReachIf(
          exchange->call.sent_at >= event.at &&
          (party(exchange->call.from) == group || party(exchange->call.to) == group) &&
          course.ConfigAt(exchange->call.sent_at).number == number);
    }
  }
}

void SeeEvents(const Course& course) {
  using Kind = GroupHistory::Event::Kind;
  std::map<Party, int64_t> adopted;
  for (const GroupHistory::Event& event : course.history.events()) {
    rows::kLoadedSnapshot.ReachIf(event.kind == Kind::kSnapshot ||
                                  event.kind == Kind::kRestartFromSnapshot);
    int64_t& newest = adopted[course.history.PartyOf(event.node)];
    if (event.kind != Kind::kAdoption || event.number <= newest) continue;
    newest = event.number;
    rows::kGroupBehind.ReachIf(newest < std::ssize(course.configs) - 1 &&
                               course.ChangeOf(newest + 1).returned < event.at);
  }
}

}  // namespace

void FindSituationsOfMoves(const Course& course) {
  for (const ShardMove& move : course.moves) SeeMove(course, move);
  for (const Course::Work& work : course.work) {
    if (!work.is_transaction) SeeOperation(course, work);
  }
  SeeEvents(course);
  if (std::ranges::none_of(course.work, &Course::Work::is_transaction)) SeeRestarts(course);
}

}  // namespace tests
