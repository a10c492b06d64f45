// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 1B: the same server, on a network that loses requests and replies.

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/excuses.h"
#include "tests/harness/registry.h"
#include "tests/kvserver/kv_service.h"
#include "tests/kvserver/rules.h"
#include "tests/kvserver/trouble.h"

namespace tests {
namespace {

using Outcome = KvService::Outcome;
using Message = KvService::Message;

// A Put that is rare in a client's work. `version` is the key's version.
void PutUnusual(KvService& service, sim::Choices& chance, int client, const std::string& key,
                uint64_t version) {
  constexpr size_t kLongValue = 5000;
  constexpr uint64_t kFarAhead = 1'000'000;
  switch (chance.Choose(5, "kind")) {
    case 0:
      service.Put(client, key, "", version);
      break;
    case 1:
      service.Put(client, key, service.NewText().append(kLongValue, 'z'), version);
      break;
    case 2:
      service.Put(client, key, service.NewText(), version / 2);
      break;
    case 3:
      service.Put(client, key, service.NewText(), version + kFarAhead);
      break;
    default:
      service.CheckPut(client, "missing", service.NewText(), version + 1, Outcome::kNoKey);
  }
}

LAB_TEST(Kv1B, LostRequest, 8, "The clerk resends a request until it arrives") {
  KvService service(world, {});
  const std::string text = service.NewText();
  service.LoseNextPut(0, Message::kRequestSent);
  // Only the second request reaches the server, which answers that it has written.
  service.CheckPut(0, "k", text, 0, Outcome::kOk);
  service.CheckGet(0, "k", {.outcome = Outcome::kOk, .value = text, .version = 1});
  // Now all requests are lost for a while.
  service.CutOff(0, absl::Seconds(2));
  service.CheckPut(0, "k", service.NewText(), 1, Outcome::kOk);
  service.CutOff(0, absl::Seconds(2));
  service.CheckGet(0, "other", {.outcome = Outcome::kNoKey});
}

// REQUIRES: the client has lost no message so far.
void CheckSpeedAfterLosses(KvService& service, int client) {
  constexpr int kPuts = 30;
  uint64_t version = 0;
  const auto put = [&] { service.Put(client, "speed", service.NewText(), version++); };
  const auto measure = [&] {
    const absl::Time began = sim::Now();
    for (int i = 0; i < kPuts; ++i) put();
    return (sim::Now() - began) / kPuts;
  };
  // A clerk that is always slow has paid for that in 1A.
  const bool was_fast = measure() <= kvserver_rules::kSpeed.time();
  for (const Message lost : {Message::kRequestSent, Message::kReplySent}) {
    service.LoseNextPut(client, lost);
    put();
  }
  service.CutOff(client, absl::Seconds(2));
  put();
  sim::SleepFor(absl::Seconds(1));
  measure();  // a pause that has grown may shrink step by step
  const absl::Duration each = measure();
  if (!was_fast || each <= kvserver_rules::kSpeed.time()) return;
  sim::FailUnlessExcused(
      kvserver_rules::kSpeed,
      absl::StrFormat("a Put took %.1f ms on average, although the network is reliable again",
                      absl::ToDoubleMilliseconds(each)),
      {.advice = absl::StrFormat("Expected at most %s, as before the losses.",
                                 kvserver_rules::kSpeed.Shown())});
}

// What happens between a Put's lost message and its retry.
enum class BeforeRetry : uint8_t { kOtherPut, kEqualPut, kCopyOfOlderPut };

// Loses the held requests, or the replies to them. The retry is held again.
void LoseHeldAttempt(KvService& service, Message lost) {
  labrpc::Network& network = service.network();
  // A clerk may read the key first, and it may send two copies.
  sim::SleepFor(absl::Milliseconds(2));
  if (lost == Message::kReplySent) {
    for (const labrpc::Call& call : network.Held()) network.Release(call.id);
    sim::SleepFor(absl::Milliseconds(1));
  }
  for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
}

// Client 0 loses one message of a Put. The history judges its result: whatever the key holds by then,
// the Put must not deny its own write, or claim that of client 1.
void RetryAfter(KvService& service, Message lost, BeforeRetry event) {
  const std::string key = service.NewText();
  service.CheckPut(0, key, service.NewText(), 0, Outcome::kOk);
  const labrpc::Call older = service.LastPut(0);
  sim::SleepFor(absl::Milliseconds(2));  // until the replies to all its copies have left
  const std::string text = service.NewText();
  service.HoldPuts(0);
  bool has_returned = false;
  sim::Go("client 0", [&] {
    service.Put(0, key, text, 1);
    has_returned = true;
  });
  LoseHeldAttempt(service, lost);
  switch (event) {
    case BeforeRetry::kOtherPut:
      service.Put(1, key, service.NewText(), lost == Message::kReplySent ? 2 : 1);
      break;
    case BeforeRetry::kEqualPut:
      service.Put(1, key, text, 1);
      break;
    case BeforeRetry::kCopyOfOlderPut:
      service.network().Repeat(older);
      sim::SleepFor(absl::Milliseconds(2));
      break;
  }
  service.ReleasePuts();
  while (!has_returned) sim::SleepFor(absl::Milliseconds(1));
  service.Get(1, key);
}

LAB_TEST(Kv1B, LostReply, 10, "A Put with a lost reply writes once and may return kMaybe") {
  KvService service(world, {.clients = 2});
  service.CheckPut(0, "k", service.NewText(), 0, Outcome::kOk);
  const std::string text = service.NewText();
  service.LoseNextPut(0, Message::kReplySent);
  const Outcome outcome = service.Put(0, "k", text, 1);
  // A server that remembers its answers can even say kOk.
  if (outcome != Outcome::kMaybe && outcome != Outcome::kOk) {
    service.Fail(kvserver_rules::kMaybe, "a Put took effect, but its reply was lost",
                 {.advice = "The clerk retried, and then returned an error that means nothing was "
                            "written. The clerk cannot know that: return kMaybe."});
  }
  service.CheckGet(1, "k", {.outcome = Outcome::kOk, .value = text, .version = 2});
  RetryAfter(service, Message::kReplySent, BeforeRetry::kOtherPut);
  RetryAfter(service, Message::kReplySent, BeforeRetry::kCopyOfOlderPut);
  RetryAfter(service, Message::kRequestSent, BeforeRetry::kEqualPut);
  service.CheckHistory();
}

LAB_TEST(Kv1B, OnlyTrueDoubt, 7, "A Put returns kMaybe only if its outcome is unknown") {
  KvService service(world, {.clients = 3});
  service.LoseNextPut(0, Message::kReplySent);
  service.Put(0, "k", service.NewText(), 0);
  // This Put is called once and answered, so it is certain that it has not written.
  service.CheckPut(0, "k", service.NewText(), 0, Outcome::kVersion);
  service.CheckPut(1, "k", service.NewText(), 7, Outcome::kVersion);
  // This one is called twice. There is still no such key, so neither request has written.
  service.LoseNextPut(1, Message::kReplySent);
  service.CheckPut(1, "other", service.NewText(), 7, Outcome::kNoKey);
  CheckSpeedAfterLosses(service, 2);
}

LAB_TEST(Kv1B, LateCopy, 5, "A late duplicate of a request changes nothing") {
  KvService service(world, {.clients = 2});
  service.CheckPut(0, "k", service.NewText(), 0, Outcome::kOk);
  const labrpc::Call old = service.LastPut(0);
  const std::string text = service.NewText();
  service.CheckPut(1, "k", text, 1, Outcome::kOk);
  service.network().Repeat(old);
  sim::SleepFor(absl::Milliseconds(10));
  service.CheckGet(1, "k", {.outcome = Outcome::kOk, .value = text, .version = 2});
}

LAB_TEST(Kv1B, OneClient, 8, "One client on an unreliable network") {
  constexpr int kPuts = 60;
  KvService service(world, {.reliable = false});
  uint64_t version = 0;
  for (int i = 0; i < kPuts; ++i) {
    const std::string text = service.NewText();
    const Outcome outcome = service.Put(0, "k", text, version);
    if (outcome != Outcome::kOk && outcome != Outcome::kMaybe) {
      service.Fail(kvserver_rules::kMaybe,
                   absl::StrFormat("a Put with the key's current version, %d, returned an error "
                                   "that means nothing was written",
                                   version),
                   {.advice = "No other client writes, so the Put took effect or still will."});
    }
    service.CheckGet(0, "k", {.outcome = Outcome::kOk, .value = text, .version = ++version});
  }
}

LAB_TEST(Kv1B, ManyClients, 12, "Many clients on an unreliable network") {
  constexpr int kRounds = 170;  // of all clients together
  sim::Choices& chance = world.choices("test");
  const int clients = 3 + static_cast<int>(chance.Choose(5, "clients"));
  const uint64_t keys = 1 + chance.Choose(3, "keys");
  const uint64_t unusual_percent = 15 * chance.Choose(3, "unusual");
  KvService service(world, {.clients = clients, .reliable = false});
  BeginTrouble(world, service);
  service.EachClient([&](int client) {
    for (int i = 0; i < kRounds / clients; ++i) {
      const std::string key = absl::StrCat("k", chance.Choose(keys, "key"));
      const uint64_t version = service.Get(client, key).version;
      if (chance.Chance(unusual_percent, 100, "unusual")) {
        PutUnusual(service, chance, client, key, version);
        continue;
      }
      // Some clients write the same value. So a client cannot recognize its own Put by the value.
      const bool is_common = chance.Chance(1, 2, "common");
      service.Put(client, key, is_common ? "common" : service.NewText(), version);
    }
  });
  service.CheckHistory();
}

}  // namespace
}  // namespace tests
