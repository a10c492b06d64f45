// Part of Raftlab, under the MIT License (see LICENSE).
//
// Directed tests: schedules in which a test decides the fate of every message between servers. A
// test may deliver, hold, lose, copy and reorder messages, and read their fields by name. It never
// makes up a message. The rule does not see RPCs that a Raft defines itself, nor the RPCs of stage
// 2E unless the cluster is steady. Those travel freely, except under "Rafts with pre-votes" below.
//
//   Director director(cluster, "a request for a vote arrives late");
//   director.SetRule([](const labrpc::Call& call) {
//     return IsRequest(call, kRequestVote) ? Fate::kHold : Fate::kDeliver;
//   });
//   const labrpc::Call request = director.AwaitHeld([](const labrpc::Call& call) {
//     return call.from == 2; }, "n2 asks for votes");
//   director.Deliver(request);
//
// The servers may never reach the situation that a test needs. Then the director gives up, and looks
// for the cause. If the servers break a rule, the run fails by that rule. Otherwise it is skipped.

#ifndef RAFTLAB_TESTS_RAFT_DIRECTED_H_
#define RAFTLAB_TESTS_RAFT_DIRECTED_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "labrpc/network.h"
#include "sim/fiber.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/own_heartbeats.h"
#include "tests/raft/support/pre_vote_watch.h"
#include "tests/raft/wire.h"

namespace tests {

// ---- The fate of a message. ----

enum class Fate {
  kDeliver,  // travels; cut links lose it
  kHold,     // waits for the test
  kLose,     // the caller learns after 50 ms that no reply will come
};

// A caller may stop waiting for a reply after 60 ms (page 2B, "Retries"), and then never sees it.
inline constexpr absl::Duration kPromptReply = absl::Milliseconds(50);

// Warns that a server has ignored the newer term in a reply that it may no longer have awaited.
void WarnOfIgnoredTerm(Cluster& cluster, const labrpc::Call& reply);

class Director {
 public:
  // Called once for every request and every reply that leaves.
  using Rule = std::function<Fate(const labrpc::Call&)>;
  using Filter = std::function<bool(const labrpc::Call&)>;

  // Create one for each cluster, right after the cluster. From then on, calls to unreachable
  // servers take up to 0.1 s to fail. `situation` completes "the test needs a situation in which".
  explicit Director(Cluster& cluster, std::string situation = "");
  Director(const Director&) = delete;
  Director& operator=(const Director&) = delete;

  // Sets the rule for messages that leave from now on. Held messages stay held. Messages in flight
  // have arrived when this returns. If the rule loses the reply to a RequestVote, all retries of the
  // request are lost, too. Each retry would reset the voter's timer, and the voter would never stand.
  void SetRule(Rule rule);
  // Removes the rule and loses all held messages. The cluster's links stay as they are.
  void Heal();
  // All messages of this schedule, in the order in which they left: each request, and the same call
  // again with its reply. The rule decided whether they arrived.
  const std::vector<labrpc::Call>& sent() const { return sent_; }
  // True if `server` has sent a request of any kind, from sent()[from] on.
  bool HasCalled(int server, size_t from) const;
  // True if `server` has begun an election after `term`, from sent()[from] on. A pre-vote counts.
  bool StandsAfter(size_t from, int server, int64_t term) const;
  // Clears sent(). Earlier calls get no reply any more.
  void Forget();
  // The last message in sent() that matches, or null. Copy the message before you wait, because the
  // pointer dangles once sent() grows.
  const labrpc::Call* LastSent(const Filter& filter) const;

  // --- Held messages. ---

  // Delivers a held message, even over a cut link, and waits 5 ms so that the receiver handles it.
  void Deliver(const labrpc::Call& held);
  void Lose(const labrpc::Call& held);
  void LoseHeld();
  // The first held message that matches.
  std::optional<labrpc::Call> FindHeld(const Filter& filter) const;

  // --- Waits. `what` is a step, and follows "This step did not happen:". ---

  // Returns false after `limit`, or when the run gets too long. Then it notes `what` for Retry().
  bool TryAwait(const std::function<bool()>& happened, absl::Duration limit = absl::Seconds(30),
                std::string_view what = "");
  // The same until `servers` servers have applied `index`. One is enough to show a commit.
  bool TryAwaitApplied(int64_t index, int servers, absl::Duration limit);
  // The pause between two questions about a server's role or term. These change together with
  // messages, so the pause is longer while no message is sent.
  void AwaitNews();
  // Servers with slow timers need long for each round of a test, and so they play fewer rounds.
  bool HasTimeForRound() const;
  // Gives up after 30 s, or ends the current try of Retry().
  void Await(const std::function<bool()>& happened, std::string_view what);
  // The same for an event that needs a vote of `voters` for `candidate`. Voters with shorter timeouts
  // may always stand first. If the wait takes long, they are paused until the candidate is ahead.
  // With pre-votes, only those of the candidate travel from then on, so `voters` may be empty.
  void AwaitVotes(int candidate, const std::vector<int>& voters,
                  const std::function<bool()>& happened, std::string_view what);
  labrpc::Call AwaitHeld(const Filter& filter, std::string_view what);
  // The same for a RequestVote of `candidate`, with the help of AwaitVotes().
  labrpc::Call AwaitHeldOf(int candidate, const Filter& filter, std::string_view what);
  // Delivers a held request and waits until the reply leaves, even if the reply is held.
  labrpc::Call DeliverAndAwaitReply(const labrpc::Call& held);

  // Runs a schedule until it returns true, twelve times at most or until the run gets too long, and
  // then gives up. A retry begins without a rule, without held messages, and with an empty sent().
  //
  // A Raft that uses pre-votes in only some elections can defeat any single plan. For such a Raft, a
  // wait that fails ends only this try, and the next try begins with new servers.
  void Retry(const std::function<bool()>& schedule);
  // Notes the missing step of this try. Returns false, for the schedule to return.
  bool TryAgain(std::string_view what);
  // Ends the run, because this step did not happen. The run fails if the servers now break a rule
  // that can prevent a situation, and is skipped otherwise (directed_checkup.cc).
  [[noreturn]] void GiveUp(std::string_view what);
  // A check of a service's progress for GiveUp(). It runs with all servers up and connected.
  void SetCheckup(std::function<void()> checkup) { checkup_ = std::move(checkup); }
  // Ends a test of a stage with persistence. On every other seed, all servers lose power at once.
  // They must agree again, and the oracles compare their disks with their earlier promises.
  void MaybeRestartAll();
  // Some leaders send only heartbeats to a silent follower, as etcd does. If the schedule has failed
  // several times, this holds back some replies of the follower. They arrive one by one during later
  // waits, so the follower does not look silent. It may remove the rule.
  void KeepSignsOfLife(int leader, int follower);
  // Gives `leader` a new command. Returns nothing if the server does not lead.
  struct Taken {
    std::string command;
    int64_t index = 0;
    int64_t term = 0;
  };
  std::optional<Taken> Give(int leader);
  // TryAwait() for HasAcknowledged().
  bool TryAwaitAcknowledged(int follower, int leader, const Taken& entry, absl::Duration limit);

  // --- Situations. Each function sets its own rule, which stays until the next rule. ---

  // Waits for a leader, and for one more heartbeat. Then all logs have its no-op, if there is one.
  // This function sets no rule.
  int AwaitSettledLeader();
  // Delivers requests of `leader` to `followers`, and the replies. Delivers requests of `followers`
  // to `leader`, but no replies. Loses all other messages. `except` can overrule this.
  using Exception = std::function<std::optional<Fate>(const labrpc::Call&)>;
  void Follow(int leader, const std::vector<int>& followers, const Exception& except = {});
  // Waits until `voters` have elected `leader`, under the rule of Follow(leader, voters, except).
  // Returns the leader's term, in which every voter has answered it.
  int64_t Elect(int leader, const std::vector<int>& voters, const Exception& except = {});
  // Makes `leader` step down: it hears of a newer term from `by`, in a request or a refusal. `by`
  // does not become leader by that. Loses all other messages.
  void Depose(int leader, int by);
  // Cuts `follower` off until it is in a newer term than `leader`, which keeps the third server.
  // Returns false if that does not happen. REQUIRES: three servers.
  bool LetOvertake(int follower, int leader);
  // Lets `leader` hear of the newer term of `follower` only in refusals of `method`, and checks that
  // it adopts the term. Returns false if no such refusal comes. REQUIRES: three servers.
  bool CheckRefusalDeposes(int leader, int follower, const char* method);
  // Checks that the caller adopts the term of this refusal, which it has just received. If it may have
  // stopped waiting for the reply, that is only a warning.
  void CheckAdopts(const labrpc::Call& refusal);
  // Delivers requests for votes between the two until they are in the same term, and nothing else.
  // Returns that term.
  int64_t ShareTerms(int one, int other);
  // Disconnects the leader. The two others then stand for election in the same term, and all their
  // messages are lost. Returns the request of one for the other's vote. REQUIRES: three servers.
  labrpc::Call SplitVote();
  // Pauses `voter`, and loses all messages while the two others stand for election. Returns one
  // request for its vote from each of many terms. REQUIRES: three servers.
  std::map<int64_t, labrpc::Call> GatherRequests(int voter);
  // Loses all messages while the two others stand for election. Returns their held requests to `voter`
  // for one term after `after`, or nothing after `limit`. REQUIRES: three servers; `voter` is held back.
  std::vector<labrpc::Call> HoldRivalRequests(int voter, int64_t after, absl::Duration limit);
  // Waits until `voter` answers a RequestVote of `candidate`, under the rule of Follow. The voter
  // is in no newer term, and has not voted for itself in that term.
  struct Ballot {
    VoteRequest request;
    VoteReply reply;
  };
  Ballot AwaitBallot(int candidate, int voter);
  // Loses every message, and delivers copies of `request` again and again. Returns false if its
  // receiver does not stand for election in 5 s.
  bool StandsDespite(const labrpc::Call& request);
  // Loses every message from now on.
  void LoseAll();
  // Loses every message, and waits for the next RequestVote of `candidate`. The request shows how
  // the candidate's log ends.
  VoteRequest AwaitVoteRequest(int candidate);
  // The same, but a pre-vote shows the end of the log, too, if it has the fields `last_log_index` and
  // `last_log_term`. A server with a bad log loses every pre-vote, and never sends a RequestVote.
  // Returns nothing if neither comes. The result's term is 0 for a pre-vote.
  std::optional<VoteRequest> TryAwaitLogEnd(int server);
  // TryAwaitLogEnd(), and else AwaitVoteRequest(). REQUIRES: a correct server has a log that can win.
  VoteRequest AwaitLogEnd(int server);
  // Gives a leader entries that no other server receives. It then follows a new leader, and
  // acknowledges an entry that conflicts with them. Returns nothing if a leader lost its term
  // meanwhile. REQUIRES: three servers.
  struct Overwritten {
    int leader;
    int follower;
    int64_t end;  // the last index of the follower's log before that
    Taken entry;  // the new leader's last entry
  };
  std::optional<Overwritten> OverwriteTail();
  // Checks that the follower's log now ends with that entry. `since` has whole sentences for
  // the failure.
  void CheckOverwritten(const Overwritten& overwritten, std::string_view since);
  // A follower misses some entries, and gets them in a later term. Checks the terms that the services
  // get with them. Returns false if the leader lost its term too early. REQUIRES: three servers.
  bool CheckAppliedTerms(int entries);
  // True if `follower` has acknowledged entries of `leader` in `term` through `index` or later, and
  // the rule let the reply travel.
  bool HasAcknowledged(int follower, int leader, int64_t term, int64_t index) const;
  // True if the candidate's log ends with an entry after `index` that some leader has sent to it. It
  // may have a later no-op, or entries that it had refused and buffered.
  bool EndsWithSentEntry(int candidate, const VoteRequest& request, int64_t index) const;

  // --- Rafts with pre-votes. ---
  //
  // Such a Raft begins a term only if it can win, so it needs help to lose an election. The test
  // need not read its pre-votes, and steers them by sender and receiver, until Heal(). For all other
  // Rafts, only HoldBack() does anything. REQUIRES: three servers.

  // True once some candidate had just received a reply to an RPC of its own design. Another election
  // may still begin without pre-votes.
  bool has_pre_votes() const { return pre_votes_.expects_pre_votes(); }
  // Loses the pre-votes that do not match.
  void LimitPreVotes(const Filter& travels);
  // Keeps `server` in its term: loses its pre-votes, or pauses it if the Raft has none. Others may
  // need its pre-vote. The caller resumes it.
  void HoldBack(int server);
  // The two servers get their pre-votes at the same moment, so they stand in the same term.
  void LetStandTogether(int one, int other);
  // Lets `candidate` begin some terms while its log is still good enough. No server learns of them,
  // and `leader` then leads the third server in an older term. Returns the held requests for the
  // third server's vote, by term. AwaitBallot() delivers the last one.
  std::map<int64_t, labrpc::Call> LetStandEarly(int candidate, int leader, size_t terms = 1);

 private:
  Fate Decide(const labrpc::Call& call);
  // Runs one try of Retry().
  bool Try(const std::function<bool()>& schedule);
  void ReleasePreVote();
  bool MixesPreVotes() const;
  bool MayAbandonTry() const;
  [[noreturn]] void AbandonTry(std::string_view what);
  // True for the retry of a RequestVote whose reply the current rule has lost.
  bool IsVainRetry(const labrpc::Call& call, Fate fate);
  void GiveHeadStart(int candidate, const std::vector<int>& voters);
  // A condition that stores the first matching held message in `held`.
  std::function<bool()> IsHeld(const Filter& filter, std::optional<labrpc::Call>& held) const;
  // True if `server` has sent a request from sent()[from] on, other than a RequestVote up to `term`.
  bool HasNewRequest(size_t from, int server, int64_t term) const;
  // Checks that each follower and candidate stands for election while it gets no message.
  void CheckTimers();

  Cluster& cluster_;
  const std::string situation_;
  std::string missed_;  // the missing step of this try
  std::function<void()> checkup_;
  OwnHeartbeats own_heartbeats_{cluster_};
  Rule rule_;
  Rule pre_vote_rule_;
  std::optional<labrpc::Call>
      held_pre_vote_;  // a reply that LetStandTogether keeps from its candidate
  PreVoteWatch pre_votes_;
  const sim::Fiber* retrying_ = nullptr;       // the fiber that is within Retry()
  std::optional<labrpc::Call> early_request_;  // held by LetStandEarly()
  std::vector<labrpc::Call> sent_;
  std::vector<Fate> fates_;           // by index in sent_
  uint64_t last_of_before_ = 0;       // the last call of the previous schedule
  std::map<uint64_t, bool> waiting_;  // by call: held for the test, and not about to be lost
  int most_tries_ = 0;                // of a schedule so far
  bool needs_head_starts_ = false;    // AwaitVotes() has had to help before
  std::set<std::tuple<int, int, int64_t>> lost_ballots_;  // candidate, voter, term
  std::vector<uint64_t> signs_of_life_;                   // held replies
};

// Removes the rule, and waits until all servers have applied a new command.
void AgreeAgain(Cluster& cluster, Director& director);

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_DIRECTED_H_
