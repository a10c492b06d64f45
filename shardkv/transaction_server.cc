// Part of Raftlab, under the MIT License (see LICENSE).
//
// [4C] Each vote and each decision is in a log before another group hears it. So a new leader keeps
// the promises of the old leader.

#include "shardkv/transaction_server.h"

#include <memory>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {

namespace {

// A coordinator gives up an attempt if a vote does not come within this time.
constexpr absl::Duration kVotingTime = absl::Seconds(1);
constexpr absl::Duration kRetryInterval = absl::Milliseconds(50);
// How often a leader looks for attempts that wait for a decision. It asks at the second look.
constexpr absl::Duration kDoubtInterval = absl::Milliseconds(150);

}  // namespace

TransactionServer::TransactionServer(raft::Raft* raft, Replica* replica, const ShardState* state)
    : raft_(raft), replica_(replica), state_(state) {
  labrpc::Service service("Transactions");
  service.Handle("Transact", this, &TransactionServer::Transact);
  service.Handle("Prepare", this, &TransactionServer::Prepare);
  service.Handle("Finish", this, &TransactionServer::Finish);
  service.Handle("Settle", this, &TransactionServer::Settle);
  labrpc::Serve(service);
  sim::Go("decisions", [this] { AskForDecisions(); });
}

template <class Result>
std::optional<Result> TransactionServer::Execute(const TransactionCommand& command) {
  const std::optional<std::string> bytes = replica_->Execute(labgob::Encode(ShardCommand{
      .kind = ShardCommand::Kind::kTransaction, .transaction = labgob::Encode(command)}));
  if (!bytes.has_value()) return std::nullopt;
  absl::StatusOr<Result> result = labgob::Decode<Result>(*bytes);
  SIM_REQUIRE(result.ok(), "a command of a transaction returned another result");
  return *std::move(result);
}

// ---- The coordinator. ----

TransactReply TransactionServer::Transact(const TransactArgs& args) {
  TransactionCommand open{.kind = TransactionCommand::Kind::kOpen, .attempt = args.attempt};
  open.key = args.steps.at(0).key;  // [4D]
  std::optional<Record> record = Execute<Record>(open);
  if (record.has_value() && record->fate == Fate::kOpen) record = Try(*record, args);
  if (!record.has_value()) return {};  // the next leader may find the decision in its log
  FinishAll(*record);
  return {.ok = true, .is_done = record->fate == Fate::kDone, .outcome = record->outcome};
}

std::optional<Record> TransactionServer::Try(Record record, const TransactArgs& args) {
  const std::map<Gid, Group> groups = GroupsOf(args);
  if (groups.empty()) return record;
  for (const auto& [gid, group] : groups) record.groups.push_back(group.servers);
  under_way_.insert(record.attempt);
  std::optional<Record> decision = record;
  // Without an outcome, nobody else can commit this attempt. So its end needs no entry.
  if (std::optional<Outcome> outcome = CollectVotes(groups)) {
    record.fate = Fate::kDone;
    record.outcome = *std::move(outcome);
    decision = Execute<Record>({.kind = TransactionCommand::Kind::kDecide, .record = record});
  }
  under_way_.erase(record.attempt);
  return decision;
}

std::map<Gid, TransactionServer::Group> TransactionServer::GroupsOf(const TransactArgs& args) {
  const std::vector<Step>& steps = args.steps;
  sim::MutexLock lock(&replica_->mu);
  const Config& config = state_->config();
  std::map<Gid, Group> groups;
  std::vector<int> coordinator;
  for (size_t place = 0; place < steps.size(); ++place) {
    const size_t shard = ShardOf(steps[place].key, config.shards.size());
    const auto owner = config.groups.find(config.shards[shard]);
    if (owner == config.groups.end()) return {};
    if (place == 0 && !state_->IsServed(shard)) return {};
    if (place == 0) coordinator = owner->second;
    Group& group = groups[owner->first];
    group.servers = owner->second;
    group.part.attempt = args.attempt;
    group.part.began = args.began;  // [4D]
    group.part.steps[static_cast<int64_t>(place)] = steps[place];
    group.part.coordinator = coordinator;
  }
  return groups;
}

std::optional<Outcome> TransactionServer::CollectVotes(const std::map<Gid, Group>& groups) {
  // Late votes still come after this function has returned, so the fibers share the channel.
  const auto votes = std::make_shared<sim::Channel<Vote>>(groups.size());
  for (const auto& [gid, group] : groups) {
    sim::Go("prepare", [votes, group = group] {
      const auto reply = AskGroup<PrepareReply>(group.servers, "Transactions.Prepare", group.part);
      if (reply.has_value()) votes->Send(reply->vote);
    });
  }
  std::map<int64_t, std::string> seen;
  const absl::Time end = sim::Now() + kVotingTime;
  for (size_t left = groups.size(); left > 0; --left) {
    std::optional<Vote> vote = votes->ReceiveFor(end - sim::Now());
    if (!vote.has_value()) return std::nullopt;
    if (vote->answer == Vote::Answer::kRefused) {
      const auto& [place, found] = *vote->seen.begin();
      return Outcome{.refused_by = place, .seen = {found}};
    }
    if (vote->answer != Vote::Answer::kYes) return std::nullopt;
    seen.merge(vote->seen);
  }
  Outcome outcome;
  for (auto& [place, text] : seen) outcome.seen.push_back(std::move(text));
  return outcome;
}

void TransactionServer::FinishAll(const Record& record) {
  const auto finished = std::make_shared<sim::Channel<bool>>(record.groups.size());
  for (const std::vector<int>& servers : record.groups) {
    const FinishArgs args{.attempt = record.attempt, .is_committed = record.is_committed()};
    sim::Go("finish", [finished, servers, args] {
      while (!AskGroup<FinishReply>(servers, "Transactions.Finish", args) && args.is_committed) {
        sim::SleepFor(kRetryInterval);
      }
      finished->Send(true);
    });
  }
  if (!record.is_committed()) return;  // a group that does not hear it will ask
  for (size_t left = record.groups.size(); left > 0; --left) finished->Receive();
}

SettleReply TransactionServer::Settle(const Attempt& attempt) {
  if (under_way_.contains(attempt)) return {};
  // Proposes to abort. If the log has an earlier decision, that decision counts.
  const auto record =
      Execute<Record>({.kind = TransactionCommand::Kind::kDecide, .record = {.attempt = attempt}});
  if (!record.has_value()) return {};
  return {.ok = true, .is_committed = record->is_committed()};
}

// ---- The groups that take part. ----

PrepareReply TransactionServer::Prepare(const Part& part) {
  const auto vote = Execute<Vote>({.kind = TransactionCommand::Kind::kPrepare, .part = part});
  if (!vote.has_value()) return {};
  return {.ok = true, .vote = *vote};
}

FinishReply TransactionServer::Finish(const FinishArgs& args) {
  const TransactionCommand finish{.kind = TransactionCommand::Kind::kFinish,
                                  .attempt = args.attempt,
                                  .commit = args.is_committed};
  return {.ok = Execute<bool>(finish).has_value()};
}

void TransactionServer::AskForDecisions() {
  std::set<Attempt> before;  // waited at the last look
  for (;; sim::SleepFor(kDoubtInterval)) {
    std::map<Attempt, std::vector<int>> waiting;
    if (raft_->GetState().is_leader) {
      sim::MutexLock lock(&replica_->mu);
      waiting = state_->transactions().Waiting();
    }
    for (const auto& [attempt, coordinator] : waiting) {
      if (!before.contains(attempt) || !asked_.insert(attempt)) continue;
      sim::Go("decision", [this, attempt = attempt, coordinator = coordinator] {
        AskForDecision(attempt, coordinator);
        asked_.erase(attempt);
      });
    }
    before.clear();
    for (const auto& [attempt, coordinator] : waiting) before.insert(attempt);
  }
}

void TransactionServer::AskForDecision(const Attempt& attempt,
                                       const std::vector<int>& coordinator) {
  const auto reply = AskGroup<SettleReply>(coordinator, "Transactions.Settle", attempt);
  if (reply.has_value()) Finish({.attempt = attempt, .is_committed = reply->is_committed});
}

}  // namespace shardkv
