// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/logged_servers.h"

#include <algorithm>
#include <iterator>
#include <limits>

#include "labgob/labgob.h"
#include "sim/check.h"
#include "tests/harness/host_layer.h"

namespace tests {
namespace {

using storage::LogCall;

constexpr uint64_t kStartRaftId = uint64_t{1} << 61;  // the network counts from 1
constexpr size_t kAllEvents = std::numeric_limits<size_t>::max();

LoggedServers* g_logged_servers = nullptr;

bool IsSave(const sim::Output& output) { return output.kind == sim::Output::Kind::kPersist; }
// Only some runs have log lines, so these must not decide where a step ends.
bool IsLogLine(const sim::Output& output) { return output.kind == sim::Output::Kind::kLog; }

}  // namespace

void LoggedServers::Install(sim::World& world) {
  host_layer = [&world](std::unique_ptr<sim::Host> machines) {
    auto servers = std::make_unique<LoggedServers>(world, std::move(machines));
    g_logged_servers = servers.get();
    return servers;
  };
}

LoggedServers& LoggedServers::Current() {
  SIM_CHECK(g_logged_servers != nullptr, "the servers of this run have no logs");
  return *g_logged_servers;
}

// ---- Boots and crashes. ----

void LoggedServers::Boot(const sim::BootImage& image) {
  Server& server = servers_[image.node];
  if (server.picture == nullptr) {
    server.picture = std::make_unique<SectorPicture>(world_, image.node, /*has_boxes=*/false);
  }
  const bool is_new_disk = server.has_data && image.state.empty() && image.snapshot.empty();
  if (!server.watch.has_value() || is_new_disk) {
    server.watch.emplace(world_, image.node, server.picture.get());
    server.saves = 0;
    server.has_data = false;
  }
  machines_->Boot({.node = image.node,
                   .servers = image.servers,
                   .life = image.life,
                   .state = server.watch->Start({}),
                   .config = image.config});
}

void LoggedServers::Recover(sim::NodeId node, Server& server) {
  Life& life = server.life;
  const auto call = [&](const LogCall& what) {
    const std::vector<Exchange> done = {{what, CallLog(*machines_, node, what, &life.machine)}};
    Show(done, kAllEvents, *server.watch);
    return done[0].second;
  };
  const storage::LogAnswer opened = call({.kind = LogCall::Kind::kOpen});
  const bool has_more = opened.is_ok && opened.contents.last_index() > server.saves;
  RaftLogSituations::Opened(opened.is_ok, has_more);
  life.is_open = true;
  life.has_refused = !opened.is_ok;
  if (life.has_refused) return;
  if (has_more) {
    call({.kind = LogCall::Kind::kTruncateFrom, .number = server.saves + 1});
    call({.kind = LogCall::Kind::kFlush});
  }
  life.entries = SaveEntries(opened.contents, server.saves);
  const auto& [state, snapshot] = life.entries.saved();
  SIM_CHECK(state == world_.disk(node).state && snapshot == world_.disk(node).snapshot,
            "the entries of a right log do not give the last save");
  Run(node, life,
      {{.id = kStartRaftId,
        .method = "Judge.StartRaft",
        .bytes = labgob::Encode(storage::StartRaftArgs{state, snapshot})}});
}

void LoggedServers::PowerOff(sim::NodeId node) {
  Server& server = servers_.at(node);
  const std::deque<Held>& held = server.life.held;
  const auto save = std::ranges::find_if(held, IsSave, &Held::output);
  if (save != held.end()) {
    size_t events = 0;
    for (const auto& [call, answer] : save->exchanges) events += 2 + answer.operations.size();
    // The first events are calls without operations, so the later half is more interesting.
    Show(save->exchanges, events - chance_.Choose(events / 2 + 1, "cut-in-save"), *server.watch);
    situations_.PowerFailedInSave(world_.now());
  }
  server.watch->CutPower(RandomOutcome(server.watch->disk().Doubts(), chance_));
  server.life = {};
  machines_->PowerOff(node);
}

void LoggedServers::Damage(sim::NodeId node) {
  LogWatch& watch = *servers_.at(node).watch;
  const std::vector<SimulatedDisk::Sector> sectors = watch.SomeOldSectors(1, chance_);
  if (sectors.empty()) return;
  const auto damage = static_cast<SimulatedDisk::Damage>(chance_.Choose(3, "kind-of-damage"));
  watch.Spoil(sectors[0], damage, chance_.Choose(1 << 30, "damage"));
}

// ---- Steps. ----

sim::StepResult LoggedServers::Step(sim::NodeId node, sim::Nanos now,
                                    std::vector<sim::Input> inputs) {
  Server& server = servers_.at(node);
  Life& life = server.life;
  std::ranges::move(inputs, std::back_inserter(life.inbox));
  life.machine.clock = std::max(life.machine.clock, now);
  if (!life.is_open) {
    Recover(node, server);
  } else if (life.held.empty() && !life.has_refused) {
    Run(node, life, life.has_raft ? std::exchange(life.inbox, {}) : std::vector<sim::Input>());
  }
  return Release(server, now);
}

void LoggedServers::Run(sim::NodeId node, Life& life, std::vector<sim::Input> inputs) {
  life.machine = machines_->Step(node, life.machine.clock, std::move(inputs));
  // Raft goes on during the calls of the log, so more outputs may come.
  while (!life.machine.outputs.empty()) {
    for (sim::Output& output : std::exchange(life.machine.outputs, {})) {
      if (output.kind == sim::Output::Kind::kReply && output.id == kStartRaftId) {
        life.has_raft = true;
        continue;
      }
      Held& held = life.held.emplace_back(Held{.output = std::move(output)});
      if (!IsSave(held.output)) continue;
      for (LogCall& call : life.entries.CallsFor(held.output)) {
        storage::LogAnswer answer = CallLog(*machines_, node, call, &life.machine);
        held.exchanges.emplace_back(std::move(call), std::move(answer));
      }
    }
  }
}

sim::StepResult LoggedServers::Release(Server& server, sim::Nanos now) {
  Life& life = server.life;
  sim::StepResult result{.clock = now};
  if (life.has_refused) return result;
  for (; !life.held.empty(); life.held.pop_front()) {
    Held& next = life.held.front();
    if (IsSave(next.output)) {
      if (life.saves_left == 0) return result;
      if (!std::ranges::all_of(result.outputs, IsLogLine)) {
        result.next_timer = now;
        return result;
      }
      if (life.saves_left.has_value()) --*life.saves_left;
      Show(next.exchanges, kAllEvents, *server.watch);
      ++server.saves;
      server.has_data |= !next.output.bytes.empty();
    }
    result.outputs.push_back(std::move(next.output));
  }
  result.clock = life.machine.clock;
  result.next_timer = life.has_raft && !life.inbox.empty() ? now : life.machine.next_timer;
  return result;
}

void LoggedServers::Show(const std::vector<Exchange>& exchanges, size_t events, LogWatch& watch) {
  for (const auto& [call, answer] : exchanges) {
    if (events-- == 0) return;
    watch.Began(call);
    for (const storage::Operation& operation : answer.operations) {
      if (events-- == 0) return;
      watch.Did(operation);
    }
    if (events-- == 0) return;
    watch.Returned(answer);
  }
}

}  // namespace tests
