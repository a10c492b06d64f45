// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/machines.h"

#include <algorithm>
#include <optional>

#include "absl/strings/str_format.h"
#include "sim/failure.h"
#include "sim/rules.h"
#include "sim/world/overtime.h"
#include "tests/harness/call_label.h"
#include "tests/harness/host.h"
#include "tests/harness/host_layer.h"

namespace tests {
namespace {

// Adds the nodes before the network is made, because the network counts them.
sim::World& WithNodes(sim::World& world, int count) {
  world.AddNodes(host_layer ? host_layer(MakeHost(world)) : MakeHost(world), count);
  return world;
}

}  // namespace

Machines::Machines(sim::World& world, int count)
    : world_(WithNodes(world, count)), network_(world) {
  world_.SetOutputHandler(
      [this](sim::NodeId node, sim::Output& output) { HandleOutput(node, output); });
  network_.SetObserver([this](const labrpc::Call& call) {
    if (watch_) sim::Watch([&] { watch_(call); });
    const Owner* const owner = OwnerOf(call.from);
    if (owner != nullptr && owner == OwnerOf(call.to)) sim::Watch([&] { owner->message(call); });
  });
}

Machines::~Machines() {
  world_.stats()["rpcs"] = network_.rpcs();
  world_.stats()["bytes"] = network_.bytes();
}

const Machines::Owner* Machines::OwnerOf(sim::NodeId node) const {
  const auto owner = std::ranges::find_if(owners_, [node](const Owner& candidate) {
    return node >= candidate.first && node < candidate.first + candidate.count;
  });
  return owner != owners_.end() ? &*owner : nullptr;
}

void Machines::HandleOutput(sim::NodeId node, sim::Output& output) {
  std::optional<sim::NodeId> receiver;  // if the output is a message that leaves
  if (output.kind == sim::Output::Kind::kSend) {
    const bool exists = output.to >= 0 && output.to < world_.node_count();
    if (exists && OwnerOf(output.to) == nullptr) {
      sim::Fail(
          sim::run_rules::kNoCallToClient,
          absl::StrFormat("n%d sent %s to n%d, which is a client", node, output.method, output.to),
          {.advice = "Clients call servers, but nothing calls a client."});
    }
    receiver = output.to;
    if (g_label_of_call != nullptr) output.method += g_label_of_call(output.method, output.bytes);
    network_.TakeSend(node, output);
  }
  if (output.kind == sim::Output::Kind::kReply) receiver = network_.TakeReply(node, output);
  const Owner* const owner = OwnerOf(node);
  if (owner == nullptr) return;
  sim::Watch([&] { owner->output(node, output); });
  if (receiver.has_value() && OwnerOf(*receiver) != nullptr) owner->sent(node);
}

}  // namespace tests
