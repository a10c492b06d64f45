// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/situations/slot_watch.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include "labgob/labgob.h"
#include "tests/paxos/rules.h"
#include "tests/paxos/situations.h"

namespace tests::paxos_situations {
namespace {

using labrpc::Call;

// Unreadable bytes give an empty message. The oracle reports them.
template <class Message>
Message Peek(const std::string& bytes) {
  return labgob::Decode<Message>(bytes).value_or(Message{});
}

constexpr sim::Nanos kMinute = 60'000'000'000;

bool IsPrepare(const Call& call) { return call.method == "Paxos.Prepare"; }

size_t HashOf(const std::string& value) { return std::hash<std::string>()(value); }

}  // namespace

void SlotWatch::Moved(const Call& call) {
  paxos::AcceptArgs args;
  if (IsPrepare(call)) {
    const auto prepare = Peek<paxos::PrepareArgs>(call.args);
    args.slot = prepare.slot;
    args.proposal.ballot = prepare.ballot;
  } else if (call.method == "Paxos.Accept" && call.state != Call::State::kReplied) {
    args = Peek<paxos::AcceptArgs>(call.args);
  } else {
    return;
  }
  Slot& slot = slots_[args.slot];
  const Ballot& ballot = args.proposal.ballot;
  if (call.state == Call::State::kRequestSent) return RequestLeft(call, slot, ballot);
  if (call.state == Call::State::kHandling) return RequestArrived(call, args.slot, ballot);
  if (call.state == Call::State::kReplied) return PromiseArrived(call, slot, ballot);
  Member& acceptor = slot.members[call.to];
  acceptor.asked.reset();
  if (!IsPrepare(call)) {
    if (Peek<paxos::AcceptReply>(call.reply).ok) Accepted(call, slot, args.proposal);
  } else if (Peek<paxos::PrepareReply>(call.reply).ok) {
    acceptor.promised = {ballot, call.to_incarnation};
  }
}

void SlotWatch::RequestLeft(const Call& call, Slot& slot, const Ballot& ballot) {
  Yes& proposed = slot.members[call.from].proposed;
  kProposerAgain.ReachIf(proposed.ballot != Ballot{} && proposed.life != call.from_incarnation);
  proposed = {std::max(proposed.ballot, ballot), call.from_incarnation};
  for (const auto& [node, member] : slot.members) {
    kRivals.ReachIf(node != call.from && member.proposed.ballot != Ballot{});
  }
}

void SlotWatch::RequestArrived(const Call& call, int64_t number, const Ballot& ballot) {
  Member& acceptor = slots_[number].members[call.to];
  const Ballot& promised = acceptor.promised.ballot;
  const Ballot& accepted = acceptor.accepted.ballot;
  (IsPrepare(call) ? kLowPrepare : kLowAccept).ReachIf(ballot < promised);
  kAcceptWithoutPromise.ReachIf(!IsPrepare(call) && ballot > std::max(promised, accepted));
  kBelowAccepted.ReachIf(promised <= ballot && ballot < accepted);
  kPromiseAfterRestart.ReachIf(ballot < promised && acceptor.promised.life != call.to_incarnation);
  kProposalAfterRestart.ReachIf(IsPrepare(call) && accepted != Ballot{} &&
                                acceptor.accepted.life != call.to_incarnation);
  kRequestsOverlap.ReachIf(acceptor.asked.value_or(world_.now()) < world_.now());
  acceptor.asked = world_.now();
  const Kept& kept = kept_[call.to];
  kRequestForForgotten.ReachIf(number < kept.min);
  kForgottenAfterRestart.ReachIf(number < kept.min && kept.life != call.to_incarnation);
}

void SlotWatch::PromiseArrived(const Call& call, Slot& slot, const Ballot& ballot) {
  const auto reply = Peek<paxos::PrepareReply>(call.reply);
  kFarBehind.ReachIf(reply.promised.round >= 10 && reply.promised.round - 10 >= ballot.round);
  if (!reply.ok) return;
  const Member& proposer = slot.members[call.from];
  kLatePromise.ReachIf(ballot < proposer.proposed.ballot);
  kOvertaken.ReachIf(ballot == proposer.proposed.ballot && ballot < proposer.promised.ballot);
  if (reply.accepted.ballot == Ballot{}) return;
  const std::string& value = reply.accepted.value;
  kNamedProposal.Reach();
  kEmptyValue.ReachIf(value.empty());
  kLargeValue.ReachIf(std::ssize(value) == paxos_rules::kGivenValue.count());
  const size_t hash = HashOf(value);
  kPromisesDisagree.ReachIf(slot.named.try_emplace(ballot, hash).first->second != hash);
}

void SlotWatch::Accepted(const Call& call, Slot& slot, const paxos::Proposal& proposal) {
  slot.members[call.to].accepted = {proposal.ballot, call.to_incarnation};
  const auto is_majority_with_both = [&](std::set<sim::NodeId>& nodes) {
    nodes.insert({call.from, call.to});
    return 2 * std::ssize(nodes) > servers_;
  };
  if (is_majority_with_both(slot.acceptors[proposal.ballot])) slot.is_chosen = true;
  if (slot.is_chosen) return;
  kMixedMajority.ReachIf(is_majority_with_both(slot.supporters[HashOf(proposal.value)]));
}

void SlotWatch::Started(sim::NodeId node, int64_t number, const std::string& value) {
  Slot& slot = slots_[number];
  slot.started = slot.started.value_or(world_.now());
  kEqualValues.ReachIf(slot.starters.try_emplace(HashOf(value), node).first->second != node);
  kStartOfDecided.ReachIf(slot.decided.has_value() && !slot.members[node].decided.has_value());
  kStartOfForgotten.ReachIf(number < kept_[node].min);
}

void SlotWatch::Decided(sim::NodeId node, int64_t number) {
  const sim::Nanos now = world_.now();
  Slot& slot = slots_[number];
  kLaterSlotFirst.ReachIf(number > 1 && !slots_.contains(number - 1));
  kLongProposer.ReachIf(!slot.decided.has_value() && now - slot.started.value_or(now) > kMinute);
  kLateLearner.ReachIf(now - slot.decided.value_or(now) > kMinute);
  slot.decided = slot.decided.value_or(now);
  std::optional<int>& life = slot.members[node].decided;
  kDecisionAgain.ReachIf(life.has_value() && life != world_.incarnation(node));
  life = world_.incarnation(node);
}

void SlotWatch::Done(sim::NodeId node, int64_t slot) {
  kLowerDone.ReachIf(slot < done_[node]);
  done_[node] = std::max(done_[node], slot);
  const auto services =
      std::ranges::count_if(done_, [slot](const auto& done) { return done.second >= slot; });
  kOneStillNeeds.ReachIf(services == servers_ - 1);
  kAllDone.ReachIf(std::ssize(done_) == servers_);
}

void SlotWatch::Keeps(sim::NodeId node, int64_t min) {
  if (min > kept_[node].min) kept_[node] = {min, world_.incarnation(node)};
}

}  // namespace tests::paxos_situations
