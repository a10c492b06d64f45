// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/lock_clients.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "sim/rules.h"
#include "tests/coord/rules.h"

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
  limit_ = kLongestTurn;
  for (int client = 0; client < clients_; ++client) {
    if (may_end_) Restart(client);
  }
  may_end_ = false;
  for (int client = 0; client < clients_; ++client) {
    Acquire(client);
    Release(client);
  }
}

void LockClients::FailForLateness(int client) {
  cluster_.Fail(
      coord_rules::kLockProgress,
      absl::StrFormat("client %d's %s has not returned after %s, though all servers are "
                      "up and connected, and no client keeps the lock. What does it "
                      "wait for?",
                      client, NameOf(open_.at(client)), absl::FormatDuration(kLongestTurn)));
}

std::optional<LockReply> LockClients::Use(int client, Function function) {
  const int life = cluster_.servers().world().incarnation(cluster_.NodeOf(client));
  open_[client] = function;
  std::optional<LockReply> reply = Ask(client, function, limit_);
  const sim::World& world = cluster_.servers().world();
  if (world.incarnation(cluster_.NodeOf(client)) != life) return std::nullopt;
  if (!reply.has_value() && world.up(cluster_.NodeOf(client))) FailForLateness(client);
  open_.erase(client);
  return reply;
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
                  absl::StrFormat("client %d's report cannot be decoded (%s); only the given "
                                  "coord/program.cc may send reports to the tests",
                                  client, reply.status().message()));
  }
  const bool fails = function == Function::kAcquire && !reply->is_true;
  log(true, fails ? " false" : reply->holder.empty() ? "" : " " + reply->holder);
  picture_.Returned(world, node, function, reply->is_true);
  return *reply;
}

// ---- The functions of a lock. ----

bool LockClients::Acquire(int client) {
  const std::optional<LockReply> reply = Use(client, Function::kAcquire);
  if (!reply.has_value()) return false;
  if (reply->is_true) {
    holding_.insert(client);
    owner_ = client;
    ++turns_;
    CheckAlone(client);
  } else if (!may_end_) {
    cluster_.Fail(coord_rules::kLockResults,
                  absl::StrFormat("client %d's Acquire() returned false, though its session goes "
                                  "on. It waits until the client has the lock (coord/lock.cc)",
                                  client));
  }
  return reply->is_true;
}

void LockClients::Release(int client) {
  if (holding_.erase(client) == 0) return;
  if (owner_ == client) owner_.reset();
  const std::optional<LockReply> reply = Use(client, Function::kRelease);
  if (reply.has_value() && Holds(client)) {
    cluster_.Fail(
        coord_rules::kLockResults,
        absl::StrFormat("client %d's Release() has returned, and Holds() is still true", client));
  }
}

bool LockClients::Holds(int client) {
  const sim::World& world = cluster_.servers().world();
  const sim::NodeId node = cluster_.NodeOf(client);
  if (!world.up(node) || paused_.contains(client)) return false;
  const int life = world.incarnation(node);
  const std::optional<LockReply> reply =
      Ask(client, Function::kHolds, coord_rules::kHoldsAtOnce.time());
  if (reply.has_value()) return reply->is_true;
  if (world.incarnation(node) == life && world.up(node) && !paused_.contains(client)) {
    cluster_.Fail(coord_rules::kHoldsAtOnce,
                  absl::StrFormat("client %d's Holds() has not returned after %s. It calls no "
                                  "server, and waits for nothing",
                                  client, coord_rules::kHoldsAtOnce.Shown()));
  }
  return false;
}

void LockClients::CheckKeeps(int client) {
  if (Holds(client)) return;
  cluster_.Fail(coord_rules::kLockStays,
                absl::StrFormat("client %d has got the lock, has not released it, and reaches all "
                                "servers. But its Holds() is false. Who tells the servers that the "
                                "client is alive, and who tells the lock?",
                                client));
}

void LockClients::CheckAlone(int client) {
  for (int other = 0; other < clients_; ++other) {
    if (other == client || !Holds(other) || !Holds(client)) continue;
    cluster_.Fail(coord_rules::kOneHolder,
                  absl::StrFormat("client %d has got the lock, but client %d still holds it: for "
                                  "both, Holds() is true. A client must stop before its session "
                                  "can end, even if it hears of nobody",
                                  client, other));
  }
}

void LockClients::CheckHolder(int client) {
  const std::optional<int> owner = owner_;
  const int64_t turns = turns_;
  const bool has_owner = owner.has_value() && Holds(*owner);
  const std::optional<LockReply> reply = Use(client, Function::kHolder);
  if (!reply.has_value() || !has_owner || turns_ != turns || owner_ != owner || !Holds(*owner)) {
    return;
  }
  const std::string name = absl::StrCat("n", cluster_.NodeOf(*owner));
  if (reply->holder == name) return;
  cluster_.Fail(coord_rules::kHolderName,
                absl::StrFormat("client %d's Holder() returned \"%s\", but client %d with the name "
                                "\"%s\" has held the lock all the time",
                                client, reply->holder, *owner, name));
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
      cluster_.Fail(coord_rules::kLockPasses,
                    absl::StrFormat("no other client has got the lock for %s, though %s",
                                    absl::FormatDuration(limit), why));
    }
    SleepMillis(5);
  }
  return *owner_;
}

void LockClients::Pause(int client) {
  paused_.insert(client);
  cluster_.servers().world().Pause(cluster_.NodeOf(client));
}

void LockClients::Resume(int client) {
  cluster_.servers().world().Resume(cluster_.NodeOf(client));
  paused_.erase(client);
  if (owner_.has_value() && *owner_ != client) CheckAlone(*owner_);
}

void LockClients::Restart(int client) {
  open_.erase(client);
  paused_.erase(client);
  holding_.erase(client);
  if (owner_ == client) owner_.reset();
  cluster_.Restart(client);
}

}  // namespace tests
