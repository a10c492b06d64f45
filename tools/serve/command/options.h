// Part of Raftlab, under the MIT License (see LICENSE).
//
// The command line of `./lab serve`, and the places that follow from it.

#ifndef RAFTLAB_SERVE_COMMAND_OPTIONS_H_
#define RAFTLAB_SERVE_COMMAND_OPTIONS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "serve/net/address.h"

namespace serve {

// Exit codes.
inline constexpr int kWrongUse = 2;
inline constexpr int kFault = 3;

// Above the ports for clients.
inline constexpr int kPagePort = 900;
inline constexpr int kPeerPorts = 1000;

struct Options {
  int lab = 3;
  int servers = 3;  // with lab 4: in each group
  // Each entry costs a save of this much, and each snapshot a save of all data. This size balances
  // the two at about ten megabytes of data.
  int64_t max_raft_state = 1 << 20;
  int port = 7000;
  std::vector<std::string> hosts;
  int self = -1;
  std::string listen;
  int restart = -1;
  std::vector<int> without;
  bool fresh = false;
  bool moved = false;
  bool page = false;
  std::string data;
  std::string build;         // the folder with the labs' shared objects
  std::string same_cluster;  // the words with which another `./lab serve` finds this cluster

  std::string RestartCommand(int server) const {
    return "./lab serve --restart " + std::to_string(server) + same_cluster;
  }
  // With --hosts, the servers go round the machines.
  bool IsHere(int server) const { return hosts.empty() || server % std::ssize(hosts) == self; }
  std::string HostOf(int server) const {
    return hosts.empty() ? "127.0.0.1" : hosts[static_cast<size_t>(server) % hosts.size()];
  }
  // The address at which the servers of this machine listen.
  std::string interface() const { return listen.empty() ? HostOf(self) : listen; }
  // For a server of this machine.
  Address ForClients(int server) const { return {interface(), port + server}; }
  Address ForServers(int server) const { return {HostOf(server), port + kPeerPorts + server}; }
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_COMMAND_OPTIONS_H_
