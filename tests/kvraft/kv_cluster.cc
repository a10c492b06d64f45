// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/kv_cluster.h"

#include <utility>

#include "absl/strings/str_format.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "tests/kvraft/rules.h"

namespace tests {
namespace {

constexpr KvClients::Words kWords = {
    .clerk = "kvraft/clerk.cc",
    .server = "kvraft/kv_server.cc",
    .program = "kvraft/program.cc",
    .if_late =
        "Does the clerk try every server in turn, again and again? Does a server always reply, "
        "even if it loses its leadership or another command takes the entry's index?"};

Cluster::Options ServersOf(const KvCluster::Options& options) {
  const kvraft::ProgramConfig config{
      .max_raft_state = options.max_raft_state,
      .slowest_save_micros = absl::ToInt64Microseconds(options.slowest_save),
      .servers = {},
  };
  return {.servers = options.servers,
          .reliable = options.reliable,
          .slowest_save = options.slowest_save,
          .service_config = labgob::Encode(config),
          .clients = options.clients};
}

}  // namespace

KvCluster::KvCluster(sim::World& world, const Options& options)
    : KvClients(options.clients, kWords), options_(options), servers_(world, ServersOf(options)) {
  BeginHistory();
}

KvCluster::~KvCluster() { EndHistory(); }

// ---- Clients. ----

void KvCluster::BootClerk(int client) {
  const kvraft::ProgramConfig config{.servers = servers_.Shuffled()};
  world().Boot(NodeOf(client), servers_.size(), labgob::Encode(config));
}

// ---- Checks. ----

void KvCluster::CheckLogSizes() {
  if (options_.max_raft_state == 0) return CheckSnapshotSizes(0);
  servers_.CheckCompacts(options_.max_raft_state);
}

void KvCluster::CheckSnapshotSizes(int64_t most) {
  for (int server = 0; server < servers_.size(); ++server) {
    const size_t size = servers_.world().disk(server).snapshot.size();
    if (static_cast<int64_t>(size) <= most) continue;
    servers_.Fail(
        options_.max_raft_state == 0 ? kvraft_rules::kNoSnapshots : kvraft_rules::kSnapshotSize,
        options_.max_raft_state == 0
            ? absl::StrFormat("n%d has a snapshot of %d bytes, though it was told to make none",
                              server, size)
            : absl::StrFormat("n%d has a snapshot of %d bytes, more than %d: a snapshot holds the "
                              "table and the data to detect duplicates, but nothing that grows "
                              "with the number of operations",
                              server, size, most));
  }
}

}  // namespace tests
