// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of a machine in lab P: a Paxos, and a service that reports each decision to the
// judge. The judge sends the messages below and never touches the Paxos itself.

#ifndef RAFTLAB_PAXOS_PROGRAM_H_
#define RAFTLAB_PAXOS_PROGRAM_H_

#include <cstdint>
#include <string>

#include <boost/describe.hpp>

#include "sim/border.h"

namespace paxos {

// The contents of sim::BootImage::config.
struct ServerConfig {
  int64_t slowest_save_micros = 0;  // how long a save may take
};
BOOST_DESCRIBE_STRUCT(ServerConfig, (), (slowest_save_micros))

// The event "decide" carries a Decision. The judge makes these calls:

// "Judge.Start"
struct StartArgs {
  int64_t slot = 0;
  std::string value;
};
BOOST_DESCRIBE_STRUCT(StartArgs, (), (slot, value))
struct StartReply {
  bool unused = false;
};
BOOST_DESCRIBE_STRUCT(StartReply, (), (unused))

// "Judge.Done"
struct DoneArgs {
  int64_t slot = 0;
};
BOOST_DESCRIBE_STRUCT(DoneArgs, (), (slot))
struct DoneReply {
  bool unused = false;
};
BOOST_DESCRIBE_STRUCT(DoneReply, (), (unused))

// "Judge.Min"
struct MinArgs {
  bool unused = false;
};
BOOST_DESCRIBE_STRUCT(MinArgs, (), (unused))
struct MinReply {
  int64_t slot = 0;
};
BOOST_DESCRIBE_STRUCT(MinReply, (), (slot))

// The entry point of the program.
void RunServer(const sim::BootImage& image);

}  // namespace paxos

#endif  // RAFTLAB_PAXOS_PROGRAM_H_
