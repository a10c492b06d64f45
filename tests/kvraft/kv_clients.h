// Part of Raftlab, under the MIT License (see LICENSE).
//
// Clients of a key/value service as a test sees them: clerks on their own machines, their
// operations, and the history of all operations. The history must be linearizable at the end of
// every test.
//
// Tests with concurrent operations write only texts of NewText, so that any value shows which writes
// made it. Such histories are decided at once (linearizability/kv/kv_check.h).

#ifndef RAFTLAB_TESTS_KVRAFT_KV_CLIENTS_H_
#define RAFTLAB_TESTS_KVRAFT_KV_CLIENTS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"
#include "kvraft/program.h"
#include "linearizability/kv_model.h"
#include "linearizability/report.h"
#include "sim/failure.h"
#include "tests/cluster/call_diagnosis.h"
#include "tests/kvraft/diagnosis/slow_work.h"
#include "tests/kvraft/rules.h"
#include "tests/raft/cluster.h"
#include "tests/raft/support/services/claims.h"

namespace tests {

using kvraft::OperationKind;

// Each client has one operation at a time.
class KvClients {
 public:
  // Words for failure messages.
  struct Words {
    const char* clerk;    // the student's file
    const char* server;   // the student's file
    const char* program;  // the given file
  };
  KvClients(const KvClients&) = delete;
  KvClients& operator=(const KvClients&) = delete;

  int clients() const { return static_cast<int>(calls_before_.size()); }
  // The machine that the client's clerk runs on.
  virtual sim::NodeId NodeOf(int client) const = 0;
  // Returns a new text of at least `size` bytes. No text is the beginning of another one.
  std::string NewText(size_t size = 0);
  // Crashes the client, with its open operation, and boots a new clerk.
  void NewClerk(int client);

  // Each waits until the operation has returned, and fails the run if that takes too long.
  std::string Get(int client, const std::string& key);
  void Put(int client, const std::string& key, const std::string& value);
  void Append(int client, const std::string& key, const std::string& value);
  // Gets the key, and fails the run if its value is not `wanted`.
  void CheckValue(int client, const std::string& key, const std::string& wanted);
  // Gets each key of the history, so that the check of the history sees its last value.
  void ReadAllKeys(int client);

  // Runs an operation without a time limit. Returns nothing if the client crashes meanwhile.
  std::optional<std::string> Operate(int client, OperationKind kind, const std::string& key,
                                     const std::string& value = "");
  // The same in the background.
  struct Pending {
    size_t operation = 0;  // in the history
    bool done = false;
    std::string value;  // what a Get returned
  };
  std::shared_ptr<const Pending> Begin(int client, OperationKind kind, const std::string& key,
                                       const std::string& value = "");
  // Fails the run if the operation has not returned after `limit`. `because` says why it should.
  void AwaitDone(const Pending& pending, const sim::Rule& rule, std::string_view because,
                 sim::Explanation explanation = {}) {
    AwaitDone(pending, rule.time(), because, rule, std::move(explanation));
  }
  // The same with a limit of the test's own.
  void AwaitDone(const Pending& pending, absl::Duration limit, std::string_view because,
                 const sim::Rule& rule = kvraft_rules::kProgress,
                 sim::Explanation explanation = {});
  // Waits until the condition holds, and returns true. Returns false after `limit`, or as soon as the
  // servers have saved more than kvraft_rules::kProgress allows without any operation's return. Each
  // save has the whole log, so the retries of a stuck solution would otherwise run into the limit of real
  // time, which depends on the machine.
  bool AwaitProgress(absl::Duration limit, const std::function<bool()>& is_done,
                     int64_t pause_millis = 5);
  // Fails the run for an operation that is still open. `because` says why it should not be.
  [[noreturn]] void FailForOpen(std::string_view because,
                                const sim::Rule& rule = kvraft_rules::kProgress,
                                sim::Explanation explanation = {});
  // Fails the run for an operation that has returned. `though` says why it must not have.
  [[noreturn]] void FailForReturn(const Pending& pending, std::string_view though,
                                  sim::Explanation explanation = {});
  [[noreturn]] void FailForReturn(const Pending& pending, std::string_view though,
                                  const sim::Rule& rule, sim::Explanation explanation = {});

  // Checks that the history so far is linearizable, and that its writes were committed.
  void CheckHistory();
  // Fails the run for the result of the last operation, which the test has found wrong.
  // `written` is the value of the write that the message names, if any. The story must tell it.
  [[noreturn]] void FailForValue(const sim::Rule& rule, std::string message,
                                 const std::string& written, sim::Explanation explanation = {});
  // Fails the run.
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {});
  [[noreturn]] void Fail(sim::Verdict verdict, std::string message);

 protected:
  KvClients(int clients, const Words& words)
      : words_(words), calls_before_(static_cast<size_t>(clients)) {}
  // REQUIRES: EndHistory has been called.
  ~KvClients();

  virtual labrpc::Network& network() = 0;
  virtual sim::World& world() = 0;
  // Boots a new clerk on the client's machine.
  virtual void BootClerk(int client) = 0;
  // Called when an operation of a client begins, and when it has returned.
  virtual void Begins(int /*client*/) {}
  virtual void Returns(int /*client*/, const std::string& /*key*/) {}
  // The clusters that may have committed the client's last operation, the likeliest first.
  virtual std::vector<const Cluster*> CarriedOutBy(int client) = 0;

  // The facts about an operation that does not return, or about operations with wrong results.
  virtual sim::Diagnosis DiagnoseLateness(const ClientWork& late, const std::string& key) = 0;
  virtual sim::Diagnosis DiagnoseResults(const std::vector<ClientWork>& work) = 0;
  const linearizability::KvHistory& history() const { return history_; }

  // REQUIRES: called after each save of a server.
  void NoteSave(sim::NodeId server) { saved_bytes_ += std::ssize(world().disk(server).state); }

  // REQUIRES: called whenever a server receives an entry.
  void NoteApply(sim::NodeId server) {
    if (world().options().verbose) apply_times_[server].push_back(world().now());
  }
  const service::ApplyTimes& apply_times() const { return apply_times_; }
  std::vector<ClientWork> WorkSince(sim::Nanos began) const;
  // Boots all clerks. Called at the end of the constructor.
  void BeginHistory();
  // Checks the history. Called at the beginning of the destructor.
  void EndHistory();

 private:
  // Adds an operation that begins now to the history.
  size_t Call(int client, OperationKind kind, const std::string& key, const std::string& value);
  // Runs the operation. Returns nothing if the client crashes, or after `limit`.
  std::optional<std::string> Await(size_t operation, absl::Duration limit);
  // Runs the operation, and fails the run if it takes too long.
  std::string AwaitNow(size_t operation);
  // Fails the run if the operation has returned and its clerk has not called any server for it.
  void CheckClerkCalls(size_t operation);
  // Fails the run if the operation is a write that has returned, but cannot be in a committed
  // entry.
  void CheckReplicated(size_t operation);
  [[noreturn]] void FailForLostWrite(size_t operation);
  [[noreturn]] void FailForHistory(const linearizability::Report& report);
  // The report shows the operation's requests and replies, and not the last events of the run.
  [[noreturn]] void FailFor(const sim::Rule& rule, size_t operation, std::string message,
                            sim::Explanation explanation = {});
  [[noreturn]] void FailWith(sim::Failure failure, const std::vector<size_t>& operations);
  ClientWork WorkOf(size_t operation) const;
  // Sentences that name the committed entries with the texts of these operations, if they are few.
  std::string DescribeEntries(const std::vector<size_t>& operations);
  [[noreturn]] void FailForLateness(const sim::Rule& rule, size_t operation,
                                    std::string_view because, sim::Explanation explanation = {});
  void Record(size_t operation);

  const Words words_;
  linearizability::KvHistory history_;
  std::vector<int64_t> calls_before_;  // calls of each client's node before its operation
  Claims claims_;
  service::ApplyTimes apply_times_;
  int64_t texts_made_ = 0;
  int64_t saved_bytes_ =
      0;  // since the last return of an operation, or the begin of AwaitProgress()
  bool history_ended_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KV_CLIENTS_H_
