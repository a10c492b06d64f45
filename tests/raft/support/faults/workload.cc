// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/faults/workload.h"

#include <algorithm>
#include <bit>

#include "sim/fiber.h"
#include "sim/sim.h"

namespace tests {

std::string CommandOfSize(Cluster& cluster, int64_t bytes) {
  constexpr size_t kShownBytes = 20;  // in reports
  std::string command = cluster.NewCommand();
  command.resize(kShownBytes, '.');
  while (std::ssize(command) < bytes) command += static_cast<char>(command.size() * 7);
  command.resize(static_cast<size_t>(bytes));
  return command;
}

std::string DrawCommand(Cluster& cluster, int64_t most_bytes) {
  const uint64_t magnitudes = std::bit_width(static_cast<uint64_t>(most_bytes));
  const uint64_t halvings = cluster.chance().Choose(magnitudes, "size");
  return CommandOfSize(cluster, most_bytes >> halvings);
}

int64_t StartAtOnce(Cluster& cluster, int leader, int64_t most_bytes) {
  int64_t last = 0;
  const uint64_t clients = 2 + cluster.chance().Choose(4, "clients");
  uint64_t running = clients;
  sim::WaitQueue ended;
  for (uint64_t client = 0; client < clients; ++client) {
    sim::Go("client", [&, command = DrawCommand(cluster, most_bytes)] {
      const auto reply = cluster.Start(leader, command);
      if (reply.has_value() && reply->is_leader) last = std::max(last, reply->index);
      --running;
      ended.WakeAll();
    });
  }
  while (running > 0) ended.Wait(sim::WaitKind::kJudge, {__FILE__, __LINE__});
  return last;
}

}  // namespace tests
