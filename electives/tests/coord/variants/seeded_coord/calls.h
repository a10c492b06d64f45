// Part of Raftlab, under the MIT License (see LICENSE).
//
// Remote calls that run beside their caller.

#ifndef RAFTLAB_COORD_CALLS_H_
#define RAFTLAB_COORD_CALLS_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <utility>

#include "absl/time/time.h"
#include "labrpc/labrpc.h"
#include "sim/channel.h"
#include "sim/sim.h"

namespace coord {

// The calls may outlive this object.
template <class Reply>
class Calls {
 public:
  struct Result {
    size_t server = 0;
    std::optional<Reply> reply;
  };

  template <class Args>
  void Begin(size_t server, labrpc::ClientEnd end, const char* method, const Args& args) {
    ++open_;
    sim::Go("call", [=, results = results_] {
      results->Send({server, end.Call<Reply>(method, args)});
    });
  }

  // Returns the next result. Returns nothing at `deadline`, or if no call is open.
  std::optional<Result> Next(absl::Time deadline) {
    if (open_ == 0) return std::nullopt;
    std::optional<Result> result = results_->ReceiveFor(deadline - sim::Now());
    if (result.has_value()) --open_;
    return result;
  }

 private:
  static constexpr size_t kNeverFull = 1'000'000;
  std::shared_ptr<sim::Channel<Result>> results_ =
      std::make_shared<sim::Channel<Result>>(kNeverFull);
  int open_ = 0;
};

}  // namespace coord

#endif  // RAFTLAB_COORD_CALLS_H_
