// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/clerk.h"

#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace kvraft {

namespace {

// The pause after a round in which no server was the leader.
constexpr absl::Duration kElectionPause = absl::Milliseconds(50);

}  // namespace

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers)
    : servers_(std::move(servers)),
      client_id_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {}

std::string Clerk::Get(const std::string& key) {
  return CallLeader<GetReply>("KvServer.Get", GetArgs{.key = key}).value;
}

void Clerk::Put(const std::string& key, const std::string& value) {
  Write(WriteKind::kPut, key, value);
}

void Clerk::Append(const std::string& key, const std::string& value) {
  Write(WriteKind::kAppend, key, value);
}

void Clerk::Write(WriteKind kind, const std::string& key, const std::string& value) {
  // All retries send the same arguments, so the servers can detect duplicates.
  const PutAppendArgs args{.kind = kind,
                           .key = key,
                           .value = value,
                           .client_id = client_id_,
                           .sequence = ++last_sequence_};
  CallLeader<PutAppendReply>("KvServer.PutAppend", args);
}

template <class Reply, class Args>
Reply Clerk::CallLeader(std::string_view method, const Args& args) {
  for (size_t tries = 1;; ++tries) {
    std::optional<Reply> reply = servers_[leader_].Call<Reply>(method, args);
    if (reply.has_value() && reply->error == Error::kOk) return *std::move(reply);
    leader_ = (leader_ + 1) % servers_.size();
    if (tries % servers_.size() == 0) sim::SleepFor(kElectionPause);
  }
}

}  // namespace kvraft
