// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of a machine in lab 5. The first machines run a Raft and a CoordServer. The others run a
// clerk with a lock, or an observer. The judge sends the messages below and never touches these objects.

#ifndef RAFTLAB_COORD_PROGRAM_H_
#define RAFTLAB_COORD_PROGRAM_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "coord/operation.h"
#include "sim/border.h"

namespace coord {

// The contents of sim::BootImage::config.
struct ProgramConfig {
  // For a server:
  int64_t max_raft_state = 0;       // bytes; 0: no snapshots
  int64_t slowest_save_micros = 0;  // how long a save may take
  // For a clerk: the servers, in the clerk's own order.
  std::vector<int> servers;
  int64_t session_timeout_millis = 0;
  // The machine runs an observer (5D).
  bool observes = false;
};
BOOST_DESCRIBE_STRUCT(ProgramConfig, (),
                      (max_raft_state, slowest_save_micros, servers, session_timeout_millis,
                       observes))

// The judge's calls. A server also has "Judge.GetState", as in lab 2 (raft/program.h).

// "Judge.Operate", for a clerk. The reply comes when the operations have returned, and has the events
// since the last reply. Without operations, it comes at once.
struct OperateArgs {
  std::vector<Operation> operations;
};
BOOST_DESCRIBE_STRUCT(OperateArgs, (), (operations))
struct OperateReply {
  std::vector<Answer> answers;
  std::vector<Event> events;
};
BOOST_DESCRIBE_STRUCT(OperateReply, (), (answers, events))

// "Judge.Close", for a clerk. The reply comes when Close() has returned.
struct CloseArgs {};
BOOST_DESCRIBE_STRUCT(CloseArgs, (), ())
struct CloseReply {};
BOOST_DESCRIBE_STRUCT(CloseReply, (), ())

// "Judge.UseLock", for a clerk. All clients use the same lock (5D). The reply comes when the function has
// returned.
struct LockArgs {
  enum class Function : uint8_t { kAcquire, kRelease, kHolds, kHolder };
  Function function = Function::kHolds;
};
BOOST_DESCRIBE_STRUCT(LockArgs, (), (function))
struct LockReply {
  bool is_true = false;  // of kAcquire and kHolds
  std::string holder;
};
BOOST_DESCRIBE_STRUCT(LockReply, (), (is_true, holder))

// "Judge.AwaitEvent", for a clerk of `./lab serve`. The reply comes with the next event of this node.
struct AwaitArgs {
  std::string path;
};
BOOST_DESCRIBE_STRUCT(AwaitArgs, (), (path))
struct AwaitReply {
  Code code = Code::kOk;  // of the read that has set the watch
  Event event;
};
BOOST_DESCRIBE_STRUCT(AwaitReply, (), (code, event))

// The entry point of the program.
void RunProgram(const sim::BootImage& image);

}  // namespace coord

#endif  // RAFTLAB_COORD_PROGRAM_H_
