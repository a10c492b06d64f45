// Part of Raftlab, under the MIT License (see LICENSE).
//
// The state machine of the service: the tree, and the table that detects duplicates. It depends
// only on the log, and never on a clock. So it is equal on all servers after the same entries.

#ifndef RAFTLAB_COORD_STATE_H_
#define RAFTLAB_COORD_STATE_H_

#include <cstdint>
#include <map>
#include <vector>

#include <boost/describe.hpp>

#include "coord/messages.h"
#include "coord/tree.h"

namespace coord {

// The last request of a clerk that went through the log. The clerk may ask any server for its
// answers again.
struct Session {
  int64_t last_number = 0;
  std::vector<Answer> last_answers;
  int64_t timeout_millis = 0;  // [5B] here, so that every later leader knows it
  // [5B] An ended session is kept: a late copy of its first request must not begin it again.
  bool has_ended = false;
};
BOOST_DESCRIBE_STRUCT(Session, (), (last_number, last_answers, timeout_millis, has_ended))

// A snapshot contains all of it.
struct State {
  int64_t index = 0;  // [5D] of the last step from Raft
  Tree tree;
  std::map<int64_t, Session> sessions;

  // Carries out the request of an entry, unless that was done before.
  void Execute(const Request& request);
  bool HasExecuted(const Request& request) const;
  // The answers to a request of the log. REQUIRES: HasExecuted(request).
  std::vector<Answer> AnswersTo(const Request& request) const;
  // The answers to a request that only reads. Changes nothing.
  std::vector<Answer> Read(const Request& request);

  // ---- [5B] Ended sessions: sessions.cc. ----

  bool HasEnded(int64_t session) const;
  // The answers to a request that comes after the end of its session.
  std::vector<Answer> RefusalsOf(const Request& request) const;
};
BOOST_DESCRIBE_STRUCT(State, (), (index, tree, sessions))

}  // namespace coord

#endif  // RAFTLAB_COORD_STATE_H_
