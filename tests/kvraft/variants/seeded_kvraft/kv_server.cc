// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/kv_server.h"

#include <memory>
#include <optional>
#include <utility>

#include "kvraft/design_choices.h"
#include "kvraft/timeouts.h"
#include "labrpc/labrpc.h"
#include "sim/sim.h"

namespace kvraft {

KvServer::KvServer(raft::Raft* raft, raft::Persister* persister, raft::ApplyChannel* apply_channel,
                   int64_t max_raft_state)
    : raft_(raft),
      persister_(persister),
      max_raft_state_(max_raft_state),
      desk_(raft, &store_),
      inbox_(kApplying.OneOf<size_t>("queue", {0, 1000})) {
  const bool loads_late = kBoot.Flag("on the fiber");
  if (!loads_late) LoadSavedSnapshot();
  sim::Go("loop", [this, loads_late] {
    if (loads_late) LoadSavedSnapshot();
    RunLoop();
  });
  sim::Go("receive", [this, apply_channel] {
    while (std::optional<raft::ApplyMsg> step = apply_channel->Receive())
      inbox_.Send(*std::move(step));
  });
  labrpc::Service service("KvServer");
  for (const char* method : {"Get", "PutAppend", "Do"})
    service.Handle(method, this, &KvServer::Handle);
  service.Handle<bool>("Leads", [raft](bool) { return raft->GetState().is_leader; });
  labrpc::Serve(service);
}

Answer KvServer::Handle(const Request& request) {
  const auto answer = std::make_shared<sim::Channel<Answer>>(1);
  inbox_.Send(Ticket{
      .request = request, .answer = answer, .deadline = sim::Now() + TimeoutOf(Side::kServer)});
  if (kWaiting.OneOf("polls", {false, false, false, true})) {
    while (answer->size() == 0) sim::SleepFor(absl::Milliseconds(10));
  }
  return answer->Receive().value_or(Answer{});
}

void KvServer::LoadSavedSnapshot() {
  if (!persister_->snapshot().empty()) store_.Load(persister_->snapshot());
}

void KvServer::RunLoop() {
  while (true) {
    const absl::Time next = desk_.Tick();
    std::optional<Event> event =
        next == absl::InfiniteFuture() ? inbox_.Receive() : inbox_.ReceiveFor(next - sim::Now());
    if (!event.has_value()) continue;
    if (const raft::ApplyMsg* step = std::get_if<raft::ApplyMsg>(&*event)) {
      desk_.Apply(*step);
      applied_ = step->index;
      Compact(step->index);
    } else if (std::holds_alternative<SnapshotDue>(*event)) {
      is_snapshot_planned_ = false;
      raft_->Snapshot(applied_, store_.Save());
    } else {
      desk_.Accept(std::get<Ticket>(*std::move(event)));
    }
  }
}

void KvServer::Compact(int64_t index) {
  const int64_t threshold = max_raft_state_ * kMoment.Between("percent", 0, 100) / 100;
  if (max_raft_state_ == 0 || std::cmp_less(persister_->state_size(), threshold)) return;
  if (const int64_t millis = kMoment.OneOf("delay", {0, 0, 100, 1000}); millis > 0) {
    if (std::exchange(is_snapshot_planned_, true)) return;
    return sim::Go("timer", [this, millis] {
      sim::SleepFor(absl::Milliseconds(millis));
      inbox_.Send(SnapshotDue{});
    });
  }
  const auto hand_over = [raft = raft_, index, snapshot = store_.Save()] {
    raft->Snapshot(index, snapshot);
  };
  if (kMoment.Flag("on another fiber")) return sim::Go("snapshot", hand_over);
  hand_over();
}

}  // namespace kvraft
