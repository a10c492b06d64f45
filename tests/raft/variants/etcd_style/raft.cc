// Part of Raftlab, under the MIT License (see LICENSE).

#include "raft.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <type_traits>
#include <utility>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace raft {
namespace {

using sim::Topic;

constexpr int64_t kHeartbeatTicks = 5;  // a tick lasts 20 ms
constexpr int64_t kElectionTicks = 20;  // timeouts last from this to twice as long
constexpr int64_t kMaxEntries = 64;     // in one request
constexpr size_t kMaxInflight = 64;     // requests to one follower
constexpr bool kNoopAtElection = true;
constexpr bool kSendWhileSaving = true;
constexpr bool kPipeline = true;
constexpr bool kBroadcastCommit = true;
constexpr bool kHeartbeatAtMatch = true;

struct Durable {
  int64_t term = 0;
  int vote = -1;
  int64_t base = 0;
  int64_t base_term = 0;
  std::vector<LogEntry> entries;
};
BOOST_DESCRIBE_STRUCT(Durable, (), (term, vote, base, base_term, entries))

}  // namespace

Core::Core(int servers, int me, const Options& options, const std::string& state,
           const std::string& snapshot)
    : me_(me), options_(options), snapshot_(snapshot) {
  Members first;
  if (options.founders.has_value()) {
    first.voters = *options.founders;
  } else {
    for (int server = 0; server < servers; ++server) first.voters.insert(server);
  }
  Durable durable;
  if (!state.empty()) durable = labgob::Decode<Durable>(state).value();
  term_ = durable.term;
  vote_ = durable.vote;
  log_.Reset(durable.base, durable.base_term, MembersIn(snapshot).value_or(first));
  for (LogEntry& entry : durable.entries) log_.Append(std::move(entry));
  commit_ = delivered_ = log_.base();
  stable_ = log_.last();
  ResetTimer();
}

// ---- The Ready. ----

bool Core::HasReady() const {
  return state_dirty_ || flush_due_ || delivered_ < commit_ || !ready_.held.empty();
}

Ready Core::TakeReady() {
  if (std::exchange(flush_due_, false) && is_leader()) Flush();
  if (std::exchange(state_dirty_, false)) {
    ready_.state = labgob::Encode(
        Durable{term_, vote_, log_.base(), log_.TermAt(log_.base()), log_.entries()});
  }
  if (std::exchange(snapshot_dirty_, false)) ready_.snapshot = snapshot_;
  if (delivered_ < log_.base()) {
    delivered_ = log_.base();
    ready_.apply.push_back({ApplyMsg::Kind::kSnapshot, delivered_, log_.TermAt(delivered_),
                            WithoutMembers(snapshot_)});
  }
  while (delivered_ < commit_) {
    const LogEntry& entry = log_.At(++delivered_);
    const bool own = entry.noop || MembersIn(entry.command).has_value();
    ready_.apply.push_back({own ? ApplyMsg::Kind::kNoop : ApplyMsg::Kind::kCommand, delivered_,
                            entry.term, entry.command});
  }
  return std::exchange(ready_, {});
}

void Core::Advance() {
  if (std::exchange(stable_, log_.last()) != log_.last() && is_leader()) MaybeCommit();
}

// ---- Terms and elections. ----

void Core::Tick() {
  ++now_;
  if (is_leader()) return TickLeader();
  if (now_ < election_at_) return;
  ResetTimer();
  if (!MayCampaign()) return;
  options_.steady ? PreCampaign() : Campaign(false);
}

void Core::ResetTimer() {
  election_at_ = now_ + sim::Random::Int(kElectionTicks + 1, 2 * kElectionTicks);
}

void Core::SeeTerm(int64_t term) {
  if (term <= term_) return;
  term_ = term;
  vote_ = -1;
  loyal_until_ = 0;
  state_dirty_ = true;
  sim::Log(Topic::kTerm, "term=%d", term_);
  BecomeFollower();
}

void Core::BecomeFollower() {
  if (role_ == Role::kFollower) return;
  if (is_leader()) ResetTimer();
  role_ = Role::kFollower;
  progress_.clear();
  reads_.clear();
  successor_ = -1;
  sim::Log(Topic::kRole, "follower term=%d", term_);
}

bool Core::HearLeader(int64_t term) {
  if (term < term_) return false;
  SeeTerm(term);
  BecomeFollower();
  ResetTimer();
  loyal_until_ = now_ + kElectionTicks;
  return true;
}

bool Core::IsLoyal() const { return options_.steady && (is_leader() || now_ < loyal_until_); }

bool Core::MayCampaign() const {
  const auto votes_in = [this](const Members& members) {
    return members.voters.contains(me_) || members.old_voters.contains(me_);
  };
  if (votes_in(log_.members())) return true;
  // Removed, but perhaps still needed to commit the removal.
  return log_.members_index() > commit_ && votes_in(log_.MembersAt(log_.members_index() - 1));
}

template <class ValueOf>
int64_t Core::QuorumValue(ValueOf value_of) const {
  int64_t result = std::numeric_limits<int64_t>::max();
  for (const std::set<int>* voters : {&log_.members().voters, &log_.members().old_voters}) {
    if (voters->empty()) continue;
    std::vector<int64_t> values;
    for (int voter : *voters) values.push_back(value_of(voter));
    std::sort(values.begin(), values.end());
    result = std::min(result, values[(values.size() - 1) / 2]);
  }
  return result;
}

std::set<int> Core::OtherVoters() const {
  std::set<int> others = log_.members().voters;
  others.insert(log_.members().old_voters.begin(), log_.members().old_voters.end());
  others.erase(me_);
  return others;
}

void Core::PreCampaign() {
  role_ = Role::kPreCandidate;
  votes_.clear();
  ++campaign_;
  sim::Log(Topic::kVote, "pre-vote for term %d", term_ + 1);
  for (int to : OtherVoters()) {
    ready_.held.push_back({.to = to,
                           .args = PreVoteArgs{term_ + 1, me_, log_.last(), log_.last_term()},
                           .sent = {.term = term_, .epoch = campaign_}});
  }
  CountVote(me_);
}

void Core::Campaign(bool urgent) {
  role_ = Role::kCandidate;
  ++term_;
  vote_ = me_;
  loyal_until_ = 0;
  state_dirty_ = true;
  votes_.clear();
  ++campaign_;
  ResetTimer();
  sim::Log(Topic::kRole, "candidate term=%d", term_);
  for (int to : OtherVoters()) {
    ready_.held.push_back({.to = to,
                           .args = RequestVoteArgs{term_, me_, log_.last(), log_.last_term()},
                           .sent = {.term = term_, .epoch = campaign_},
                           .urgent = urgent});
  }
  CountVote(me_);
}

void Core::CountVote(int from) {
  votes_.insert(from);
  if (QuorumValue([this](int voter) -> int64_t { return votes_.contains(voter); }) == 0) return;
  role_ == Role::kPreCandidate ? Campaign(false) : BecomeLeader();
}

PreVoteReply Core::OnPreVote(const PreVoteArgs& args) {
  const bool yes = args.next_term > term_ && !IsLoyal() &&
                   log_.IsNoNewerThan(args.last_log_index, args.last_log_term);
  return {.term = term_, .would_vote = yes};
}

RequestVoteReply Core::OnVote(const RequestVoteArgs& args, bool urgent) {
  if (IsLoyal() && !urgent) return {.term = term_};
  SeeTerm(args.term);
  const bool yes = args.term == term_ && (vote_ == -1 || vote_ == args.candidate_id) &&
                   log_.IsNoNewerThan(args.last_log_index, args.last_log_term);
  sim::Log(Topic::kVote, "term=%d %s n%d (voted for %d, log %d/%d)", term_,
           yes ? "granted to" : "refused to", args.candidate_id, vote_, log_.last_term(),
           log_.last());
  if (yes) {
    state_dirty_ |= std::exchange(vote_, args.candidate_id) != args.candidate_id;
    BecomeFollower();
    ResetTimer();
  }
  return {.term = term_, .vote_granted = yes};
}

void Core::OnPreVoteReply(int from, const Sent& sent, const PreVoteReply& reply) {
  SeeTerm(reply.term);
  if (role_ == Role::kPreCandidate && sent.epoch == campaign_ && reply.would_vote) CountVote(from);
}

void Core::OnVoteReply(int from, const Sent& sent, const RequestVoteReply& reply) {
  SeeTerm(reply.term);
  if (role_ == Role::kCandidate && sent.epoch == campaign_ && reply.vote_granted) CountVote(from);
}

TimeoutNowReply Core::OnTimeoutNow(const TimeoutNowArgs& args) {
  if (HearLeader(args.term) && MayCampaign()) Campaign(true);
  return {.term = term_};
}

// ---- The follower. ----

AppendEntriesReply Core::OnAppend(const AppendEntriesArgs& args) {
  if (!HearLeader(args.term)) return {.term = term_};
  if (args.prev_log_index >= log_.base() &&
      !log_.Matches(args.prev_log_index, args.prev_log_term)) {
    const int64_t hint =
        std::max(log_.base(), log_.LastWithTermAtMost(args.prev_log_index, args.prev_log_term));
    return {.term = term_, .hint_index = hint, .hint_term = log_.TermAt(hint)};
  }
  int64_t index = args.prev_log_index;
  bool changed = false;
  for (const LogEntry& entry : args.entries) {
    // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): || orders the increment before the second use
    if (++index <= log_.base() || log_.Matches(index, entry.term)) continue;
    SIM_REQUIRE(index > commit_, "a conflict with a committed entry");
    if (index <= log_.last()) log_.TruncateFrom(index);
    log_.Append(entry);
    changed = true;
  }
  if (changed) sim::Log(Topic::kLogs, "log ends at %d/%d", log_.last_term(), log_.last());
  state_dirty_ |= changed;
  commit_ = std::max(commit_, std::min(args.leader_commit, index));
  return {.term = term_, .success = true};
}

InstallSnapshotReply Core::OnSnapshot(const InstallSnapshotArgs& args) {
  const int64_t index = args.last_included_index;
  if (!HearLeader(args.term) || index <= commit_) return {.term = term_};
  // As in etcd: a log that has the snapshot's last entry only learns that it is committed.
  if (!log_.Matches(index, args.last_included_term)) {
    log_.Reset(index, args.last_included_term, MembersIn(args.data).value_or(log_.members()));
    snapshot_ = args.data;
    state_dirty_ = snapshot_dirty_ = true;
    sim::Log(Topic::kSnap, "installed %d/%d", args.last_included_term, index);
  }
  commit_ = index;
  return {.term = term_};
}

void Core::Compact(int64_t index, std::string snapshot) {
  if (index <= log_.base()) return;
  snapshot_ = options_.founders.has_value() ? ToBytes(log_.MembersAt(index)) + snapshot
                                            : std::move(snapshot);
  log_.CompactThrough(index);
  state_dirty_ = snapshot_dirty_ = true;
  sim::Log(Topic::kSnap, "compacted through %d", index);
}

// ---- The leader. ----

void Core::BecomeLeader() {
  role_ = Role::kLeader;
  sim::Log(Topic::kRole, "leader term=%d", term_);
  elected_at_ = now_;
  heartbeat_at_ = now_ + kHeartbeatTicks;
  TrackMembers();
  if (kNoopAtElection || options_.founders.has_value()) {
    Append({.term = term_, .command = "", .noop = true});
  } else {
    heartbeat_due_ = flush_due_ = true;
  }
}

void Core::TickLeader() {
  if (successor_ >= 0 && now_ >= transfer_until_) successor_ = -1;
  const int64_t heard = QuorumValue(
      [this](int voter) { return voter == me_ ? now_ : progress_.at(voter).heard_tick; });
  if (options_.steady && now_ - std::max(heard, elected_at_) > 2 * kElectionTicks) {
    return BecomeFollower();
  }
  if (now_ < heartbeat_at_) return;
  heartbeat_at_ = now_ + kHeartbeatTicks;
  heartbeat_due_ = flush_due_ = true;
}

void Core::TrackMembers() {
  std::set<int> others = OtherVoters();
  others.insert(log_.members().learners.begin(), log_.members().learners.end());
  others.erase(me_);
  std::erase_if(progress_, [&](const auto& pair) { return !others.contains(pair.first); });
  for (int server : others) {
    if (!progress_.contains(server)) progress_[server].next = log_.last() + 1;
  }
}

int64_t Core::Append(LogEntry entry) {
  log_.Append(std::move(entry));
  sim::Log(Topic::kLogs, "append %d/%d", term_, log_.last());
  if (log_.members_index() == log_.last()) {
    sim::Log(Topic::kRole, "members %s", ToString(log_.members()));
    TrackMembers();
  }
  state_dirty_ = flush_due_ = true;
  return log_.last();
}

int64_t Core::Propose(std::string command) {
  return takes_commands() ? Append({.term = term_, .command = std::move(command)}) : 0;
}

// Makes all requests of this batch, so that many commands and reads share one.
void Core::Flush() {
  const bool read_waits = !reads_.empty() && reads_.back().round > round_;
  if (read_waits) ++round_;
  const bool beat = std::exchange(heartbeat_due_, false) || read_waits;
  for (auto& [to, progress] : progress_) {
    const size_t before = ready_.early.size() + ready_.held.size();
    SendEntries(to, progress);
    if (ready_.early.size() + ready_.held.size() != before) continue;
    const bool news = kBroadcastCommit && progress.sent_commit < std::min(commit_, progress.match);
    if (!beat && !news) continue;
    // As in etcd, a heartbeat tells only what the follower is known to have. It cannot be refused.
    if (kHeartbeatAtMatch || progress.next <= log_.base()) {
      SendAppend(to, progress, progress.match, progress.match_term, {}, true);
    } else {
      SendAppend(to, progress, progress.next - 1, log_.TermAt(progress.next - 1), {}, false);
    }
  }
  if (reads_.empty() || log_.TermAt(commit_) != term_) return;
  const int64_t confirmed = QuorumValue(
      [this](int voter) { return voter == me_ ? round_ : progress_.at(voter).acked_round; });
  for (; !reads_.empty() && reads_.front().round <= confirmed; reads_.pop_front()) {
    ready_.apply.push_back({ApplyMsg::Kind::kRead, commit_, term_, std::move(reads_.front().id)});
  }
}

void Core::SendEntries(int to, Progress& progress) {
  using enum Progress::State;
  while (!progress.paused && progress.inflight.size() < (kPipeline ? kMaxInflight : 1)) {
    if (progress.next <= log_.base()) {
      progress.Become(kSnapshot, progress.next);
      progress.paused = true;
      progress.sent_tick = now_;
      const int64_t last_term = log_.TermAt(log_.base());
      ready_.held.push_back(
          {.to = to,
           .args = InstallSnapshotArgs{term_, me_, log_.base(), last_term, snapshot_},
           .sent = {term_, progress.epoch, round_, 0, log_.base(), last_term, false}});
      return;
    }
    if (progress.state == kReplicate && progress.next > log_.last()) return;
    const int64_t prev = progress.next - 1;
    std::vector<LogEntry> entries = log_.Slice(progress.next, kMaxEntries);
    const int64_t last = prev + std::ssize(entries);
    SendAppend(to, progress, prev, log_.TermAt(prev), std::move(entries), false);
    progress.sent_tick = now_;
    if (progress.state == kReplicate) {
      progress.next = last + 1;
      progress.inflight.push_back(last);
    } else {
      progress.paused = true;
    }
  }
}

void Core::SendAppend(int to, Progress& progress, int64_t prev, int64_t prev_term,
                      std::vector<LogEntry> entries, bool heartbeat) {
  const Sent sent = {.term = term_,
                     .epoch = progress.epoch,
                     .round = round_,
                     .prev = prev,
                     .last = prev + std::ssize(entries),
                     .last_term = entries.empty() ? prev_term : entries.back().term,
                     .heartbeat = heartbeat};
  progress.sent_commit = std::min(commit_, sent.last);
  // A server that has elected itself alone has not saved its term yet.
  const bool early = kSendWhileSaving && (stable_ > 0 && stable_ >= log_.base() &&
                                          stable_ <= log_.last() && log_.TermAt(stable_) == term_);
  (early ? ready_.early : ready_.held)
      .push_back(
          {.to = to,
           .args = AppendEntriesArgs{term_, me_, prev, prev_term, std::move(entries), commit_},
           .sent = sent});
}

Progress* Core::Heard(int from, const Sent& sent, int64_t reply_term) {
  SeeTerm(reply_term);
  if (!is_leader() || sent.term != term_ || !progress_.contains(from)) return nullptr;
  Progress& progress = progress_.at(from);
  progress.heard_tick = now_;
  progress.acked_round = std::max(progress.acked_round, sent.round);
  flush_due_ = true;
  return &progress;
}

void Core::OnAppendReply(int from, const Sent& sent, const AppendEntriesReply& reply) {
  using enum Progress::State;
  Progress* const progress = Heard(from, sent, reply.term);
  if (progress == nullptr) return;
  if (!reply.success) {
    if (sent.epoch != progress->epoch || sent.prev <= progress->match) return;
    const int64_t hint = log_.LastWithTermAtMost(reply.hint_index, reply.hint_term);
    progress->Become(kProbe, progress->state == kReplicate ? 0 : std::min(sent.prev, hint + 1));
    sim::Log(Topic::kLogs, "n%d refused after %d, next=%d", from, sent.prev, progress->next);
    return;
  }
  if (!sent.heartbeat) return Acknowledge(from, *progress, sent);
  // The follower answers, but an older request is still open: take it for lost.
  const bool waits = progress->paused || !progress->inflight.empty();
  if (waits && now_ - progress->sent_tick >= kHeartbeatTicks) {
    progress->Become(kProbe, progress->state == kReplicate ? 0 : progress->next);
  }
}

void Core::OnSnapshotReply(int from, const Sent& sent, const InstallSnapshotReply& reply) {
  if (Progress* progress = Heard(from, sent, reply.term)) Acknowledge(from, *progress, sent);
}

void Core::OnUnreachable(int from, const Sent& sent) {
  if (!is_leader() || sent.term != term_ || !progress_.contains(from)) return;
  Progress& progress = progress_.at(from);
  if (progress.state != Progress::State::kReplicate || sent.epoch != progress.epoch ||
      sent.last <= progress.match) {
    return;
  }
  progress.Become(Progress::State::kProbe, 0);
  flush_due_ = true;
}

void Core::Acknowledge(int from, Progress& progress, const Sent& sent) {
  if (sent.last > progress.match) {
    progress.match = sent.last;
    progress.match_term = sent.last_term;
  }
  progress.next = std::max(progress.next, progress.match + 1);
  if (progress.state != Progress::State::kReplicate && progress.next == progress.match + 1 &&
      sent.last == progress.match) {
    progress.Become(Progress::State::kReplicate, 0);
  }
  while (!progress.inflight.empty() && progress.inflight.front() <= progress.match) {
    progress.inflight.pop_front();
  }
  if (from == successor_) MaybeHandOver();
  MaybeCommit();
}

void Core::MaybeCommit() {
  const int64_t index =
      QuorumValue([this](int voter) { return voter == me_ ? stable_ : progress_.at(voter).match; });
  if (index <= commit_ || log_.TermAt(index) != term_) return;
  commit_ = index;
  flush_due_ = true;
  sim::Log(Topic::kComt, "commit=%d", commit_);
  if (log_.members_index() > commit_) return;
  if (Members members = log_.members(); !members.old_voters.empty()) {
    members.old_voters.clear();
    Append({.term = term_, .command = ToBytes(members)});
  } else if (!members.voters.contains(me_)) {
    Flush();
    BecomeFollower();
  }
}

// ---- Transfers, members, reads. ----

bool Core::Transfer(int successor) {
  if (!takes_commands() || successor == me_ || !log_.members().voters.contains(successor)) {
    return false;
  }
  successor_ = successor;
  transfer_until_ = now_ + kElectionTicks;
  MaybeHandOver();
  return true;
}

void Core::MaybeHandOver() {
  const auto found = progress_.find(successor_);
  if (found == progress_.end() || found->second.match != log_.last()) return;
  ready_.held.push_back({.to = successor_, .args = TimeoutNowArgs{term_, me_}});
}

bool Core::MayChange() const {
  return takes_commands() && options_.founders.has_value() && log_.TermAt(commit_) == term_ &&
         log_.members_index() <= commit_ && log_.members().old_voters.empty();
}

bool Core::HasCaughtUp(int learner) const {
  if (!log_.members().learners.contains(learner)) return false;
  const Progress& progress = progress_.at(learner);
  return progress.heard_tick >= 0 && now_ - progress.heard_tick <= kElectionTicks &&
         progress.match >= commit_;
}

int64_t Core::ProposeChange(Change change, int server) {
  if (!MayChange()) return 0;
  Members members = log_.members();
  switch (change) {
    case Change::kAddLearner:
      if (members.voters.contains(server) || !members.learners.insert(server).second) return 0;
      break;
    case Change::kPromote:
      if (!HasCaughtUp(server)) return 0;
      members.learners.erase(server);
      members.voters.insert(server);
      break;
    case Change::kRemove:
      if (members.voters.erase(server) + members.learners.erase(server) == 0) return 0;
      if (members.voters.empty()) return 0;
      break;
  }
  return Append({.term = term_, .command = ToBytes(members)});
}

int64_t Core::ProposeVoters(const std::set<int>& voters) {
  if (!MayChange() || voters.empty() || voters == log_.members().voters) return 0;
  Members members = log_.members();
  for (int voter : voters) {
    if (!members.voters.contains(voter) && !HasCaughtUp(voter)) return 0;
    members.learners.erase(voter);
  }
  members.old_voters = std::exchange(members.voters, voters);
  return Append({.term = term_, .command = ToBytes(members)});
}

bool Core::Read(std::string id) {
  if (!is_leader()) return false;
  if (log_.last_term() != term_) Append({.term = term_, .command = "", .noop = true});
  reads_.push_back({std::move(id), round_ + 1});
  flush_due_ = true;
  return true;
}

constexpr absl::Duration kTick = absl::Milliseconds(20);

Raft::Raft(std::vector<labrpc::ClientEnd> peers, int me, Persister* persister,
           ApplyChannel* apply_channel, const Options& options)
    : peers_(std::move(peers)),
      persister_(persister),
      apply_channel_(apply_channel),
      core_(std::ssize(peers_), me, options, persister->booted_state(), persister->snapshot()) {
  labrpc::Service service("Raft");
  service.Handle("RequestVote", this, &Raft::RequestVote);
  service.Handle("AppendEntries", this, &Raft::AppendEntries);
  service.Handle("InstallSnapshot", this, &Raft::InstallSnapshot);
  service.Handle("PreVote", this, &Raft::PreVote);
  service.Handle("RequestVoteNow", this, &Raft::RequestVoteNow);
  service.Handle("TimeoutNow", this, &Raft::TimeoutNow);
  labrpc::Serve(service);
  sim::Go("loop", [this] { RunLoop(); });
  sim::Go("ticker", [this] { RunTicker(); });
  sim::Go("applier", [this] { RunApplier(); });
}

// ---- The loop. ----

void Raft::RunLoop() {
  while (std::optional<Event> event = inbox_.Receive()) {
    for (; event.has_value(); event = inbox_.TryReceive()) (*event)();
    do HandleReady();
    while (core_.HasReady());
  }
}

void Raft::HandleReady() {
  Ready ready = core_.TakeReady();
  for (Message& message : ready.early) Transmit(std::move(message));
  if (ready.snapshot.has_value()) {
    persister_->Save(*std::move(ready.state), *std::move(ready.snapshot));
  } else if (ready.state.has_value()) {
    persister_->Save(*std::move(ready.state));
  }
  for (Message& message : ready.held) Transmit(std::move(message));
  for (Event& reply : std::exchange(held_replies_, {})) reply();
  for (ApplyMsg& step : ready.apply) to_apply_.Send(std::move(step));
  core_.Advance();
}

void Raft::RunTicker() {
  sim::SleepFor(sim::Random::Duration(absl::ZeroDuration(), kTick));
  for (;; sim::SleepFor(kTick)) inbox_.Send([this] { core_.Tick(); });
}

void Raft::RunApplier() {
  while (std::optional<ApplyMsg> step = to_apply_.Receive()) apply_channel_->Send(*std::move(step));
}

template <class Step>
auto Raft::Ask(Release release, Step step) {
  using Result = decltype(step());
  auto done = std::make_shared<sim::Channel<Result>>(1);
  inbox_.Send([this, release, &step, done] {
    Event reply = [done, result = step()] { done->Send(result); };
    release == Release::kAtOnce ? reply() : held_replies_.push_back(std::move(reply));
  });
  return *done->Receive();
}

template <class Reply, class Args, class Done>
void Raft::CallPeer(int peer, const char* method, Args args, Done done) {
  sim::Go("call", [this, peer, method, args = std::move(args), done] {
    const std::optional<Reply> reply = peers_[peer].Call<Reply>(method, args);
    inbox_.Send([done, reply] { done(reply); });
  });
}

void Raft::Transmit(Message message) {
  const int to = message.to;
  const Sent sent = message.sent;
  if (auto* args = std::get_if<AppendEntriesArgs>(&message.args)) {
    CallPeer<AppendEntriesReply>(to, "Raft.AppendEntries", std::move(*args), [=, this](auto reply) {
      reply ? core_.OnAppendReply(to, sent, *reply) : core_.OnUnreachable(to, sent);
    });
  } else if (auto* args = std::get_if<InstallSnapshotArgs>(&message.args)) {
    CallPeer<InstallSnapshotReply>(to, "Raft.InstallSnapshot", std::move(*args),
                                   [=, this](auto reply) {
                                     if (reply) core_.OnSnapshotReply(to, sent, *reply);
                                   });
  } else if (auto* args = std::get_if<RequestVoteArgs>(&message.args)) {
    const char* method = message.urgent ? "Raft.RequestVoteNow" : "Raft.RequestVote";
    CallPeer<RequestVoteReply>(to, method, *args, [=, this](auto reply) {
      if (reply) core_.OnVoteReply(to, sent, *reply);
    });
  } else if (auto* args = std::get_if<PreVoteArgs>(&message.args)) {
    CallPeer<PreVoteReply>(to, "Raft.PreVote", *args, [=, this](auto reply) {
      if (reply) core_.OnPreVoteReply(to, sent, *reply);
    });
  } else {
    CallPeer<TimeoutNowReply>(to, "Raft.TimeoutNow", std::get<TimeoutNowArgs>(message.args),
                              [this](auto reply) {
                                if (reply) core_.SeeTerm(reply->term);
                              });
  }
}

// ---- The service's calls. ----

Raft::StartResult Raft::Start(std::string command) {
  return Ask(Release::kAtOnce, [&] {
    const int64_t index = core_.Propose(std::move(command));
    return StartResult{index != 0, index, core_.term()};
  });
}

Raft::State Raft::GetState() {
  return Ask(Release::kWhenSaved, [&] { return State{core_.term(), core_.is_leader()}; });
}

void Raft::Snapshot(int64_t index, std::string snapshot) {
  Ask(Release::kWhenSaved, [&] {
    core_.Compact(index, std::move(snapshot));
    return true;
  });
}

bool Raft::TransferLeadership(int successor) {
  return Ask(Release::kAtOnce, [&] { return core_.Transfer(successor); });
}

Raft::StartResult Raft::ChangeMembers(Change change, int server) {
  return Ask(Release::kAtOnce, [&] {
    const bool valid = server >= 0 && server < std::ssize(peers_);
    const int64_t index = valid ? core_.ProposeChange(change, server) : 0;
    return StartResult{core_.is_leader(), index, core_.term()};
  });
}

Raft::StartResult Raft::ReplaceVoters(const std::set<int>& voters) {
  return Ask(Release::kAtOnce, [&] {
    const int64_t index = core_.ProposeVoters(voters);
    return StartResult{core_.is_leader(), index, core_.term()};
  });
}

bool Raft::StartRead(std::string id) {
  return Ask(Release::kAtOnce, [&] { return core_.Read(std::move(id)); });
}

// ---- The peers' calls. Each reply is held until its batch is saved. ----

RequestVoteReply Raft::RequestVote(const RequestVoteArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnVote(args, false); });
}

RequestVoteReply Raft::RequestVoteNow(const RequestVoteArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnVote(args, true); });
}

PreVoteReply Raft::PreVote(const PreVoteArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnPreVote(args); });
}

AppendEntriesReply Raft::AppendEntries(const AppendEntriesArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnAppend(args); });
}

InstallSnapshotReply Raft::InstallSnapshot(const InstallSnapshotArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnSnapshot(args); });
}

TimeoutNowReply Raft::TimeoutNow(const TimeoutNowArgs& args) {
  return Ask(Release::kWhenSaved, [&] { return core_.OnTimeoutNow(args); });
}

}  // namespace raft
