// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/lock_clients.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "report/viewer/recording.h"
#include "sim/rules.h"
#include "sim/world/occasions.h"
#include "tests/coord/rules.h"
#include "tests/coord/situations.h"

namespace tests {
namespace {

using coord::LockReply;
using Function = coord::LockArgs::Function;

// The time limit of a function while no server is faulty, and nobody keeps the lock.
constexpr absl::Duration kLongestTurn = coord_rules::kLockProgress.time();

std::string NameOf(Function function) {
  constexpr const char* kNames[] = {"Acquire()", "Release()", "Holds()", "Holder()"};
  return kNames[static_cast<size_t>(function)];
}

}  // namespace

LockClients::~LockClients() {
  for (const int client : std::set<int>(paused_)) Resume(client);
  if (owner_.has_value()) {
    cluster_.BeginOnce(*owner_, [this, client = *owner_] { Release(client); });
  }
  cluster_.EndWork();
  if (!open_.empty()) FailForLateness(open_.begin()->first);
  has_faults_ = false;
  if (!may_end_) CheckNoHolder();
  for (int client = 0; client < clients_; ++client) {
    if (may_end_) Restart(client);
  }
  may_end_ = false;
  for (int client = 0; client < clients_; ++client) {
    AcquireFree(client);
    Release(client);
  }
}

std::string LockClients::NameOfClient(int client) const {
  return absl::StrCat("n", cluster_.NodeOf(client));
}

CoordCluster::Diagnose LockClients::OfLock(const std::vector<int>& clients) {
  return [this, clients](const coord_diagnosis::Evidence& run) {
    constexpr char kLockPath[] = "/lock";  // as in coord/program.cc
    sim::Diagnosis diagnosis = run.OfClients(clients);
    if (const auto answers = cluster_.Probe({coord::Sync(), coord::Children(kLockPath)})) {
      diagnosis.seen.push_back(
          absl::StrCat("Afterwards, a list of the children of ", kLockPath, " has {",
                       shown::Name(absl::StrJoin(answers->back().children, " ")), "}."));
    }
    return diagnosis;
  };
}

void LockClients::FailForStuckLock(const sim::Rule& rule, std::string message) {
  cluster_.FailWithDiagnosis(rule, std::move(message),
                             OfLock({open_.empty() ? 0 : open_.begin()->first}));
}

void LockClients::FailForLateness(int client) {
  if (open_.at(client) == Function::kHolder) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockProgress,
        absl::StrFormat("client %d's Holder() has not returned after %s, though all "
                        "servers are up and connected",
                        client, absl::FormatDuration(kLongestTurn)),
        coord_diagnosis::OfMessageAlone());
  }
  FailForStuckLock(
      coord_rules::kLockProgress,
      absl::StrFormat("client %d's %s has not returned after %s, though all servers are "
                      "up and connected, and no client keeps the lock",
                      client, NameOf(open_.at(client)), absl::FormatDuration(kLongestTurn)));
}

std::optional<LockReply> LockClients::Use(int client, Function function, absl::Duration limit) {
  const int life = cluster_.servers().world().incarnation(cluster_.NodeOf(client));
  open_[client] = function;
  std::optional<LockReply> reply = Ask(client, function, limit);
  const sim::World& world = cluster_.servers().world();
  if (world.incarnation(cluster_.NodeOf(client)) != life) return std::nullopt;
  if (!reply.has_value() && world.up(cluster_.NodeOf(client))) FailForLateness(client);
  open_.erase(client);
  return reply;
}

absl::Duration LockClients::LimitOfShortCalls() const {
  return has_faults_ ? kLongerThanAnyRun : kLongestTurn;
}

std::optional<LockReply> LockClients::Ask(int client, Function function, absl::Duration limit) {
  sim::World& world = cluster_.servers().world();
  const sim::NodeId node = cluster_.NodeOf(client);
  const std::string name = NameOf(function);
  const auto log = [&](bool returns, const std::string& answer) {
    if (function == Function::kHolds) return;
    world.trace().Record(world.now(), node, sim::Topic::kCmnd, {client, returns}, name, [&] {
      return absl::StrCat("client ", client, ": ", name, returns ? " returned" : "", answer);
    });
    if (viewer::Recording* recording = world.recording()) {
      returns ? recording->Returned(node, name, answer) : recording->Began(node, name, -1);
    }
  };
  log(false, "");
  picture_.Began(world, node, function);
  const auto bytes = cluster_.servers().network().Ask(
      node, "Judge.UseLock", labgob::Encode(coord::LockArgs{.function = function}), limit);
  if (!bytes.has_value()) return std::nullopt;
  const auto reply = labgob::Decode<LockReply>(*bytes);
  if (!reply.ok()) {
    cluster_.Fail(sim::run_rules::kGivenReports,
                  absl::StrFormat("client %d's report cannot be decoded (%s)", client,
                                  reply.status().message()),
                  {.advice = "Only the given coord/program.cc may send reports to the tests."});
  }
  const bool fails = function == Function::kAcquire && !reply->is_true;
  log(true, fails ? " false" : reply->holder.empty() ? "" : " " + reply->holder);
  picture_.Returned(world, node, function, reply->is_true);
  return *reply;
}

// ---- The functions of a lock. ----

bool LockClients::Acquire(int client, absl::Duration limit) {
  coord_situations::kWaits.ReachIf(owner_.value_or(client) != client);
  calls_before_[client] = CallsOf(client);
  const bool meets_first_holder = turns_ == 1 && owner_.value_or(client) != client;
  const std::optional<LockReply> reply = Use(client, Function::kAcquire, limit);
  if (!reply.has_value()) return false;
  if (!reply->is_true) {
    CheckEnded(client);
    coord_situations::kWaiterRefused.Reach();
    return false;
  }
  if (ended_.contains(client)) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Acquire() returned true after the end of its session", client),
        coord_diagnosis::OfClients({client}));
  }
  if (owner_.value_or(client) != client) {
    coord_situations::kLockTaken.Reach();
    coord_situations::kTimeout.Reach();
  }
  holding_.insert(client);
  doubting_.erase(client);
  owner_ = client;
  ++turns_;
  cluster_.NoteProgress();
  CheckAlone(client);
  if (meets_first_holder && !may_end_ && !has_faults_) {
    sim::CountOccasion(coord_rules::kQueuesClients, /*is_done=*/true);
  }
  return true;
}

bool LockClients::AcquireFree(int client) { return Acquire(client, kLongestTurn); }

void LockClients::CheckEnded(int client) {
  const auto bytes = cluster_.servers().network().Ask(
      cluster_.NodeOf(client), "Judge.Operate",
      labgob::Encode(coord::OperateArgs{.operations = {coord::Sync()}}), LimitOfShortCalls());
  const auto reply = labgob::Decode<coord::OperateReply>(bytes.value_or(""));
  if (reply.ok() && !reply->answers.empty() &&
      reply->answers[0].code != coord::Code::kSessionEnded) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Acquire() returned false, but its session goes on: "
                        "its next Sync was carried out",
                        client),
        coord_diagnosis::OfClients({client}));
  }
  // The skeleton's clerk gives no answers, and has no session that could end.
  if (reply.ok() && reply->answers.empty()) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Acquire() returned false, but its clerk does not say "
                        "that the session has ended: a Sync got no answer",
                        client),
        coord_diagnosis::OfClients({client}));
  }
  if (may_end_) return;
  cluster_.FailWithDiagnosis(
      coord_rules::kSessionLives,
      absl::StrFormat("client %d's Acquire() returned false, but this client could reach "
                      "all servers all the time",
                      client),
      coord_diagnosis::OfClients({client}));
}

int64_t LockClients::CallsOf(int client) {
  return cluster_.servers().network().sent(cluster_.NodeOf(client));
}

void LockClients::NoteRelease(int client) {
  constexpr int64_t kFirstCalls = 3;
  coord_situations::kReleaseInDoubt.ReachIf(doubting_.contains(client));
  int waiters = 0;
  for (const auto& [other, function] : open_) {
    if (function != Function::kAcquire) continue;
    coord_situations::kLongQueue.ReachIf(++waiters >= 10);
    coord_situations::kReleaseDuringAcquire.ReachIf(CallsOf(other) - calls_before_[other] <=
                                                    kFirstCalls);
  }
}

void LockClients::Release(int client) {
  if (holding_.erase(client) == 0) return;
  NoteRelease(client);
  if (owner_ == client) owner_.reset();
  const std::optional<LockReply> reply = Use(client, Function::kRelease, LimitOfShortCalls());
  if (reply.has_value() && Holds(client)) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Release() has returned, and Holds() is still true", client),
        coord_diagnosis::OfMessageAlone());
  }
}

bool LockClients::Holds(int client) {
  const sim::World& world = cluster_.servers().world();
  const sim::NodeId node = cluster_.NodeOf(client);
  if (!world.up(node) || paused_.contains(client)) return false;
  const int life = world.incarnation(node);
  const std::optional<LockReply> reply =
      Ask(client, Function::kHolds, coord_rules::kHoldsAtOnce.time());
  if (reply.has_value()) {
    if (!reply->is_true && owner_ == client) doubting_.insert(client);
    return reply->is_true;
  }
  if (world.incarnation(node) == life && world.up(node) && !paused_.contains(client)) {
    cluster_.Fail(coord_rules::kHoldsAtOnce,
                  absl::StrFormat("client %d's Holds() has not returned after %s", client,
                                  coord_rules::kHoldsAtOnce.Shown()),
                  {.advice = "It calls no server, and waits for nothing."});
  }
  return false;
}

void LockClients::CheckKeeps(int client) {
  if (Holds(client)) return;
  cluster_.FailWithDiagnosis(
      coord_rules::kLockStays,
      absl::StrFormat("client %d has got the lock, has not released it, and reaches all servers",
                      client),
      OfLock({client}), {.advice = "But its Holds() is false."});
}

void LockClients::CheckAlone(int client) {
  for (int other = 0; other < clients_; ++other) {
    if (other == client || !Holds(other) || !Holds(client)) continue;
    const bool never_waits = turns_ == 2 && !may_end_ && !has_faults_;
    if (never_waits) sim::CountOccasion(coord_rules::kQueuesClients, /*is_done=*/false);
    cluster_.FailWithDiagnosis(
        never_waits ? coord_rules::kQueuesClients : coord_rules::kOneHolder,
        absl::StrFormat(
            "client %d acquired the lock while client %d held it: Holds() was true for both",
            client, other),
        OfLock({client, other}));
  }
}

void LockClients::CheckHolder(int client) {
  const std::optional<int> owner = owner_;
  const int64_t turns = turns_;
  const bool has_owner = owner.has_value() && Holds(*owner);
  const std::optional<LockReply> reply = Use(client, Function::kHolder, LimitOfShortCalls());
  if (!reply.has_value() || !has_owner || turns_ != turns || owner_ != owner || !Holds(*owner)) {
    return;
  }
  coord_situations::kHolderAsked.Reach();
  const std::string name = NameOfClient(*owner);
  if (reply->holder == name) return;
  cluster_.FailWithDiagnosis(
      coord_rules::kHolderName,
      absl::StrFormat("client %d's Holder() returned \"%s\", but client %d with the name "
                      "\"%s\" has held the lock all the time",
                      client, shown::Name(reply->holder), *owner, name),
      OfLock({client}));
}

void LockClients::CheckNoHolder() {
  const std::string name = Use(0, Function::kHolder, kLongestTurn).value_or(LockReply{}).holder;
  if (name.empty()) return;
  cluster_.FailWithDiagnosis(
      coord_rules::kHolderName,
      absl::StrFormat("client 0's Holder() returned \"%s\", but all clients have released "
                      "the lock, and none waits for it",
                      shown::Name(name)),
      OfLock({0}));
}

// ---- Work in the background, and faults. ----

void LockClients::BeginAcquire(int client) {
  cluster_.BeginOnce(client, [this, client] {
    if (Acquire(client) && cluster_.is_ending()) Release(client);
  });
  sim::Yield();
}

int LockClients::AwaitOther(int client, absl::Duration limit, const std::string& why) {
  const absl::Time end = sim::Now() + limit;
  while (!owner_.has_value() || owner_ == client) {
    if (sim::Now() > end) {
      FailForStuckLock(coord_rules::kLockPasses,
                       absl::StrFormat("no other client has got the lock for %s, though %s",
                                       absl::FormatDuration(limit), why));
    }
    SleepMillis(5);
  }
  return *owner_;
}

void LockClients::NoteEnd(int client) { ended_[client] = cluster_.servers().world().now(); }

void LockClients::AwaitRefusal(int client) {
  const absl::Time end = sim::Now() + coord_rules::kWaiterEnds.time();
  while (IsWaiting(client)) {
    if (sim::Now() > end) {
      cluster_.FailWithDiagnosis(
          coord_rules::kWaiterEnds,
          absl::StrFormat("client %d's session has ended, and it reaches all servers", client),
          coord_diagnosis::OfClients({client}),
          {.advice =
               absl::StrFormat("The lock has been free for %s, but its Acquire() still waits.",
                               coord_rules::kWaiterEnds.Shown())});
    }
    SleepMillis(20);
  }
}

void LockClients::Close(int client) {
  if (owner_ == client) owner_.reset();
  cluster_.Close(client);
  coord_situations::kClose.Reach();
  NoteEnd(client);
  if (Holds(client)) {
    cluster_.FailWithDiagnosis(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Close() has returned, and Holds() is still true", client),
        coord_diagnosis::OfMessageAlone());
  }
  Release(client);
  Acquire(client, kLongestTurn);
}

void LockClients::Pause(int client) {
  paused_.insert(client);
  cluster_.servers().world().Pause(cluster_.NodeOf(client));
}

void LockClients::Resume(int client) {
  cluster_.servers().world().Resume(cluster_.NodeOf(client));
  paused_.erase(client);
  if (!owner_.has_value() || *owner_ == client) return;
  coord_situations::kHolderResumes.ReachIf(holding_.contains(client));
  CheckAlone(*owner_);
}

void LockClients::Restart(int client) {
  coord_situations::kHolderCrashes.ReachIf(owner_ == client);
  coord_situations::kWaiterCrashes.ReachIf(open_.contains(client) &&
                                           open_[client] == Function::kAcquire);
  open_.erase(client);
  ended_.erase(client);
  paused_.erase(client);
  holding_.erase(client);
  if (owner_ == client) owner_.reset();
  cluster_.Restart(client);
}

}  // namespace tests
