// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/late_votes.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

// `attempt` is a call of the work's clerk. Returns a vote that came after the coordinator's answer.
// Null if there is none, or if a group had said no before.
const Exchange* LateVoteOf(const ShardScene& scene, const ClientWork& work,
                           const Exchange& attempt) {
  // An attempt that ends sooner has probably heard a no to a request without a text.
  constexpr sim::Nanos kShortestWait = 20'000'000;
  const auto is_vote = [&](const Exchange& e) {
    return e.call.from == attempt.call.to && e.is_between_groups() && e.is_heard() &&
           e.call.sent_at <= attempt.answered_at &&
           std::ranges::any_of(work.writes,
                               [&e](const ClientWork::Text& write) {
                                 return absl::StrContains(e.call.args, write.text);
                               }) &&
           Agrees(e.call.reply) != false;
  };
  const Exchange* late = nullptr;
  for (const Exchange* vote : scene.journal.Find(attempt.call.sent_at, is_vote)) {
    if (vote->heard_at <= attempt.answered_at) {
      if (!HasValueLike(vote->call.reply, "Yes")) return nullptr;
    } else if (attempt.answered_at - vote->call.sent_at >= kShortestWait) {
      late = vote;
    }
  }
  return late;
}

}  // namespace

bool FindImpatientCoordinator(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  constexpr size_t kManyAttempts = 10;
  constexpr size_t kMostAttempts = 50;  // of one client; each needs a search through all calls
  size_t count = 0;
  std::string example;
  for (const ClientWork& work : scene.work) {
    if (!work.is_transaction || !work.is_open()) continue;
    const auto is_attempt = [&work](const Exchange& e) {
      return e.call.from == work.node && e.to > 0 && e.is_answered();
    };
    ShardJournal::Exchanges attempts =
        scene.journal.Find(std::max(work.began, scene.lately()), is_attempt);
    attempts.resize(std::min(attempts.size(), kMostAttempts));
    for (const Exchange* attempt : attempts) {
      const Exchange* const vote = LateVoteOf(scene, work, *attempt);
      if (vote == nullptr) continue;
      ++count;
      example = absl::StrFormat(
          "n%d sent %s at %s, and answered the clerk at %s. The vote came only at %s.",
          vote->call.from, shown::Name(vote->call.method), shown::Time(vote->call.sent_at),
          shown::Time(attempt->answered_at), shown::Time(vote->heard_at));
    }
  }
  if (count < kManyAttempts) return false;
  diagnosis.seen.push_back(example);
  diagnosis.seen.push_back(absl::StrFormat(
      "In the last 5 s, at least %d attempts have ended so, before any group said no.", count));
  diagnosis.step =
      "the coordinator's wait for the votes: its time limit, and its count of them. Then the end "
      "of an attempt, which must free its keys";
  return true;
}

}  // namespace tests
