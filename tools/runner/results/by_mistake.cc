// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/results/by_mistake.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "runner/results/deductions.h"
#include "runner/system/sort.h"

namespace runner {
namespace {

// All in points of a whole stage.
constexpr double kShareOfConduct = 5;  // half of it for a rule of an earlier stage
constexpr double kMostForConduct = 25;
constexpr double kMostForEarlierConduct = 10;
constexpr double kLeastForWrongAnswers = 20;

constexpr std::string_view kOutcomes[] = {"coord.local-reads",
                                          "coord.no-herd",
                                          "coord.quick-writes",
                                          "coord.quiet-log",
                                          "kv.single-server",
                                          "kv.snapshot-size",
                                          "kv.speed",
                                          "kvserver.speed",
                                          "mapreduce.end",
                                          "mapreduce.final",
                                          "mapreduce.keep-work",
                                          "mapreduce.once",

                                          "paxos.command-calls",
                                          "paxos.duel",
                                          "paxos.free-disk",
                                          "paxos.prepare-once",
                                          "paxos.slot-calls",
                                          "raft.apply-each",
                                          "raft.apply-soon",
                                          "raft.apply-term",
                                          "raft.bytes",
                                          "raft.bytes-after-election",
                                          "raft.command-rpcs",
                                          "raft.election-rpcs",
                                          "raft.fast-backup",
                                          "raft.few-installs",
                                          "raft.free-memory",
                                          "raft.idle-rpcs",
                                          "raft.log-size",
                                          "raft.read-no-entry",
                                          "raft.read-speed",
                                          "raft.service-compacts",
                                          "raft.snapshot-order",
                                          "shard.balance",
                                          "shard.delete-everywhere",
                                          "shard.delete-moved",
                                          "shard.fewest-moves",
                                          "shard.forget-transactions",
                                          "shard.served-meanwhile",
                                          "shard.single-controller",
                                          "shard.transaction-speed",
                                          "storage.few-bytes",
                                          "storage.few-syncs",
                                          "storage.frees-space"};

// Returns true if this part of a run has broken one of kOutcomes.
bool MakeOutcome(Run* part) {
  if (part->rule.id == "raft.one-vote.late") part->rule.id = "raft.one-vote";
  if (std::ranges::count(kOutcomes, sim::WithoutCase(part->rule.id)) == 0) return false;
  part->is_excused = part->rule.is_conduct = false;
  return true;
}

class Deductions {
 public:
  Deductions(std::vector<Cause> causes, StageScore* score)
      : score_(*score), causes_(std::move(causes)) {
    // The stage's own rules pay first. The order must not depend on the results of other stages.
    Sort(causes_, {},
         [this](const Cause& cause) { return std::pair(IsEarlier(cause), cause.key); });
  }

  void ForConduct() {
    double left = kMostForConduct;
    double left_for_earlier = kMostForEarlierConduct;
    const auto spend = [&](const Cause& cause, double points) {
      left -= points;
      if (IsEarlier(cause)) left_for_earlier -= points;
    };
    for (const Cause& cause : causes_) {
      if (cause.first().rule.is_conduct) spend(cause, LossInTests(cause, score_));
    }
    for (const Cause& cause : causes_) {
      const sim::BrokenRule& rule = cause.first().rule;
      if (!rule.is_conduct) continue;
      const double share =
          IsEarlier(cause) ? std::min(kShareOfConduct / 2, left_for_earlier) : kShareOfConduct;
      spend(cause, Take(cause, "conduct: " + rule.id, std::min(share, left)));
    }
  }

  void ForWrongAnswers() {
    const auto cause = std::ranges::find_if(causes_, [](const Cause& it) {
      return IsWrongAnswer(it.first().verdict) && !it.first().rule.is_conduct;
    });
    if (cause == causes_.end()) return;
    // Open points may still be earned.
    double lost = 0;
    for (const TestScore& test : score_.tests) lost += test.graded ? test.weight - test.points : 0;
    for (const Deduction& deduction : score_.deductions) lost += deduction.points;
    const std::string& rule = cause->first().rule.id;
    Take(*cause, absl::StrCat("wrong answer", rule.empty() ? "" : ": ", rule),
         kLeastForWrongAnswers - lost);
  }

 private:
  bool IsEarlier(const Cause& cause) const {
    return cause.first().rule.stage != score_.stage.name && cause.first().rule.stage != "all";
  }

  // Returns the points that it has taken.
  double Take(const Cause& cause, const std::string& why, double points) {
    constexpr double kRoundingError = 1e-9;
    points = std::min(points, score_.points);
    if (points < kRoundingError) return 0;
    score_.deductions.push_back({.cause = cause.key, .why = why, .points = points});
    score_.points -= points;
    return points;
  }

  StageScore& score_;
  std::vector<Cause> causes_;  // of this stage
};

}  // namespace

Run AsCountedByMistake(Run run) {
  std::vector<Run> rest = std::exchange(run.behind, {});
  if (MakeOutcome(&run)) return run;
  for (Run& later : rest) {
    if (MakeOutcome(&run.behind.emplace_back(std::move(later)))) break;
  }
  return run;
}

void DeductByMistake(std::vector<Cause> causes, StageScore* score) {
  Deductions deductions(std::move(causes), score);
  deductions.ForConduct();
  deductions.ForWrongAnswers();
}

}  // namespace runner
