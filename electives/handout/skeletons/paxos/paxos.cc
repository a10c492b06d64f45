// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "labgob/labgob.h"
#include "sim/channel.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace paxos {

// LAB_GUIDE begin
// A proposer waits at most this long for the answers to a request.
constexpr absl::Duration kPatience = absl::Milliseconds(300);
// LAB_GUIDE end

Paxos::Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
             DecisionChannel* decisions)
    : peers_(std::move(peers)), me_(me), persister_(persister), decisions_(decisions) {
  // Use peers_ here: the parameter `peers` is empty after the move.
  labrpc::Service service("Paxos");
  service.Handle("Prepare", this, &Paxos::Prepare);
  service.Handle("Accept", this, &Paxos::Accept);
  service.Handle("Learn", this, &Paxos::Learn);
  labrpc::Serve(service);
}

// ---- For the service above. ----

void Paxos::Start(int64_t slot, std::string value) {
  // Your code here (PA). Start must return at once, so the proposer needs a fiber of its own:
  //   sim::Go("proposer", [this, slot, value] { Propose(slot, value); });
}

void Paxos::Done(int64_t slot) {
  // Your code here (PB).
}

int64_t Paxos::Min() {
  // Your code here (PB).
  return 1;
}

// LAB_GUIDE begin
// ---- The proposer. ----

void Paxos::Propose(int64_t slot, const std::string& value) {
  // Your code here (PA). The two phases of section 2.2 begin like this:
  //   const std::optional<Ballot> ballot = NewBallot(slot);
  //   const std::vector<PrepareReply> promises =
  //       AskAcceptors("Paxos.Prepare", &Paxos::Prepare, PrepareArgs{...});
}

std::optional<Ballot> Paxos::NewBallot(int64_t slot) {
  // Your code here (PA).
  return std::nullopt;
}

std::string Paxos::ValueToPropose(const std::vector<PrepareReply>& promises,
                                  const std::string& own) {
  // Your code here (PA).
  return own;
}

template <class Reply, class Args>
std::vector<Reply> Paxos::AskAcceptors(std::string_view method, Reply (Paxos::*own)(const Args&),
                                       const Args& args) {
  // Late replies still come after this function has returned, so the fibers share the channel.
  const auto replies = std::make_shared<sim::Channel<Reply>>(peers_.size());
  for (int peer = 0; peer < static_cast<int>(peers_.size()); ++peer) {
    sim::Go("proposer", [this, replies, peer, method, own, args] {
      const std::optional<Reply> reply =
          peer == me_ ? (this->*own)(args) : peers_[peer].Call<Reply>(method, args);
      if (reply.has_value()) replies->Send(*reply);
    });
  }
  std::vector<Reply> yes;
  const absl::Time end = sim::Now() + kPatience;
  for (size_t left = peers_.size(); left > 0 && !IsMajority(yes.size()); --left) {
    const std::optional<Reply> reply = replies->ReceiveFor(end - sim::Now());
    if (!reply.has_value()) break;
    HearOf(reply->promised);
    if (reply->ok) yes.push_back(*reply);
  }
  return yes;
}

void Paxos::HearOf(const Ballot& ballot) {
  // Your code here (PA).
}
// LAB_GUIDE end

// ---- The acceptor. ----

PrepareReply Paxos::Prepare(const PrepareArgs& args) {
  // Your code here (PA). See section 2.2, phase 1(b).
  return {};
}

AcceptReply Paxos::Accept(const AcceptArgs& args) {
  // Your code here (PA). See section 2.2, phase 2(b).
  return {};
}

// ---- The learner. ----

LearnReply Paxos::Learn(const LearnArgs& args) {
  // Your code here (PA).
  return {};
}

// LAB_GUIDE begin
void Paxos::Announce(int64_t slot, const std::string& value) {
  // Your code here (PA).
}

void Paxos::Decide(int64_t slot, const std::string& value) {
  // Your code here (PA). Do not hold the mutex while the channel sends.
}

void Paxos::Teach(int peer, int64_t slot, const std::string& value) {
  // Your code here (PA).
}

// ---- [PB] Saving and forgetting. ----

void Paxos::Save() {
  // Your code here (PB).
}

void Paxos::Restore() {
  // Your code here (PB). Call it from the constructor.
}

void Paxos::HearDone(const std::vector<int64_t>& done) {
  // Your code here (PB).
}

int64_t Paxos::FirstKept() const {
  // Your code here (PB).
  return 1;
}
// LAB_GUIDE end

}  // namespace paxos
