// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state machine.

#ifndef RAFTLAB_KVRAFT_STORE_H_
#define RAFTLAB_KVRAFT_STORE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "kvraft/kv_messages.h"

namespace kvraft {

// The last request of a client.
struct Session {
  int64_t number = 0;
  std::string result;
};
BOOST_DESCRIBE_STRUCT(Session, (), (number, result))

struct Contents {
  std::map<std::string, std::string> values;
  std::map<int64_t, Session> sessions;
  int64_t registered = 0;
};
BOOST_DESCRIBE_STRUCT(Contents, (), (values, sessions, registered))

class Store {
 public:
  Answer Execute(const Request& request);
  // The answer to a request that was executed before.
  std::optional<Answer> Recall(const Request& request) const;
  Answer Read(const std::string& key) const;

  std::string Save() const;
  void Load(const std::string& snapshot);

 private:
  Contents contents_;
};

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_STORE_H_
