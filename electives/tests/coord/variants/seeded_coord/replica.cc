// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/replica.h"

#include <algorithm>
#include <utility>

#include "coord/design_choices.h"
#include "labgob/labgob.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace coord {

void Replica::Apply(const raft::ApplyMsg& msg) {
  sim::MutexLock lock(&mu_);
  term_ = msg.term;
  if (msg.kind == raft::ApplyMsg::Kind::kSnapshot) {
    Load(msg.data);
  } else if (msg.kind == raft::ApplyMsg::Kind::kNoop) {
    Execute({});
  } else {
    const absl::StatusOr<Batch> batch = labgob::Decode<Batch>(msg.data);
    SIM_CHECK(batch.ok(), "an entry is no batch");
    Execute(*batch);
  }
}

void Replica::Take(const FeedReply& feed) {
  sim::MutexLock lock(&mu_);
  if (!feed.ledger.empty()) Load(feed.ledger);
  for (const Batch& batch : feed.batches) Execute(batch);
}

void Replica::Execute(const Batch& batch) {
  ledger_.Execute(batch, &journal_);
  recent_.push_back(batch);
  if (std::ssize(recent_) > kObservers.OneOf("kept entries", {0, 3, 200})) recent_.pop_front();
  changed_.WakeAll();
}

void Replica::Load(const std::string& ledger) {
  absl::StatusOr<Ledger> loaded = labgob::Decode<Ledger>(ledger);
  SIM_CHECK(loaded.ok(), "a snapshot is no ledger");
  ledger_ = *std::move(loaded);
  journal_.Restart(ledger_.tree.zxid);
  recent_.clear();
  changed_.WakeAll();
}

std::string Replica::Save() {
  sim::MutexLock lock(&mu_);
  return labgob::Encode(ledger_);
}

Reply Replica::ReplyTo(const Request& request) {
  if (ledger_.index < request.seen_index || !ledger_.HasSettled(request.command)) return {};
  Reply reply{.done = true,
              .has_ended = ledger_.HasEnded(request.command.session),
              .index = ledger_.index,
              .answers = ledger_.AnswersTo(request.command)};
  journal_.Look(ledger_.tree, request, &reply);
  if (kChildren.Flag("backwards")) {
    for (Answer& answer : reply.answers) std::ranges::reverse(answer.children);
  }
  return reply;
}

Reply Replica::Await(const Request& request, absl::Duration wait) {
  const absl::Time end = sim::Now() + wait;
  sim::MutexLock lock(&mu_);
  while (true) {
    Reply reply = ReplyTo(request);
    if (reply.done || sim::Now() >= end) return reply;
    changed_.WaitFor(&mu_, end - sim::Now());
  }
}

Reply Replica::Listen(const Request& request, absl::Duration wait) {
  const absl::Time end = sim::Now() + wait;
  sim::MutexLock lock(&mu_);
  while (true) {
    Reply reply = ReplyTo(request);
    if (!reply.events.empty() || reply.has_ended || sim::Now() >= end) return reply;
    changed_.WaitFor(&mu_, end - sim::Now());
  }
}

FeedReply Replica::Feed(const FeedArgs& args) {
  sim::MutexLock lock(&mu_);
  if (ledger_.index <= args.after && kObservers.Flag("open call")) {
    changed_.WaitFor(&mu_, absl::Milliseconds(500));
  }
  const int64_t missing = ledger_.index - args.after;
  if (missing <= 0) return {};
  if (missing > std::ssize(recent_)) return {.ledger = labgob::Encode(ledger_)};
  return {.batches = {recent_.end() - missing, recent_.end()}};
}

int64_t Replica::index() {
  sim::MutexLock lock(&mu_);
  return ledger_.index;
}

int64_t Replica::term() {
  sim::MutexLock lock(&mu_);
  return term_;
}

bool Replica::HasEnded(int64_t session) {
  sim::MutexLock lock(&mu_);
  return ledger_.HasEnded(session);
}

std::map<int64_t, Session> Replica::Living() {
  sim::MutexLock lock(&mu_);
  std::map<int64_t, Session> living;
  for (const auto& [id, session] : ledger_.sessions) {
    if (session.has_ended) continue;
    living[id] = {.timeout_millis = session.timeout_millis, .last_index = session.last_index};
  }
  return living;
}

}  // namespace coord
