// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "serve/lab.h"
#include "serve/labs/kv_commands.h"

namespace serve {
namespace {

std::string ClerkConfig(const Server& server) {
  kvraft::ProgramConfig config;
  for (int i = 0; i < server.servers(); ++i) {
    config.servers.push_back((server.self() + i) % server.servers());
  }
  return labgob::Encode(config);
}

[[maybe_unused]] const auto has_kvraft = Labs().emplace(3, [](int servers, int64_t max_raft_state) {
  Lab lab = {.folder = "kvraft",
             .server_configs = std::vector<std::string>(
                 static_cast<size_t>(servers),
                 labgob::Encode(kvraft::ProgramConfig{.max_raft_state = max_raft_state})),
             .example = "set x 1"};
  lab.add_commands = [](Server* server, Commands* commands) {
    AddKvCommands(server, ClerkConfig(*server), commands);
  };
  return lab;
});

}  // namespace
}  // namespace serve
