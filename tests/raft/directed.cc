// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/directed.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "sim/sim.h"

namespace tests {
namespace {

using labrpc::Call;

// Longer than any message travels on a good network, and longer than a fiber stands still.
constexpr absl::Duration kArrival = absl::Milliseconds(5);
// The sender of a lost message learns of the loss after this time.
constexpr sim::Nanos kLossNanos = 50'000'000;
// A server that has its pre-votes asks for votes within this time.
constexpr sim::Nanos kPreVoteToVoteNanos = 100'000'000;
// Every wait ends by this time, so that the run ends before the world's limit.
constexpr sim::Nanos kLatest = 90'000'000'000;
constexpr int kLooksToSignOfLife = 120;  // a wait looks once a millisecond

// True for an RPC that a Raft defines itself, such as a pre-vote before stage 2E.
bool IsOwnRpcOfRaft(std::string_view method, bool is_steady) {
  if (is_steady && (method == kPreVote || method == kRequestVoteNow || method == kTimeoutNow)) {
    return false;
  }
  return method.starts_with("Raft.") && method != kRequestVote && method != kAppendEntries &&
         method != kInstallSnapshot;
}

bool Contains(const std::vector<int>& servers, int server) {
  return std::ranges::find(servers, server) != servers.end();
}

}  // namespace

// ---- Rules. ----

Director::Director(Cluster& cluster) : cluster_(cluster) {
  cluster_.network().SetLongDelays(false);
  cluster_.network().Hold([this](const Call& call) {
    // Replies to calls of an earlier schedule do not count in this one.
    const bool is_old = call.id <= last_of_before_;
    const Fate fate = is_old ? Fate::kLose : Decide(call);
    if (!is_old) {
      sent_.push_back(call);
      fates_.push_back(fate);
    }
    waiting_[call.id] = fate == Fate::kHold;
    if (fate == Fate::kLose) {
      sim::World& world = cluster_.world();
      world.At(world.now() + kLossNanos, [this, id = call.id] { cluster_.network().Lose(id); });
    }
    return fate != Fate::kDeliver;
  });
}

Fate Director::Decide(const Call& call) {
  if (call.from == call.to) return Fate::kDeliver;  // as if the server had called a function
  const sim::Nanos now = cluster_.world().now();
  const bool is_own = IsOwnRpcOfRaft(call.method, cluster_.is_steady());
  if (is_own && IsReply(call)) own_reply_at_ = now;
  if (!has_pre_votes_.has_value() && IsRequest(call, kRequestVote)) {
    has_pre_votes_ = own_reply_at_.has_value() && now - *own_reply_at_ < kPreVoteToVoteNanos;
  }
  const Rule& rule = is_own ? pre_vote_rule_ : rule_;
  return rule ? rule(call) : Fate::kDeliver;
}

void Director::SetRule(Rule rule) {
  rule_ = std::move(rule);
  sim::SleepFor(kArrival);
}

void Director::Heal() {
  rule_ = {};
  pre_vote_rule_ = {};
  early_request_.reset();
  signs_of_life_.clear();
  for (const Call& call : cluster_.network().Held()) Lose(call);
  sim::SleepFor(kArrival);
}

const Call* Director::LastSent(const Filter& filter) const {
  const auto found = std::find_if(sent_.rbegin(), sent_.rend(), filter);
  return found == sent_.rend() ? nullptr : &*found;
}

bool Director::HasCalled(int server, size_t from) const {
  return std::any_of(sent_.begin() + static_cast<ptrdiff_t>(from), sent_.end(),
                     [server](const Call& call) { return call.from == server && IsRequest(call); });
}

// ---- Held messages. ----

void Director::Deliver(const Call& held) {
  cluster_.network().Release(held.id);
  sim::SleepFor(kArrival);
}

void Director::Lose(const Call& held) { cluster_.network().Lose(held.id); }

std::optional<Call> Director::FindHeld(const Filter& filter) const {
  for (const Call& call : cluster_.network().Held()) {
    if (waiting_.at(call.id) && filter(call)) return call;
  }
  return std::nullopt;
}

// ---- Waits. ----

bool Director::TryAwait(const std::function<bool()>& happened, absl::Duration limit) {
  const sim::World& world = cluster_.world();
  const sim::Nanos deadline = std::min(kLatest, world.now() + absl::ToInt64Nanoseconds(limit));
  for (int looks = 1; !happened(); ++looks) {
    if (world.now() >= deadline) return false;
    if (looks % kLooksToSignOfLife == 0 && !signs_of_life_.empty()) {
      cluster_.network().Release(signs_of_life_.back());
      signs_of_life_.pop_back();
    }
    SleepMillis(1);
  }
  return true;
}

bool Director::HasTimeForRound() const { return cluster_.world().now() < kLatest / 2; }

void Director::Await(const std::function<bool()>& happened, std::string_view what) {
  if (TryAwait(happened)) return;
  Skip(absl::StrFormat("in 30 s of virtual time it never happened that %s", what));
}

Call Director::AwaitHeld(const Filter& filter, std::string_view what) {
  std::optional<Call> held;
  size_t seen = 0;
  Await(
      [&] {
        // Only a newly sent message can be newly held. The first look finds older ones, too.
        if (seen == sent_.size() && seen > 0) return false;
        seen = sent_.size();
        return (held = FindHeld(filter)).has_value();
      },
      what);
  return *held;
}

Call Director::DeliverAndAwaitReply(const Call& held) {
  const size_t before = sent_.size();
  Deliver(held);
  const Call* reply = nullptr;
  Await(
      [&] {
        for (size_t i = before; i < sent_.size() && reply == nullptr; ++i) {
          if (sent_[i].id == held.id && IsReply(sent_[i])) reply = &sent_[i];
        }
        return reply != nullptr;
      },
      absl::StrFormat("n%d answered %s of n%d", held.to, held.method, held.from));
  return *reply;
}

void Director::Forget() {
  if (!sent_.empty()) last_of_before_ = std::ranges::max(sent_, {}, &Call::id).id;
  sent_.clear();
  fates_.clear();
}

void Director::Retry(const std::function<bool()>& schedule) {
  constexpr int kTries = 12;
  for (int tries = 0; tries < kTries; ++tries) {
    most_tries_ = std::max(most_tries_, tries + 1);
    if (schedule()) return;
    Heal();
    Forget();
  }
  Skip(absl::StrFormat("in %d tries the servers never kept their roles for long enough", kTries));
}

void Director::KeepSignsOfLife(int leader, int follower) {
  constexpr int kPlainTries = 3;
  if (most_tries_ <= kPlainTries) return;
  SetRule([=, this](const Call& call) {
    if (!IsBetween(call, leader, follower) || !IsReply(call, kAppendEntries)) return Fate::kDeliver;
    signs_of_life_.push_back(call.id);
    return Fate::kHold;
  });
  SleepMillis(700);
  SetRule({});
  SleepMillis(300);  // the leader hears the follower again
}

std::optional<Director::Taken> Director::Give(int leader) {
  const std::string command = cluster_.NewCommand();
  const auto started = cluster_.Start(leader, command);
  if (!started.has_value() || !started->is_leader) return std::nullopt;
  return Taken{.command = command, .index = started->index, .term = started->term};
}

// ---- Situations. ----

void Director::LoseAll() {
  SetRule([](const Call&) { return Fate::kLose; });
}

VoteRequest Director::AwaitVoteRequest(int candidate) {
  LoseAll();
  const size_t from = sent_.size();
  std::optional<VoteRequest> request;
  Await(
      [&] {
        for (size_t i = from; i < sent_.size(); ++i) {
          const Call& call = sent_[i];
          if (call.from != candidate || !IsRequest(call, kRequestVote)) continue;
          request = ReadVoteRequest(call);
        }
        return request.has_value();
      },
      absl::StrFormat("n%d, which hears nothing, asked for votes", candidate));
  return *request;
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
      absl::StrFormat("n%d, which is heard by n%s alone, was elected by them and kept its term",
                      leader, absl::StrJoin(voters, ", n"));
  sim::Log(sim::Topic::kTest, "n%d is to be elected by n%s", leader, absl::StrJoin(voters, ", n"));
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
    SleepMillis(9);
    return false;
  };
  if (has_pre_votes() && TryAwait(is_elected, absl::Seconds(5))) return term;
  // Rivals that get pre-votes may begin new terms so fast that the chosen server never stands.
  const Rule before = pre_vote_rule_;
  if (!before) LimitPreVotes([leader](const Call& call) { return call.from == leader; });
  Await(is_elected, what);
  pre_vote_rule_ = before;
  return term;
}

void Director::Depose(int leader, int by) {
  sim::Log(sim::Topic::kTest, "n%d is to depose n%d", by, leader);
  int64_t term = 0;  // the newest term in which `by` was a candidate
  if (early_request_.has_value() && early_request_->from == by) {
    term = ReadVoteRequest(*early_request_).term;
  }
  SetRule([leader, by, term](const Call& call) mutable {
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
  Await(
      [&] {
        const auto state = cluster_.GetState(leader);
        if (state.has_value() && !state->is_leader) return true;
        SleepMillis(9);
        return false;
      },
      absl::StrFormat("n%d, cut off from its leader n%d, asked it for its vote in a newer term", by,
                      leader));
}

void Director::ShareTerms(int one, int other) {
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
          return true;
        }
        SleepMillis(9);
        return false;
      },
      absl::StrFormat("n%d and n%d, which hear of each other's terms, were in the same", one,
                      other));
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
    return TryAwait(is_split, absl::Seconds(5));
  });
  return *request;
}

Director::Ballot Director::AwaitBallot(int candidate, int voter) {
  sim::Log(sim::Topic::kTest, "n%d is to ask n%d for its vote", candidate, voter);
  Follow(candidate, {voter});
  const size_t from = sent_.size();
  if (early_request_.has_value()) {
    LimitPreVotes([](const Call&) { return false; });
    Await([&] { return HasCalled(voter, from); }, absl::StrFormat("n%d missed its leader", voter));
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
      const VoteReply reply = ReadVoteReply(call);
      // A voter refuses regardless of the logs if its term is newer or it voted for itself.
      const bool voted_for_itself = std::any_of(
          sent_.begin(), sent_.begin() + static_cast<ptrdiff_t>(next), [&](const Call& other) {
            return other.from == voter && IsRequest(other, kRequestVote) &&
                   ReadVoteRequest(other).term >= request.term;
          });
      if (reply.vote_granted || (reply.term == request.term && !voted_for_itself)) {
        ballot = Ballot{request, reply};
      }
    }
    return ballot.has_value();
  };
  Await(has_answered,
        absl::StrFormat("n%d asked n%d for its vote in a term in which that had not voted yet",
                        candidate, voter));
  return *ballot;
}

std::optional<Director::Overwritten> Director::OverwriteTail() {
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
  const int follower = cluster_.AwaitOneLeader();
  const int leader = cluster_.After(follower);
  const int other = cluster_.After(follower, 2);
  LoseAll();
  std::optional<Taken> own;
  for (int i = 0; i < 8; ++i) own = Give(follower);
  if (!own.has_value()) return std::nullopt;
  Elect(leader, {other});
  const std::optional<Taken> entry = Give(leader);
  if (!entry.has_value() || entry->index >= own->index) return std::nullopt;
  Follow(leader, {other, follower});
  const auto acknowledged = [&] {
    return HasAcknowledged(follower, leader, entry->term, entry->index);
  };
  if (!TryAwait(acknowledged, absl::Seconds(5))) return std::nullopt;
  return Overwritten{leader, follower, own->index, *entry};
}

void Director::CheckOverwritten(const Overwritten& overwritten, std::string_view since) {
  const auto& [leader, follower, end, entry] = overwritten;
  const VoteRequest request = AwaitVoteRequest(follower);
  if (request.last_log_index == entry.index && request.last_log_term == entry.term) return;
  cluster_.Fail(
      sim::Verdict::kSafety,
      absl::StrFormat("n%d's log ended at index %d when it acknowledged the entry %d/%d "
                      "(term/index) of n%d, which conflicts with its own%s. Now it asks for votes "
                      "with a log that ends at %d/%d instead of %d/%d. Delete the conflicting "
                      "entry and all that follow it (Figure 2, AppendEntries, rule 3)",
                      follower, end, entry.term, entry.index, leader, since, request.last_log_term,
                      request.last_log_index, entry.term, entry.index));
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

void Director::LetStandTogether(int one, int other) {
  if (!has_pre_votes()) return;
  pre_vote_rule_ = [=, this, first = std::optional<Call>()](const Call& call) mutable {
    if (!IsBetween(call, one, other) && !IsBetween(call, other, one)) return Fate::kLose;
    if (IsRequest(call)) return Fate::kDeliver;
    if (!first.has_value() || first->from == call.from) {
      first = call;
      return Fate::kHold;
    }
    sim::World& world = cluster_.world();
    world.At(world.now(), [this, id = first->id] { cluster_.network().Release(id); });
    first.reset();
    return Fate::kDeliver;
  };
}

bool Director::Leads(int server) {
  const auto state = cluster_.GetState(server);
  return state.has_value() && state->is_leader;
}

std::map<int64_t, Call> Director::LetStandEarly(int candidate, int leader, size_t terms) {
  constexpr size_t kTermsForElection = 3;  // a leader that has stepped down needs a term in between
  if (!has_pre_votes()) return {};
  const int voter = 3 - candidate - leader;
  if (Leads(candidate)) Depose(candidate, leader);
  std::map<int64_t, Call> requests;
  LimitPreVotes([=](const Call& call) { return call.from == candidate; });
  SetRule([&](const Call& call) {
    if (!IsBetween(call, candidate, voter) || !IsRequest(call, kRequestVote)) return Fate::kLose;
    return requests.emplace(ReadVoteRequest(call).term, call).second ? Fate::kHold : Fate::kLose;
  });
  const std::string what = absl::StrFormat("n%d got pre-votes and stood for election", candidate);
  Await([&] { return requests.size() >= terms; }, what);
  if (!Leads(leader)) Await([&] { return requests.size() >= terms + kTermsForElection; }, what);
  early_request_ = requests.rbegin()->second;
  LimitPreVotes([=](const Call& call) { return IsBetween(call, leader, voter); });
  Elect(leader, {voter});
  return requests;
}

}  // namespace tests
