// Part of Raftlab, under the MIT License (see LICENSE).
//
// One server of a real cluster. It does for its machines what the simulated world does: it carries
// their messages, keeps their saves, and lets them take a step when something has arrived or a timer
// is due. The first machine is the student's server. More machines run the student's clerks, for
// clients that talk to this server.

#ifndef RAFTLAB_SERVE_SERVER_H_
#define RAFTLAB_SERVE_SERVER_H_

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include "serve/disk/disk.h"
#include "serve/events.h"
#include "serve/net/peers.h"
#include "serve/node/node.h"
#include "serve/server_node.h"

namespace serve {

class Server {
 public:
  struct Options {
    std::string library;  // the shared object with the student's program
    int self = 0;
    int group_size = 1;  // so many servers in a row are one Raft
    std::vector<Address> servers;
    std::string interface;                                   // the address at which it listens
    std::string server_config;                               // sim::BootImage::config
    int page = -1;                                           // the socket of the live page, if any
    std::function<void(const std::string& bytes)> on_event;  // of the server; may be empty
  };

  Server(boost::asio::io_context* io, Options options, Disk disk);

  boost::asio::io_context* io() const { return io_; }
  int self() const { return options_.self; }
  int servers() const { return static_cast<int>(options_.servers.size()); }
  // Calls a server: this one or another.
  void CallServer(int to, std::string method, std::string args, Answer answer);

  // From now on, no message passes between this server and that one.
  void Cut(int server);
  void Heal();

  // Boots a machine for a clerk, and returns its number.
  int BootClerk(const std::string& config, Process process);
  int clerks() const { return static_cast<int>(machines_.size()) - 1; }
  void CallClerk(int clerk, std::string method, std::string args, Answer answer);
  // Ends it after this time. Its open calls get no answer. In its own process, it may fail without harm.
  void EndClerk(int clerk, sim::Nanos delay = 0);

 private:
  struct Machine {
    std::unique_ptr<Node> node;  // of a clerk; `server_` steps the server
    std::vector<sim::Input> inbox;
    sim::Nanos next_timer = 0;
    sim::Nanos ends_at = sim::kNever;
    uint64_t last_id = 0;
    std::map<uint64_t, Answer> asked;
  };
  static constexpr int kServer = 0;  // among the machines

  void Receive(int from, Call call, Answer answer);
  void TellOfBusy();
  uint64_t NextCall();
  void Send(int to, Call call, Answer answer);
  void Ask(int machine, std::string method, std::string args, Answer answer);
  void Deliver(int machine, sim::Input input);
  // Lets the clerks that have work take a step, soon.
  void Schedule();
  void StepClerks();
  void FinishStep(int number, Machine* machine);
  void Take(int machine, sim::Output output);

  boost::asio::io_context* const io_;
  const Options options_;
  const EventLog log_;
  DiskThread disk_;
  Peers peers_;
  Nodes nodes_{options_.library};
  ServerNode server_;
  boost::asio::steady_timer timer_;
  bool scheduled_ = false;
  uint64_t last_call_ = 0;
  std::map<int, Machine> machines_;  // only StepClerks() removes one
  int next_clerk_ = kServer + 1;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_SERVER_H_
