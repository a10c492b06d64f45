// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/services/late_results.h"

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/raft/wire.h"

namespace tests {
namespace {

struct PreemptionPoint {
  std::string name;
  uint64_t count = 0;  // since the request left its clerk
};

// One operation of client 0, and then one of client 1.
class LateResult {
 public:
  struct Plan {
    std::optional<PreemptionPoint> stall = {};
    // If set, the clerk's retry and the other client's request already wait when the fiber continues.
    // Otherwise no request waits then, and that of the other client is the next one.
    bool is_crowded = false;
  };

  LateResult(Cluster& servers, const Work& work, Plan plan)
      : servers_(servers), work_(work), plan_(std::move(plan)), leader_(servers.AwaitOneLeader()) {}

  struct Outcome {
    std::vector<PreemptionPoint>
        points;                  // of the leader, from the delivery of an entry to the reply
    bool has_timed_out = false;  // the server answered during the stall, but not at once
  };

  Outcome Play() {
    constexpr sim::Nanos kLongestPromptReply = 40'000'000;
    constexpr int64_t kRequestMillis = 250;  // a clerk may try the other servers first
    labrpc::Network& network = servers_.network();
    const size_t other_notes = world_.notes().size();
    network.Hold(std::bind_front(&LateResult::IsHeld, this));
    world_.SetOutputTap(std::bind_front(&LateResult::SeeOutput, this));
    work_.begin(0, leader_);
    WaitForStep([this] { return is_answered_; });
    const bool has_timed_out =
        is_answered_ && world_.now() - request_->sent_at > kLongestPromptReply;
    if (!plan_.is_crowded) EndStall();
    work_.begin(1, leader_);
    SleepMillis(kRequestMillis);
    if (plan_.is_crowded) EndStall();
    world_.SetOutputTap({});
    network.Hold({});
    for (const labrpc::Call& call : network.Held()) network.Lose(call.id);
    work_.finish();
    world_.notes().resize(other_notes);
    return {points_, has_timed_out};
  }

 private:
  using Input = sim::Input;

  void BeginWatching() {
    world_.Deliver(node_, {.kind = Input::Kind::kWindows, .id = 1});
    if (!plan_.stall.has_value()) return;
    // The count 0 makes the stop last until EndStall() (sim/windows.cc).
    for (const uint64_t count : {plan_.stall->count, uint64_t{0}}) {
      world_.Deliver(node_, {.kind = Input::Kind::kStop, .id = count, .method = plan_.stall->name});
    }
  }

  void EndStall() {
    world_.Deliver(node_, {.kind = Input::Kind::kWindows, .id = 0});
    sim::SleepFor(2 * absl::Nanoseconds(sim::Windows::kLongestStop));
  }

  bool IsHeld(const labrpc::Call& call) {
    if (!IsOfService(call)) {
      // The stalled fiber may be Raft's, which could then not react to an election in time.
      const int caller = call.from - servers_.NodeOf(0);
      const bool is_member = caller >= 0 && caller < servers_.size();
      return is_member && caller != leader_;
    }
    if (call.to != node_) return false;
    if (!request_.has_value() && IsRequest(call)) {
      request_ = call;
      BeginWatching();
      return false;
    }
    if (!request_.has_value() || call.from != request_->from) return false;
    if (call.id == request_->id) is_answered_ = true;
    return IsRequest(call) && !plan_.is_crowded;
  }

  void SeeOutput(sim::NodeId node, const sim::Output& output) {
    if (node != node_ || !request_.has_value()) return;
    if (output.kind == sim::Output::Kind::kEvent && output.method == "apply") is_delivered_ = true;
    if (output.kind != sim::Output::Kind::kWindow) return;
    if (is_delivered_ && !is_answered_) points_.push_back({output.method, output.id});
    if (!output.has_extra) return;
    world_.notes().push_back(absl::StrFormat(
        "injected fault: a fiber of n%d stalls at %s, so that a waiting request may time out",
        node_, output.method));
    sim::Log(sim::Topic::kTest, "%s", world_.notes().back());
  }

  Cluster& servers_;
  sim::World& world_ = servers_.world();
  const Work& work_;
  const Plan plan_;
  const int leader_;
  const sim::NodeId node_ = servers_.NodeOf(leader_);
  std::optional<labrpc::Call> request_;  // the first one of client 0
  bool is_delivered_ = false;
  bool is_answered_ = false;
  std::vector<PreemptionPoint> points_;
};

}  // namespace

void DelayResultsUntilTimeout(Cluster& servers, const Work& work) {
  constexpr int kMostPoints = 12;
  constexpr sim::Nanos kLastStall = 70'000'000'000;
  // A clerk's first operation may take another path, for example to register the clerk.
  LateResult(servers, work, {}).Play();
  std::vector<PreemptionPoint> points = LateResult(servers, work, {}).Play().points;
  for (int played = 0; played < kMostPoints && !points.empty(); ++played) {
    std::swap(points[servers.chance().Choose(points.size(), "point")], points.back());
    for (const bool is_crowded : {true, false}) {
      if (servers.world().now() > kLastStall) return;
      LateResult late(servers, work, {.stall = points.back(), .is_crowded = is_crowded});
      if (!late.Play().has_timed_out) break;
    }
    points.pop_back();
  }
}

}  // namespace tests
