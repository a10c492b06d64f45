// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/situations/shard_watch.h"

#include "tests/shardkv/situations.h"

namespace tests {
namespace {

namespace rows = shardkv_situations;

constexpr RequestWatch::Rows kRowsOfController = {
    .deposed_leader = &rows::kControlDeposedLeader,
    .replaced_entry = &rows::kControlReplacedEntry,
    .second_leader = &rows::kControlSecondLeader,
    .same_leader_again = &rows::kControlAgain,
    .long_wait = &rows::kControlLongWait,
    .late_copy = &rows::kControlLateCopy,
    .copy_after_many = &rows::kControlCopyAfterMany,
    .copy_after_restart = &rows::kControlCopyAfterRestart};
constexpr RequestWatch::Rows kRowsOfGroup = {.deposed_leader = &rows::kDeposedLeader,
                                             .long_wait = &rows::kLongWait,
                                             .copy_after_many = &rows::kCopyAfterMany,
                                             .copy_after_restart = &rows::kCopyAfterRestart};

}  // namespace

void ShardWatch::AddServers(Party party, sim::NodeId first, int count) {
  requests_.try_emplace(party, party > 0 ? kRowsOfGroup : kRowsOfController, first, count);
}

void ShardWatch::Boots(sim::NodeId server) {
  requests_.at(history_.PartyOf(server)).Booted(server, world_.now());
}

// ---- Clients. ----

void ShardWatch::ControlBegins(sim::NodeId client) {
  requests_.at(kControllers).Begins(client, world_.now());
}

void ShardWatch::ControlReturns(sim::NodeId client) {
  requests_.at(kControllers).Returns(client, world_.now());
}

void ShardWatch::BootsClerk(sim::NodeId client) {
  const std::vector<size_t>& places = clients_[client].work;
  if (places.empty() || work_[places.back()].ended != sim::kNever) return;
  work_[places.back()].ended = world_.now();
  work_[places.back()].is_abandoned = true;
}

void ShardWatch::Begins(sim::NodeId client, std::vector<shardkv::Step> steps, bool is_transaction) {
  for (auto& [party, requests] : requests_) {
    if (party > 0) requests.Begins(client, world_.now());
  }
  has_transactions_ |= is_transaction;
  clients_[client].work.push_back(work_.size());
  clients_[client].has_open_answer = false;
  work_.push_back(
      {.steps = std::move(steps), .is_transaction = is_transaction, .began = world_.now()});
}

void ShardWatch::Returns(sim::NodeId client, bool is_refused) {
  for (auto& [party, requests] : requests_) requests.Returns(client, world_.now());
  Course::Work& work = work_[clients_[client].work.back()];
  work.ended = world_.now();
  work.is_refused = is_refused;
}

// ---- Messages. ----

void ShardWatch::Observe(const labrpc::Call& call) {
  const Party to = history_.PartyOf(call.to);
  if (to == kClients) return;
  RequestWatch& requests = requests_.at(to);
  requests.Observe(call, world_.now());
  if (requests.Has(call.from)) return;
  const Party from = history_.PartyOf(call.from);
  if (call.duplicate) {
    if (to > 0 && call.state == labrpc::Call::State::kHandling) ObserveCopy(call, from > 0);
    return;
  }
  if (to > 0 && (has_transactions_ || from > 0) && IsLate(call)) {
    (has_transactions_ ? rows::kLateStep : rows::kLateMoveMessage).Reach();
  }
  if (from > 0) return ObserveGroup(call, from, to);
  const auto client = clients_.find(call.from);
  if (to > 0 && client != clients_.end() && !client->second.work.empty()) {
    ObserveClerk(call, client->second, to);
  }
}

bool ShardWatch::IsLate(const labrpc::Call& call) {
  constexpr sim::Nanos kLongDelay = 100'000'000;
  using enum labrpc::Call::State;
  if (call.state == kReplySent) replies_[call.id] = world_.now();
  if (call.state == kHandling) return world_.now() - call.sent_at >= kLongDelay;
  if (call.state != kReplied) return false;
  const auto reply = replies_.extract(call.id);
  return reply && world_.now() - reply.mapped() >= kLongDelay;
}

void ShardWatch::ObserveGroup(const labrpc::Call& call, Party from, Party to) {
  using enum labrpc::Call::State;
  if (call.state == kRequestSent) unanswered_since_.try_emplace({from, to}, world_.now());
  if (call.state == kReplied) unanswered_since_.erase({from, to});
}

void ShardWatch::ObserveClerk(const labrpc::Call& call, Client& client, Party group) {
  constexpr sim::Nanos kLongSilence = 300'000'000;
  using enum labrpc::Call::State;
  Course::Work& work = work_[client.work.back()];
  if (call.sent_at < work.began || work.ended != sim::kNever) return;
  if (call.state == kRequestSent) {
    work.asked.try_emplace(group, world_.now());
    rows::kUnheardAnswer.ReachIf(work.is_transaction && client.has_open_answer);
  }
  if (call.state == kReplySent) client.has_open_answer = true;
  if (call.state != kReplied) return;
  client.has_open_answer = false;
  work.answered_by = group;
  for (const auto& [parties, since] : unanswered_since_) {
    rows::kServedWhileWaiting.ReachIf(parties.first == group &&
                                      world_.now() - since >= kLongSilence);
  }
}

void ShardWatch::ObserveCopy(const labrpc::Call& call, bool is_between_groups) {
  rows::kCopiedStep.ReachIf(has_transactions_);
  rows::kOldMoveMessage.ReachIf(is_between_groups && !changes_.empty() &&
                                call.sent_at < changes_.back().began);
  const auto client = clients_.find(call.from);
  if (client == clients_.end()) return;
  for (const size_t place : client->second.work) {
    rows::kCopyAfterRefusal.ReachIf(work_[place].is_refused && work_[place].IsOpenAt(call.sent_at));
  }
}

void ShardWatch::End(const std::vector<shardkv::Config>& configs) const {
  if (configs.empty()) return;
  std::map<int64_t, shardkv::Config> by_number;
  for (const shardkv::Config& config : configs) {
    // The groups of stage 4A do not exist, so nothing moves there.
    if (!work_.empty()) by_number[config.number] = config;
  }
  Course course{history_, work_, changes_, configs, MovesOf(by_number, history_.shards())};
  std::erase_if(course.moves, [](const ShardMove& move) { return move.from == shardkv::kNobody; });
  FindSituationsOfController(course);
  FindSituationsOfMoves(course);
  FindSituationsOfTransactions(course);
}

}  // namespace tests
