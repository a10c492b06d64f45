// Part of Raftlab, under the MIT License (see LICENSE).
//
// A cluster that is ready for any protocol. Each server boots raftlab_program(). The faults are
// those of BasicCluster. The test calls the servers' methods from the machines of clients.

#ifndef RAFTLAB_TESTS_CLUSTER_PLAIN_CLUSTER_H_
#define RAFTLAB_TESTS_CLUSTER_PLAIN_CLUSTER_H_

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "labrpc/network.h"
#include "sim/sim.h"
#include "sim/world/world.h"
#include "tests/cluster/basic_cluster.h"
#include "tests/cluster/call_journal.h"

namespace tests {

class PlainCluster final : public BasicCluster {
 public:
  struct Options {
    int servers = 3;
    bool reliable = true;                  // false: the network loses and delays messages
    std::string config = {};               // each server finds it in BootImage::config
    labrpc::Network::Observer watch = {};  // sees each message between two servers leave and arrive
    int clients = 1;
  };

  // Boots and connects all servers.
  PlainCluster(sim::World& world, Options options);

  int clients() const { return options_.clients; }
  // The machine of a client, for ConnectClient. Clients are numbered from 0.
  sim::NodeId ClientNode(int client) const;
  const CallJournal& journal() const { return journal_; }

  // Calls "Service.Method" of a server. Returns nullopt if the request or the reply is lost, or does not
  // come in time. The request never arrives twice. Several fibers of the test may call at once.
  template <class Reply, class Args>
  std::optional<Reply> CallFrom(int client, int server, const std::string& method, const Args& args,
                                absl::Duration timeout) {
    const std::optional<std::string> bytes = network().CallFrom(
        ClientNode(client), NodeOf(server), method, labgob::Encode(args), timeout);
    if (!bytes.has_value()) return std::nullopt;
    return Decoded<Reply>("reply", method, *bytes);
  }
  // The same from client 0.
  template <class Reply, class Args>
  std::optional<Reply> Call(int server, const std::string& method, const Args& args,
                            absl::Duration timeout) {
    return CallFrom<Reply>(0, server, method, args, timeout);
  }
  // The same on a line without faults, which also reaches a disconnected server. Returns nullopt if
  // the server is down, crashes, or does not answer in time.
  template <class Reply, class Args>
  std::optional<Reply> CallDirectly(int server, const std::string& method, const Args& args,
                                    absl::Duration timeout) {
    const std::optional<std::string> bytes =
        network().Ask(NodeOf(server), method, labgob::Encode(args), timeout);
    if (!bytes.has_value()) return std::nullopt;
    return Decoded<Reply>("reply", method, *bytes);
  }

  // Calls `take(int server, const Fact&)` for each sim::Report of this name. It must not wait.
  template <class Fact, class Function>
  void OnReport(const std::string& name, Function take) {
    on_report_[name] = [name, take](int server, const std::string& bytes) {
      take(server, Decoded<Fact>("report", name, bytes));
    };
  }
  // The last text of sim::Show or sim::ShowRole ("role") since the server's boot. Empty if it is down.
  std::string Shown(int server, const std::string& name) const;

  void SlowDownDisks(absl::Duration slowest_save) override;

 private:
  template <class Value>
  static Value Decoded(const char* what, const std::string& name, const std::string& bytes) {
    absl::StatusOr<Value> value = labgob::Decode<Value>(bytes);
    if (!value.ok()) labrpc::internal::CannotDecode(what, name, value.status());
    return *std::move(value);
  }

  void Boot(int server) override;
  void HandleOutput(int server, sim::Output& output) override;
  void HandleMessage(const labrpc::Call& call) override;
  void ResetOracles() override {}
  std::vector<std::string> DescribeServers() const override;
  void Show(int server, const std::string& name, const std::string& text);
  void TellSlowDisk(int server);

  const Options options_;
  CallJournal journal_{world()};
  absl::Duration slowest_save_;
  std::map<std::string, std::function<void(int, const std::string&)>> on_report_;
  std::vector<std::map<std::string, std::string>> shown_{Index(size())};  // by server
  std::vector<std::string> roles_;  // the place of a role gives its colour
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_PLAIN_CLUSTER_H_
