// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program of a machine in lab S: a log, and in some tests of stage SC also a Raft. The judge
// sends the messages below and never touches these objects.
//
// sim::BootImage::state is a FolderImage. The judge keeps the disk, so nothing else survives a crash.

#ifndef RAFTLAB_STORAGE_PROGRAM_H_
#define RAFTLAB_STORAGE_PROGRAM_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "sim/border.h"
#include "storage/contents.h"
#include "storage/operation.h"

namespace storage {

// "Judge.CallLog": one call of the log.
struct LogCall {
  enum class Kind : uint8_t {
    kOpen,
    kAppend,
    kFlush,
    kSaveTermAndVote,
    kTruncateFrom,
    kSaveSnapshot
  };
  Kind kind = Kind::kOpen;
  int64_t number = 0;  // a term or an index
  int voted_for = -1;
  std::string bytes;  // an entry or a snapshot
  // Each Operation goes to the judge at once, as a call of kOperate, and gets a Receipt. So the process
  // learns of an error only when it happens.
  bool asks = false;
};
BOOST_DESCRIBE_STRUCT(LogCall, (), (kind, number, voted_for, bytes, asks))
inline constexpr char kOperate[] = "Judge.Operate";
struct LogAnswer {
  std::vector<Operation> operations;  // during the call, unless it asks
  bool is_ok = true;
  std::string error;
  Contents contents;  // from Open()
};
BOOST_DESCRIBE_STRUCT(LogAnswer, (), (operations, is_ok, error, contents))

// "Judge.StartRaft": starts the program of lab 2 with the data that the log has returned.
struct StartRaftArgs {
  std::string state;
  std::string snapshot;
};
BOOST_DESCRIBE_STRUCT(StartRaftArgs, (), (state, snapshot))

// The entry point of the program.
void RunProgram(const sim::BootImage& image);

}  // namespace storage

#endif  // RAFTLAB_STORAGE_PROGRAM_H_
