// Part of Raftlab, under the MIT License (see LICENSE).
//
// Director's situations: steps that several tests need, such as the election of a chosen server.

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "sim/sim.h"
#include "tests/oracles/rules.h"
#include "tests/raft/directed.h"

namespace tests {
namespace {

using labrpc::Call;

bool Contains(const std::vector<int>& servers, int server) {
  return std::ranges::find(servers, server) != servers.end();
}

}  // namespace

int Director::AwaitSettledLeader() {
  const int leader = cluster_.AwaitOneLeader();
  SleepMillis(250);
  return leader;
}

void Director::LoseAll() {
  SetRule([](const Call&) { return Fate::kLose; });
}

bool Director::HasNewRequest(size_t from, int server, int64_t term) const {
  return std::ranges::any_of(std::span(sent_).subspan(from), [=](const Call& call) {
    return call.from == server && IsRequest(call) &&
           (call.method != kRequestVote || ReadVoteRequest(call).term > term);
  });
}

bool Director::StandsDespite(const Call& request) {
  LoseAll();
  const int64_t term = cluster_.GetState(request.to)->term;
  const size_t from = sent_.size();
  const auto stands = [&] {
    if (HasNewRequest(from, request.to, term)) return true;
    cluster_.network().Repeat(request);
    SleepMillis(30);
    return false;
  };
  return TryAwait(stands, raft_rules::kTimerRuns.time());
}

void Director::Follow(int leader, const std::vector<int>& followers, const Exception& except) {
  SetRule([leader, followers, except](const Call& call) {
    if (except) {
      if (const std::optional<Fate> fate = except(call)) return *fate;
    }
    const bool down = call.from == leader && Contains(followers, call.to);
    // The leader must hear of newer terms, or a candidate could stay behind forever.
    const bool up = call.to == leader && Contains(followers, call.from) && IsRequest(call);
    return down || up ? Fate::kDeliver : Fate::kLose;
  });
}

int64_t Director::Elect(int leader, const std::vector<int>& voters, const Exception& except) {
  const std::string what =
      absl::StrFormat("n%d, which can reach only n%s, won their votes and kept its term", leader,
                      absl::StrJoin(voters, ", n"));
  sim::Log(sim::Topic::kTest, "goal: n%d is elected by n%s", leader, absl::StrJoin(voters, ", n"));
  Follow(leader, voters, except);
  const size_t from = sent_.size();
  int64_t term = 0;
  const auto leads = [&] {
    const auto state = cluster_.GetState(leader);
    term = state.has_value() ? state->term : 0;
    return state.has_value() && state->is_leader;
  };
  // A voter that answered an AppendEntries of the term is in it, and waits for the next one.
  const auto follows = [&](int voter) {
    for (size_t i = from; i < sent_.size(); ++i) {
      const Call& call = sent_[i];
      if (call.from == leader && call.to == voter && IsReply(call, kAppendEntries) &&
          ReadAppendRequest(call).term == term && ReadAppendReply(call).term == term) {
        return true;
      }
    }
    return false;
  };
  const auto is_elected = [&] {
    if (leads() && std::ranges::all_of(voters, follows)) return true;
    AwaitNews();
    return false;
  };
  AwaitVotes(leader, voters, is_elected, what);
  return term;
}

void Director::Depose(int leader, int by) {
  sim::Log(sim::Topic::kTest, "goal: n%d deposes n%d", by, leader);
  int64_t term = 0;  // the newest term in which `by` was a candidate
  if (early_request_.has_value() && early_request_->from == by) {
    term = ReadVoteRequest(*early_request_).term;
  }
  // A leader of an earlier term would refuse pre-votes forever, so `by` refuses its entries.
  const auto state = has_pre_votes() ? cluster_.GetState(by) : std::nullopt;
  const int64_t known = state.has_value() ? state->term : 0;
  SetRule([leader, by, term, known](const Call& call) mutable {
    if (call.from != leader && call.to == by && call.method == kAppendEntries) {
      return ReadAppendRequest(call).term < known ? Fate::kDeliver : Fate::kLose;
    }
    if (IsRequest(call, kRequestVote) && call.from == by) {
      term = std::max(term, ReadVoteRequest(call).term);
    }
    // A leader may ignore a RequestVote, but not the refusal of its own entries or snapshot.
    if (IsBetween(call, leader, by) && call.method == kAppendEntries) {
      return ReadAppendRequest(call).term < term ? Fate::kDeliver : Fate::kLose;
    }
    if (IsBetween(call, leader, by) && call.method == kInstallSnapshot) {
      return ReadInstallRequest(call).term < term ? Fate::kDeliver : Fate::kLose;
    }
    return call.from == by && call.to == leader && IsRequest(call) ? Fate::kDeliver : Fate::kLose;
  });
  AwaitVotes(
      by, {},
      [&] {
        const auto state = cluster_.GetState(leader);
        if (state.has_value() && !state->is_leader) return true;
        AwaitNews();
        return false;
      },
      absl::StrFormat(
          "n%d, disconnected from its leader n%d, requested that leader's vote in a newer term", by,
          leader));
}

bool Director::LetOvertake(int follower, int leader) {
  LetStandEarly(follower, leader);
  Follow(leader, {3 - leader - follower});
  const auto is_ahead = [&] {
    SleepMillis(9);
    return cluster_.GetState(follower)->term > cluster_.GetState(leader)->term;
  };
  return TryAwait(is_ahead, absl::Seconds(5),
                  "a follower that received nothing began a newer term");
}

bool Director::CheckRefusalDeposes(int leader, int follower, const char* method) {
  const auto state = cluster_.GetState(leader);
  if (!state.has_value() || !state->is_leader) return TryAgain("the leader kept its term");
  const size_t from = sent_.size();
  Follow(leader, {3 - leader - follower}, [=](const Call& call) -> std::optional<Fate> {
    if (IsBetween(call, leader, follower) && call.method == method) return Fate::kDeliver;
    return std::nullopt;
  });
  std::optional<Call> refusal;
  const auto is_refused = [&, next = from]() mutable {
    for (; next < sent_.size(); ++next) {
      const Call& call = sent_[next];
      if (!IsBetween(call, leader, follower) || !IsReply(call, method)) continue;
      if (fates_[next] == Fate::kDeliver && ReadReplyTerm(call) > state->term) refusal = call;
    }
    return refusal.has_value();
  };
  if (!TryAwait(is_refused, absl::Seconds(3)))
    return TryAgain("a follower in a newer term rejected a request from the old leader");
  CheckAdopts(*refusal);
  return true;
}

void WarnOfIgnoredTerm(Cluster& cluster, const Call& reply) {
  cluster.world().Warn(
      sim::kJudge,
      absl::StrFormat(
          "a server ignored the newer term in a late reply to %s. That is safe, but Figure 2 "
          "adopts a newer term from every reply (Rules for All Servers, rule 2)",
          absl::StripPrefix(reply.method, "Raft.")));
}

void Director::CheckAdopts(const Call& refusal) {
  const bool is_prompt =
      absl::Nanoseconds(cluster_.world().now() - refusal.sent_at) <= kPromptReply;
  const int64_t told = ReadReplyTerm(refusal);
  const double told_at = Seconds(cluster_.world().now());
  sim::SleepFor(raft_rules::kNewestTerm.time());
  const int64_t term = cluster_.GetState(refusal.from)->term;
  if (term >= told) return;
  if (!is_prompt) return WarnOfIgnoredTerm(cluster_, refusal);
  sim::Failure failure = sim::FailureOf(
      raft_rules::kNewestTerm,
      absl::StrFormat(
          "n%d learned of term %d at %.3f s, when n%d rejected its %s, but is still in term %d",
          refusal.from, told, told_at, refusal.to, absl::StripPrefix(refusal.method, "Raft."),
          term),
      {.citation =
           "Adopt a newer term from replies, too (Figure 2, Rules for All Servers, rule 2)."});
  failure.diagnosis.marks = {{refusal.from, sim::EventMark::On::kReply, refusal.id}};
  cluster_.Fail(std::move(failure));
}

int64_t Director::ShareTerms(int one, int other) {
  int64_t term = 0;
  SetRule([one, other](const Call& call) {
    const bool tells = (IsBetween(call, one, other) || IsBetween(call, other, one)) &&
                       IsRequest(call, kRequestVote);
    return tells ? Fate::kDeliver : Fate::kLose;
  });
  Await(
      [&] {
        const auto state = cluster_.GetState(one);
        const auto other_state = cluster_.GetState(other);
        if (state.has_value() && other_state.has_value() && state->term == other_state->term) {
          term = state->term;
          return true;
        }
        SleepMillis(9);
        return false;
      },
      absl::StrFormat("n%d and n%d, which see each other's terms, reached the same term", one,
                      other));
  return term;
}

Call Director::SplitVote() {
  const auto last_request = [&](int from, int to) {
    return LastSent([=](const Call& call) {
      return IsBetween(call, from, to) && IsRequest(call, kRequestVote);
    });
  };
  const Call* request = nullptr;
  Retry([&] {
    cluster_.HealAll();
    const int leader = cluster_.AwaitOneLeader();
    const int one = cluster_.After(leader);
    const int other = cluster_.After(leader, 2);
    cluster_.Disconnect(leader);
    Forget();
    LetStandTogether(one, other);
    LoseAll();
    const auto is_split = [&] {
      request = last_request(one, other);
      const Call* rival = last_request(other, one);
      return request != nullptr && rival != nullptr &&
             ReadVoteRequest(*request).term == ReadVoteRequest(*rival).term;
    };
    return TryAwait(is_split, absl::Seconds(5),
                    "two isolated servers became candidates in the same term");
  });
  return *request;
}

std::map<int64_t, Call> Director::GatherRequests(int voter) {
  constexpr size_t kTerms = 90;
  std::map<int64_t, Call> requests;
  cluster_.Pause(voter);
  SetRule([&requests, voter](const Call& call) {
    if (call.to == voter && IsRequest(call, kRequestVote)) {
      requests.emplace(ReadVoteRequest(call).term, call);
    }
    return Fate::kLose;
  });
  while (requests.size() < kTerms && HasTimeForRound()) SleepMillis(500);
  LoseAll();
  return requests;
}

std::vector<Call> Director::HoldRivalRequests(int voter, int64_t after, absl::Duration limit) {
  LetStandTogether(cluster_.After(voter), cluster_.After(voter, 2));
  std::map<int64_t, Call> first_of_term;
  std::vector<Call> both;
  SetRule([&](const Call& call) {
    if (call.to != voter || !IsRequest(call, kRequestVote) || !both.empty()) return Fate::kLose;
    if (ReadVoteRequest(call).term <= after) return Fate::kLose;
    const Call& first = first_of_term.emplace(ReadVoteRequest(call).term, call).first->second;
    if (first.from != call.from) both = {call, first};
    return Fate::kHold;
  });
  TryAwait([&] { return !both.empty(); }, limit);
  LoseAll();
  return both;
}

Director::Ballot Director::AwaitBallot(int candidate, int voter) {
  sim::Log(sim::Topic::kTest, "goal: n%d asks n%d for its vote", candidate, voter);
  Follow(candidate, {voter});
  const size_t from = sent_.size();
  if (early_request_.has_value()) {
    LimitPreVotes([](const Call&) { return false; });
    Await([&] { return HasCalled(voter, from); },
          absl::StrFormat("n%d timed out without a leader", voter));
    Deliver(*std::exchange(early_request_, std::nullopt));
    pre_vote_rule_ = {};
  }
  size_t next = from;
  std::optional<Ballot> ballot;
  const auto has_answered = [&] {
    for (; next < sent_.size() && !ballot.has_value(); ++next) {
      const Call& call = sent_[next];
      if (call.from != candidate || call.to != voter || !IsReply(call, kRequestVote)) continue;
      const VoteRequest request = ReadVoteRequest(call);
      VoteReply reply = ReadVoteReply(call);
      size_t known = next;
      // A reply may carry the term from before the request. Another test is about that mistake.
      if (!reply.vote_granted && reply.term < request.term) {
        const auto state = cluster_.GetState(voter);
        if (state.has_value()) reply.term = state->term;
        known = sent_.size();
      }
      // A voter refuses regardless of the logs if its term is newer or it voted for itself.
      const bool voted_for_itself = std::any_of(
          sent_.begin(), sent_.begin() + static_cast<ptrdiff_t>(known), [&](const Call& other) {
            return other.from == voter && IsRequest(other, kRequestVote) &&
                   ReadVoteRequest(other).term >= request.term;
          });
      if (reply.vote_granted || (reply.term == request.term && !voted_for_itself)) {
        ballot = Ballot{request, reply};
      }
    }
    return ballot.has_value();
  };
  AwaitVotes(
      candidate, {voter}, has_answered,
      absl::StrFormat("n%d asked n%d for its vote in a term in which that vote was still unused",
                      candidate, voter));
  return *ballot;
}

bool Director::CheckAppliedTerms(int entries) {
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
  const int leader = cluster_.AwaitOneLeader();
  const int third = cluster_.After(leader);
  Follow(leader, {third});
  std::optional<Taken> last;
  for (int i = 0; i < entries; ++i) last = Give(leader);
  if (!last.has_value()) return false;
  if (!TryAwait([&] { return cluster_.CountApplied(last->index) == 2; }, absl::Seconds(5))) {
    return TryAgain("a majority applied its leader's entries");
  }
  Depose(leader, third);
  Heal();
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
  cluster_.CheckAppliedTerms(last->index, last->term);
  return true;
}

bool Director::HasAcknowledged(int follower, int leader, int64_t term, int64_t index) const {
  for (size_t i = sent_.size(); i > 0; --i) {
    const Call& call = sent_[i - 1];
    if (call.from != leader || call.to != follower || !IsReply(call, kAppendEntries)) continue;
    if (fates_[i - 1] != Fate::kDeliver || !ReadAppendReply(call).success) continue;
    const AppendRequest request = ReadAppendRequest(call);
    if (request.term == term && request.last_index() >= index) return true;
  }
  return false;
}

// ---- Rafts with pre-votes. ----

void Director::LimitPreVotes(const Filter& travels) {
  if (!has_pre_votes()) return;
  pre_vote_rule_ = [travels](const Call& call) {
    return travels(call) ? Fate::kDeliver : Fate::kLose;
  };
}

void Director::HoldBack(int server) {
  if (!has_pre_votes()) return cluster_.Pause(server);
  LimitPreVotes([server](const Call& call) { return call.from != server; });
}

void Director::LetStandTogether(int one, int other) {
  if (!has_pre_votes()) return;
  pre_vote_rule_ = [=, this](const Call& call) {
    if (!IsBetween(call, one, other) && !IsBetween(call, other, one)) return Fate::kLose;
    if (IsRequest(call)) return Fate::kDeliver;
    if (!held_pre_vote_.has_value() || held_pre_vote_->from == call.from) {
      held_pre_vote_ = call;
      return Fate::kHold;
    }
    ReleasePreVote();
    return Fate::kDeliver;
  };
}

void Director::ReleasePreVote() {
  sim::World& world = cluster_.world();
  world.At(world.now(), [this, id = held_pre_vote_->id] { cluster_.network().Release(id); });
  held_pre_vote_.reset();
}

std::map<int64_t, Call> Director::LetStandEarly(int candidate, int leader, size_t terms) {
  constexpr size_t kTermsForElection = 3;  // a leader that has stepped down needs a term in between
  if (!has_pre_votes()) return {};
  const int voter = 3 - candidate - leader;
  if (cluster_.Leads(candidate)) Depose(candidate, leader);
  std::map<int64_t, Call> requests;
  LimitPreVotes([=](const Call& call) { return call.from == candidate; });
  SetRule([&](const Call& call) {
    if (!IsBetween(call, candidate, voter) || !IsRequest(call, kRequestVote)) return Fate::kLose;
    return requests.emplace(ReadVoteRequest(call).term, call).second ? Fate::kHold : Fate::kLose;
  });
  const std::string what =
      absl::StrFormat("n%d received pre-votes and started an election", candidate);
  for (size_t term = 1; term <= terms; ++term) Await([&] { return requests.size() >= term; }, what);
  if (!cluster_.Leads(leader))
    Await([&] { return requests.size() >= terms + kTermsForElection; }, what);
  early_request_ = requests.rbegin()->second;
  LimitPreVotes([=](const Call& call) { return IsBetween(call, leader, voter); });
  Elect(leader, {voter});
  return requests;
}

}  // namespace tests
