// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 1A: a key/value server with versions, on a network that loses nothing.

#include <cstdint>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/cluster/sweep.h"
#include "tests/harness/registry.h"
#include "tests/kvserver/kv_service.h"
#include "tests/kvserver/rules.h"

namespace tests {
namespace {

using Outcome = KvService::Outcome;

LAB_TEST(Kv1A, PutAndGet, 10, "A client reads its own writes") {
  KvService service(world, {});
  std::string all_bytes;
  for (int byte = 0; byte < 256; ++byte) all_bytes.push_back(static_cast<char>(byte));
  uint64_t version = 0;
  for (const std::string& value : {service.NewText(), all_bytes, all_bytes, std::string(),
                                   std::string(5000, 'z'), service.NewText()}) {
    service.CheckPut(0, "k", value, version, Outcome::kOk);
    service.CheckGet(0, "k", {.outcome = Outcome::kOk, .value = value, .version = ++version});
  }
  // These keys differ from "k" only behind a zero byte.
  for (const std::string& key : {"k" + all_bytes, "k" + all_bytes.substr(0, 1)}) {
    service.CheckGet(0, key, {.outcome = Outcome::kNoKey});
    service.CheckPut(0, key, service.NewText(), 0, Outcome::kOk);
  }
}

LAB_TEST(Kv1A, Versions, 10, "A Put writes only if its version matches") {
  KvService service(world, {.clients = 4});
  service.CheckGet(0, "k", {.outcome = Outcome::kNoKey});
  service.CheckPut(0, "k", service.NewText(), 1, Outcome::kNoKey);
  service.CheckGet(0, "k", {.outcome = Outcome::kNoKey});

  const std::string first = service.NewText();
  service.CheckPut(0, "k", first, 0, Outcome::kOk);
  for (const uint64_t wrong : {0UL, 2UL, 7UL, (1UL << 32) + 1}) {
    service.CheckPut(1, "k", service.NewText(), wrong, Outcome::kVersion);
    service.CheckGet(1, "k", {.outcome = Outcome::kOk, .value = first, .version = 1});
  }
  const std::string second = service.NewText();
  service.CheckPut(1, "k", second, 1, Outcome::kOk);
  service.CheckPut(0, "k", service.NewText(), 1, Outcome::kVersion);
  service.CheckGet(0, "k", {.outcome = Outcome::kOk, .value = second, .version = 2});
  // Each key has versions of its own.
  service.CheckGet(0, "other", {.outcome = Outcome::kNoKey});
  service.CheckPut(0, "other", service.NewText(), 0, Outcome::kOk);

  // An equal Put is no retry, whoever sends it. Clients 2 and 3 are new, so their requests are equal even
  // if clerks number them.
  const std::string same = service.NewText();
  service.CheckPut(2, "k", same, 2, Outcome::kOk);
  for (const int client : {3, 2}) service.CheckPut(client, "k", same, 2, Outcome::kVersion);
}

LAB_TEST(Kv1A, ManyClients, 10, "Only one Put per version succeeds") {
  constexpr int kRounds = 20;
  KvService service(world,
                    {.clients = 3 + static_cast<int>(world.choices("test").Choose(4, "clients"))});
  // First one client after the other, so that a missing check differs from a missing lock.
  service.Put(0, "first", service.NewText(), 0);
  const bool takes_old = service.Put(1, "first", service.NewText(), 0) == Outcome::kOk;
  const bool takes_future = service.Put(2, "first", service.NewText(), 7) == Outcome::kOk;
  const bool checks_versions = !takes_old || !takes_future;
  sim::CountOccasion(kvserver_rules::kChecksVersions, /*is_done=*/checks_versions);
  if (!checks_versions) {
    service.Fail(kvserver_rules::kChecksVersions, "the test saw no version check",
                 {.advice = "After a key's first Put, a Put with version 0 and a Put with version "
                            "7 both returned kOk."});
  }
  service.LetRequestsArriveTogether();
  for (uint64_t version = 0; version < kRounds; ++version) {
    int written = 0;
    service.EachClient([&](int client) {
      const Outcome outcome = service.Put(client, "k", service.NewText(), version);
      if (outcome == Outcome::kOk) ++written;
    });
    if (written == 1) continue;
    service.Fail(kvserver_rules::kOneWriter,
                 absl::StrFormat(
                     "%d clients called Put with version %d concurrently, and %d of them got kOk",
                     service.clients(), version, written),
                 {.advice = "Expected exactly one."});
  }
  service.CheckHistory();
}

LAB_TEST(Kv1A, Counter, 10, "A shared counter loses no increments") {
  const int clients = 2 + static_cast<int>(world.choices("test").Choose(4, "clients"));
  const int steps = 36 / clients;
  KvService service(world, {.clients = clients});
  // The value is the number of steps. Clients that replace the same version write the same value.
  service.CheckPut(0, "k", "0", 0, Outcome::kOk);
  service.EachClient([&](int client) {
    for (int step = 0; step < steps;) {
      const uint64_t version = service.Get(client, "k").version;
      if (service.Put(client, "k", absl::StrCat(version), version) == Outcome::kOk) ++step;
    }
  });
  const uint64_t version = service.Get(0, "k").version;
  const auto wanted = static_cast<uint64_t>(1 + clients * steps);
  if (version != wanted) {
    service.Fail(
        kvserver_rules::kOneWriter,
        absl::StrFormat("%d Puts returned kOk, but the key has version %d", wanted, version));
  }
  service.CheckHistory();
}

LAB_TEST(Kv1A, Speed, 5, "An operation takes one round trip to the server") {
  constexpr int kOperations = 100;
  const absl::Duration longest = kvserver_rules::kSpeed.time();
  KvService service(world, {});
  const absl::Time began = sim::Now();
  for (uint64_t version = 0; version < kOperations; ++version) {
    service.CheckPut(0, "k", service.NewText(), version, Outcome::kOk);
  }
  const absl::Duration each = (sim::Now() - began) / kOperations;
  if (each <= longest) return;
  service.Fail(
      kvserver_rules::kSpeed,
      absl::StrFormat("a Put took %.1f ms on average", absl::ToDoubleMilliseconds(each)),
      {.advice = absl::StrFormat("Expected at most %.1f ms. A message takes at most 0.5 ms.",
                                 absl::ToDoubleMilliseconds(longest))});
}

LAB_TEST(Kv1A, Windows, 3, "A message arrives while a lock is released") {
  KvService service(world, {.clients = 2});
  uint64_t version = 0;
  const auto play = [&] {
    service.HoldPuts(1);
    service.EachClient([&](int client) {
      if (client == 0) sim::SleepFor(absl::Milliseconds(1));
      service.Put(client, "k", service.NewText(), version);
      if (client == 0) service.ReleasePuts();
    });
  };
  const auto after = [&] {
    version = service.Get(0, "k").version;
    service.CheckHistory();
  };
  Sweep(world, {.network = &service.network(), .count = 1})
      .Run({{.about = "two clients put at one version",
             .play = play,
             .supply = [&](int /*server*/) { service.ReleasePuts(); },
             .after = after,
             .allows = OnlyStops}});
}

}  // namespace
}  // namespace tests
