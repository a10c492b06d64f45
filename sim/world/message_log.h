// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages of a run whose variables are recorded, so that evidence can show what a step worked on.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_MESSAGE_LOG_H_
#define RAFTLAB_SIM_WORLD_MESSAGE_LOG_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "sim/border.h"

namespace sim::variables {

struct LoggedCall {
  NodeId from = 0;
  NodeId to = 0;
  std::string method;  // without its service
  // As labgob describes them. Calls with equal bytes share their text, so its address identifies them.
  const std::string* request = nullptr;
  const std::string* reply = nullptr;  // null until the caller has it
  bool is_duplicate = false;
  Nanos sent_at = 0;
  Nanos arrived_at = kNever;
  Nanos failed_at = kNever;
  std::string failure = {};  // such as "reply lost"
};

class MessageLog {
 public:
  // Null unless the run is inspected (recorded_variables.h).
  static MessageLog* OfRun() { return of_run_; }
  static void Begin() { of_run_ = new MessageLog; }

  // Returns the call with this number, and adds it if it is new. The network fills in its fate.
  LoggedCall& Add(uint64_t number, NodeId from, NodeId to, std::string_view method,
                  std::string_view request);
  const std::string* TextOf(std::string_view bytes);

  // Null if there is no such call.
  const LoggedCall* Find(uint64_t number) const;
  const std::map<uint64_t, LoggedCall>& calls() const { return calls_; }

 private:
  static inline MessageLog* of_run_ = nullptr;

  std::map<uint64_t, LoggedCall> calls_;
  std::unordered_map<uint64_t, std::string> texts_;  // by the hash of the bytes; never iterated
};

// Splits `Args{term: 1, entries: [...]}` into `term=1` and `entries=[...]`.
std::vector<std::string> FieldsOf(std::string_view description);

// The same in one line: `term=1 entries=[2 items]`. To fit into `width`, the longest values are
// shortened first, so that the numbers stay.
std::string FieldsWithin(std::string_view description, size_t width);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_MESSAGE_LOG_H_
