// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/play/driver.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/sim.h"
#include "tests/cluster/calls.h"

namespace tests::play {
namespace {

// The world takes the events that are due while the judge's fiber sleeps for this time.
constexpr absl::Duration kInstant = absl::Microseconds(10);
// The scheduler may stop a fiber at a lock for this time (sim/strategy.cc).
constexpr absl::Duration kLongestStall = absl::Milliseconds(2);
// From outside, such a stall looks like the pause of a polling loop, which never ends.
constexpr int kMostStalls = 3;
// A solution may answer each message or each loss with a new call.
constexpr int kMostForcedRounds = 12;
constexpr int kMostDeliveries = 2000;

}  // namespace

Driver::Driver(BasicCluster& cluster, Clocks& clocks)
    : cluster_(cluster), world_(cluster.world()), clocks_(clocks) {
  for (NodeId node = 0; node < world_.node_count(); ++node) {
    (node < cluster.size() ? roster_.servers : roster_.clients).insert(node);
  }
  for (const Call& message : network().Held()) last_call_ = message.id;
  network().Hold([this](const Call& message) { return Intercept(message); });
  network().SetLongDelays(false);
  clocks_.Stop(roster_.All());
}

void Driver::StopTest() {
  cluster_.CancelCrash();
  world_.SetOutputTap({});
  network().Divert({});
  network().SetReliable(true);
  network().SetLongReordering(false);
  network().SetDuplication(0);
  AdoptCuts();
  AdoptPauses();
}

// A test cuts links in three ways. This turns all into cuts of single links, which a step can heal.
void Driver::AdoptCuts() {
  for (const NodeId from : roster_.All()) {
    for (const NodeId to : roster_.All()) {
      const bool are_up = world_.up(from) && world_.up(to);
      SetLink({from, to}, !are_up || network().LinkUp(from, to));
    }
  }
  cluster_.Partition({});
  for (const NodeId server : roster_.servers) {
    if (cluster_.up(server) && !cluster_.connected(server)) cluster_.Connect(server);
  }
}

// A test may pause a machine without telling the cluster. Only such a machine makes no step when its
// clock starts.
void Driver::AdoptPauses() {
  clocks_.TakeActive();
  Tick(roster_.servers, absl::ZeroDuration());
  const Nodes active = clocks_.TakeActive();
  for (const NodeId server : roster_.servers) {
    if (!active.contains(server)) cluster_.Pause(server);
  }
}

// ---- Machines and links. ----

absl::Status Driver::CheckRuns(NodeId node) const {
  if (!world_.up(node)) return Misfit(roster_.NameOf(node) + " is down");
  const bool is_paused = roster_.servers.contains(node) && cluster_.paused(node);
  return is_paused ? Misfit(roster_.NameOf(node) + " is paused") : absl::OkStatus();
}

absl::Status Driver::CheckReaches(NodeId node, const Nodes& others) const {
  absl::Status status = CheckRuns(node);
  for (const NodeId other : others) {
    status.Update(CheckRuns(other));
    if (cuts_.contains({node, other}) || cuts_.contains({other, node})) {
      status.Update(Misfit(roster_.NameOf(node) + " is cut off from " + roster_.NameOf(other)));
    }
  }
  return status;
}

Nodes Driver::PartnersOf(const Arguments& goal) const {
  Nodes reached = roster_.servers;
  std::erase_if(reached, [&](NodeId server) { return !CheckReaches(goal.subject, {server}).ok(); });
  Nodes partners = goal.NodesOr(reached);
  partners.erase(goal.subject);
  return partners;
}

void Driver::SetLink(Link link, bool is_up) {
  const auto [from, to] = link;
  if (from == to) return;
  if (is_up) {
    cuts_.erase(link);
  } else {
    cuts_.insert(link);
  }
  if (roster_.clients.contains(from) || roster_.clients.contains(to)) {
    network().SetLink(from, to, is_up);
  } else if (is_up) {
    cluster_.MendOneWay(from, to);
  } else {
    cluster_.CutOneWay(from, to);
  }
}

void Driver::Crash(NodeId server) {
  // The network would forget the replies to this server without a line in the recording.
  for (const Call& message : network().Held()) {
    if (ReceiverOf(message) == server) Drop(message);
  }
  cluster_.Crash(server);
}

// ---- Messages. ----

bool Driver::Intercept(const Call& message) {
  last_call_ = std::max(last_call_, message.id);
  if (message.id == unanswered_) unanswered_ = 0;
  if (observer_) observer_(message);
  return !flows_;
}

void Driver::Observe(labrpc::Network::Observer observer) {
  observer_ = std::move(observer);
  for (const Call& message : network().Held()) observer_(message);
}

// As in labrpc/network.h: a message is for one incarnation, and a reply needs both directions.
bool Driver::CanArrive(const Call& message) const {
  const NodeId receiver = ReceiverOf(message);
  const int incarnation = IsReply(message) ? message.from_incarnation : message.to_incarnation;
  if (!world_.up(receiver) || world_.incarnation(receiver) != incarnation) return false;
  if (message.duplicate) return false;  // nobody waits for the reply to a copy
  const bool is_cut =
      cuts_.contains({message.from, message.to}) || cuts_.contains({SenderOf(message), receiver});
  return !is_cut || IsHeld(message);
}

bool Driver::MoveForcedMessages() {
  bool has_moved = false;
  for (const Call& message : network().Held()) {
    if (!CanArrive(message)) {
      Drop(message);
      has_moved = true;
    } else if (message.from == message.to) {  // other solutions call a function here
      network().Release(message.id);
      has_moved = true;
    }
  }
  if (has_moved) AwaitIdle();
  return has_moved;
}

std::vector<Call> Driver::Waiting(const Filter& filter) const {
  std::vector<Call> messages = network().Held();
  std::erase_if(messages, [&](const Call& it) { return !CanArrive(it) || !filter(it); });
  return messages;
}

std::vector<Call> Driver::Movable(const Filter& filter) const {
  return Waiting([&](const Call& message) { return !IsHeld(message) && filter(message); });
}

void Driver::Deliver(const Call& message) {
  // The answer to a client may need a commit, and so further messages.
  const bool needs_answer = IsRequest(message) && roster_.servers.contains(message.from);
  unanswered_ = needs_answer ? message.id : 0;
  held_.erase(message.id);
  network().Release(message.id);
  Quiesce();
  RunClocks({message.to}, kReactionTime, [this] { return unanswered_ == 0; });
}

void Driver::Drop(const Call& message) {
  held_.erase(message.id);
  network().Lose(message.id);
}

void Driver::DropAll(const Filter& filter) {
  const std::vector<Call> messages = Movable(filter);
  for (const Call& message : messages) Drop(message);
  if (!messages.empty()) Quiesce();
}

void Driver::SetHeld(const Call& message, bool is_held) {
  if (is_held) {
    held_.insert(message.id);
  } else {
    held_.erase(message.id);
  }
}

// ---- Time. ----

void Driver::AwaitIdle() {
  sim::SleepFor(kInstant);
  // A fiber that never waits keeps its machine busy for ever.
  const absl::Time end = sim::Now() + kPatience;
  while (clocks_.UntilIdle() > -kInstant && sim::Now() < end) {
    sim::SleepFor(clocks_.UntilIdle() + kInstant);
  }
}

void Driver::Tick(const Nodes& nodes, absl::Duration most) {
  for (const NodeId node : nodes) {
    if (CheckRuns(node).ok()) most = std::min(most, clocks_.UntilTimer(node));
  }
  clocks_.Start(nodes);
  sim::SleepFor(most);
  AwaitIdle();
  clocks_.Stop(nodes);
}

void Driver::Quiesce() {
  AwaitIdle();
  for (int round = 0, stalls = 0; round < kMostForcedRounds; ++round) {
    if (MoveForcedMessages()) continue;
    Nodes stalled = clocks_.TakeActive();
    std::erase_if(stalled,
                  [this](NodeId node) { return clocks_.UntilTimer(node) > kLongestStall; });
    if (stalled.empty() || ++stalls > kMostStalls) return;
    for (const NodeId node : stalled) Tick({node}, kLongestStall);
  }
}

bool Driver::RunClocks(const Nodes& nodes, absl::Duration most, const Predicate& is_done) {
  const absl::Time end = sim::Now() + most;
  while (!is_done()) {
    if (sim::Now() >= end) return false;
    Tick(nodes, end - sim::Now());
    Quiesce();
  }
  return true;
}

bool Driver::Timeout(NodeId node) {
  const int64_t before = network().sent(node);
  return RunClocks({node}, kPatience, [&] { return network().sent(node) > before; });
}

bool Driver::Flow(absl::Duration most, const Predicate& is_done) {
  constexpr absl::Duration kLongerThanTravel = absl::Milliseconds(1);
  flows_ = true;
  MoveForcedMessages();
  for (const Call& message : Movable(Any)) network().Release(message.id);
  clocks_.Start(roster_.All());
  const absl::Time end = sim::Now() + most;
  while (!is_done() && sim::Now() < end)
    sim::SleepFor(std::min(kLongerThanTravel, end - sim::Now()));
  clocks_.Stop(roster_.All());
  flows_ = false;
  sim::SleepFor(kLongerThanTravel);
  return is_done();
}

void Driver::WithClock(NodeId node, const std::function<void()>& query) {
  clocks_.Start({node});
  query();
  clocks_.Stop({node});
}

bool Driver::Pursue(const Goal& goal) {
  absl::Duration waited;
  int deliveries = 0;
  while (!goal.is_reached()) {
    if (waited >= kPatience || deliveries == kMostDeliveries) return false;
    if (const std::vector<Call> messages = Movable(goal.delivers); !messages.empty()) {
      Deliver(messages.front());
      ++deliveries;
      continue;
    }
    if (goal.clocks.empty()) return false;
    // After a loss, the caller may turn to another server without any timer.
    const bool has_losses = !Movable(goal.drops).empty();
    const absl::Time before = sim::Now();
    DropAll(goal.drops);
    Tick(goal.clocks, has_losses ? kLongestStall : kPatience - waited);
    Quiesce();
    waited += sim::Now() - before;
  }
  return true;
}

}  // namespace tests::play
