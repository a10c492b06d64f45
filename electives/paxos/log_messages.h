// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages of Multi-Paxos (PC). Each has one ballot, for all slots of the log.

#ifndef RAFTLAB_PAXOS_LOG_MESSAGES_H_
#define RAFTLAB_PAXOS_LOG_MESSAGES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <boost/describe.hpp>

#include "paxos/messages.h"

namespace paxos {

// The value of a slot. An empty one is a no-op, with which a new leader fills a hole.
using Command = std::optional<std::string>;

// An accepted proposal.
struct Entry {
  Ballot ballot;
  Command command;
};
BOOST_DESCRIBE_STRUCT(Entry, (), (ballot, command))

// The slots up to `through` are forgotten. The service's snapshot has the effect of their commands.
struct Forgotten {
  int64_t through = 0;  // 0: none
  std::string snapshot;
};
BOOST_DESCRIBE_STRUCT(Forgotten, (), (through, snapshot))

// Phase 1: a server that wants to lead asks for a promise to refuse all lower ballots in all slots.
struct PrepareLogArgs {
  Ballot ballot;
  int64_t first = 0;  // the server knows that all earlier slots are chosen
};
BOOST_DESCRIBE_STRUCT(PrepareLogArgs, (), (ballot, first))

struct PrepareLogReply {
  bool ok = false;                    // the acceptor promises it
  Ballot promised;                    // the highest ballot that the acceptor has promised
  Forgotten forgotten;                // if ok, and if the acceptor has forgotten the slot `first`
  std::map<int64_t, Entry> accepted;  // if ok: all that it has accepted from `first` on, by slot
};
BOOST_DESCRIBE_STRUCT(PrepareLogReply, (), (ok, promised, forgotten, accepted))

// Phase 2: the leader asks an acceptor to accept its proposals. Without any, this is a heartbeat.
struct AcceptLogArgs {
  Ballot ballot;
  std::map<int64_t, Command> commands;  // by slot
  Forgotten forgotten;                  // if the acceptor lacks slots that the leader has forgotten
  int64_t chosen_through = 0;           // all slots up to this one are chosen
};
BOOST_DESCRIBE_STRUCT(AcceptLogArgs, (), (ballot, commands, forgotten, chosen_through))

struct AcceptLogReply {
  bool ok = false;               // the acceptor has accepted all these proposals
  Ballot promised;               // the highest ballot that the acceptor has promised
  int64_t accepted_through = 0;  // if ok: the acceptor lacks no slot up to this one
};
BOOST_DESCRIBE_STRUCT(AcceptLogReply, (), (ok, promised, accepted_through))

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_LOG_MESSAGES_H_
