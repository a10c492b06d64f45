// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvserver/clerk.h"

#include <algorithm>
#include <limits>
#include <memory>
#include <optional>

#include "kvserver/design_choices.h"
#include "sim/channel.h"
#include "sim/sim.h"

namespace kvserver {
namespace {

// The calls of one attempt.
template <class Reply>
class Attempt {
 public:
  template <class Args>
  Attempt(labrpc::ClientEnd server, const char* method, const Args& args, int copies) {
    for (int copy = 0; copy < copies; ++copy) {
      sim::Go("call", [=, ends = ends_] { ends->Send(server.Call<Reply>(method, args)); });
    }
  }
  // Waits for the end of one more call.
  std::optional<Reply> Next() { return ends_->Receive().value_or(std::nullopt); }

 private:
  using Ends = sim::Channel<std::optional<Reply>>;
  const std::shared_ptr<Ends> ends_ = std::make_shared<Ends>(2);
};

}  // namespace

Clerk::Clerk(labrpc::ClientEnd server)
    : server_(server),
      copies_(kCopies.Flag("two") ? 2 : 1),
      longest_pause_(absl::Milliseconds(kRetries.Between("pause", 0, 100))) {
  if (kLessDoubt.Flag("server remembers")) {
    stamp_.clerk = sim::Random::Int(1, std::numeric_limits<int64_t>::max());
  }
}

GetReply Clerk::Get(const std::string& key) {
  for (int64_t number = 0;; ++number) {
    Attempt<GetReply> attempt(server_, "KvServer.Get", GetArgs{.key = key}, copies_);
    for (int copy = 0; copy < copies_; ++copy) {
      if (const std::optional<GetReply> reply = attempt.Next()) return *reply;
    }
    PauseAfterLoss(number);
  }
}

Error Clerk::Put(const std::string& key, const std::string& value, int64_t version) {
  ++stamp_.number;
  PutArgs args{.stamp = stamp_, .key = key, .value = value, .version = version};
  bool has_lost = false;
  for (int64_t number = 0;; ++number) {
    if (kMessages.Flag("counts attempts")) args.attempt = number;
    Attempt<PutReply> attempt(server_, "KvServer.Put", args, copies_);
    std::optional<Error> refusal;
    // A refusal counts only when no other copy can write any more.
    for (int copy = 0; copy < copies_; ++copy) {
      const std::optional<PutReply> reply = attempt.Next();
      if (reply.has_value() && reply->error == Error::kOk) return Error::kOk;
      if (reply.has_value()) refusal = reply->error;
      has_lost |= !reply.has_value();
    }
    if (refusal == Error::kVersion && has_lost) return SettleDoubt(args);
    if (refusal.has_value()) return *refusal;
    PauseAfterLoss(number);
  }
}

Error Clerk::SettleDoubt(const PutArgs& args) {
  if (stamp_.clerk != 0) return Error::kVersion;
  if (!kLessDoubt.Flag("clerk reads")) return Error::kMaybe;
  const GetReply found = Get(args.key);
  const bool is_of_another = found.version == args.version + 1 && found.value != args.value;
  return is_of_another || found.version <= args.version ? Error::kVersion : Error::kMaybe;
}

void Clerk::PauseAfterLoss(int64_t attempt) const {
  const absl::Duration growing = absl::Milliseconds(1 << std::min<int64_t>(attempt, 10));
  sim::SleepFor(kRetries.Flag("grows") ? std::min(growing, longest_pause_) : longest_pause_);
}

}  // namespace kvserver
