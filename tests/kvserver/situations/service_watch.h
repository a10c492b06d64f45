// Part of Raftlab, under the MIT License (see LICENSE).
//
// Detects the situations of lab 1 (tests/kvserver/situations.h), from the operations and from the
// fate of their messages. It reads no message.

#ifndef RAFTLAB_TESTS_KVSERVER_SITUATIONS_SERVICE_WATCH_H_
#define RAFTLAB_TESTS_KVSERVER_SITUATIONS_SERVICE_WATCH_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "kvserver/program.h"
#include "labrpc/network.h"
#include "sim/border.h"

namespace tests {

class ServiceWatch {
 public:
  explicit ServiceWatch(int clients) : clients_(static_cast<size_t>(clients)) {}

  void Begins(int client, const kvserver::OperateArgs& args, sim::Nanos now);
  void Returns(int client, kvserver::Error error, sim::Nanos now);
  // Takes each message of the client. `is_put` is about the call, and not about the operation.
  void Observe(int client, const labrpc::Call& call, bool is_put, sim::Nanos now);

 private:
  struct Operation {
    kvserver::OperateArgs args;
    sim::Nanos began_at = sim::kNever;  // kNever if the client has no open operation
    // The latest call.
    uint64_t call = 0;
    labrpc::Call::State state = labrpc::Call::State::kReplied;
    bool is_put = false;
    int losses = 0;
    bool has_lost_put = false;

    bool Is(kvserver::OperationKind kind, const std::string& key) const {
      return began_at != sim::kNever && args.kind == kind && args.key == key;
    }
  };
  struct Client {
    Operation operation;
    bool has_had_doubt = false;
    std::set<std::string> locks;  // it has held them at some time
  };
  // The last Put that is known to have written.
  struct Written {
    std::string value;
    int64_t version = 0;  // of the key after it
    int client = 0;
  };

  void SeeRival(const kvserver::OperateArgs& args, const Operation& rival) const;
  void SeePut(int client, kvserver::Error error);
  void SeeWrite(int client, const kvserver::OperateArgs& args);
  void SeeAcquire(int client, sim::Nanos now);
  static void SeeLoss(Operation& operation);
  Client& ClientOf(int client) { return clients_[static_cast<size_t>(client)]; }

  std::vector<Client> clients_;
  std::map<std::string, Written> keys_;
  std::set<std::string> held_locks_;
  sim::Nanos last_arrival_ = sim::kNever;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_SITUATIONS_SERVICE_WATCH_H_
