// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of LockClients that ends a run: it reads the lock's nodes for a diagnosis.

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "tests/coord/lock_clients.h"

namespace tests {
namespace {

using coord_diagnosis::LockScene;

constexpr char kLockPath[] = "/lock";  // as in coord/program.cc
constexpr size_t kMostLockNodes = 40;

}  // namespace

std::string LockClients::NameOfClient(int client) const {
  return absl::StrCat("n", cluster_.NodeOf(client));
}

std::optional<std::vector<LockScene::Node>> LockClients::ReadNodes(
    const std::vector<LockScene::State>& states) {
  const auto listed = cluster_.Probe({coord::Sync(), coord::Children(kLockPath)});
  if (!listed.has_value()) return std::nullopt;
  std::vector<coord::Operation> reads = {coord::Get(kLockPath)};
  for (const std::string& name : listed->back().children) {
    if (reads.size() <= kMostLockNodes)
      reads.push_back(coord::Get(absl::StrCat(kLockPath, "/", name)));
  }
  const auto answers = cluster_.Probe(reads);
  if (!answers.has_value()) return std::nullopt;
  std::map<int64_t, LockScene::Node> by_age;
  for (size_t i = 0; i < reads.size(); ++i) {
    const coord::Answer& answer = (*answers)[i];
    if (answer.code != coord::Code::kOk || answer.data.empty()) continue;
    LockScene::Node& node = by_age[answer.stat.czxid];
    node = {.path = reads[i].path, .client = {}, .is_ephemeral = answer.stat.ephemeral_owner != 0};
    for (int client = 0; client < clients_; ++client) {
      if (answer.data == NameOfClient(client)) node.client = client;
    }
  }
  std::vector<LockScene::Node> nodes;
  for (auto it = by_age.rbegin(); it != by_age.rend(); ++it) {
    LockScene::Node& node = it->second;
    // A client that has not asked since its restart, or that has a newer node, does not know this one.
    if (node.client.has_value() && restarted_.contains(*node.client)) {
      const bool is_idle = states[static_cast<size_t>(*node.client)] == LockScene::State::kIdle;
      node.is_of_earlier_life =
          (is_idle && !restarted_.at(*node.client)) ||
          std::ranges::count(nodes, node.client, &LockScene::Node::client) > 0;
    }
    nodes.insert(nodes.begin(), node);
  }
  return nodes;
}

LockScene LockClients::ReadScene() {
  using State = LockScene::State;
  LockScene scene;
  for (int client = 0; client < clients_; ++client) {
    State state = holding_.contains(client) ? State::kHolding : State::kIdle;
    if (const auto open = open_.find(client); open != open_.end()) {
      state = open->second == Function::kAcquire   ? State::kAcquiring
              : open->second == Function::kRelease ? State::kReleasing
                                                   : State::kAsking;
    }
    scene.clients.push_back(state);
  }
  for (int client = 0; client < clients_; ++client) {
    if (paused_.contains(client)) continue;
    const std::vector<coord::Event> events = cluster_.TakeEvents(client);
    if (!events.empty()) scene.last_events[client] = events.back();
  }
  scene.nodes = ReadNodes(scene.clients);
  return scene;
}

void LockClients::FailForStuckLock(const sim::Rule& rule, std::string message) {
  cluster_.Fail(rule, std::move(message),
                [this](const auto& run) { return coord_diagnosis::StuckLock(run, ReadScene()); });
}

}  // namespace tests
