// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/trouble.h"

#include <cstdint>
#include <functional>
#include <vector>

namespace tests {
namespace {

constexpr sim::NodeId kTroubledServer = 0;

void SleepAtMost(sim::Choices& chance, uint64_t millis) {
  sim::SleepFor(absl::Milliseconds(chance.Choose(millis, "last")));
}

// Switches a fault on and off, again and again, if this run has it.
void Repeat(sim::Choices& chance, const char* name, const std::function<void(bool is_on)>& fault) {
  if (!chance.Chance(1, 2, "fault-exists")) return;
  sim::Go(name, [&chance, fault] {
    while (true) {
      SleepAtMost(chance, 1500);
      fault(true);
      SleepAtMost(chance, 200);
      fault(false);
    }
  });
}

}  // namespace

void BeginTrouble(sim::World& world, KvService& service) {
  sim::Choices& chance = world.choices("test");
  labrpc::Network& network = service.network();
  network.model().reorder_span_millis = 300;
  Repeat(chance, "pauses", [&world](bool is_on) {
    is_on ? world.Pause(kTroubledServer) : world.Resume(kTroubledServer);
  });
  Repeat(chance, "one-way cuts", [&network](bool is_on) {
    network.SetLink(kTroubledServer, KvService::NodeOf(0), !is_on);
  });
  Repeat(chance, "cuts", [&network](bool is_on) {
    network.SetLink(KvService::NodeOf(1), kTroubledServer, !is_on);
  });
  Repeat(chance, "late replies", [&network](bool is_on) { network.SetLongReordering(is_on); });
  // The copy of an open Put could overtake its request. Then no clerk could know that it has written.
  Repeat(chance, "copies", [&chance, &service](bool /*is_on*/) {
    const std::vector<labrpc::Call>& puts = service.finished_puts();
    if (!puts.empty()) service.network().Repeat(puts[chance.Choose(puts.size(), "copy")]);
  });
}

}  // namespace tests
