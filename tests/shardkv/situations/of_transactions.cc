// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <set>

#include "tests/shardkv/situations.h"
#include "tests/shardkv/situations/course.h"

namespace tests {
namespace {

namespace rows = shardkv_situations;

std::set<Party> GroupsOf(const Course& course, const Course::Work& work) {
  const shardkv::Config& config = course.ConfigAt(work.began);
  std::set<Party> groups;
  for (const shardkv::Step& step : work.steps) groups.insert(config.shards[course.ShardOf(step)]);
  return groups;
}

void SeeSteps(const Course::Work& work, size_t groups) {
  constexpr size_t kMany = 20;
  const bool writes = std::ranges::any_of(work.steps, &shardkv::Step::writes);
  rows::kOneGroup.ReachIf(groups == 1);
  rows::kSeveralGroups.ReachIf(groups > 1 && writes);
  rows::kManySteps.ReachIf(work.steps.size() >= kMany);
  rows::kRefused.ReachIf(work.is_refused && writes);
  rows::kClientGone.ReachIf(work.is_abandoned);
  for (auto step = work.steps.begin(); step != work.steps.end(); ++step) {
    for (auto earlier = work.steps.begin(); earlier != step; ++earlier) {
      rows::kOwnWrite.ReachIf(!step->writes() && earlier->writes() && earlier->key == step->key);
    }
  }
}

// The ways in which two clients use the same keys.
struct Meeting {
  Meeting(const Course::Work& first, const Course::Work& second) {
    for (const shardkv::Step& step : first.steps) {
      if (std::ranges::count(second.steps, step.key, &shardkv::Step::key) == 0) continue;
      const bool first_writes = first.Writes(step.key);
      const bool second_writes = second.Writes(step.key);
      both_write |= first_writes && second_writes;
      both_read |= !first_writes && !second_writes;
      only_first_writes |= first_writes && !second_writes;
      only_second_writes |= !first_writes && second_writes;
    }
  }

  bool both_write = false;
  bool both_read = false;
  bool only_first_writes = false;
  bool only_second_writes = false;
};

// Looks at all work that begins while the work at `place` is open.
void SeeRivals(const Course& course, size_t place) {
  constexpr int kManyRivals = 5;
  const Course::Work& work = course.work[place];
  int younger = 0;
  for (size_t i = place + 1; i < course.work.size() && course.work[i].began < work.ended; ++i) {
    const Course::Work& rival = course.work[i];
    if (!work.is_transaction && !rival.is_transaction) continue;
    const Meeting meeting(work, rival);
    rows::kReaderAndWriter.ReachIf((work.is_transaction && meeting.only_second_writes) ||
                                   (rival.is_transaction && meeting.only_first_writes));
    if (work.is_transaction != rival.is_transaction) {
      rows::kPlainOperation.ReachIf(meeting.both_write || meeting.only_first_writes ||
                                    meeting.only_second_writes);
      continue;
    }
    rows::kRivalWriters.ReachIf(meeting.both_write);
    rows::kSharedRead.ReachIf(meeting.both_read);
    rows::kWriteSkew.ReachIf(meeting.only_first_writes && meeting.only_second_writes);
    if (meeting.both_write || meeting.only_second_writes) ++younger;
  }
  rows::kManyYounger.ReachIf(younger >= kManyRivals);
}

void SeeMoves(const Course& course, const Course::Work& work, const std::set<Party>& groups) {
  for (const ShardMove& move : course.moves) {
    const bool is_meanwhile = work.IsOpenAt(course.ChangeOf(move.number).began);
    bool is_needed = false;
    for (const shardkv::Step& step : work.steps) {
      if (course.ShardOf(step) != move.shard) continue;
      is_needed = true;
      rows::kReadKeyMoves.ReachIf(is_meanwhile && !work.Writes(step.key));
    }
    if (!is_meanwhile || !groups.contains(move.from)) continue;
    (is_needed ? rows::kKeyMoves : rows::kOtherShardMoves).Reach();
    rows::kGroupLeaves.ReachIf(!course.ConfigOf(move.number).groups.contains(move.from));
    rows::kAsksNewOwner.ReachIf(is_needed && work.asked.contains(move.from) &&
                                work.asked.contains(move.to));
  }
}

}  // namespace

void FindSituationsOfTransactions(const Course& course) {
  if (std::ranges::none_of(course.work, &Course::Work::is_transaction)) return;
  for (size_t place = 0; place < course.work.size(); ++place) {
    const Course::Work& work = course.work[place];
    SeeRivals(course, place);
    if (!work.is_transaction) continue;
    const std::set<Party> groups = GroupsOf(course, work);
    SeeSteps(work, groups.size());
    SeeMoves(course, work, groups);
    for (const GroupHistory::Event& event : course.history.events()) {
      rows::kRestartInTransaction.ReachIf(event.is_restart() && work.IsOpenAt(event.at) &&
                                          groups.contains(course.history.PartyOf(event.node)));
    }
  }
}

}  // namespace tests
