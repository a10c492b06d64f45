// Part of Raftlab, under the MIT License (see LICENSE).

#include "kvraft/desk.h"

#include <algorithm>
#include <utility>

#include "kvraft/design_choices.h"
#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace kvraft {
namespace {

using Entry = std::vector<Request>;

constexpr absl::Duration kBetweenLooks = absl::Milliseconds(100);

// Other requests wait for an entry that was started after their arrival.
bool IsLogged(const Request& request) {
  return request.verb != Verb::kGet || kReads.Flag("logged");
}

bool IsAt(const Ticket& ticket, const raft::ApplyMsg& step) {
  return ticket.index == step.index && ticket.term == step.term;
}

}  // namespace

Desk::Desk(raft::Raft* raft, Store* store) : raft_(raft), store_(store) {
  if (kOwnEntries.Flag("when elected") || kWaiting.Flag("watches the term"))
    next_look_ = sim::Now();
}

void Desk::Accept(Ticket ticket) {
  const std::optional<Answer> known = store_->Recall(ticket.request);
  if (known.has_value() && kDuplicates.Flag("any server confirms")) {
    ticket.answer->Send(*known);
    return;
  }
  const raft::Raft::State state = raft_->GetState();
  if (!state.is_leader) {
    ticket.answer->Send({});
    return;
  }
  const auto first = std::ranges::find_if(tickets_, [&](const Ticket& other) {
    return other.request.IsCopyOf(ticket.request) && other.term == state.term;
  });
  if (first != tickets_.end() && kDuplicates.Flag("copies share an entry")) {
    ticket.index = first->index;
    ticket.term = first->term;
  } else {
    const int64_t millis = kBatches.Flag("gathers") ? kBatches.Between("millis", 1, 5) : 0;
    next_entry_ = std::min(next_entry_, sim::Now() + absl::Milliseconds(millis));
  }
  tickets_.push_back(std::move(ticket));
}

void Desk::Apply(const raft::ApplyMsg& step) {
  if (step.kind == raft::ApplyMsg::Kind::kSnapshot) store_->Load(step.data);
  if (step.kind == raft::ApplyMsg::Kind::kCommand) {
    const absl::StatusOr<Entry> entry = labgob::Decode<Entry>(step.data);
    SIM_REQUIRE(entry.ok(), "the entry cannot be decoded");
    const bool by_number = kWaiting.Flag("by number");
    for (const Request& request : *entry) {
      const Answer answer = store_->Execute(request);
      Settle([&](const Ticket& ticket) {
        const bool is_own = ticket.request.IsCopyOf(request) && (by_number || IsAt(ticket, step));
        return is_own ? std::optional(answer) : std::nullopt;
      });
    }
    Settle([&](const Ticket& ticket) {
      return IsAt(ticket, step) ? std::optional(store_->Read(ticket.request.key)) : std::nullopt;
    });
  }
  if (!kWaiting.Flag("notices lost entries")) return;
  Refuse([&](const Ticket& ticket) {
    return ticket.index != 0 && (ticket.index <= step.index || ticket.term < step.term);
  });
}

absl::Time Desk::Tick() {
  if (next_entry_ <= sim::Now()) StartEntry();
  if (next_look_ <= sim::Now()) LookAtRaft();
  Refuse([now = sim::Now()](const Ticket& ticket) { return ticket.deadline <= now; });
  absl::Time next = std::min(next_entry_, next_look_);
  for (const Ticket& ticket : tickets_) next = std::min(next, ticket.deadline);
  return next;
}

void Desk::Settle(const Ruling& ruling) {
  std::erase_if(tickets_, [&](const Ticket& ticket) {
    const std::optional<Answer> answer = ruling(ticket);
    if (answer.has_value()) ticket.answer->Send(*answer);
    return answer.has_value();
  });
}

void Desk::Refuse(const std::function<bool(const Ticket&)>& keeps_failing) {
  Settle([&](const Ticket& ticket) {
    return keeps_failing(ticket) ? std::optional(Answer{}) : std::nullopt;
  });
}

void Desk::StartEntry() {
  next_entry_ = absl::InfiniteFuture();
  Entry entry;
  for (const Ticket& ticket : tickets_) {
    if (ticket.index == 0 && IsLogged(ticket.request)) entry.push_back(ticket.request);
  }
  const raft::Raft::StartResult started = raft_->Start(labgob::Encode(entry));
  if (!started.is_leader) return Refuse([](const Ticket& ticket) { return ticket.index == 0; });
  for (Ticket& ticket : tickets_) {
    if (ticket.index != 0) continue;
    ticket.index = started.index;
    ticket.term = started.term;
  }
}

void Desk::LookAtRaft() {
  next_look_ = sim::Now() + kBetweenLooks;
  const raft::Raft::State state = raft_->GetState();
  if (kWaiting.Flag("watches the term")) {
    Refuse([&](const Ticket& ticket) { return ticket.index != 0 && ticket.term != state.term; });
  }
  if (kOwnEntries.Flag("when elected") && state.is_leader && greeted_term_ < state.term) {
    greeted_term_ = state.term;
    StartEntry();
  }
}

}  // namespace kvraft
