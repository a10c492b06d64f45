// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of a machine in lab 2: a Raft and a simple stand-in for the service above it. The
// stand-in reports applied entries to the judge. The judge sends the messages below and never
// touches the Raft itself.

#ifndef RAFTLAB_RAFT_PROGRAM_H_
#define RAFTLAB_RAFT_PROGRAM_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include <boost/describe.hpp>

#include "raft/members.h"
#include "sim/border.h"

namespace raft {

// The contents of sim::BootImage::config.
struct ServerConfig {
  // If (index + 1) of an applied entry is a multiple of this number, the service waits for a
  // snapshot from the judge. It hands the snapshot to Raft. 0 means never.
  int64_t snapshot_interval = 0;
  int64_t slowest_save_micros = 0;  // how long a save may take
  bool asks = false;                // the service is slow, and calls GetState() after each entry
  bool steady = false;              // Options::steady
  std::optional<std::set<int>> founders;  // Options::founders
  int64_t pause_millis = 200;             // of a service that asks, at each tenth entry
};
BOOST_DESCRIBE_STRUCT(ServerConfig, (),
                      (snapshot_interval, slowest_save_micros, asks, steady, founders,
                       pause_millis))

// The event "apply" carries an ApplyMsg. The judge makes these calls:

// "Judge.Start"
struct StartArgs {
  std::string command;
};
BOOST_DESCRIBE_STRUCT(StartArgs, (), (command))
struct StartReply {
  bool is_leader = false;
  int64_t index = 0;
  int64_t term = 0;
};
BOOST_DESCRIBE_STRUCT(StartReply, (), (is_leader, index, term))

// "Judge.GetState"
struct GetStateArgs {
  bool unused = false;
};
BOOST_DESCRIBE_STRUCT(GetStateArgs, (), (unused))
struct GetStateReply {
  int64_t term = 0;
  bool is_leader = false;
};
BOOST_DESCRIBE_STRUCT(GetStateReply, (), (term, is_leader))

// "Judge.TransferLeadership"
struct TransferArgs {
  int successor = -1;
};
BOOST_DESCRIBE_STRUCT(TransferArgs, (), (successor))
struct TransferReply {
  bool has_begun = false;
};
BOOST_DESCRIBE_STRUCT(TransferReply, (), (has_begun))

// "Judge.ChangeMembers"; the reply is a StartReply.
struct ChangeArgs {
  Change change = Change::kAddLearner;
  int server = -1;
};
BOOST_DESCRIBE_STRUCT(ChangeArgs, (), (change, server))

// "Judge.ReplaceVoters"; the reply is a StartReply.
struct ReplaceArgs {
  std::set<int> voters;
};
BOOST_DESCRIBE_STRUCT(ReplaceArgs, (), (voters))

// "Judge.StartRead" takes the id of the read, and returns a bool. The event "read" carries the
// ApplyMsg that answers it.

// "Judge.LargeBytes" takes an unused bool, and returns sim::Machine::LargeBytes().

// "Judge.Snapshot": the snapshot that the service waits for. "Judge.SnapshotNow": one that goes to
// Raft at once, on the handler's fiber.
struct SnapshotArgs {
  int64_t index = 0;
  std::string snapshot;
};
BOOST_DESCRIBE_STRUCT(SnapshotArgs, (), (index, snapshot))
struct SnapshotReply {
  bool unused = false;
};
BOOST_DESCRIBE_STRUCT(SnapshotReply, (), (unused))

// The entry point of the program.
void RunServer(const sim::BootImage& image);

}  // namespace raft

#endif  // RAFTLAB_RAFT_PROGRAM_H_
