// Part of Raftlab, under the MIT License (see LICENSE).

#include "paxos/reign.h"

#include <algorithm>

#include "sim/sim.h"

namespace paxos {

void Reign::Begin(const std::map<int64_t, Entry>& named) {
  if (!named.empty()) last_ = std::max(last_, named.rbegin()->first);
  for (int64_t slot = inherited_ + 1; slot <= last_; ++slot) {
    if (named.contains(slot)) {
      Propose(slot, named.at(slot).command);
    } else if (seat_.choices.hole_wait == absl::ZeroDuration()) {
      Propose(slot, std::nullopt);
    } else {
      holes_.insert(slot);
    }
  }
  if (seat_.choices.first_noop) Propose(++last_, std::nullopt);
  seat_.monitor.Go("holes", [this, self = shared_from_this()] {
    seat_.monitor.SleepFor(seat_.choices.hole_wait);
    while (lasts() && !holes_.empty()) Append(std::nullopt);
  });
  seat_.monitor.Go("heart", [this, self = shared_from_this()] {
    seat_.monitor.SleepUntil(first_beat_);
    for (; lasts(); seat_.monitor.SleepFor(seat_.choices.heartbeat)) Beat();
  });
}

int64_t Reign::Append(const Command& command) {
  const int64_t slot = holes_.empty() ? ++last_ : holes_.extract(holes_.begin()).value();
  Propose(slot, command);
  for (int peer = 0; peer < std::ssize(followers_); ++peer) Pump(peer);
  return slot;
}

void Reign::Propose(int64_t slot, const Command& command) {
  replica_.Accept(slot, command);
  for (int peer = 0; peer < std::ssize(followers_); ++peer) {
    if (peer != seat_.me) followers_[peer].unsent.insert(slot);
  }
  seat_.monitor.Go("own acceptor", [this, slot, self = shared_from_this()] {
    replica_.AwaitSaved();
    followers_[seat_.me].accepted.insert(slot);
    if (lasts()) Count();
  });
}

void Reign::Beat() {
  if (seat_.choices.steps_down && !HearsMajority()) return End();
  for (int peer = 0; peer < std::ssize(followers_); ++peer) {
    if (peer == seat_.me) continue;
    Follower& follower = followers_[peer];
    const bool repeats = std::exchange(follower.answers, false) || seat_.choices.repeats_to_silent;
    if (repeats) Rewind(follower, follower.due);
    follower.due = last_;
    follower.open_calls = 0;
    SendBatch(peer, repeats ? seat_.choices.batch : 0);
  }
}

bool Reign::HearsMajority() const {
  size_t heard = 1;
  for (int peer = 0; peer < std::ssize(followers_); ++peer) {
    heard += peer != seat_.me && sim::Now() - followers_[peer].heard < 2 * seat_.choices.timeout;
  }
  return 2 * heard > followers_.size();
}

void Reign::Rewind(Follower& follower, int64_t through) const {
  for (int64_t slot = follower.complete.value_or(inherited_) + 1; slot <= through; ++slot) {
    if (!follower.accepted.contains(slot) && !holes_.contains(slot)) follower.unsent.insert(slot);
  }
}

void Reign::Pump(int peer) {
  if (sim::Now() < first_beat_) return;
  const Follower& follower = followers_[peer];
  while (!follower.unsent.empty() && follower.open_calls < seat_.choices.window) {
    SendBatch(peer, seat_.choices.batch);
  }
}

void Reign::SendBatch(int peer, size_t most) {
  Follower& follower = followers_[peer];
  AcceptLogArgs args{.ballot = ballot_, .chosen_through = replica_.chosen()};
  // A follower that refuses gaps says only in a yes how far it is.
  if (seat_.choices.refuses_gaps && !follower.complete.has_value() && follower.open_calls == 0) {
    most = 0;
  }
  while (!follower.unsent.empty() && args.commands.size() < most) {
    const int64_t slot = follower.unsent.extract(follower.unsent.begin()).value();
    if (slot > replica_.forgotten()) {
      args.commands[slot] = replica_.entries().at(slot).command;
    } else if (args.forgotten.through == 0) {
      args.forgotten = {replica_.forgotten(), replica_.snapshot()};
    }
  }
  follower.told_chosen = args.chosen_through;
  ++follower.open_calls;
  seat_.monitor.Go("accept", [this, peer, args, self = shared_from_this()] {
    if (!seat_.choices.sends_while_saving) replica_.AwaitSaved();
    const auto reply =
        seat_.monitor.Call<AcceptLogReply>(seat_.peers[peer], "PaxosLog.Accept", args);
    if (!reply.has_value()) return;
    if (reply->promised > replica_.promised()) seat_.on_higher_ballot(reply->promised);
    if (lasts()) TakeReply(peer, args, *reply);
  });
}

void Reign::TakeReply(int peer, const AcceptLogArgs& args, const AcceptLogReply& reply) {
  Follower& follower = followers_[peer];
  follower.answers = true;
  follower.heard = sim::Now();
  follower.open_calls = std::max(0, follower.open_calls - 1);
  if (!reply.ok) return SendBatch(peer, 0);  // the answer will show where the gap begins
  const bool is_first = !follower.complete.has_value();
  // The number falls when a follower has restarted and forgotten which slots are chosen.
  const bool has_fallen = args.commands.empty() && reply.accepted_through < follower.complete;
  if (has_fallen || reply.accepted_through > follower.complete) {
    follower.complete = reply.accepted_through;
  }
  for (const auto& [slot, command] : args.commands) follower.accepted.insert(slot);
  for (std::set<int64_t>* slots : {&follower.accepted, &follower.unsent}) {
    slots->erase(slots->begin(), slots->upper_bound(*follower.complete));
  }
  if (is_first) Rewind(follower, inherited_);
  Pump(peer);
  Count();
}

bool Reign::IsChosen(int64_t slot) const {
  size_t acceptors = 0;
  for (int peer = 0; peer < std::ssize(followers_); ++peer) {
    const bool by_slot = peer == seat_.me || seat_.choices.counts_requests;
    acceptors +=
        followers_[peer].complete >= slot || (by_slot && followers_[peer].accepted.contains(slot));
  }
  return 2 * acceptors > followers_.size();
}

void Reign::Count() {
  int64_t chosen = replica_.chosen();
  while (chosen < last_ && !holes_.contains(chosen + 1) && IsChosen(chosen + 1)) ++chosen;
  replica_.Choose(chosen);
  for (int peer = 0; seat_.choices.tells_at_once && peer < std::ssize(followers_); ++peer) {
    if (peer != seat_.me && followers_[peer].told_chosen < chosen) SendBatch(peer, 0);
  }
}

}  // namespace paxos
