// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/program.h"

#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "raft/raft.h"    // [SC]
#include "raft/server.h"  // [SC]
#include "sim/check.h"
#include "sim/fiber.h"
#include "sim/show_variables.h"
#include "storage/folder.h"
#include "storage/program_calls.h"
#include "storage/wal.h"

namespace storage {
namespace {

// A log from before stage SB lacks some methods. The tests of SA run without them.
template <class AnyWal>
void CallMethodOfStageB(AnyWal& wal, const LogCall& call) {
  if constexpr (requires { wal.SaveTermAndVote(call.number, call.voted_for); }) {
    if (call.kind == LogCall::Kind::kSaveTermAndVote) {
      wal.SaveTermAndVote(call.number, call.voted_for);
    }
  }
  if constexpr (requires { wal.TruncateFrom(call.number); }) {
    if (call.kind == LogCall::Kind::kTruncateFrom) wal.TruncateFrom(call.number);
  }
  if constexpr (requires { wal.SaveSnapshot(call.number, call.bytes); }) {
    if (call.kind == LogCall::Kind::kSaveSnapshot) wal.SaveSnapshot(call.number, call.bytes);
  }
}

class LogServer {
 public:
  explicit LogServer(FolderImage files) : folder_(std::move(files)) {
    program_internal::ServeCallLog([this](const LogCall& call) { return CallLog(call); });
  }

  LogAnswer CallLog(const LogCall& call) {
    if (call.asks) folder_.set_disk(program_internal::AskJudge);
    // The constructor may use the folder.
    if (!wal_.has_value()) sim::ShowVariables(&wal_.emplace(&folder_), "wal");
    LogAnswer answer;
    absl::Status status;
    if (call.kind == LogCall::Kind::kOpen) {
      absl::StatusOr<Contents> opened = wal_->Open();
      status = opened.status();
      if (status.ok()) answer.contents = *std::move(opened);
    } else if (call.kind == LogCall::Kind::kAppend) {
      wal_->Append(call.bytes);
    } else if (call.kind == LogCall::Kind::kFlush) {
      status = wal_->Flush();
    } else {
      CallMethodOfStageB(*wal_, call);
    }
    answer.is_ok = status.ok();
    if (!status.ok()) answer.error = status.ToString();
    folder_.set_disk({});
    answer.operations = folder_.TakeOperations();
    return answer;
  }

 private:
  Folder folder_;
  std::optional<Wal> wal_;
};

// [SC] The judge passes each save of this Raft through the log, before any later output leaves.
void OfferRaft(const sim::BootImage& image) {
  program_internal::ServeStartRaft([image](const StartRaftArgs& args) {
    sim::BootImage recovered = image;
    recovered.state = args.state;
    recovered.snapshot = args.snapshot;
    raft::RunServerOn<raft::Raft>(recovered);
    return true;
  });
}

}  // namespace

void RunProgram(const sim::BootImage& image) {
  // The server runs until its machine loses power, so it is never deleted.
  new LogServer(program_internal::FolderOf(image));
  OfferRaft(image);  // [SC]
}

}  // namespace storage

// The node host finds the program in its shared object by this name (sim/isolation/node_process.h).
extern "C" __attribute__((visibility("default"))) void raftlab_program(
    const sim::BootImage& image) {
  storage::RunProgram(image);
}
