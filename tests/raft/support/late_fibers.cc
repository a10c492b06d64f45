// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/late_fibers.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/cluster/deviations.h"
#include "tests/oracles/guesses.h"
#include "tests/oracles/rules.h"

namespace tests::duties {
namespace {

using labrpc::Call;

// Longer than any election timeout, and than the pause between two snapshots.
constexpr absl::Duration kLongestCause = absl::Milliseconds(2500);
constexpr int64_t kLongerThanStopMillis = 25;

// The request that the server sends for this cause.
const char* MethodOf(Cause cause) {
  if (cause == Cause::kTimeout) return kRequestVote;
  return cause == Cause::kLaggard ? kInstallSnapshot : kAppendEntries;
}

// The newer term waits in a rejection, because a leader may ignore a RequestVote.
MessageCase MessageCaseOf(Cause cause) {
  const bool leads = cause == Cause::kCommand || cause == Cause::kLaggard;
  return {.message = {.method = leads ? MethodOf(cause) : kRequestVote, .is_reply = true},
          .age = Age::kNewer,
          .role = leads ? Role::kLeader : Role::kCandidate};
}

class LateFibers {
 public:
  LateFibers(Cluster& cluster, Director& director, Arranger& arranger, Cause cause)
      : cluster_(cluster), director_(director), arranger_(arranger), cause_(cause) {}

  // Plays the cause with new servers, and stops these fibers. Without any, it returns the starts of all
  // fibers that could be stopped.
  std::vector<Deviation> Play(std::vector<Deviation> stops) {
    const std::optional<Setup> setup =
        arranger_.HasTime() ? arranger_.Arrange(MessageCaseOf(cause_)) : std::nullopt;
    if (!setup.has_value()) return {};
    for (Deviation& stop : stops) stop.node = setup->server;
    std::vector<std::string>& notes = cluster_.world().notes();
    const size_t other_notes = notes.size();
    std::vector<Deviation> starts = RunCause(*setup, stops);
    const bool may_append = cause_ == Cause::kDecidingVote && cluster_.has_commands();
    if (may_append && !stops.empty()) CheckLog(*setup);
    notes.resize(other_notes);
    std::erase_if(starts, [&](const Deviation& one) {
      const bool is_of_test = one.point.starts_with("start@Judge.");
      return one.node != setup->server || !one.point.starts_with("start@") || is_of_test;
    });
    return starts;
  }

 private:
  std::vector<Deviation> RunCause(const Setup& setup, const std::vector<Deviation>& stops) {
    bool has_stopped = false;
    const auto supply = [&](int /*server*/) {
      if (!std::exchange(has_stopped, true)) TellNewerTerm(setup);
    };
    const Deviator deviator(cluster_.world(), {&cluster_.network(), 0, cluster_.size()}, stops,
                            supply, /*sees_windows=*/true);
    const size_t from = director_.sent().size();
    if (cause_ == Cause::kTimeout) AllowPreVotes(setup);
    if (cause_ == Cause::kDecidingVote) cluster_.network().Release(setup.vote->id);
    if (cause_ == Cause::kCommand || cause_ == Cause::kLaggard) director_.Give(setup.server);
    // A candidate may repeat the requests of its last election.
    const int64_t term = setup.term + (cause_ == Cause::kTimeout ? 1 : 0);
    const auto is_effect = [&](const Call& call) {
      return call.from == setup.server && IsRequest(call, MethodOf(cause_)) && TermOf(call) >= term;
    };
    const absl::Time end = sim::Now() + kLongestCause;
    while (!has_stopped && sim::Now() < end) {
      if (arranger_.AwaitSent(from, is_effect, absl::Milliseconds(50)).has_value()) break;
    }
    SleepMillis(kLongerThanStopMillis);
    return deviator.possible();
  }

  void TellNewerTerm(const Setup& setup) {
    // A request for votes with the newer term is wrong only if the server has voted for a rival in it.
    const std::optional<Call> request =
        cause_ == Cause::kTimeout ? arranger_.FindVoteRequest(setup.rival, TermOf(setup.message))
                                  : std::nullopt;
    if (request.has_value()) return cluster_.network().Repeat(*request);
    cluster_.network().Release(setup.message.id);
  }

  // The rival's pre-vote would reveal the newer term too early.
  void AllowPreVotes(const Setup& setup) {
    director_.LimitPreVotes([server = setup.server, partner = setup.partner](const Call& call) {
      return IsBetween(call, server, partner);
    });
  }

  // A late fiber may have changed the log without a message. No leader's request has reached the
  // server since the setup, and it has won no later term.
  void CheckLog(const Setup& setup) {
    AllowPreVotes(setup);
    const std::optional<VoteRequest> end = director_.TryAwaitLogEnd(setup.server);
    if (!end.has_value() || end->last_log_term <= setup.term) return;
    sim::Failure failure =
        sim::FailureOf(raft_rules::kLogMatching,
                       absl::StrFormat("n%d got the deciding vote in term %d, and learned of term "
                                       "%d before one of its new fibers began to run",
                                       setup.server, setup.term, TermOf(setup.message)),
                       {.advice = absl::StrFormat(
                            "Now it asks for votes with a log that ends at index %d of term %d, "
                            "though it has neither led that term nor heard from its leader.",
                            end->last_log_index, end->last_log_term),
                        .citation = "That leader may put another entry at this index, so only a "
                                    "leader may append (section 5.3)."});
    failure.diagnosis = {.step = raft_guesses::kEntryOfNoLeader.Text(), .servers = {setup.server}};
    cluster_.Fail(std::move(failure));
  }

  Cluster& cluster_;
  Director& director_;
  Arranger& arranger_;
  const Cause cause_;
};

}  // namespace

void CheckLateFibers(Cluster& cluster, Director& director, Arranger& arranger, Cause cause) {
  constexpr size_t kPeers = 2;
  LateFibers fibers(cluster, director, arranger, cause);
  const std::vector<Deviation> starts = fibers.Play({});
  if (starts.empty()) return;
  fibers.Play(starts);
  // A fiber for each peer may be started by one of the others, which must then run in time.
  if (starts.size() > kPeers) fibers.Play({starts.end() - kPeers, starts.end()});
}

}  // namespace tests::duties
