// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks and servers, and the commands in the log.

#ifndef RAFTLAB_COORD_MESSAGES_H_
#define RAFTLAB_COORD_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "coord/operation.h"

namespace coord {

struct Command {
  enum class Kind : uint8_t {
    kRead,    // never in the log
    kListen,  // never in the log: waits for an event
    kGossip,  // never in the log: a sign of life
    kBeat,    // a sign of life
    kWrite,
    kClose,
    kExpire,
  };
  Kind kind = Kind::kRead;
  int64_t session = 0;
  int64_t timeout_millis = 0;
  // Writes and beats are counted separately. For kExpire: the index of the session's last entry.
  int64_t number = 0;
  std::vector<Operation> operations;
};
BOOST_DESCRIBE_STRUCT(Command, (), (kind, session, timeout_millis, number, operations))

// An entry of the log. It may be empty.
struct Batch {
  std::vector<Command> commands;
};
BOOST_DESCRIBE_STRUCT(Batch, (), (commands))

struct Watch {
  std::string path;
  bool of_children = false;
  int64_t since = 0;  // the zxid of the read
  int64_t czxid = 0;  // of the node that the read has seen; -1: there was none
};
BOOST_DESCRIBE_STRUCT(Watch, (), (path, of_children, since, czxid))

// "Coord.Ask"
struct Request {
  Command command;
  int64_t seen_index = 0;
  std::optional<std::vector<Watch>> watches;  // without a value: the list that has this digest
  uint64_t digest = 0;
  bool is_relayed = false;
};
BOOST_DESCRIBE_STRUCT(Request, (), (command, seen_index, watches, digest, is_relayed))

struct Reply {
  bool done = false;  // if false, try another server
  bool has_ended = false;
  int64_t index = 0;
  std::vector<Answer> answers;
  std::vector<Event> events;
  std::vector<Event> own_events;  // of watches that this request has set
  std::vector<Watch> watches;     // all that remain
};
BOOST_DESCRIBE_STRUCT(Reply, (), (done, has_ended, index, answers, events, own_events, watches))

// "Coord.Propose" takes a Batch. "Coord.Hear" takes a Command.
struct Standing {
  bool leads = false;
  int64_t term = 0;
  bool has_ended = false;  // the session, for "Coord.Hear"
};
BOOST_DESCRIBE_STRUCT(Standing, (), (leads, term, has_ended))

// "Coord.Feed", for observers.
struct FeedArgs {
  int64_t after = 0;
};
BOOST_DESCRIBE_STRUCT(FeedArgs, (), (after))
struct FeedReply {
  std::string ledger;  // if empty, `batches` continue the observer's ledger
  std::vector<Batch> batches;
};
BOOST_DESCRIBE_STRUCT(FeedReply, (), (ledger, batches))

}  // namespace coord

#endif  // RAFTLAB_COORD_MESSAGES_H_
