// Part of Raftlab, under the MIT License (see LICENSE).
//
// A lab whose servers can run for real: how they boot, and the commands of its clients. Each lab is a
// file in labs/, which adds it to Labs().

#ifndef RAFTLAB_SERVE_LAB_H_
#define RAFTLAB_SERVE_LAB_H_

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "serve/redis/commands.h"
#include "serve/server.h"

namespace serve {

struct Lab {
  std::string folder;
  std::vector<std::string> server_configs;  // sim::BootImage::config of each server
  std::vector<std::string> server_groups;   // of each server, such as "group 100"; may be empty
  std::function<void(Server* server, Commands* commands)> add_commands;
  std::string example;            // what to type first
  std::vector<Words> begin = {};  // commands for a new cluster
  std::function<void(const std::string& bytes)> on_event =
      {};  // for events of the server's program
};

// Makes the lab for this number of servers (in each group), and this limit for the services.
using MakeLab = std::function<Lab(int servers, int64_t max_raft_state)>;
// By the lab's number.
std::map<int, MakeLab>& Labs();

// Adds all commands of this server: the lab's own, INFO, those for faults and those for connections.
void AddCommands(const Lab& lab, Server* server, Commands* commands);

}  // namespace serve

#endif  // RAFTLAB_SERVE_LAB_H_
