// Part of Raftlab, under the MIT License (see LICENSE).
//
// The judge's notes on a run of lab 1: each operation and its calls. No verdict depends on them.
// Reports use them to find the step that went wrong (wrong_result.h, lock_mistake.h).

#ifndef RAFTLAB_TESTS_KVSERVER_CALL_LOG_H_
#define RAFTLAB_TESTS_KVSERVER_CALL_LOG_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kvserver/program.h"
#include "labrpc/network.h"
#include "sim/border.h"

namespace tests {

class CallLog {
 public:
  struct Operation {
    int client = 0;
    kvserver::OperateArgs args;
    std::string name;  // such as `client 0's Get("k")`
    std::optional<kvserver::OperateReply> result = {};
  };
  // A call of Get or Put, with the fields of the given messages.
  struct Exchange {
    uint64_t id = 0;  // grows with each call
    size_t operation = 0;
    bool is_put = false;
    std::string key;
    std::string value;                     // of the Put, or of the Get's reply
    int64_t version = 0;                   // the same
    std::optional<kvserver::Error> error;  // nothing if the server has not answered
    bool is_received = false;              // the reply has reached the clerk in time
    sim::Nanos arrived_at = sim::kNever;
    sim::Nanos answered_at = sim::kNever;
    std::string shown;  // the request and the reply

    bool has_written() const { return is_put && error == kvserver::Error::kOk; }
  };

  void Begins(sim::NodeId node, Operation operation);
  void Returns(sim::NodeId node, const kvserver::OperateReply& result);
  void Observe(const labrpc::Call& call, sim::Nanos now);

  const std::vector<Operation>& operations() const { return operations_; }
  // All calls, in the order of their answers; unanswered calls come last. Nothing if the solution
  // has other methods, lacks a given field, or has made very many different calls. Of the equal
  // calls of an open operation, the list has only the last ones.
  std::optional<std::vector<Exchange>> ReadExchanges() const;

 private:
  struct Noted {
    size_t operation = 0;
    labrpc::Call call;
    sim::Nanos answered_at = sim::kNever;
    bool is_received = false;
  };
  static std::optional<Exchange> Read(const Noted& noted);
  std::vector<const Noted*> WithoutRepeats() const;

  std::vector<Operation> operations_;
  std::map<sim::NodeId, size_t> open_;  // the operation of each client
  std::map<uint64_t, Noted> calls_;     // by id
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVSERVER_CALL_LOG_H_
