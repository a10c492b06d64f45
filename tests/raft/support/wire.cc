// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/wire.h"

#include <utility>

#include "absl/status/statusor.h"
#include "labgob/labgob.h"
#include "sim/check.h"

namespace tests {
namespace {

using labrpc::Call;

// The oracles have already read the message (seen_messages.h), so it has all of these fields.
template <class T>
T Read(const std::string& bytes) {
  absl::StatusOr<T> value = labgob::Decode<T>(bytes);
  SIM_CHECK(value.ok(), std::string(value.status().message()));
  return *std::move(value);
}

}  // namespace

VoteRequest ReadVoteRequest(const Call& call) { return Read<VoteRequest>(call.args); }

VoteReply ReadVoteReply(const Call& call) { return Read<VoteReply>(call.reply); }

AppendRequest ReadAppendRequest(const Call& call) { return Read<AppendRequest>(call.args); }

AppendReply ReadAppendReply(const Call& call) { return Read<AppendReply>(call.reply); }

InstallRequest ReadInstallRequest(const Call& call) { return Read<InstallRequest>(call.args); }

TermOnly ReadInstallReply(const Call& call) { return Read<TermOnly>(call.reply); }

int64_t ReadReplyTerm(const Call& call) { return Read<TermOnly>(call.reply).term; }

}  // namespace tests
