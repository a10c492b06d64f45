// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/replica.h"

#include <utility>

#include "labgob/labgob.h"

namespace paxos {

Replica::Replica(const LogChoices& choices, Monitor* monitor, int servers,
                 raft::Persister* persister, raft::ApplyChannel* service)
    : choices_(choices),
      monitor_(*monitor),
      servers_(servers),
      persister_(*persister),
      service_(*service),
      disk_(monitor, choices.save_delay, [this] { Save(); }),
      snapshot_(persister->snapshot()) {
  if (!persister->booted_state().empty()) {
    log_ = labgob::Decode<SavedLog>(persister->booted_state()).value();
  }
  if (!choices_.saves_chosen) log_.chosen = log_.forgotten;
  saved_snapshot_ = log_.forgotten;
  monitor_.Go("feeder", [this, booted = log_.forgotten] { FeedService(booted); });
}

void Replica::Promise(const Ballot& ballot) {
  if (std::exchange(log_.promised, ballot) != ballot) disk_.NoteChange();
}

void Replica::Accept(int64_t slot, const Command& command) {
  if (slot <= log_.forgotten || log_.entries[slot].ballot == log_.promised) return;
  log_.entries[slot] = {.ballot = log_.promised, .command = command};
  disk_.NoteChange();
}

void Replica::Store(int64_t slot, const Entry& reported) {
  if (slot <= log_.chosen || reported.ballot <= log_.entries[slot].ballot) return;
  log_.entries[slot] = reported;
  disk_.NoteChange();
}

void Replica::Choose(int64_t through) {
  if (through <= log_.chosen) return;
  log_.chosen = through;
  if (choices_.saves_chosen) disk_.NoteChange();
  more_chosen_.WakeAll();
}

void Replica::Forget(const Forgotten& forgotten) {
  if (forgotten.through <= log_.forgotten) return;
  log_.forgotten = forgotten.through;
  snapshot_ = forgotten.snapshot;
  log_.entries.erase(log_.entries.begin(), log_.entries.upper_bound(forgotten.through));
  disk_.NoteChange();
  Choose(forgotten.through);
}

PrepareLogReply Replica::Report(int64_t first) const {
  PrepareLogReply reply{.ok = true, .promised = log_.promised};
  if (first <= log_.forgotten) reply.forgotten = {log_.forgotten, snapshot_};
  reply.accepted.insert(log_.entries.lower_bound(first), log_.entries.end());
  return reply;
}

int64_t Replica::CompleteThrough() const {
  int64_t through = log_.chosen;
  for (auto next = log_.entries.upper_bound(through); next != log_.entries.end(); ++next) {
    if (next->first != through + 1 || next->second.ballot != log_.promised) break;
    ++through;
  }
  return through;
}

void Replica::Save() {
  std::string state = labgob::Encode(log_);
  if (std::exchange(saved_snapshot_, log_.forgotten) == log_.forgotten) {
    monitor_.Outside([&] { persister_.Save(std::move(state)); });
  } else {
    monitor_.Outside([&, snapshot = snapshot_] { persister_.Save(std::move(state), snapshot); });
  }
}

void Replica::FeedService(int64_t applied) {
  using Kind = raft::ApplyMsg::Kind;
  while (true) {
    if (applied == log_.chosen) {
      monitor_.Await(&more_chosen_);
    } else if (applied < log_.forgotten) {
      applied = log_.forgotten;
      Hand({Kind::kSnapshot, applied, TermOf(log_.promised), snapshot_});
    } else {
      const auto [ballot, command] = log_.entries.at(++applied);
      Hand({command.has_value() ? Kind::kCommand : Kind::kNoop, applied, TermOf(ballot),
            command.value_or("")});
    }
  }
}

void Replica::Hand(raft::ApplyMsg step) {
  monitor_.Outside([&] { service_.Send(std::move(step)); });
}

}  // namespace paxos
