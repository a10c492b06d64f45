// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of PC under a leader: a slot is proposed, accepted, chosen and applied.

#include <set>

#include "absl/strings/str_format.h"
#include "tests/paxos/diagnosis/log_diagnosis.h"
#include "tests/paxos/paxos_oracle.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

// The Accepts of one leader with one ballot. Only facts that are older than kOverdue count, so a
// busy cluster is not taken for a blocked one.
class SeenReign {
 public:
  SeenReign(const View& view, const LogView& log, NodeId leader, const Ballot& ballot)
      : view_(view), log_(log), leader_(leader), ballot_(ballot), offers_(OffersOf(view)) {
    std::erase_if(offers_, [&](const Offer& offer) { return offer.args.ballot != ballot; });
    // A loop without a pause fills the transcript in a moment, and chooses nothing.
    if (!view.transcript.Covers(std::max<Nanos>(0, view.now - 2 * kOverdue)) && !offers_.empty() &&
        offers_.front().args.chosen_through == offers_.back().args.chosen_through) {
      overdue_ = (view.now - view.transcript.calls().begin()->second.sent) / 2;
    }
    for (const Offer& offer : offers_) {
      told_ = std::max(told_, Sane(offer.args.chosen_through));
      if (!IsOld(offer.call->sent)) continue;
      old_told_ = told_;
      if (offer.args.commands.empty()) continue;
      proposed_ = std::max(proposed_, Sane(offer.args.commands.rbegin()->first));
    }
  }

  Found FindBlockedStep() const {
    if (offers_.empty() || !IsOld(offers_.front().call->sent)) return std::nullopt;
    Found found = FindUnsentCommand();
    if (!found.has_value() && proposed_ > told_) found = FindUnchosenSlot(told_ + 1);
    for (const NodeId node : view_.GroupOf(leader_)) {
      if (!found.has_value() && node != leader_) found = FindStuckFollower(node);
    }
    if (!found.has_value()) found = FindUnapplied(leader_);
    for (const NodeId node : view_.GroupOf(leader_)) {
      if (!found.has_value()) found = FindUnapplied(node);
    }
    if (!found.has_value()) return std::nullopt;
    found->seen.insert(found->seen.begin(),
                       StrFormat("n%d leads with ballot %s. Its Accepts have chosen_through %d.",
                                 leader_, Shown(ballot_), told_));
    found->servers.push_back(leader_);
    return found;
  }

 private:
  static int64_t Sane(int64_t slot) { return std::clamp<int64_t>(slot, 0, kLargestIndex); }
  bool IsOld(Nanos moment) const {
    return view_.now - std::max(moment, view_.calm_since) >= overdue_;
  }
  template <class Matches>
  const Offer* Last(Matches matches) const {
    const auto found = std::find_if(offers_.rbegin(), offers_.rend(), matches);
    return found == offers_.rend() ? nullptr : &*found;
  }
  const Offer* LastReplyOf(NodeId node) const {
    return Last([&](const Offer& one) {
      return one.call->to == node && one.call->returned.has_value() &&
             one.call->to_life == view_.life(node);
    });
  }
  bool IsProposed(int64_t slot) const {
    return Last([slot](const Offer& one) { return one.Brings(slot); }) != nullptr;
  }

  Found FindUnsentCommand() const {
    const auto claims = log_.claims.find(leader_);
    if (claims == log_.claims.end()) return std::nullopt;
    const auto& [led, slot, at] = claims->second;
    if (at > 0 && slot < 1) {
      return Diagnosis{.seen = {StrFormat("Its Start() returned slot %d. Slots begin at 1.", slot)},
                       .step = "The slot that Start() gives a command."};
    }
    if (at < offers_.front().call->sent || !IsOld(at) || IsProposed(slot) || proposed_ > told_) {
      return std::nullopt;
    }
    return Diagnosis{
        .seen = {StrFormat(
            "Its Start() returned slot %d at %s, but no Accept has carried that slot.", slot,
            At(at))},
        .step = "Start() and its proposal, and the leader's choice of the slots for an Accept."};
  }

  Found FindUnchosenSlot(int64_t slot) const {
    if (log_.applied.at(leader_) >= slot) {
      return Diagnosis{
          .seen = {StrFormat("It has applied slot %d itself.", log_.applied.at(leader_))},
          .step = "The making of an Accept: its field chosen_through."};
    }
    std::set<NodeId> holders;
    for (NodeId node = view_.servers.first; node < view_.servers.end(); ++node) {
      const Offer* const last = LastReplyOf(node);
      if (node != leader_ && last != nullptr && last->reply.accepted_through >= slot) {
        holders.insert(node);
      }
    }
    if (!IsProposed(slot) &&
        view_.transcript.Covers(std::max<Nanos>(0, offers_.front().call->sent - kOverdue))) {
      return Diagnosis{
          .seen = {StrFormat(
              "Its Accepts have carried slot %d, but never slot %d. No later slot can be "
              "applied before this hole is filled.",
              proposed_, slot)},
          .step =
              "The moment at which a server becomes leader: it must propose a value for each "
              "slot that is not chosen. Then the slots that each heartbeat sends, and the slot "
              "that Start() gives a command."};
    }
    if (holders.size() + 1 < view_.majority()) return std::nullopt;
    return Diagnosis{
        .seen = {StrFormat("The replies of %s have an accepted_through of %d or more. With the "
                           "leader, %d of %d servers have slot %d, but it is not chosen.",
                           NamesOf(holders), slot, holders.size() + 1, view_.servers.count, slot)},
        .step =
            "The leader's handling of a reply to Accept, and its count of the acceptors. The "
            "count includes the leader's own acceptance."};
  }

  Found FindStuckFollower(NodeId node) const {
    const Offer* const sent = Last([node](const Offer& one) { return one.call->to == node; });
    if (sent == nullptr || IsOld(sent->call->sent)) {
      if (overdue_ < kOverdue) return std::nullopt;
      return Diagnosis{.seen = {StrFormat("It sends no Accept to the connected server n%d.", node)},
                       .step = "The leader's loop of heartbeats, which must reach each server."};
    }
    const Offer* const last = LastReplyOf(node);
    if (last == nullptr) return std::nullopt;
    if (!last->reply.ok) return FindRefusal(node, *last);
    const int64_t lacks = Sane(last->reply.accepted_through) + 1;
    if (lacks > std::max(proposed_, old_told_)) return std::nullopt;
    const std::string gap = StrFormat(
        "n%d answers accepted_through %d, which does not include slot %d.", node, lacks - 1, lacks);
    const Offer* const brought = Last([&](const Offer& one) {
      return one.call->to == node && one.Brings(lacks) && one.reply.ok &&
             one.call->to_life == view_.life(node) && one.call->sent <= last->call->sent;
    });
    if (brought != nullptr && brought->reply.promised < ballot_) {
      return Diagnosis{
          .seen = {gap,
                   "Its yes to an Accept of this leader does not name the leader's ballot as "
                   "promised."},
          .step = StrFormat("The place where n%d raises its promised ballot: each yes must do so.",
                            node),
          .servers = {node}};
    }
    if (brought != nullptr) {
      const bool is_snapshot = !brought->args.commands.contains(lacks);
      return Diagnosis{
          .seen = {gap, StrFormat("But it said yes at %s to an Accept with %s.",
                                  At(*brought->call->answered),
                                  is_snapshot ? "a snapshot that covers this slot" : "this slot")},
          .step =
              StrFormat("The handler of Accept on n%d: its %s, and the accepted_through that it "
                        "computes.%s",
                        node, is_snapshot ? "installation of a snapshot" : "storing of proposals",
                        view_.life(node) > 1
                            ? " Then its boot: the slots of its snapshot must count as chosen."
                            : ""),
          .servers = {node}};
    }
    const bool is_old_gap = Last([&](const Offer& one) {
                              return one.call->to == node && one.call->returned.has_value() &&
                                     IsOld(*one.call->returned) &&
                                     one.reply.accepted_through == last->reply.accepted_through;
                            }) != nullptr;
    if (!is_old_gap) return std::nullopt;
    return Diagnosis{
        .seen = {gap, StrFormat(
                          "No Accept brings it this slot, or a snapshot. The last one had %s.",
                          sent->args.commands.empty()
                              ? "no slot"
                              : StrFormat("slots from %d on", sent->args.commands.begin()->first))},
        .step =
            "The leader's choice of the slots or the snapshot for an Accept, also in a heartbeat. "
            "Then its note of each reply's accepted_through.",
        .servers = {node}};
  }

  Found FindRefusal(NodeId node, const Offer& last) const {
    const bool is_lasting = Last([&](const Offer& one) {
                              return one.call->to == node && one.call->returned.has_value() &&
                                     !one.reply.ok && IsOld(*one.call->returned);
                            }) != nullptr;
    if (!is_lasting) return std::nullopt;
    return Diagnosis{
        .seen = {StrFormat("n%d refuses its Accepts, and names ballot %s.", node,
                           Shown(last.reply.promised))},
        .step = last.reply.promised > ballot_
                    ? "The leader's handling of a refused Accept: a higher ballot ends its time."
                    : StrFormat("The handler of Accept on n%d: its conditions for a refusal, and "
                                "the fields of its reply.",
                                node),
        .servers = {node}};
  }

  Found FindUnapplied(NodeId node) const {
    const int64_t applied = log_.applied.at(node);
    if (applied >= old_told_) return std::nullopt;
    if (node == leader_) {
      return Diagnosis{
          .seen = {StrFormat("But its service has got only the slots up to %d.", applied)},
          .step =
              "The delivery of chosen slots to the service, and the wake-up of the "
              "fiber that delivers them."};
    }
    const Offer* const told = Last([&](const Offer& one) {
      return one.call->to == node && one.reply.ok && IsOld(*one.call->answered) &&
             std::min(one.args.chosen_through, one.reply.accepted_through) > applied;
    });
    if (told == nullptr) return std::nullopt;
    Diagnosis found{
        .seen = {StrFormat("n%d answered such an Accept with accepted_through %d at %s. But its "
                           "service has got only the slots up to %d.",
                           node, told->reply.accepted_through, At(*told->call->answered), applied)},
        .step = StrFormat("The handler of Accept on n%d, which must take over chosen_through. Then "
                          "the delivery of chosen slots and snapshots to the service.",
                          node),
        .servers = {node}};
    const Offer* const snapshot = Last([&](const Offer& one) {
      return one.call->to == node && one.reply.ok && one.args.forgotten.through > applied;
    });
    if (snapshot == nullptr) return found;
    found.seen.push_back(StrFormat("An Accept has brought it a snapshot through slot %d.",
                                   snapshot->args.forgotten.through));
    found.step = StrFormat(
        "The installation of a received snapshot on n%d: it must wake the fiber "
        "that delivers to the service. Then that fiber, and the handler of Accept.",
        node);
    return found;
  }

  const View& view_;
  const LogView& log_;
  const NodeId leader_;
  const Ballot ballot_;
  std::vector<Offer> offers_;
  Nanos overdue_ = kOverdue;
  int64_t told_ = 0;      // the highest chosen_through
  int64_t old_told_ = 0;  // the same, a while ago
  int64_t proposed_ = 0;  // the highest proposed slot, a while ago
};

}  // namespace

Found FindBlockedSlot(const View& view, const LogView& log, NodeId leader, const Ballot& ballot) {
  return SeenReign(view, log, leader, ballot).FindBlockedStep();
}

}  // namespace tests::paxos_diagnosis
