// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks and servers. You may change all of them and add your own: the tests
// read only the answers that the clerk returns.

#ifndef RAFTLAB_COORD_MESSAGES_H_
#define RAFTLAB_COORD_MESSAGES_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "coord/operation.h"
#include "raft/apply.h"

namespace coord {

// Operations of one client. A request with a write becomes an entry of the log.
struct Request {
  std::vector<Operation> operations;
  // Every retry has the same numbers, as in lab 3.
  int64_t session = 0;         // unique for each clerk
  int64_t number = 0;          // the session's requests for the log are 1, 2, 3, ...; 0: only reads
  int64_t timeout_millis = 0;  // [5B] of the session
  bool ends = false;           // [5B] ends the session
};
BOOST_DESCRIBE_STRUCT(Request, (), (operations, session, number, timeout_millis, ends))

// ---- [5C] Watches. ----

// A watch that has had no event yet.
struct Watch {
  std::string path;
  bool of_children = false;
  bool existed = true;  // false: it waits for the node
  int64_t zxid = 0;     // of the read that has set it

  friend bool operator==(const Watch&, const Watch&) = default;
};
BOOST_DESCRIBE_STRUCT(Watch, (), (path, of_children, existed, zxid))

// A watch with its event.
struct Fired {
  Watch watch;
  Event event;
};
BOOST_DESCRIBE_STRUCT(Fired, (), (watch, event))

// ---- From a clerk to a server. ----

// Only the request may go through the log.
struct ClerkArgs {
  Request request;
  int64_t seen = 0;            // the largest zxid that the clerk has seen
  std::vector<Watch> watches;  // [5C] the server reports their events
};
BOOST_DESCRIBE_STRUCT(ClerkArgs, (), (request, seen, watches))

struct Reply {
  bool done = false;  // if false, try another server
  std::vector<Answer> answers;
  std::vector<Fired> events;  // [5C] for the client, before the answers
};
BOOST_DESCRIBE_STRUCT(Reply, (), (done, answers, events))

// ---- From a server to the leader. The argument is a Request. ----

struct AcceptReply {
  bool is_leader = false;
};
BOOST_DESCRIBE_STRUCT(AcceptReply, (), (is_leader))

// ---- [5D] From an observer to a server. ----

// Asks for the steps of the state machine behind the index `after`.
struct FetchArgs {
  int64_t after = 0;
};
BOOST_DESCRIBE_STRUCT(FetchArgs, (), (after))

struct FetchReply {
  std::vector<raft::ApplyMsg> steps;  // none: try another server
};
BOOST_DESCRIBE_STRUCT(FetchReply, (), (steps))

}  // namespace coord

#endif  // RAFTLAB_COORD_MESSAGES_H_
