// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/server_node.h"

#include <chrono>
#include <cstdlib>
#include <limits>
#include <unistd.h>
#include <utility>

#include <boost/asio/post.hpp>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "raft/program.h"
#include "serve/say.h"

namespace serve {
namespace {

// A step that takes longer is a fault: the others stop waiting, and elect another leader.
constexpr sim::Nanos kLongestPause = 5'000'000'000;
constexpr uint64_t kRoleRequest = std::numeric_limits<uint64_t>::max();  // an id of a request

sim::BootImage WithSaves(sim::BootImage image, DiskThread* disk) {
  disk->Use([&image](const Disk* saved) {
    image.state = saved->state();
    image.snapshot = saved->snapshot();
  });
  return image;
}

}  // namespace

ServerNode::ServerNode(boost::asio::io_context* io, Nodes* nodes, DiskThread* disk,
                       sim::BootImage image, Handlers handlers)
    : disk_(disk),
      handlers_(std::move(handlers)),
      node_(nodes->Boot(WithSaves(std::move(image), disk), Process::kOwn)),
      reports_(*io, dup(node_->reports())),
      timer_(*io),
      ticker_(*io) {
  Tick();
}

void ServerNode::Deliver(sim::Input input) {
  inbox_.push_back(std::move(input));
  if (busy_since_ == sim::kNever) Schedule();
}

void ServerNode::Tick() {
  const sim::Nanos real = RealNow();
  const sim::Nanos busy = busy_since_ == sim::kNever ? 0 : real - busy_since_;
  const bool is_busy = busy >= ServerClock::kTick && busy < kLongestPause;
  if (is_busy && clock_.leads()) handlers_.on_busy();
  if (handlers_.is_receiving() || is_busy) clock_.Hold(real);
  clock_.Now(real);
  if (busy_since_ == sim::kNever) Schedule();
  ticker_.expires_after(std::chrono::nanoseconds(ServerClock::kTick));
  ticker_.async_wait([this](const boost::system::error_code& error) {
    if (!error) Tick();
  });
}

void ServerNode::Schedule() {
  if (is_scheduled_ || (inbox_.empty() && result_.next_timer == sim::kNever)) return;
  const sim::Nanos wait = inbox_.empty() ? clock_.Until(result_.next_timer, RealNow()) : 0;
  if (wait == 0) {
    is_scheduled_ = true;
    return boost::asio::post(timer_.get_executor(), [this] { BeginStep(); });
  }
  if (wait > 2 * ServerClock::kTick) return;  // a later tick sets the timer
  timer_.expires_after(std::chrono::nanoseconds(wait));
  timer_.async_wait([this](const boost::system::error_code& error) {
    if (!error && busy_since_ == sim::kNever) Schedule();
  });
}

void ServerNode::BeginStep() {
  is_scheduled_ = false;
  busy_since_ = RealNow();
  if (!std::exchange(asks_for_role_, true)) {
    inbox_.push_back({.id = kRoleRequest,
                      .method = "Judge.GetState",
                      .bytes = labgob::Encode(raft::GetStateArgs{})});
  }
  node_->BeginStep(clock_.Now(busy_since_), std::exchange(inbox_, {}));
  node_->SendOrders();
  reports_.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                      [this](const boost::system::error_code& error) {
                        if (!error) FinishStep();
                      });
}

void ServerNode::FinishStep() {
  absl::StatusOr<sim::StepResult> result = node_->FinishStep();
  if (!result.ok()) {
    Say(absl::StrCat("its code has failed: ", result.status().message(), "."));
    std::exit(1);
  }
  result_ = *std::move(result);
  TakeFrom(0);
}

void ServerNode::TakeFrom(size_t first) {
  for (size_t i = first; i < result_.outputs.size(); ++i) {
    sim::Output& output = result_.outputs[i];
    if (output.kind == sim::Output::Kind::kPersist) {
      return disk_->Save(std::move(output.bytes), [this, i] {
        handlers_.take({.kind = sim::Output::Kind::kPersist});
        TakeFrom(i + 1);
      });
    }
    if (output.kind == sim::Output::Kind::kReply && output.id == kRoleRequest) {
      asks_for_role_ = false;
      const auto state = labgob::Decode<raft::GetStateReply>(output.bytes);
      clock_.Now(RealNow());
      clock_.set_leads(state.ok() && state->is_leader);
    } else {
      handlers_.take(std::move(output));
    }
  }
  busy_since_ = sim::kNever;
  Schedule();
}

}  // namespace serve
