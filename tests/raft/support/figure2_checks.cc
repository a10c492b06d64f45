// Part of Raftlab, under the MIT License (see LICENSE).
//
// What a server must do depends on the term of the message:
//
//   older   Refuse a request and ignore a reply. Keep the term, the role, the vote and the timer.
//   same    Keep the vote. For a request of the leader, become a follower and reset the timer. For a
//           rival's request or refusal, keep the role and the timer.
//   newer   Adopt the term, become a follower, clear the vote, and save before speaking in that term.
//           Reset the timer for a leader or a granted vote. Stand for election if nothing follows.
//
// Ignoring the newer term in a reply that the server no longer awaits is only a warning.
//
// kTable names the test of these duties for each message and role. A server handles the rest of a
// message only after that, and so in a single role:
//
//   follower    compare logs before a vote    Raft2B.LongerLogOfOlderTerm, ShorterLogOfSameTerm
//               check prevLogIndex            Raft2B.HeartbeatBeyondTheLog
//               remove only conflicts         Raft2B.ConflictRemovesTheRest, OldAppendEntries
//               follow leaderCommit           Raft2B.CommitOnlyWhatIsChecked, CommitAfterShortBatch
//               save votes and entries        Raft2C.VoteSurvivesCrash, CrashSweepFollower
//               keep or discard the log       Raft2D.InstallKeepsWhatFollows, InstallRemovesConflict
//   candidate   count this term's votes       Raft2A.LateVote, DistinctVoters, VotesOfTwoTerms
//               save its vote, stand again    Raft2C.OwnVoteSurvivesCrash, Raft2A.LostElections
//   leader      move nextIndex, matchIndex    Raft2B.Backup, ReplyForWhatWasSent, ReplyOfEarlierTerm
//               commit in its own term        Raft2B.Figure8StepByStep
//               count a snapshot's reply      Raft2D.LateInstallReply

#include "tests/raft/support/figure2_checks.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "tests/harness/seed_variants.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"
#include "tests/raft/snapshot_lag.h"
#include "tests/raft/support/late_fibers.h"
#include "tests/raft/support/message_cases.h"

namespace tests::duties {
namespace {

using labrpc::Call;

constexpr Message kVote{.stage = "2A", .method = kRequestVote};
constexpr Message kVoteReply{.stage = "2A", .method = kRequestVote, .is_reply = true};
constexpr Message kAppend{.stage = "2A", .method = kAppendEntries};
constexpr Message kAppendReply{.stage = "2A", .method = kAppendEntries, .is_reply = true};
constexpr Message kVoteBadLog{.stage = "2B", .method = kRequestVote, .fails_log_check = true};
constexpr Message kAppendBadLog{.stage = "2B", .method = kAppendEntries, .fails_log_check = true};
constexpr Message kInstall{.stage = "2D", .method = kInstallSnapshot};
constexpr Message kInstallReply{.stage = "2D", .method = kInstallSnapshot, .is_reply = true};

// A cell is the name of a test in the message's stage, or one of these:
constexpr std::string_view kHere = "EachRole";
constexpr std::string_view kNever = "cannot happen";
constexpr std::string_view kLate = "always late: see the next row";
constexpr std::string_view kNoDuty = "the reply has no effect in this role";

struct Row {
  Message message;
  Age age;
  std::array<std::string_view, 3> tests;  // by Role
};

// clang-format off
constexpr Row kTable[] = {
    // message      its term             follower                      candidate  leader
    {kVote,         Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kVote,         Age::kSame,         {kHere,                        kHere,     kHere}},
    {kVote,         Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kVoteBadLog,   Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kVoteReply,    Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kVoteReply,    Age::kSame,         {kNoDuty,                      kHere,     kHere}},
    {kVoteReply,    Age::kSameButLate,  {kHere,                        kHere,     kHere}},
    {kVoteReply,    Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kVoteReply,    Age::kNewerButLate, {kHere,                        kHere,     kHere}},
    {kAppend,       Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kAppend,       Age::kSame,         {"VoteOutlastsHeartbeat",      kHere,     kNever}},
    {kAppend,       Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kAppendBadLog, Age::kSame,         {"RefusedEntriesKeepFollower", kHere,     kNever}},
    {kAppendBadLog, Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kAppendReply,  Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kAppendReply,  Age::kSame,         {kNoDuty,                      kNoDuty,   "LeaderStays"}},
    {kAppendReply,  Age::kSameButLate,  {kHere,                        kHere,     kHere}},
    {kAppendReply,  Age::kNewer,        {kHere,                        kLate,     kHere}},
    {kAppendReply,  Age::kNewerButLate, {kHere,                        kHere,     kHere}},
    {kInstall,      Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kInstall,      Age::kSame,         {"SnapshotsKeepFollower",      kHere,     kNever}},
    {kInstall,      Age::kNewer,        {kHere,                        kHere,     kHere}},
    {kInstallReply, Age::kOlder,        {kHere,                        kHere,     kHere}},
    {kInstallReply, Age::kSame,         {kNoDuty,                      kNoDuty,   "SnapshotInstall"}},
    {kInstallReply, Age::kSameButLate,  {kHere,                        kHere,     kHere}},
    {kInstallReply, Age::kNewer,        {kHere,                        kLate,     kHere}},
    {kInstallReply, Age::kNewerButLate, {kHere,                        kHere,     kHere}},
};
// clang-format on

constexpr int64_t kStepDownMillis = 20;
constexpr absl::Duration kReaction = raft_rules::kNewestTerm.time();

bool IsConsent(const Call& reply) {
  if (reply.method == kRequestVote) return ReadVoteReply(reply).vote_granted;
  return reply.method == kAppendEntries && ReadAppendReply(reply).success;
}

// What a server must be able to do without the message, before the message can be blamed.
enum class Premise { kWinsWithVote, kKeepsLeading };

// Delivers the message of one setup, and checks the server's reaction. The oracles check the term and
// the verdict of each reply, second votes, and leaders without a majority.
class Trial {
 public:
  Trial(Cluster& cluster, Director& director, Arranger& arranger, const MessageCase& message_case,
        const Setup& setup, bool is_premise_checked)
      : cluster_(cluster),
        director_(director),
        arranger_(arranger),
        case_(message_case),
        setup_(setup),
        is_premise_checked_(is_premise_checked) {}

  // Set if the check has found a fault that it can report only after a control.
  std::optional<Premise> open_premise() const { return open_premise_; }

  // The control: the same setup without its message.
  bool Holds(Premise premise) {
    if (premise == Premise::kWinsWithVote) return setup_.vote.has_value() && WinsWithVote();
    SleepMillis(2 * kStepDownMillis);
    return State().is_leader;
  }

  void CheckReaction() {
    const std::optional<Call> reply = Deliver();
    const bool is_newer = term_ > setup_.term;
    const bool is_of_leader = IsRequest(message_) && message_.method != kRequestVote;
    const bool must_follow = is_newer || (term_ == setup_.term && is_of_leader);
    if (!must_follow) return CheckNothingChanges(reply);
    if (!AwaitTerm()) return ReportIgnoredTerm();
    if (reply.has_value()) CheckTimerIsReset(*reply);
    if (setup_.vote.has_value()) director_.Deliver(*setup_.vote);  // it must elect nobody now
    // A granted vote would restart a timer that has stopped.
    const std::optional<Call> ballot = is_about_timer_ ? std::nullopt : AskForVote(term_);
    const Call candidacy = AwaitCandidacy();
    // A server that knows the leader of its term has no reason to vote in it.
    if (ballot.has_value() && !is_of_leader) CheckVoteWasFree(*ballot, candidacy);
  }

  // A server may put off the save until it speaks in the new term. So after a reply, the server gets an
  // old heartbeat, which it refuses without another reason to save.
  void CheckTermIsSaved() {
    std::optional<Call> spoken = Deliver();
    if (!AwaitTerm()) return;
    const Call* const heartbeat = director_.LastSent(
        [this](const Call& call) { return call.to == server_ && IsRequest(call, kAppendEntries); });
    if (IsReply(message_) && heartbeat != nullptr) spoken = Ask(Call(*heartbeat));
    if (!spoken.has_value()) return;
    cluster_.RestartAndConnect(server_);
    const int64_t restored = State().term;
    if (restored >= TermOf(*spoken)) return;
    Report(raft_rules::kSaveTerm,
           {.advice = absl::StrFormat(
                "It then replied to a request in term %d, but restarted in term %d.",
                TermOf(*spoken), restored)});
  }

 private:
  // Returns the server's reply, if the message is a request.
  std::optional<Call> Deliver() {
    sim::Log(sim::Topic::kTest, "%s", Describe());
    if (IsRequest(message_)) return Ask(message_);
    director_.Deliver(message_);
    return std::nullopt;
  }

  std::optional<Call> Ask(const Call& request) {
    cluster_.network().Repeat(request);
    const auto is_reply = [&](const Call& call) {
      return IsReply(call) && call.to == server_ && call.args == request.args;
    };
    return arranger_.AwaitSent(director_.sent().size(), is_reply, kReaction);
  }

  // Repeats the requests of the others for a vote in `term` until one is granted. Returns the last reply.
  std::optional<Call> AskForVote(int64_t term) {
    std::optional<Call> ballot;
    for (const int candidate : {setup_.rival, setup_.partner}) {
      const std::optional<Call> request = arranger_.FindVoteRequest(candidate, term);
      if (!request.has_value()) continue;
      ballot = Ask(*request);
      if (!ballot.has_value() || ReadVoteReply(*ballot).vote_granted) break;
    }
    return ballot;
  }

  bool AwaitState(const std::function<bool(const raft::GetStateReply&)>& holds) {
    for (const absl::Time end = sim::Now() + kReaction; !holds(State()); SleepMillis(10)) {
      if (sim::Now() > end) return false;
    }
    return true;
  }

  bool AwaitTerm() {
    return AwaitState([this](const raft::GetStateReply& state) { return state.term >= term_; });
  }

  void ReportIgnoredTerm() {
    const bool may_protect_leader = case_.role != Role::kCandidate || arranger_.may_be_sticky();
    if (IsRequest(message_, kRequestVote) && may_protect_leader) return;
    const sim::Explanation what = {
        .advice = absl::StrFormat("%s later it is still in term %d.",
                                  raft_rules::kNewestTerm.Shown(), State().term),
        .citation =
            "A server in any role must adopt a newer term (Figure 2, Rules for All Servers, rule "
            "2)."};
    // The pages let a server discard a reply once it has left the role or the term of the request.
    const Role caller = message_.method == kRequestVote ? Role::kCandidate : Role::kLeader;
    const bool is_prompt = absl::Nanoseconds(at_ - message_.sent_at) <= kPromptReply;
    const bool is_awaited = case_.role == caller && is_prompt;
    if (IsRequest(message_) || is_awaited) Report(raft_rules::kNewestTerm, what);
    WarnOfIgnoredTerm(cluster_, message_);
  }

  void CheckTimerIsReset(const Call& reply) {
    const bool is_vote = reply.method == kRequestVote;
    if (is_vote && !ReadVoteReply(reply).vote_granted) return;
    SleepMillis(5);
    if (State().term != term_) return;  // the timer expired just as the request arrived
    const absl::Duration passed = absl::Nanoseconds(cluster_.world().now() - at_);
    if (passed >= raft_rules::kVoteResetsTimer.time()) return;
    sim::SleepFor(raft_rules::kVoteResetsTimer.time() - passed);
    if (State().term == term_) return;
    if (reply.method == kInstallSnapshot && SendsHeartbeatsWithSnapshots()) return;
    const sim::Rule& of_leader =
        reply.method == kAppendEntries ? raft_rules::kTimerReset : raft_rules::kInstallResetsTimer;
    Report(is_vote ? raft_rules::kVoteResetsTimer : of_leader,
           {.advice = absl::StrFormat("It %s, but started an election within %s.",
                                      is_vote ? "granted the vote" : "replied to this leader",
                                      raft_rules::kVoteResetsTimer.Shown())});
  }

  // Such a leader leaves the reset of the timer to its heartbeats, which the setup has lost.
  bool SendsHeartbeatsWithSnapshots() const {
    return std::ranges::any_of(director_.sent(), [this](const Call& call) {
      return IsBetween(call, message_.from, server_) && IsRequest(call, kAppendEntries) &&
             call.sent_at >= message_.sent_at;
    });
  }

  // Returns the server's next RequestVote or pre-vote.
  Call AwaitCandidacy() {
    const size_t from = director_.sent().size();
    director_.LoseAll();
    const auto stands = [this](const Call& call) {
      if (call.from != server_ || !IsRequest(call)) return false;
      if (call.method == kRequestVote) return TermOf(call) > term_;
      return call.method != kAppendEntries && call.method != kInstallSnapshot;
    };
    const sim::Rule& rule = raft_rules::kTimerRuns;
    const std::optional<Call> request = arranger_.AwaitSent(from, stands, rule.time());
    if (request.has_value()) return *request;
    Report(rule,
           {.advice = absl::StrFormat(
                "It then received nothing for %s, but did not start an election.", rule.Shown())});
  }

  // The server's own candidacy shows its log, and so whether the log was a reason to refuse.
  void CheckVoteWasFree(const Call& ballot, const Call& candidacy) {
    const bool is_refused = !ReadVoteReply(ballot).vote_granted && TermOf(ballot) == term_;
    if (!is_refused || candidacy.method != kRequestVote) return;
    const auto log_end = [](const Call& call) {
      const VoteRequest request = ReadVoteRequest(call);
      return std::pair(request.last_log_term, request.last_log_index);
    };
    const auto is_own_vote = [this](const Call& call) {
      return call.from == server_ && IsRequest(call, kRequestVote) && TermOf(call) == term_;
    };
    if (log_end(ballot) < log_end(candidacy) || director_.LastSent(is_own_vote) != nullptr) return;
    if (arranger_.may_be_sticky()) return;
    Report(raft_rules::kNewestTerm,
           {.advice =
                absl::StrFormat("It adopted that term, but denied n%d its vote, though it had not "
                                "voted and n%d's log was up to date. A new term clears votedFor.",
                                ballot.from, ballot.from)});
  }

  void CheckNothingChanges(const std::optional<Call>& reply) {
    // The oracles report a wrong vote or success. Its effects are no second mistake.
    if (reply.has_value() && IsConsent(*reply)) return;
    const bool checks_timer = is_about_timer_ && IsRequest(message_);  // a reply cannot be repeated
    const bool checks_win = setup_.vote.has_value() && !checks_timer;
    if (checks_win) CheckStillWins();
    AskForVote(setup_.term);  // the oracles notice a second vote
    if (checks_win) return;
    if (case_.role == Role::kLeader) return CheckStillLeads();
    State();  // fails if the term has fallen
    if (IsReply(message_) || director_.StandsDespite(message_)) return;
    Report(
        raft_rules::kTimerRuns,
        {.advice = absl::StrFormat(
             "It then received only copies of this request for %s, and did not start an election.",
             raft_rules::kTimerRuns.Shown())});
  }

  bool MayBlameMessage(Premise premise) {
    if (!is_premise_checked_) open_premise_ = premise;
    return is_premise_checked_;
  }

  bool WinsWithVote() {
    director_.Deliver(*setup_.vote);
    return AwaitState([](const raft::GetStateReply& state) { return state.is_leader; });
  }

  void CheckStillLeads() {
    SleepMillis(kStepDownMillis);
    if (State().is_leader || cluster_.GetState(setup_.partner)->term > setup_.term) return;
    if (!MayBlameMessage(Premise::kKeepsLeading)) return;
    Report(raft_rules::kLeaderStays,
           {.advice = "It stepped down, but only a newer term deposes a leader."});
  }

  void CheckStillWins() {
    const size_t from = director_.sent().size();
    if (absl::Nanoseconds(cluster_.world().now() - setup_.vote->sent_at) > kPromptReply) return;
    if (WinsWithVote() || director_.StandsAfter(from, server_, setup_.term)) return;
    if (!MayBlameMessage(Premise::kWinsWithVote)) return;
    // Giving up within the term only delays the election, which no rule forbids.
    if (term_ == setup_.term) {
      return cluster_.world().Warn(
          sim::kJudge,
          "a candidate gave up after a rival's request or rejection in its own term. Only a newer "
          "term, a leader of its term or a timeout ends a candidacy (Raft paper, 5.2)");
    }
    Report(raft_rules::kOldTerm,
           {.advice = absl::StrFormat(
                "It then received the deciding vote from n%d, but did not become leader. Only a "
                "newer term, a leader of its term or a timeout ends a candidacy.",
                setup_.partner)});
  }

  raft::GetStateReply State() { return *cluster_.GetState(server_); }

  std::string Describe() const {
    constexpr std::array kRoles = {"a follower", "a candidate", "the leader"};
    const bool is_reply = IsReply(message_);
    return absl::StrFormat("n%d was %s in term %d when n%d's %s%s arrived with term %d, at %.3f s",
                           server_, kRoles.at(static_cast<size_t>(case_.role)), setup_.term,
                           is_reply ? message_.to : message_.from, is_reply ? "reply to " : "",
                           absl::StripPrefix(message_.method, "Raft."), term_, Seconds(at_));
  }

  [[noreturn]] void Report(const sim::Rule& rule, sim::Explanation explanation) {
    sim::Failure failure = sim::FailureOf(rule, Describe(), std::move(explanation));
    failure.diagnosis.marks = {
        {.node = IsRequest(message_) ? message_.to : message_.from, .call = message_.id}};
    cluster_.Fail(std::move(failure));
  }

  Cluster& cluster_;
  Director& director_;
  Arranger& arranger_;
  const MessageCase case_;
  const Setup setup_;
  const bool is_premise_checked_;
  std::optional<Premise> open_premise_;
  const int server_ = setup_.server;
  const Call& message_ = setup_.message;
  const int64_t term_ = TermOf(message_);
  const sim::Nanos at_ = cluster_.world().now();
  // Checks of the timer and checks of votes spoil each other, so the seeds take turns.
  const bool is_about_timer_ = VariantOfSeed(cluster_.world(), 2) == 0;
};

struct Cell {
  MessageCase message_case;
  void (Trial::*check)();
};

// A cell belongs to the stage of its message, but no save is checked before 2C.
std::vector<Cell> CellsOf(std::string_view stage) {
  std::vector<Cell> cells;
  for (const auto& [message, age, tests] : kTable) {
    const bool checks_save =
        IsNewer(age) && stage == std::max<std::string_view>(message.stage, "2C");
    for (const Role role : {Role::kFollower, Role::kCandidate, Role::kLeader}) {
      if (tests.at(static_cast<size_t>(role)) != kHere) continue;
      if (stage == message.stage) cells.push_back({{message, age, role}, &Trial::CheckReaction});
      if (checks_save) cells.push_back({{message, age, role}, &Trial::CheckTermIsSaved});
    }
  }
  return cells;
}

// The trial is repeated after its controls, so that a report ends with the message and its effect.
void CheckCell(Cluster& cluster, Director& director, Arranger& arranger, const Cell& cell) {
  constexpr int kControls = 3;  // a faulty server may meet the premise by chance
  const auto arrange = [&](bool is_premise_checked) -> std::optional<Trial> {
    const std::optional<Setup> setup =
        arranger.HasTime() ? arranger.Arrange(cell.message_case) : std::nullopt;
    if (!setup.has_value()) return std::nullopt;
    return std::make_optional<Trial>(cluster, director, arranger, cell.message_case, *setup,
                                     is_premise_checked);
  };
  std::optional<Trial> first = arrange(false);
  if (!first.has_value()) return;
  std::invoke(cell.check, *first);
  const std::optional<Premise> premise = first->open_premise();
  if (!premise.has_value()) return;
  for (int i = 0; i < kControls; ++i) {
    std::optional<Trial> control = arrange(false);
    if (!control.has_value() || !control->Holds(*premise)) return;
  }
  if (std::optional<Trial> second = arrange(true)) std::invoke(cell.check, *second);
}

// The fibers of elections are checked by Raft2A.VoteMeetsNewerTerm, because 2A has the most cells.
std::vector<Cause> CausesOfFibersIn(std::string_view stage) {
  if (stage == "2B") return {Cause::kDecidingVote, Cause::kCommand};
  if (stage == "2D") return {Cause::kLaggard};
  return {};
}

void CheckStage(Cluster& cluster, std::string_view stage, int64_t lag) {
  Director director(cluster, "each kind of message reaches a server in each role");
  Arranger arranger(cluster, director, lag);
  // A design may avoid any case, but not an election.
  director.Retry([&] {
    return arranger.ProbeStickiness() ||
           director.TryAgain(
               "a leader was elected, and a follower that received nothing began a newer term");
  });
  for (const Cause cause : CausesOfFibersIn(stage)) {
    CheckLateFibers(cluster, director, arranger, cause);
  }
  std::vector<Cell> cells = CellsOf(stage);
  for (size_t left = cells.size(); left > 1; --left) {
    std::swap(cells[left - 1], cells[cluster.chance().Choose(left, "duty")]);
  }
  // Few other tests let a request arrive in its sender's later term, so these cells never miss a run.
  std::stable_partition(cells.begin(), cells.end(), [](const Cell& cell) {
    return cell.message_case.age == Age::kSameButLate;
  });
  for (const Cell& cell : cells) CheckCell(cluster, director, arranger, cell);
}

}  // namespace
}  // namespace tests::duties

namespace tests {

void CheckFigure2(Cluster& cluster, std::string_view stage) {
  const int64_t lag = stage == duties::kInstall.stage ? MeasureLag(cluster) : 0;
  // A cell that cannot be arranged is left out, so servers that lack the stage's work must fail here.
  if (stage >= "2B") cluster.AwaitAgreement(cluster.NewCommand(), {.expected = 3, .retry = true});
  if (stage == "2C") cluster.CheckSomethingIsSaved();
  cluster.CheckInstallation();
  duties::CheckStage(cluster, stage, lag);
}

}  // namespace tests
