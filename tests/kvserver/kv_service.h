// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 1 as a test sees it: one server, and clients on their own machines. Each client has one
// operation at a time.
//
// Most values are texts of NewText, so that each value shows which Put has written it.

#ifndef RAFTLAB_TESTS_KVSERVER_KV_SERVICE_H_
#define RAFTLAB_TESTS_KVSERVER_KV_SERVICE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "kvserver/program.h"
#include "labrpc/network.h"
#include "linearizability/versioned_kv_model.h"
#include "sim/failure.h"
#include "sim/sim.h"
#include "sim/world/world.h"
#include "tests/cluster/call_diagnosis.h"
#include "tests/harness/machines.h"
#include "tests/kvserver/situations/service_watch.h"

namespace tests {

class KvService {
 public:
  using Result = linearizability::VersionedKvOutput;
  using Outcome = Result::Outcome;

  struct Options {
    int clients = 1;
    bool reliable = true;
  };
  KvService(sim::World& world, const Options& options);
  KvService(const KvService&) = delete;
  KvService& operator=(const KvService&) = delete;

  int clients() const { return clients_; }
  labrpc::Network& network() { return machines_.network(); }
  const CallJournal& log() const { return log_; }
  // Returns a new text.
  std::string NewText();
  // Runs `work` for each client at the same time, and waits until all have returned.
  void EachClient(const std::function<void(int client)>& work);

  // --- Operations. Each waits until it has returned, and fails the run if that takes too long. ---

  Result Get(int client, const std::string& key);
  Outcome Put(int client, const std::string& key, const std::string& value, uint64_t version);
  // Fail the run if the result is not the wanted one.
  void CheckGet(int client, const std::string& key, const Result& wanted);
  void CheckPut(int client, const std::string& key, const std::string& value, uint64_t version,
                Outcome wanted);
  // Checks that all results so far fit a single table, which executes one operation after the other.
  void CheckHistory();

  // Fails the run if two clients hold the lock at once.
  void Acquire(int client, const std::string& lock);
  void Release(int client, const std::string& lock);

  // Fails the run. Without a `diagnosis`, the report tells the calls of the last operations.
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {}, sim::Diagnosis diagnosis = {});

  // --- Directed tests. ---

  static sim::NodeId NodeOf(int client) { return client + 1; }  // the server's is 0
  // The client's calls so far.
  int64_t CallsOf(int client) { return network().sent(NodeOf(client)); }
  // Loses the client's next Put request, or the reply to it.
  using Message = labrpc::Call::State;
  void LoseNextPut(int client, Message message);
  // Lets each request arrive at a full millisecond. So requests of several clients arrive at once,
  // and the server's fibers run at the same time.
  void LetRequestsArriveTogether();
  // Loses all messages between the client and the server, for `duration` from now on.
  void CutOff(int client, absl::Duration duration);
  // Holds all Put requests of the client, and the replies to them, until ReleasePuts. The network's
  // Release and Lose end this for one message.
  void HoldPuts(int client);
  // Delivers all held messages now. A clerk may have sent several at the same time.
  void ReleasePuts();
  // Waits until one is held, and returns its id. Fails the run if that takes too long.
  uint64_t AwaitHeldPut(Message message);
  // The client's last Put request, as the network has seen it.
  const labrpc::Call& LastPut(int client) const { return last_puts_[Index(client)]; }
  // The last Put request of each operation that has returned.
  const std::vector<labrpc::Call>& finished_puts() const { return finished_puts_; }

 private:
  using Operation = linearizability::Operation<linearizability::VersionedKvInput, Result>;

  static size_t Index(int client) { return static_cast<size_t>(client); }
  // Runs a Get or Put, and adds it to the history.
  Result RunInHistory(int client, const linearizability::VersionedKvInput& input);
  // Runs an operation on the client's machine. `name` is for messages, such as `Get("k")`.
  kvserver::OperateReply Operate(int client, const kvserver::OperateArgs& args,
                                 const std::string& name);
  // REQUIRES: the client has had an operation.
  const ClientWork& LastWorkOf(int client) const;
  // The rule for a result that differs from the wanted one, and for a history that is not linearizable.
  const sim::Rule& RuleOfWrongAnswer() const;
  const sim::Rule& RuleOfWrongHistory() const;
  void Log(int client, const std::string& line);
  void LogReturn(int client, const std::string& name, const std::string& result);

  sim::World& world_;
  const int clients_;
  Machines machines_;
  CallJournal log_;
  std::vector<ClientWork> work_;  // each operation, also those of the lock
  ServiceWatch situations_;
  std::vector<int64_t> answers_;       // replies that have reached each client
  std::vector<int64_t> puts_sent_;     // requests of each client
  std::vector<size_t> repeated_puts_;  // in the history: the Puts with several requests
  bool has_released_ = false;          // any client, any lock
  std::vector<labrpc::Call> last_puts_;
  std::vector<labrpc::Call> finished_puts_;
  linearizability::HistoryOf<Operation> history_;
  std::map<std::string, int> holders_;  // the client that holds each lock
  int64_t texts_made_ = 0;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_KV_SERVICE_H_
