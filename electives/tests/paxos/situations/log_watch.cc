// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/paxos/situations/log_watch.h"

#include <algorithm>

#include "tests/paxos/situations.h"

namespace tests::paxos_situations {

void LogWatch::PrepareLeft(const labrpc::Call& call, const paxos::PrepareLogArgs& args,
                           const Ballot& promised) {
  servers_[call.from].prepared = args.ballot;
  kShortLog.ReachIf(args.first <= called_chosen_);
  kLostProposer.ReachIf(!leading_.contains(promised));
}

void LogWatch::PromiseArrived(const labrpc::Call& call, const paxos::PrepareLogArgs& args,
                              const paxos::PrepareLogReply& promise, const Commands& proposed,
                              const std::map<sim::NodeId, paxos::PrepareLogReply>& earlier) {
  kPromiseOfEarlierBallot.ReachIf(args.ballot < servers_[call.from].prepared);
  kSnapshotInPromise.ReachIf(promise.forgotten.through > 0);
  kLastForgottenSlot.ReachIf(promise.forgotten.through > 0 &&
                             promise.forgotten.through == args.first);
  for (const auto& [slot, proposal] : promise.accepted) {
    kUnfinishedSlot.ReachIf(slot > called_chosen_);
    const auto own = proposed.find(slot);
    kPromiseToLeader.ReachIf(own != proposed.end() && own->second != proposal.command);
    for (const auto& [node, other] : earlier) {
      const auto named = other.accepted.find(slot);
      kLogsDisagree.ReachIf(named != other.accepted.end() &&
                            named->second.command != proposal.command);
    }
  }
}

void LogWatch::AcceptLeft(const labrpc::Call& call, const paxos::AcceptLogArgs& args) {
  called_chosen_ = std::max(called_chosen_, args.chosen_through);
  for (const auto& [slot, command] : args.commands) kNoop.ReachIf(!command.has_value());
  Server& leader = servers_[call.from];
  if (args.ballot <= leader.leads) return;
  const bool has_led = leader.leads != Ballot{} && leader.life == call.from_incarnation;
  kLeadsAgain.ReachIf(has_led);
  leader.leads = args.ballot;
  leader.life = call.from_incarnation;
  leader.first_call = has_led ? call.id : 0;
  leading_.insert(args.ballot);
}

void LogWatch::AcceptArrived(const labrpc::Call& call, const paxos::AcceptLogArgs& args,
                             const Ballot& promised) {
  if (args.ballot < promised) return kOldLeader.Reach();
  Server& acceptor = servers_[call.to];
  kSnapshotInAccept.ReachIf(args.forgotten.through > 0);
  kOldProposal.ReachIf(
      acceptor.applied < acceptor.last_slot && acceptor.last_ballot < args.ballot &&
      acceptor.last_slot <= args.chosen_through && !args.commands.contains(acceptor.last_slot));
  if (args.commands.empty()) return;
  const int64_t first = args.commands.begin()->first;
  const int64_t last = args.commands.rbegin()->first;
  kAcceptOfApplied.ReachIf(first <= acceptor.applied);
  kGap.ReachIf(first > 1 && first - 1 > std::max({acceptor.last_slot, acceptor.applied,
                                                  args.forgotten.through}));
  if (last < acceptor.last_slot) return;
  acceptor.last_slot = last;
  acceptor.last_ballot = args.ballot;
}

void LogWatch::YesArrived(const labrpc::Call& call) {
  kReplyOfEarlierBallot.ReachIf(call.id < servers_[call.from].first_call);
}

}  // namespace tests::paxos_situations
