// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/directed.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/sim.h"
#include "tests/harness/seed_variants.h"

namespace tests {
namespace {

using labrpc::Call;

// Longer than any message travels on a good network, and longer than a fiber stands still.
constexpr absl::Duration kArrival = absl::Milliseconds(5);
// The sender of a lost message learns of the loss after this time.
constexpr sim::Nanos kLossNanos = 50'000'000;
// Every wait ends by this time, so that the run ends before the world's limit.
constexpr sim::Nanos kLatest = 90'000'000'000;
constexpr int kLooksToSignOfLife = 120;  // a wait looks once a millisecond

// Unwinds a schedule from one of its waits to Retry(). So a test need not check each wait.
struct AbandonedTry {};

// True for an RPC that a Raft defines itself, such as a pre-vote before stage 2E.
bool IsOwnRpcOfRaft(std::string_view method, bool is_steady) {
  if (is_steady && (method == kPreVote || method == kRequestVoteNow || method == kTimeoutNow)) {
    return false;
  }
  return method.starts_with("Raft.") && method != kRequestVote && method != kAppendEntries &&
         method != kInstallSnapshot;
}

}  // namespace

// ---- Rules. ----

Director::Director(Cluster& cluster, std::string situation)
    : cluster_(cluster), situation_(std::move(situation)) {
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
  const bool is_own = IsOwnRpcOfRaft(call.method, cluster_.is_steady());
  pre_votes_.Observe(call, is_own, cluster_.world().now());
  // A server that needs no pre-votes for this election cannot be held back, so its rival goes now.
  if (held_pre_vote_.has_value() && held_pre_vote_->to == call.from &&
      IsRequest(call, kRequestVote))
    ReleasePreVote();
  if (is_own && own_heartbeats_.Stops(call) && rule_) return Fate::kLose;
  const Rule& rule = is_own ? pre_vote_rule_ : rule_;
  const Fate fate = rule ? rule(call) : Fate::kDeliver;
  if (!is_own) own_heartbeats_.Decided(call, fate == Fate::kDeliver);
  return IsVainRetry(call, fate) ? Fate::kLose : fate;
}

bool Director::IsVainRetry(const Call& call, Fate fate) {
  if (call.method != kRequestVote || !rule_) return false;
  const std::tuple ballot(call.from, call.to, ReadVoteRequest(call).term);
  if (IsReply(call) && fate == Fate::kLose) lost_ballots_.insert(ballot);
  return IsRequest(call) && fate == Fate::kDeliver && lost_ballots_.contains(ballot);
}

void Director::SetRule(Rule rule) {
  rule_ = std::move(rule);
  lost_ballots_.clear();
  own_heartbeats_.ForgetFates();
  sim::SleepFor(kArrival);
}

void Director::Heal() {
  rule_ = {};
  pre_vote_rule_ = {};
  held_pre_vote_.reset();
  early_request_.reset();
  signs_of_life_.clear();
  LoseHeld();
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

bool Director::StandsAfter(size_t from, int server, int64_t term) const {
  return std::ranges::any_of(std::span(sent_).subspan(from), [=, this](const Call& call) {
    if (call.from != server || !IsRequest(call)) return false;
    if (call.method == kRequestVote) return ReadVoteRequest(call).term > term;
    return has_pre_votes() && IsOwnRpcOfRaft(call.method, cluster_.is_steady());
  });
}

// ---- Held messages. ----

void Director::Deliver(const Call& held) {
  cluster_.network().Release(held.id);
  sim::SleepFor(kArrival);
}

void Director::Lose(const Call& held) { cluster_.network().Lose(held.id); }

void Director::LoseHeld() {
  for (const Call& call : cluster_.network().Held()) Lose(call);
}

std::optional<Call> Director::FindHeld(const Filter& filter) const {
  for (const Call& call : cluster_.network().Held()) {
    if (waiting_.at(call.id) && filter(call)) return call;
  }
  return std::nullopt;
}

// ---- Waits. ----

bool Director::TryAwait(const std::function<bool()>& happened, absl::Duration limit,
                        std::string_view what) {
  const sim::World& world = cluster_.world();
  const sim::Nanos deadline = std::min(kLatest, world.now() + absl::ToInt64Nanoseconds(limit));
  for (int looks = 1; !happened(); ++looks) {
    if (world.now() >= deadline) return TryAgain(what);
    if (looks % kLooksToSignOfLife == 0 && !signs_of_life_.empty()) {
      cluster_.network().Release(signs_of_life_.back());
      signs_of_life_.pop_back();
    }
    SleepMillis(1);
  }
  return true;
}

bool Director::TryAwaitApplied(int64_t index, int servers, absl::Duration limit) {
  return TryAwait([&] { return cluster_.CountApplied(index) >= servers; }, limit,
                  servers == cluster_.size() ? "all servers applied the leader's entries"
                                             : "a majority applied its leader's entries");
}

bool Director::TryAwaitAcknowledged(int follower, int leader, const Taken& entry,
                                    absl::Duration limit) {
  return TryAwait([&] { return HasAcknowledged(follower, leader, entry.term, entry.index); }, limit,
                  "a follower acknowledged its leader's entries");
}

void Director::AwaitNews() {
  const size_t before = sent_.size();
  // TryAwait counts its looks to give signs of life.
  for (int left = signs_of_life_.empty() ? 8 : 1; left > 0 && sent_.size() == before; --left) {
    SleepMillis(9);
  }
}

bool Director::HasTimeForRound() const { return cluster_.world().now() < kLatest / 2; }

void Director::Await(const std::function<bool()>& happened, std::string_view what) {
  if (TryAwait(happened, absl::Seconds(10))) return;
  if (MayAbandonTry() || !TryAwait(happened, absl::Seconds(20))) GiveUp(what);
}

void Director::AwaitVotes(int candidate, const std::vector<int>& voters,
                          const std::function<bool()>& happened, std::string_view what) {
  constexpr int kHeadStarts = 8;
  if (has_pre_votes()) {
    if (TryAwait(happened, absl::Seconds(needs_head_starts_ ? 0 : 5))) return;
    // Rivals that get pre-votes may begin new terms so fast that the candidate never stands.
    needs_head_starts_ = true;
    const Rule before = pre_vote_rule_;
    pre_vote_rule_ = [=](const Call& call) {
      if (call.from != candidate) return Fate::kLose;
      return before ? before(call) : Fate::kDeliver;
    };
    Await(happened, what);
    pre_vote_rule_ = before;
    return;
  }
  // A steady candidate cannot begin a term while its voters are paused.
  const bool can_help = !voters.empty() && !cluster_.is_steady();
  for (int i = 0; can_help && i < kHeadStarts; ++i) {
    if (TryAwait(happened, absl::Seconds(needs_head_starts_ ? 2 : 12))) return;
    if (MayAbandonTry()) AbandonTry(what);
    needs_head_starts_ = true;
    GiveHeadStart(candidate, voters);
  }
  Await(happened, what);
}

void Director::GiveHeadStart(int candidate, const std::vector<int>& voters) {
  int64_t newest = 0;
  std::vector<int> paused;
  for (const int server : voters) {
    const auto state = cluster_.GetState(server);
    if (!state.has_value()) continue;
    newest = std::max(newest, state->term);
    cluster_.Pause(server);
    paused.push_back(server);
  }
  // A voter may begin one more term when it resumes.
  const auto is_ahead = [&] {
    SleepMillis(9);
    const auto state = cluster_.GetState(candidate);
    return !state.has_value() || state->is_leader || state->term > newest + 1;
  };
  TryAwait(is_ahead, absl::Seconds(6));
  for (const int server : paused) cluster_.Resume(server);
}

std::function<bool()> Director::IsHeld(const Filter& filter, std::optional<Call>& held) const {
  return [this, filter, &held, seen = size_t{0}]() mutable {
    // Only a newly sent message can be newly held. The first look finds older ones, too.
    if (seen == sent_.size() && seen > 0) return false;
    seen = sent_.size();
    return (held = FindHeld(filter)).has_value();
  };
}

Call Director::AwaitHeld(const Filter& filter, std::string_view what) {
  std::optional<Call> held;
  Await(IsHeld(filter, held), what);
  return *held;
}

Call Director::AwaitHeldOf(int candidate, const Filter& filter, std::string_view what) {
  std::optional<Call> held;
  AwaitVotes(candidate, {}, IsHeld(filter, held), what);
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
      absl::StrFormat("n%d replied to %s from n%d", held.to, held.method, held.from));
  return *reply;
}

void Director::Forget() {
  if (!sent_.empty()) last_of_before_ = std::ranges::max(sent_, {}, &Call::id).id;
  sent_.clear();
  fates_.clear();
}

void Director::Retry(const std::function<bool()>& schedule) {
  constexpr int kTries = 12;
  std::map<std::string, int> misses;  // the number of tries, by their missing step
  int tries = 0;
  for (; tries < kTries && cluster_.world().now() < kLatest; ++tries) {
    most_tries_ = std::max(most_tries_, tries + 1);
    missed_ = "the schedule ran to completion";
    if (Try(schedule)) return;
    ++misses[missed_];
    Heal();
    if (MixesPreVotes()) {
      cluster_.EndStall();
      cluster_.HealAll();
      cluster_.StartOver();
      // Some schedules alternate between two plans, and each plan needs both expectations.
      pre_votes_.Expect(/*pre_votes=*/tries / 2 % 2 == 0);
    }
    Forget();
  }
  if (tries == 0) GiveUp("the earlier steps left time for a try");
  const auto& [step, times] =
      *std::ranges::max_element(misses, {}, [](const auto& miss) { return miss.second; });
  GiveUp(absl::StrFormat("%s (in %d of %d tries)", step, times, tries));
}

bool Director::Try(const std::function<bool()>& schedule) {
  const sim::Fiber* const outer = std::exchange(retrying_, sim::CurrentFiber());
  bool has_ended = false;
  try {
    has_ended = schedule();
  } catch (const AbandonedTry&) {
    sim::Log(sim::Topic::kTest, "this step did not happen: %s", missed_);
  }
  retrying_ = outer;
  return has_ended;
}

// The servers of a service cannot start over, because its clients remember their results.
bool Director::MixesPreVotes() const { return pre_votes_.is_mixed() && !cluster_.has_service(); }

bool Director::MayAbandonTry() const { return MixesPreVotes() && retrying_ == sim::CurrentFiber(); }

void Director::AbandonTry(std::string_view what) {
  missed_ = what;
  rule_ = pre_vote_rule_ = nullptr;  // they may refer to variables of the schedule
  throw AbandonedTry();
}

bool Director::TryAgain(std::string_view what) {
  if (!what.empty()) missed_ = what;
  return false;
}

void Director::MaybeRestartAll() {
  if (VariantOfSeed(cluster_.world(), 2) == 0 || !HasTimeForRound()) return;
  for (int server = 0; server < cluster_.size(); ++server) cluster_.Crash(server);
  Heal();
  cluster_.HealAll();
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 1, .retry = true});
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
  if (!started.has_value() || !started->is_leader) {
    TryAgain("the leader accepted each command");
    return std::nullopt;
  }
  return Taken{.command = command, .index = started->index, .term = started->term};
}

void AgreeAgain(Cluster& cluster, Director& director) {
  director.Heal();
  // A command right after the schedule finds other bugs, so the seeds take turns.
  if (VariantOfSeed(cluster.world(), 2) == 0) cluster.CheckCatchUpInSilence();
  cluster.AwaitAgreement(cluster.NewCommand(), {.expected = cluster.size(), .retry = true});
}

}  // namespace tests
