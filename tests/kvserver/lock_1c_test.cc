// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 1C: a lock, built on the key/value server. Every Acquire is checked: no other client may hold
// the lock when it returns.

#include <cstdint>
#include <string>

#include "absl/strings/str_format.h"
#include "tests/harness/registry.h"
#include "tests/kvserver/kv_service.h"
#include "tests/kvserver/rules.h"
#include "tests/kvserver/trouble.h"

namespace tests {
namespace {

using Message = KvService::Message;

struct Turns {
  int turns = 10;  // of each client
  uint64_t locks = 1;
  uint64_t longest_micros = 5000;  // with the lock, and between two turns
  bool writes = false;             // the holder changes a key, with the clerk of its lock
};

// Each client takes a lock several times, and keeps it for a while.
void TakeTurns(KvService& service, sim::Choices& chance, const Turns& turns) {
  service.EachClient([&](int client) {
    for (int turn = 0; turn < turns.turns; ++turn) {
      const char* const lock = turns.locks > 1 && chance.Chance(1, 2, "lock") ? "other" : "lock";
      service.Acquire(client, lock);
      if (turns.writes) {
        const std::string key = std::string("guarded by ") + lock;
        const uint64_t version = service.Get(client, key).version;
        service.Put(client, key, turn % 2 == 0 ? "" : service.NewText(), version);
      }
      sim::SleepFor(absl::Microseconds(chance.Choose(turns.longest_micros, "hold")));
      service.Release(client, lock);
      sim::SleepFor(absl::Microseconds(chance.Choose(turns.longest_micros, "pause")));
    }
  });
  service.CheckHistory();
}

LAB_TEST(Lock1C, OneClient, 6, "A client acquires and releases locks repeatedly") {
  KvService service(world, {});
  for (int turn = 0; turn < 5; ++turn) {
    service.Acquire(0, "lock");
    service.Acquire(0, "other");
    service.Release(0, "lock");
    service.Release(0, "other");
  }
}

LAB_TEST(Lock1C, ManyClients, 10, "Only one client at a time holds a lock") {
  sim::Choices& chance = world.choices("test");
  const int clients = 3 + static_cast<int>(chance.Choose(5, "clients"));
  KvService service(world, {.clients = clients});
  TakeTurns(service, chance, {.turns = 36 / clients, .locks = 1 + chance.Choose(2, "locks")});
}

LAB_TEST(Lock1C, WaitsInPeace, 5, "A client that waits for a lock sends few RPCs") {
  // Long enough to see that no client takes the lock from a slow holder.
  constexpr int64_t kSeconds = 8;
  const int64_t most_calls = kvserver_rules::kWaitInPeace.count() * kSeconds;
  KvService service(world, {.clients = 2});
  service.Acquire(0, "lock");
  bool has_returned = false;
  sim::Go("client 1", [&] {
    service.Acquire(1, "lock");
    has_returned = true;
  });
  sim::SleepFor(absl::Seconds(kSeconds));
  const int64_t calls = service.CallsOf(1);
  if (calls > most_calls) {
    service.Fail(kvserver_rules::kWaitInPeace,
                 absl::StrFormat("a client waited %d s for a lock and called the server %d times",
                                 kSeconds, calls),
                 {.advice = absl::StrFormat(
                      "At most %d are allowed. Sleep for at least 10 ms between polls of the lock.",
                      most_calls)},
                 {.is_complete = true});
  }
  service.Release(0, "lock");
  const absl::Time released = sim::Now();
  while (!has_returned) sim::SleepFor(absl::Milliseconds(1));
  if (sim::Now() - released > kvserver_rules::kTakesFreeLock.time()) {
    service.Fail(
        kvserver_rules::kTakesFreeLock,
        absl::StrFormat("the lock was free for %.1f s before the waiting client acquired it",
                        absl::ToDoubleSeconds(sim::Now() - released)),
        {.advice = absl::StrFormat("Expected at most %s.", kvserver_rules::kTakesFreeLock.Shown())},
        {.is_complete = true});
  }
  service.Release(1, "lock");
}

LAB_TEST(Lock1C, AcquireInDoubt, 9, "Acquire returns even if the reply to its Put is lost") {
  KvService service(world, {.clients = 2});
  service.LoseNextPut(0, Message::kReplySent);
  service.Acquire(0, "lock");
  service.Release(0, "lock");
  service.Acquire(1, "lock");
}

LAB_TEST(Lock1C, AcquireTooLate, 8, "Acquire waits if another client wins before its retry") {
  KvService service(world, {.clients = 2});
  service.HoldPuts(0);
  bool has_returned = false;
  sim::Go("client 0", [&] {
    service.Acquire(0, "lock");
    has_returned = true;
  });
  // Client 0 has found the lock free. Its first Put is lost, and the second one is late.
  service.network().Lose(service.AwaitHeldPut(Message::kRequestSent));
  service.AwaitHeldPut(Message::kRequestSent);
  service.Acquire(1, "lock");
  service.ReleasePuts();
  sim::SleepFor(absl::Seconds(1));
  service.Release(1, "lock");
  while (!has_returned) sim::SleepFor(absl::Milliseconds(1));
}

LAB_TEST(Lock1C, ReleaseTooLate, 8, "A retried Release does not free another client's lock") {
  KvService service(world, {.clients = 3});
  service.Acquire(0, "lock");
  service.HoldPuts(0);
  sim::Go("client 0", [&] { service.Release(0, "lock"); });
  // The Put of client 0 has written. Its reply is lost, and the second request is late.
  service.network().Release(service.AwaitHeldPut(Message::kRequestSent));
  service.network().Lose(service.AwaitHeldPut(Message::kReplySent));
  service.AwaitHeldPut(Message::kRequestSent);
  bool has_lock = false;
  sim::Go("client 1", [&] {
    service.Acquire(1, "lock");
    has_lock = true;
  });
  // A Release that tries the last version that it saw may need another Put to free the lock.
  const absl::Time end = sim::Now() + kvserver_rules::kTakesFreeLock.time();
  while (!has_lock && sim::Now() < end) sim::SleepFor(absl::Milliseconds(1));
  service.ReleasePuts();
  while (!has_lock) sim::SleepFor(absl::Milliseconds(1));
  bool has_returned = false;
  sim::Go("client 2", [&] {
    service.Acquire(2, "lock");
    has_returned = true;
  });
  sim::SleepFor(absl::Seconds(1));
  service.Release(1, "lock");
  while (!has_returned) sim::SleepFor(absl::Milliseconds(1));
}

LAB_TEST(Lock1C, Unreliable, 12, "Many clients on an unreliable network") {
  sim::Choices& mix = world.choices("workload");
  const int clients = 2 + static_cast<int>(mix.Choose(5, "clients"));
  KvService service(world, {.clients = clients, .reliable = false});
  BeginTrouble(world, service);
  TakeTurns(service, world.choices("test"),
            {.turns = 36 / clients,
             .locks = 1 + mix.Choose(2, "locks"),
             .longest_micros = mix.Chance(1, 2, "slow") ? 50'000U : 1000U,
             .writes = mix.Chance(1, 2, "writes")});
}

}  // namespace
}  // namespace tests
