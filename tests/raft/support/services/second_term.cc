// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/raft/support/services/second_term.h"

#include <functional>
#include <optional>

#include "tests/raft/wire.h"

namespace tests {
namespace {

using labrpc::Call;

bool CarriesEntries(const Call& call) {
  return IsRequest(call, kAppendEntries) && !ReadAppendRequest(call).entries.empty();
}

// One play. The request has to outlast only one election timeout, because it begins when the rival
// already has its entry.
class SecondTerm {
 public:
  SecondTerm(Cluster& servers, const Work& work) : servers_(servers), work_(work) {}

  // Returns true if the request was still waiting when its server led again.
  bool Play() {
    Prepare();
    servers_.network().Hold([this](const Call& call) { return IsHeld(call); });
    const bool is_met = ElectRival() && Overwrite() && ElectFirstAgain();
    // Without a no-op, only an entry of its new term lets the leader commit the rival's entry.
    work_.begin(kLastClient, first_);
    SleepMillis(300);
    servers_.network().Hold({});
    for (const Call& call : servers_.network().Held()) servers_.network().Lose(call.id);
    work_.finish();
    return is_met;
  }

 private:
  static constexpr int kWaitingClient = 0;
  static constexpr int kRivalClient = 1;
  static constexpr int kLastClient = 2;

  // Clerks that remember their leader lose no time at the other servers later.
  void Prepare() {
    first_ = servers_.AwaitOneLeader();
    for (const int client : {kWaitingClient, kLastClient}) work_.begin(client, first_);
    work_.finish();
    SleepMillis(250);  // until all logs are equal
  }

  bool IsServer(sim::NodeId node) const {
    return node >= servers_.NodeOf(0) && node < servers_.NodeOf(servers_.size());
  }

  void NoteCallOfClerk(const Call& call) {
    if (!waiting_clerk_.has_value() && IsRequest(call)) waiting_clerk_ = call.from;
    if (call.from == waiting_clerk_ && IsReply(call)) is_answered_ = true;
  }

  bool IsHeld(const Call& call) {
    const sim::NodeId first = servers_.NodeOf(first_);
    if (IsOfService(call)) {
      if (call.to == first) NoteCallOfClerk(call);
      return false;
    }
    if (!IsServer(call.from)) return false;  // the Raft of another group
    const bool is_of_first = call.from == first || call.to == first;
    if (call.from == first && IsRequest(call)) {
      has_stood_ = has_stood_ || call.method != kAppendEntries;
      has_proposed_ = has_proposed_ || CarriesEntries(call);
    }
    if (is_rival_out_) {
      return call.from == servers_.NodeOf(rival_) || call.to == servers_.NodeOf(rival_);
    }
    // The rival must commit nothing, or else the first server would apply its entry as a follower.
    if (CarriesEntries(call)) {
      if (call.to == first) overwriting_ = call;
      return true;
    }
    if (!is_of_first && IsRequest(call, kAppendEntries)) heartbeat_ = call;
    return is_of_first;
  }

  bool ElectRival() {
    WaitForStep([this] {
      for (const int steps : {1, 2}) {
        if (servers_.Leads(servers_.After(first_, steps))) rival_ = servers_.After(first_, steps);
      }
      return rival_ >= 0;
    });
    if (rival_ < 0) return false;
    work_.begin(kRivalClient, rival_);
    WaitForStep([this] { return KeepThirdQuiet(overwriting_.has_value()); });
    return overwriting_.has_value();
  }

  bool Overwrite() {
    if (!servers_.Leads(first_)) return false;  // it has noticed that it has no majority
    has_proposed_ = false;
    waiting_clerk_.reset();
    is_answered_ = false;
    work_.begin(kWaitingClient, first_);
    // A leader may gather requests and entries, but by now the entry is in its log.
    for (int look = 0; look < 30 && !has_proposed_; ++look) SleepMillis(1);
    is_rival_out_ = true;
    has_stood_ = false;
    servers_.network().Repeat(*overwriting_);
    return true;
  }

  bool ElectFirstAgain() {
    WaitForStep([this] { return KeepThirdQuiet(has_stood_); });
    WaitForStep([this] { return servers_.Leads(first_); }, /*pause_millis=*/2);
    return servers_.Leads(first_) && !is_answered_;
  }

  // Copies of the rival's heartbeat keep the third server from standing. Returns `is_over`.
  bool KeepThirdQuiet(bool is_over) {
    constexpr sim::Nanos kPause = 50'000'000;
    const sim::Nanos now = servers_.world().now();
    if (is_over || !heartbeat_.has_value() || now < repeated_at_ + kPause) return is_over;
    repeated_at_ = now;
    servers_.network().Repeat(*heartbeat_);
    return false;
  }

  Cluster& servers_;
  const Work& work_;
  int first_ = 0;
  int rival_ = -1;
  std::optional<sim::NodeId> waiting_clerk_;
  std::optional<Call> overwriting_;  // the rival's entry, for the first server
  std::optional<Call> heartbeat_;    // of the rival, for the third server
  sim::Nanos repeated_at_ = 0;
  bool is_rival_out_ = false;
  // Of the first server:
  bool has_proposed_ = false;
  bool has_stood_ = false;
  bool is_answered_ = false;  // it has answered the waiting request
};

}  // namespace

void OverwriteWaitingRequests(Cluster& servers, const Work& work) {
  // Whether the election ends before the request gives up is a matter of chance.
  constexpr int kMostPlays = 16;
  constexpr int kEnoughMeetings = 2;
  constexpr sim::Nanos kLastBegin = 60'000'000'000;
  int meetings = 0;
  for (int play = 0; play < kMostPlays && meetings < kEnoughMeetings; ++play) {
    if (servers.world().now() > kLastBegin) return;
    if (SecondTerm(servers, work).Play()) ++meetings;
  }
}

}  // namespace tests
