// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/message_cases.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "labgob/labgob.h"
#include "tests/oracles/rules.h"
#include "tests/raft/snapshot_lag.h"

namespace tests::duties {
namespace {

using labrpc::Call;

// No step waits beyond this time, which leaves the checks their full limits.
constexpr absl::Duration kLastStep = absl::Seconds(80);
// Shorter than any election timeout that page 2A allows.
constexpr absl::Duration kBetweenCopies = absl::Milliseconds(100);
constexpr int64_t kEntriesForSnapshot = 12;

bool HasAge(int64_t term, int64_t receivers_term, Age age) {
  if (age == Age::kOlder) return term < receivers_term;
  return IsNewer(age) ? term > receivers_term : term == receivers_term;
}

Director::Filter Requests(std::string_view method, int from, int to) {
  return [=](const Call& call) {
    return IsBetween(call, from, to) && IsRequest(call) && call.method == method;
  };
}

std::optional<Call> CopyOf(const Call* call) {
  return call == nullptr ? std::nullopt : std::optional(*call);
}

}  // namespace

int64_t TermOf(const Call& call) {
  return IsReply(call) ? ReadReplyTerm(call) : labgob::Decode<TermOnly>(call.args)->term;
}

std::optional<Setup> Arranger::Arrange(const MessageCase& message_case) {
  std::optional<Call> message;
  if (message_case.age != Age::kSame && message_case.age != Age::kNewer) {
    message = message_case.message.is_reply ? DelayReply(message_case) : DelayRequest(message_case);
  } else if (message_case.message.is_reply) {
    message = GetPromptRefusal(message_case);
  } else if (message_case.message.method == kRequestVote) {
    message = GetRequestOfCandidate(message_case);
  } else {
    message = GetRequestOfLeader(message_case);
  }
  if (!message.has_value()) return std::nullopt;

  const bool leads = message_case.role == Role::kLeader;
  director_.LimitPreVotes([](const Call&) { return false; });
  if (leads && !IsNewer(message_case.age)) {
    Link(server_, partner_);
  } else {
    director_.LoseAll();
  }
  const raft::GetStateReply state = *cluster_.GetState(server_);
  if (state.is_leader != leads) return std::nullopt;
  if (!HasAge(TermOf(*message), state.term, message_case.age)) return std::nullopt;
  return Setup{.server = server_,
               .partner = partner_,
               .rival = rival_,
               .term = state.term,
               .message = *message,
               .vote = vote_};
}

bool Arranger::ProbeStickiness() {
  if (!ElectFirst(server_, partner_, rival_)) return false;
  if (director_.has_pre_votes()) return true;  // no candidate can stand against a working leader
  SleepMillis(250);  // the rival's log is complete after one more heartbeat
  Link(server_, partner_, kRequestVote);
  if (!AwaitNext(Requests(kRequestVote, rival_, server_))) return false;
  // A follower may be sticky for less than a heartbeat interval, so ask it just after a heartbeat.
  const auto has_heard = [this](const Call& call) {
    return IsBetween(call, server_, partner_) && IsReply(call, kAppendEntries);
  };
  SleepMillis(5);
  if (!AwaitNext(has_heard)) return false;
  may_be_sticky_ = std::ranges::any_of(std::array{partner_, server_}, [this](int voter) {
    const std::optional<Call> request = director_.FindHeld(Requests(kRequestVote, rival_, voter));
    const std::optional<Call> reply = request.has_value() ? HoldReply(*request) : std::nullopt;
    if (!reply.has_value()) return true;
    // A leader that adopts the term has stepped down, and has no leader left to protect.
    if (voter == server_) return TermOf(*reply) < TermOf(*request);
    return !ReadVoteReply(*reply).vote_granted;
  });
  return true;
}

// ---- The schedules. ----

// A request of the first leader is delayed until the server has its role in a later term.
std::optional<Call> Arranger::DelayRequest(const MessageCase& message_case) {
  const auto& [message, age, role] = message_case;
  std::optional<Call> request = HoldFirstRequest(message.method, partner_, rival_, server_);
  if (!request.has_value()) return std::nullopt;
  // The server needs the whole log to be elected.
  if (message.method == kInstallSnapshot) {
    director_.Heal();
    const auto has_all = [this] { return cluster_.HasApplied(server_, cluster_.last_committed()); };
    if (!Await(has_all, LimitOfStep())) return std::nullopt;
  }
  // The rival's requests will show whether the server keeps its vote.
  if (!director_.has_pre_votes() && !LetRivalAdvance(1)) return std::nullopt;
  if (role == Role::kFollower && !TakeRole(Role::kLeader)) return std::nullopt;
  return TakeRole(role) ? request : std::nullopt;
}

// The server is the first leader, and gets the rival's reply only after the partner has taken over.
std::optional<Call> Arranger::DelayReply(const MessageCase& message_case) {
  const auto& [message, age, role] = message_case;
  // A rival that needs a snapshot gets no pre-votes, so it stays in its term.
  const bool rival_is_stuck = message.method == kInstallSnapshot && director_.has_pre_votes();
  if (rival_is_stuck && age != Age::kOlder) return std::nullopt;
  const std::optional<Call> request = HoldFirstRequest(message.method, server_, partner_, rival_);
  if (!request.has_value()) return std::nullopt;
  if (age == Age::kNewerButLate && !LetRivalAdvance(4)) return std::nullopt;
  const int64_t elections = role == Role::kFollower ? 1 : 2;  // until the server has its role
  if (age == Age::kSameButLate && !LetRivalAdvance(elections)) return std::nullopt;
  std::optional<Call> reply = HoldReply(*request);
  if (!TakeRole(Role::kFollower)) return std::nullopt;
  return role == Role::kFollower || TakeRole(role) ? reply : std::nullopt;
}

// The rival's requests are lost at first, and one of them arrives when the server has its role.
std::optional<Call> Arranger::GetRequestOfCandidate(const MessageCase& message_case) {
  const auto& [message, age, role] = message_case;
  int& first = role == Role::kFollower ? server_ : partner_;
  int& second = role == Role::kFollower ? partner_ : server_;
  if (!ElectFirst(first, second, rival_)) return std::nullopt;
  if (message.fails_log_check && !Commit(first, second, 1)) return std::nullopt;
  const int64_t ahead = age == Age::kNewer ? 1 : 0;
  if (!LetRivalAdvance(1 + ahead) || !TakeRole(role)) return std::nullopt;
  const bool may_get_vote = age == Age::kNewer && !message.fails_log_check;
  const bool may_reset_timer = role != Role::kLeader && may_get_vote;
  if (may_reset_timer && !RunDownTimer()) return std::nullopt;
  return FindVoteRequest(rival_, TermOfServer(server_) + ahead);
}

// The server stays in the first term, while the two others elect each other.
std::optional<Call> Arranger::GetRequestOfLeader(const MessageCase& message_case) {
  const auto& [message, age, role] = message_case;
  // Nobody gives the server a pre-vote while the two others have a leader.
  if (role == Role::kCandidate && director_.has_pre_votes()) return std::nullopt;
  if (role == Role::kLeader) {
    if (!ElectFirst(server_, partner_, rival_)) return std::nullopt;
  } else {
    if (!ElectFirst(rival_, partner_, server_)) return std::nullopt;
    heartbeat_ = CopyOf(director_.LastSent(Requests(kAppendEntries, rival_, server_)));
  }
  if (age == Age::kNewer) {
    std::swap(rival_, partner_);
    if (!Elect(rival_, partner_)) return std::nullopt;
  }
  if (message.fails_log_check && !Commit(rival_, partner_, 1)) return std::nullopt;
  if (!Elect(partner_, rival_)) return std::nullopt;
  std::optional<Call> request = HoldRequest(message.method, partner_, server_);
  if (!request.has_value()) return std::nullopt;
  if (role == Role::kLeader) return request;
  cluster_.network().Repeat(*std::exchange(heartbeat_, std::nullopt));
  if (role == Role::kCandidate && !AwaitNext(Requests(kRequestVote, server_, partner_))) {
    return std::nullopt;
  }
  return RunDownTimer() ? request : std::nullopt;
}

// The rival refuses a request at once. The server's role may still change before the refusal arrives.
std::optional<Call> Arranger::GetPromptRefusal(const MessageCase& message_case) {
  const auto& [message, age, role] = message_case;
  if (!ElectFirst(partner_, server_, rival_)) return std::nullopt;
  if (!(age == Age::kSame ? LetRivalAdvance(1) : LetRivalGetFarAhead())) return std::nullopt;
  const bool is_vote = message.method == kRequestVote;
  if (!TakeRole(is_vote ? Role::kCandidate : Role::kLeader)) return std::nullopt;
  std::optional<Call> request =
      is_vote ? CopyOf(director_.LastSent(Requests(kRequestVote, server_, rival_)))
              : HoldRequest(message.method, server_, rival_);
  // A leader with CheckQuorum does not survive this step, so only some runs take it.
  const bool may_draw_level = message.method == kInstallSnapshot && !director_.has_pre_votes();
  if (request.has_value() && may_draw_level && cluster_.chance().Choose(2, "draw-level") == 0) {
    request = LetPartnerDrawLevel();
  }
  if (!request.has_value()) return std::nullopt;
  std::optional<Call> refusal = HoldReply(*request);
  if (role == Role::kLeader && is_vote) {
    Link(server_, partner_);
    director_.Deliver(*std::exchange(vote_, std::nullopt));
  }
  if (role == Role::kFollower) {
    const std::optional<Call> deposing = FindVoteRequest(rival_, TermOf(*request) + 1);
    if (!deposing.has_value()) return std::nullopt;
    cluster_.network().Repeat(*deposing);
  }
  return refusal;
}

// ---- Their steps. ----

bool Arranger::ElectFirst(int& leader, int& second, int& third, bool holds_request) {
  vote_.reset();
  heartbeat_.reset();
  director_.Heal();
  cluster_.HealAll();
  cluster_.StartOver();
  director_.Forget();
  const absl::Time booted = sim::Now();
  director_.SetRule([holds_request](const Call& call) {
    const bool asks_third = IsRequest(call, kRequestVote) && call.to == (call.from + 2) % 3;
    return holds_request && asks_third ? Fate::kHold : Fate::kDeliver;
  });
  const std::optional<Call> answer =
      AwaitNext([](const Call& call) { return IsReply(call, kAppendEntries); });
  if (!answer.has_value()) return false;
  shortest_timeout_ = std::min(shortest_timeout_, sim::Now() - booted);
  leader = answer->from;
  second = cluster_.After(leader);
  third = cluster_.After(leader, 2);
  SleepMillis(20);  // a no-op reaches all logs
  return director_.LastSent(Requests(kAppendEntries, leader, third)) != nullptr;
}

std::optional<Call> Arranger::Stand(int candidate, int voter) {
  const auto is_vote = [=](const Call& call) {
    return IsBetween(call, candidate, voter) && IsReply(call, kRequestVote) &&
           ReadVoteReply(call).vote_granted;
  };
  director_.SetRule([=, stood_in = int64_t{0}](const Call& call) mutable {
    if (call.from == candidate && call.method == kRequestVote) {
      stood_in = std::max(stood_in, ReadVoteRequest(call).term);
      return call.to != voter || is_vote(call) ? Fate::kHold : Fate::kDeliver;
    }
    if (!IsBetween(call, voter, candidate)) return Fate::kLose;
    // The candidate must keep up with the voter's term. A voter that still leads may ignore a
    // RequestVote, but not the refusal of its own request.
    if (call.method == kRequestVote) return IsRequest(call) ? Fate::kDeliver : Fate::kLose;
    return IsReply(call) || TermOf(call) < stood_in ? Fate::kDeliver : Fate::kLose;
  });
  const size_t from = director_.sent().size();
  for (const int server : {voter, candidate}) {
    if (cluster_.paused(server)) cluster_.Resume(server);
  }
  // The third server helps with its pre-vote, unless its reply would reveal a newer term.
  const bool third_helps = TermOfServer(3 - candidate - voter) <= TermOfServer(candidate);
  director_.LimitPreVotes([=](const Call& call) {
    return call.from == candidate && (call.to == voter || third_helps);
  });
  return AwaitSent(from, is_vote, LimitOfStep());
}

bool Arranger::Elect(int leader, int voter) {
  const std::optional<Call> vote = Stand(leader, voter);
  if (!vote.has_value()) return false;
  Link(leader, voter);
  cluster_.network().Release(vote->id);
  const auto follows = [=](const Call& call) {
    return IsBetween(call, leader, voter) && IsReply(call, kAppendEntries) &&
           ReadAppendReply(call).success;
  };
  return AwaitNext(follows).has_value();
}

bool Arranger::TakeRole(Role role) {
  if (role == Role::kFollower) return Elect(partner_, server_);
  if (role == Role::kLeader) return Elect(server_, partner_);
  vote_ = Stand(server_, partner_);
  return vote_.has_value();
}

bool Arranger::LetRivalAdvance(int64_t terms) {
  const int64_t goal = TermOfServer(server_) + terms;
  director_.LoseAll();
  director_.HoldBack(server_);
  director_.HoldBack(partner_);
  director_.LimitPreVotes([rival = rival_](const Call& call) { return call.from == rival; });
  return AwaitCandidacy(rival_, goal);
}

bool Arranger::LetRivalGetFarAhead() {
  if (!director_.has_pre_votes()) return LetRivalAdvance(3);
  // The server needs its partner's pre-vote. A leader gives none, and need not step down by itself.
  if (!LetRivalAdvance(1)) return false;
  Link(partner_, rival_);
  if (!Await([this] { return !cluster_.Leads(partner_); }, LimitOfStep())) return false;
  const int64_t lead_of_partner = TermOfServer(partner_) - TermOfServer(server_);
  return LetRivalAdvance(lead_of_partner + 3);
}

bool Arranger::AwaitCandidacy(int candidate, int64_t term) {
  while (LimitOfStep() > absl::ZeroDuration()) {
    const std::optional<Call> request = AwaitNext(Requests(kRequestVote, candidate, server_));
    if (!request.has_value()) return false;
    if (TermOf(*request) >= term) return true;
  }
  return false;
}

bool Arranger::Commit(int leader, int follower, int64_t entries) {
  Link(leader, follower);
  std::optional<Director::Taken> last;
  for (int64_t i = 0; i < entries; ++i) last = director_.Give(leader);
  if (!last.has_value()) return false;
  return Await([&] { return cluster_.HasApplied(leader, last->index); }, LimitOfStep());
}

std::optional<Call> Arranger::HoldRequest(std::string_view method, int leader, int to) {
  const int follower = 3 - leader - to;
  if (method == kInstallSnapshot && !Commit(leader, follower, kEntriesForSnapshot + lag_)) {
    return std::nullopt;
  }
  const size_t from = director_.sent().size();
  Link(leader, follower, method);
  // A leader repeats a snapshot within 1 s. Some leaders send none before the follower has replied in
  // their term. The follower is then in that term, so these cases cannot happen to them.
  return AwaitSent(from, Requests(method, leader, to), absl::Milliseconds(1300));
}

std::optional<Call> Arranger::HoldFirstRequest(std::string_view method, int& leader, int& second,
                                               int& to) {
  const bool is_vote = method == kRequestVote;
  if (!ElectFirst(leader, second, to, /*holds_request=*/is_vote)) return std::nullopt;
  if (is_vote) return director_.FindHeld(Requests(method, leader, to));
  if (method == kAppendEntries) return HoldRequest(method, leader, to);
  const size_t from = director_.sent().size();
  HoldSnapshots(director_, leader, to);
  for (int64_t i = 0; i < kEntriesForSnapshot + lag_; ++i) director_.Give(leader);
  return AwaitSent(from, Requests(method, leader, to), LimitOfStep());
}

std::optional<Call> Arranger::LetPartnerDrawLevel() {
  const int64_t goal = TermOfServer(rival_) + 1;  // the rival's timer expires during its pause
  cluster_.Pause(rival_);
  director_.LoseAll();
  const bool is_level = AwaitCandidacy(partner_, goal);
  cluster_.Resume(rival_);
  director_.SetRule([](const Call&) { return Fate::kHold; });
  return is_level ? AwaitNext(Requests(kInstallSnapshot, server_, rival_)) : std::nullopt;
}

std::optional<Call> Arranger::HoldReply(const Call& request) {
  const auto is_reply = [id = request.id](const Call& call) { return call.id == id; };
  director_.SetRule([=](const Call& call) { return is_reply(call) ? Fate::kHold : Fate::kLose; });
  cluster_.network().Release(request.id);
  return AwaitNext(is_reply);
}

bool Arranger::RunDownTimer() {
  constexpr absl::Duration kMargin = absl::Milliseconds(20);
  const absl::Time began = sim::Now();
  director_.LoseAll();
  const int64_t term = TermOfServer(server_);
  const size_t from = director_.sent().size();
  const auto stands = [&] { return director_.StandsAfter(from, server_, term); };
  if (!Await(stands, std::min(shortest_timeout_ - kMargin, LimitOfStep()))) return true;
  shortest_timeout_ = sim::Now() - began;
  return false;
}

// ---- Messages and waits. ----

void Arranger::Link(int leader, int follower, std::string_view held) {
  director_.SetRule([=](const Call& call) {
    if (IsBetween(call, leader, follower)) return Fate::kDeliver;
    return IsRequest(call) && call.method == held ? Fate::kHold : Fate::kLose;
  });
}

std::optional<Call> Arranger::FindVoteRequest(int candidate, int64_t term) const {
  const Director::Filter asks = Requests(kRequestVote, candidate, server_);
  return CopyOf(
      director_.LastSent([&](const Call& call) { return asks(call) && TermOf(call) == term; }));
}

std::optional<Call> Arranger::AwaitSent(size_t from, const Director::Filter& filter,
                                        absl::Duration limit) {
  const std::vector<Call>& sent = director_.sent();
  const auto is_sent = [&] {
    while (from < sent.size() && !filter(sent[from])) ++from;
    return from < sent.size();
  };
  return Await(is_sent, limit) ? std::optional(sent[from]) : std::nullopt;
}

std::optional<Call> Arranger::AwaitNext(const Director::Filter& filter) {
  return AwaitSent(director_.sent().size(), filter, LimitOfStep());
}

bool Arranger::Await(const std::function<bool()>& happened, absl::Duration limit) {
  for (const absl::Time end = sim::Now() + limit; !happened(); SleepMillis(5)) {
    if (sim::Now() >= end) return false;
    if (!heartbeat_.has_value() || sim::Now() < heartbeat_due_) continue;
    cluster_.network().Repeat(*heartbeat_);
    heartbeat_due_ = sim::Now() + kBetweenCopies;
  }
  return true;
}

absl::Duration Arranger::LimitOfStep() const {
  const absl::Duration left = kLastStep - absl::Nanoseconds(cluster_.world().now());
  return std::min(raft_rules::kElection.time(), left);
}

bool Arranger::HasTime() const { return LimitOfStep() == raft_rules::kElection.time(); }

}  // namespace tests::duties
