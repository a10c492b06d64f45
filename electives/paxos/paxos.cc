// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/paxos.h"

#include <utility>

#include "sim/sim.h"

namespace paxos {

Paxos::Paxos(std::vector<labrpc::ClientEnd> peers, int me, raft::Persister* persister,
             DecisionChannel* decisions)
    : peers_(std::move(peers)), me_(me), persister_(persister), decisions_(decisions) {
  // [PB] The server must know its old promises before it answers the first message.
  {
    sim::MutexLock lock(&mu_);
    state_.done.resize(peers_.size());
    Restore();
  }
  labrpc::Service service("Paxos");
  service.Handle("Prepare", this, &Paxos::Prepare);
  service.Handle("Accept", this, &Paxos::Accept);
  service.Handle("Learn", this, &Paxos::Learn);
  labrpc::Serve(service);
}

void Paxos::Start(int64_t slot, std::string value) {
  sim::Go("proposer", [this, slot, value = std::move(value)] { Propose(slot, value); });
}

}  // namespace paxos
