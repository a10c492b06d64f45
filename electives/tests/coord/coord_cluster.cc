// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/coord_cluster.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/program.h"
#include "labgob/labgob.h"
#include "report/viewer/recording.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/guesses.h"
#include "tests/coord/rules.h"
#include "tests/coord/situations/history_watch.h"
#include "tests/coord/tree_picture.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

using coord::Operation;
using linearizability::Report;

// Adds the order in which the calls took effect.
void RecordOrder(const std::vector<TreeCall>& calls, const EndedSessions& ended,
                 viewer::Recording& recording) {
  const Report report = CheckTree(calls, ended);
  recording.Add("order", report.order);
  RecordTree(calls, ended, recording);
}

}  // namespace

Cluster::Options CoordCluster::OptionsOfServers() {
  const coord::ProgramConfig config{
      .max_raft_state = options_.max_raft_state,
      .slowest_save_micros = absl::ToInt64Microseconds(options_.slowest_save),
      .servers = {}};
  const auto note = [this](int server, const std::string& event, const std::string& /*bytes*/) {
    if (event == "boot") situations_.Booted(server);
  };
  return {.servers = options_.servers,
          .reliable = options_.reliable,
          .slowest_save = options_.slowest_save,
          .service_config = labgob::Encode(config),
          .service_event = note};
}

CoordCluster::CoordCluster(sim::World& world, const Options& options)
    : options_(options),
      machines_(world, all_servers() + options.clients + 1),
      situations_(world, &servers_, all_servers(), options.session_timeout),
      servers_(machines_, 0, OptionsOfServers()) {
  sim::AddGuesses(coord_guesses::kOfRules);
  machines_.SetWatch([this](const labrpc::Call& call) {
    situations_.Observe(call);
    CheckPause(call);
    if (IsOfService(call)) journal_.Observe(call);
  });
  machines_.Add({.first = options.servers, .count = options.observers});
  if (!options.only_locks) {
    world.SetLastRows([this](viewer::Recording& recording) {
      RecordOrder(calls_, ended_, recording);
      if (accused_.culprit)
        recording.Accuse(static_cast<int64_t>(*accused_.culprit), accused_.witness);
    });
  }
  for (int observer = options.servers; observer < all_servers(); ++observer) {
    BootObserver(observer);
  }
  for (int client = 0; client <= reader(); ++client) {
    if (viewer::Recording* recording = world.recording()) {
      recording->AddClient(NodeOf(client), client);
    }
    Restart(client);
  }
}

CoordCluster::~CoordCluster() {
  EndWork();
  if (is_failing_) sim::SleepFor(kLongerThanAnyRun);  // another fiber is about to end the run
  if (options_.only_locks) return;
  sim::World& world = servers_.world();
  if (world.choices("end").Chance(1, 4, "restart")) RestartServers();
  Do(reader(), coord::Sync());
  ReadTree();
  for (const int client : watching_) Do(client, coord::Sync());  // now it has heard all events
  ReadHomes();
  CheckSnapshots();
  claims_.Check();
  CheckHistory();
  coord_situations::FindInHistory(calls_, {ended_, closed_, options_.session_timeout});
  world.stats()["operations"] = std::ssize(calls_);
  world.SetLastRows([calls = std::move(calls_), ended = std::move(ended_)](
                        viewer::Recording& recording) { RecordOrder(calls, ended, recording); });
}

std::string CoordCluster::NewText() { return absl::StrCat("x", ++texts_made_, "y"); }

std::vector<int> CoordCluster::AllServers() const {
  std::vector<int> all(static_cast<size_t>(all_servers()));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

void CoordCluster::Connect(sim::NodeId node, const std::vector<int>& servers) {
  for (const int server : AllServers()) {
    const bool up = std::ranges::find(servers, server) != servers.end();
    servers_.network().SetLink(node, server, up);
    servers_.network().SetLink(server, node, up);
  }
}

void CoordCluster::BootObserver(int observer) {
  servers_.world().Boot(observer, options_.servers,
                        labgob::Encode(coord::ProgramConfig{.observes = true}));
}

void CoordCluster::RestartServers() {
  for (int server = 0; server < options_.servers; ++server) servers_.Crash(server);
  for (int server = 0; server < options_.servers; ++server) servers_.RestartAndConnect(server);
}

void CoordCluster::RestartObserver(int observer) {
  servers_.world().Crash(observer);
  servers_.network().NodeCrashed(observer);
  BootObserver(observer);
}

void CoordCluster::Deafen(int client) {
  for (const int server : AllServers()) {
    servers_.network().SetLink(server, NodeOf(client), false);
  }
}

void CoordCluster::Crash(int client) {
  MayEnd(client);
  watching_.erase(client);
  closed_.erase(client);
  servers_.world().Crash(NodeOf(client));
  servers_.network().NodeCrashed(NodeOf(client));
}

void CoordCluster::Restart(int client) {
  if (servers_.world().up(NodeOf(client))) Crash(client);
  // A random server comes first. The observers come after it.
  std::vector<int> servers = servers_.Shuffled();
  for (int observer = options_.servers; observer < all_servers(); ++observer) {
    servers.insert(servers.begin() + 1, observer);
  }
  absl::Duration timeout = client == reader() ? kLongerThanAnyRun : options_.session_timeout;
  if (options_.other_timeouts.contains(client)) timeout = options_.other_timeouts.at(client);
  const coord::ProgramConfig config{.servers = servers,
                                    .session_timeout_millis = absl::ToInt64Milliseconds(timeout)};
  servers_.world().Boot(NodeOf(client), options_.servers, labgob::Encode(config));
}

void CoordCluster::Close(int client, absl::Duration limit) {
  RecordClose(servers_.world(), NodeOf(client));
  MayEnd(client);
  closing_[client] = servers_.world().now();
  const auto reply = servers_.network().Ask(NodeOf(client), "Judge.Close",
                                            labgob::Encode(coord::CloseArgs{}), limit);
  if (!reply.has_value()) FailForOpenClose(client);
  closing_.erase(client);
  closed_.insert(client);
  if (options_.only_locks) return;
  const std::vector<Operation> look = {coord::Sync(), coord::Children(HomeOf(client))};
  if (Call(reader(), look, limit).back().children.empty()) return;
  FailWithDiagnosis(
      coord_rules::kClose,
      absl::StrFormat("client %d's Close() has returned, and its ephemeral nodes are still there",
                      client),
      coord_diagnosis::OfClients({client}));
}

// ---- Work in the background. ----

void CoordCluster::BeginOnce(int client, std::function<void()> work) {
  ++working_;
  sim::Go(absl::StrCat("client ", client), [this, work = std::move(work)] {
    work();
    --working_;
  });
}

void CoordCluster::BeginWork(int client, std::function<void()> work) {
  BeginOnce(client, [this, work = std::move(work)] {
    while (!is_ending_) work();
  });
}

void CoordCluster::Begin(int client, const std::vector<Operation>& operations) {
  BeginOnce(client, [this, client, operations] { DoSometime(client, operations); });
  sim::Yield();
}

void CoordCluster::EndWork() {
  is_ending_ = true;
  servers_.HealAll();
  for (int observer = options_.servers; observer < all_servers(); ++observer) {
    Connect(observer, AllServers());
  }
  for (int client = 0; client <= reader(); ++client) Connect(NodeOf(client), AllServers());
  NoteProgress();
  while (working_ > 0 && sim::Now() < progress_at_ + kLongestCall) SleepMillis(5);
  const auto open = std::ranges::find_if(calls_, &TreeCall::is_open);
  if (open != calls_.end()) FailForLateness(*open);
  if (!closing_.empty()) FailForOpenClose(closing_.begin()->first);
  is_ending_ = false;
}

}  // namespace tests
