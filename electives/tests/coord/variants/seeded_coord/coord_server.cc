// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/coord_server.h"

#include <optional>
#include <utility>

#include "coord/design_choices.h"
#include "coord/timing.h"
#include "coord/watch_list.h"
#include "sim/sim.h"

namespace coord {

CoordServer::CoordServer(raft::Raft* raft, raft::Persister* persister,
                         raft::ApplyChannel* apply_channel, int64_t max_raft_state,
                         std::vector<labrpc::ClientEnd> servers, size_t self)
    : raft_(raft),
      persister_(persister),
      max_raft_state_(max_raft_state),
      leadership_(raft, &replica_),
      peers_(std::move(servers), self, &leadership_) {
  replica_.Take({.ledger = persister->snapshot()});
  labrpc::Service service("Coord");
  service.Handle("Ask", this, &CoordServer::Ask);
  service.Handle("Propose", &leadership_, &Leadership::Propose);
  service.Handle("Hear", &leadership_, &Leadership::Hear);
  service.Handle("Feed", &replica_, &Replica::Feed);
  labrpc::Serve(service);
  if (raft == nullptr) {
    sim::Go("observe", [this] { peers_.Observe(&replica_); });
  } else {
    sim::Go("apply", [this, apply_channel] { ApplyCommitted(apply_channel); });
  }
}

Reply CoordServer::Ask(const Request& request) {
  Request whole = request;
  if (!whole.watches.has_value()) {
    sim::MutexLock lock(&mu_);
    const auto kept = watches_.find(request.digest);
    if (kept == watches_.end()) return {};
    whole.watches = kept->second;
  }
  Reply reply = Route(whole);
  if (!ServersKeepWatches()) return reply;
  sim::MutexLock lock(&mu_);
  watches_[DigestOf(reply.watches)] = reply.watches;
  return reply;
}

Reply CoordServer::Route(const Request& request) {
  switch (request.command.kind) {
    case Command::Kind::kRead:
      return Read(request);
    case Command::Kind::kListen:
      return replica_.Listen(request, OpenCall());
    case Command::Kind::kGossip:
      return peers_.Gossip(request.command, sim::Now() + ServerPatience());
    default:
      return Write(request);
  }
}

Reply CoordServer::Read(const Request& request) {
  Reply reply =
      replica_.Await(request, kOldCopy.Flag("waits") ? ServerPatience() : absl::ZeroDuration());
  if (!reply.done && kEmptyCommands.Flag("for a read") && leadership_.standing().leads) {
    leadership_.Propose({});
  }
  return reply;
}

Reply CoordServer::Write(const Request& request) {
  const absl::Time deadline = sim::Now() + ServerPatience();
  if (kPassingOn.Flag("remembers")) {
    Reply known = replica_.Await(request, absl::ZeroDuration());
    if (known.done) return known;
  }
  if (!leadership_.standing().leads) {
    if (request.is_relayed) return {};
    if (kPassingOn.Flag("relays")) return peers_.Relay(request, deadline);
  }
  if (!peers_.Propose({{request.command}}, deadline)) return {};
  return replica_.Await(request, ServerPatience());
}

void CoordServer::ApplyCommitted(raft::ApplyChannel* apply_channel) {
  const int64_t limit = max_raft_state_ * kSnapshots.Between("percent", 25, 100) / 100;
  while (const std::optional<raft::ApplyMsg> msg = apply_channel->Receive()) {
    replica_.Apply(*msg);
    if (max_raft_state_ > 0 && static_cast<int64_t>(persister_->state_size()) >= limit) {
      raft_->Snapshot(msg->index, replica_.Save());
    }
  }
}

}  // namespace coord
