// Part of Raftlab, under the MIT License (see LICENSE).
//
// Any command enlarges the log, whether it is executed, refused or only reads. A service that looks
// at the size after some kinds of command only is hidden by a mixed load. So this load has one kind
// at a time, and checks the bound of raft_rules::kServiceCompacts after each command.

#ifndef RAFTLAB_TESTS_KVRAFT_LOG_LOAD_H_
#define RAFTLAB_TESTS_KVRAFT_LOG_LOAD_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "labrpc/network.h"
#include "tests/kvraft/kv_clients.h"
#include "tests/raft/cluster.h"

namespace tests {

// Calls `action`, and returns the last request of each caller and method to each of these servers.
// Raft's requests are left out.
std::vector<labrpc::Call> RecordRequests(Cluster& servers, const std::function<void()>& action);

class LogLoad {
 public:
  // The limit of Raft's state that the servers must have.
  static constexpr int64_t kLimit = 1000;

  // The load uses this client, and keys that begin with `key`. The servers must serve them.
  LogLoad(KvClients& clients, Cluster& servers, int client, std::string key)
      : clients_(clients), servers_(servers), client_(client), key_(std::move(key)) {}

  // Runs writes, reads and duplicates, each with short and with long texts. The bound does not hold
  // for the server `cut_off`, which cannot commit its entries.
  void RunAllKinds(int cut_off = -1);
  // The same for one of them, which the seed draws.
  void RunOneKind(int cut_off);
  // The same for copies of earlier requests, which are now out of date. `what` describes them.
  void RunCopies(std::string_view what, const std::vector<labrpc::Call>& requests,
                 int cut_off = -1);

 private:
  enum class Kind : uint8_t { kWrites, kReads, kDuplicates };

  void Run(Kind kind, bool is_long, int cut_off);
  // Calls `send` until the logs have shown that this load does not make them grow forever.
  void Fill(std::string_view what, int cut_off, const std::function<void()>& send);
  size_t LargestLog(int cut_off) const;

  KvClients& clients_;
  Cluster& servers_;
  const int client_;
  const std::string key_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_LOG_LOAD_H_
