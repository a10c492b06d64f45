// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/crash_sweep.h"

#include <optional>
#include <string>

namespace tests {
namespace {

constexpr absl::Duration kLook = absl::Milliseconds(4);

Deviation CrashOf(const CrashSweep::Part& part, int k) {
  return {.kind = Deviation::Kind::kCrash,
          .node = part.victim,
          .point = part.point == Cluster::CrashPoint::kSave ? "save" : "message",
          .count = static_cast<uint64_t>(k)};
}

}  // namespace

CrashSweep::CrashSweep(Cluster& cluster) : cluster_(cluster) {
  cluster.network().SetLongDelays(false);  // calls to a disconnected server fail soon
}

void CrashSweep::Run(const std::vector<Part>& parts) {
  std::vector<Scenario> scenarios;
  for (const Part& part : parts) scenarios.push_back(ScenarioOf(part));
  if (sweep_.PlayRequest(scenarios)) return;
  // Agree without a crash first. A Raft that does nothing sends no message to crash after.
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
  const size_t first = cluster_.chance().Choose(parts.size(), "first-part");
  size_t to_do = (parts.size() + 1) / 2;
  const Part* unfinished = nullptr;
  for (size_t i = 0; i < parts.size() && to_do > 0; ++i) {
    const Part& part = parts[(first + i) % parts.size()];
    int k = 1;
    while (k <= part.most && sweep_.HasTime() && RunOnce(part, k)) ++k;
    if (k > 1) --to_do;  // a server that never saves has no save to crash after
    if (k > part.most) unfinished = &part;
  }
  // Idle outputs must not hide the later ones. So one more crash comes at any later output.
  if (unfinished == nullptr || !sweep_.HasTime()) return;
  sim::Choices& chance = cluster_.chance();
  const uint64_t range = uint64_t{4} << chance.Choose(8, "range");
  RunOnce(*unfinished, unfinished->most + 1 + static_cast<int>(chance.Choose(range, "later-k")));
}

void CrashSweep::RunOnTwo(const char* about_n0, const char* about_n1, Part part) {
  std::vector<Part> parts;
  for (const int victim : {0, 1}) {
    for (const auto point : {Cluster::CrashPoint::kMessage, Cluster::CrashPoint::kSave}) {
      part.about = victim == 0 ? about_n0 : about_n1;
      part.victim = victim;
      part.point = point;
      parts.push_back(part);
    }
  }
  Run(parts);
}

bool CrashSweep::RunOnce(const Part& part, int k) {
  return sweep_.PlayWith(ScenarioOf(part), CrashOf(part, k));
}

Scenario CrashSweep::ScenarioOf(const Part& part) {
  const auto before = [this, &part] {
    victim_ = part.victim;
    cluster_.StartOver();
    cluster_.Pause(1);
    cluster_.Pause(2);
    part.before();
  };
  const auto after = [this] {
    if (VictimIsDown()) Recover(victim_);
  };
  const auto allows = [&part](const Deviation& one) {
    return one == CrashOf(part, static_cast<int>(one.count));
  };
  return {.about = part.about,
          .before = before,
          .play = part.scenario,
          .after = after,
          .allows = allows};
}

void CrashSweep::Elect(const std::vector<int>& voters) {
  const int64_t calls = cluster_.network().rpcs();
  Await(absl::Seconds(3), [&] { return cluster_.network().rpcs() > calls; });
  for (const int voter : voters) cluster_.Resume(voter);
  Await(absl::Seconds(1), [this] { return cluster_.Leads(0); });
}

void CrashSweep::Commit(int commands) {
  for (int i = 0; i < commands; ++i) {
    const std::string command = cluster_.NewCommand();
    std::optional<raft::StartReply> started;
    Await(absl::Seconds(1), [&] {
      for (int server = 0; server < cluster_.size() && !VictimIsDown(); ++server) {
        if (!cluster_.connected(server)) continue;
        started = cluster_.Offer(server, command);
        if (started.has_value() && started->is_leader) return true;
      }
      return false;
    });
    if (!started.has_value()) return;
    Await(absl::Milliseconds(200), [&] { return cluster_.CountApplied(started->index) > 0; });
  }
}

void CrashSweep::Await(absl::Duration limit, const std::function<bool()>& done) {
  const absl::Time end = sim::Now() + limit;
  while (sim::Now() < end && !VictimIsDown() && !done()) sim::SleepFor(kLook);
}

void CrashSweep::Recover(int victim) {
  sim::Choices& chance = cluster_.chance();
  for (int server = 0; server < cluster_.size(); ++server) cluster_.Resume(server);
  if (chance.Chance(1, 2, "later")) {
    SleepMillis(static_cast<int64_t>(chance.Choose(400, "restart-after")));
  }
  if (chance.Chance(2, 3, "without-the-other")) {
    // The victim starts with n2, which may lack entries, or with a random one if n2 is the victim.
    const int other = victim == 2 ? static_cast<int>(chance.Choose(2, "other")) : 1 - victim;
    cluster_.Disconnect(other);
    cluster_.RestartAndConnect(victim);
    if (victim != 2) cluster_.Connect(2);
    cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 2, .retry = true});
  }
  cluster_.HealAll();
  cluster_.AwaitAgreement(cluster_.NewCommand(), {.expected = 3, .retry = true});
}

}  // namespace tests
