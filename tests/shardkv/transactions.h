// Part of Raftlab, under the MIT License (see LICENSE).
//
// The transactions of a test (4C), and their history. Some order of all transactions must explain all
// answers, and respect which transaction ended before another one began. Tests write only texts of
// NewText, so any value shows which transactions made it
// (linearizability/transactions/transaction_check.h).

#ifndef RAFTLAB_TESTS_SHARDKV_TRANSACTIONS_H_
#define RAFTLAB_TESTS_SHARDKV_TRANSACTIONS_H_

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/time/time.h"
#include "linearizability/transactions/transaction_model.h"
#include "shardkv/transaction.h"
#include "sim/failure.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {

using Steps = std::vector<shardkv::Step>;

inline shardkv::Step Get(std::string key) {
  return {shardkv::Step::Kind::kGet, std::move(key), ""};
}
inline shardkv::Step Put(std::string key, std::string value) {
  return {shardkv::Step::Kind::kPut, std::move(key), std::move(value)};
}
inline shardkv::Step Append(std::string key, std::string value) {
  return {shardkv::Step::Kind::kAppend, std::move(key), std::move(value)};
}
inline shardkv::Step Check(std::string key, std::string value) {
  return {shardkv::Step::Kind::kCheck, std::move(key), std::move(value)};
}

class Transactions {
 public:
  // The clients are those of the cluster. Each has one transaction at a time.
  explicit Transactions(ShardCluster& cluster);
  Transactions(const Transactions&) = delete;
  Transactions& operator=(const Transactions&) = delete;

  // Waits until the transaction has returned, and fails the run if that takes too long.
  shardkv::Outcome Run(int client, const Steps& steps);
  // The same while no other client has ever worked. So the outcome is checked at once.
  void RunAlone(int client, const Steps& steps);
  // Like Run(), but without a time limit. Returns nothing if the client goes away meanwhile.
  std::optional<shardkv::Outcome> Try(int client, const Steps& steps);
  // A Get, Put or Append outside of transactions. Waits in the same way.
  void Operate(int client, const shardkv::Step& step);
  // The same in the background: the client does these operations one after the other.
  void StartOperations(int client, const Steps& steps);
  // The same with a transaction for each step.
  void StartSingleSteps(int client, const Steps& steps);

  // Begins a transaction in the background.
  void Start(int client, const Steps& steps);
  // Has the client's last transaction returned?
  bool HasReturned(int client) const { return !(*history_)[LastOf(client)].is_open(); }
  // Waits until the client's last transaction has returned. `because` says why it should.
  void AwaitClient(int client, std::string_view because,
                   const sim::Rule& rule = shardkv_rules::kTransactionProgress);

  // In the background, each of these clients repeats its work until End().
  void Begin(int first_client, int clients, std::function<void(int client)> work);
  // Waits until all work has ended. `because` says why it should end within the time.
  void End(const sim::Rule& rule, std::string_view because) { End(rule.time(), because, rule); }
  // The same with a limit of the test's own.
  void End(absl::Duration limit, std::string_view because,
           const sim::Rule& rule = shardkv_rules::kTransactionProgress);
  bool is_ending() const { return is_ending_; }

  // Reads all keys, on some seeds again after a restart, and checks the history. Call it at the end,
  // when all servers are up.
  void CheckAll(int client);
  void CheckHistory();
  [[noreturn]] void Fail(const sim::Rule& rule, std::string message,
                         sim::Explanation explanation = {}) {
    cluster_.Fail(rule, std::move(message), std::move(explanation));
  }
  [[noreturn]] void Fail(sim::Verdict verdict, std::string message) {
    cluster_.Fail(verdict, std::move(message));
  }

 private:
  size_t Add(int client, const Steps& steps, bool is_transaction = true);
  size_t LastOf(int client) const;
  void Ended(size_t number, const shardkv::Outcome& outcome);
  // Fails the run if the outcome does not fit the steps at all.
  void CheckShape(size_t number, const shardkv::Outcome& outcome);
  std::optional<shardkv::Outcome> Await(size_t number, absl::Duration limit);
  [[noreturn]] void FailForLateness(const sim::Rule& rule, size_t number, std::string_view because);
  ClientWork WorkOf(size_t number) const;

  ShardCluster& cluster_;
  sim::World& world_;
  // The recording needs it after this object's end.
  const std::shared_ptr<linearizability::TransactionHistory> history_ =
      std::make_shared<linearizability::TransactionHistory>();
  std::set<size_t> plain_;  // the operations outside of transactions
  std::set<int64_t> workers_;
  int working_ = 0;
  bool is_ending_ = false;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_SHARDKV_TRANSACTIONS_H_
