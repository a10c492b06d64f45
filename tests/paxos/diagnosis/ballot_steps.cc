// Part of Raftlab, under the MIT License (see LICENSE).
//
// The steps that can break a rule about ballots and promises, for single slots and for the log.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/paxos/diagnosis/ballot_diagnosis.h"
#include "tests/paxos/paxos_oracle.h"
#include "tests/paxos/rules.h"

namespace tests::paxos_diagnosis {
namespace {

using absl::StrFormat;

Diagnosis BlameRestart(NodeId node, const Exchange& before, const char* lost) {
  return {.seen = {StrFormat("n%d has restarted since the %s with ballot %s at %s.", node,
                             before.name(), Shown(before.ballot), At(before.call->sent))},
          .step = StrFormat("The saving of %s on n%d, and the reading of the saved state at boot.",
                            lost, node)};
}

// The acceptor's earlier yes with the highest ballot, or null.
const Exchange* HighestYes(const Exchanges& exchanges, const Exchange& now, bool only_accepts) {
  const Exchange* highest = nullptr;
  for (const Exchange& one : exchanges) {
    if (one.call == now.call || one.call->to != now.call->to || !one.ok) continue;
    if (only_accepts && !one.is_accept) continue;
    if (highest == nullptr || one.ballot > highest->ballot) highest = &one;
  }
  return highest;
}

Diagnosis BlameBrokenPromise(const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->to;
  const Exchange* const before = HighestYes(exchanges, now, /*only_accepts=*/false);
  if (before == nullptr || before->ballot <= now.ballot) {
    return {.step = StrFormat("The handler of %s on n%d: its comparison of the ballots. Then each "
                              "place that accepts a proposal: it must raise the promise.",
                              now.name(), node)};
  }
  Diagnosis found{
      .seen = {StrFormat("The earlier yes was to %s, and named %s as promised.",
                         before->with_article(),
                         before->promised == Ballot{} ? "nothing" : Shown(before->promised))}};
  const bool has_proposed_lower = std::ranges::any_of(exchanges, [&](const Exchange& one) {
    return one.call->from == node && !one.is_accept && one.ballot < before->ballot &&
           (one.call->from_life > before->call->to_life ||
            one.call->sent > *before->call->answered + kOverdue / 20);
  });
  if (before->call->to_life != now.call->to_life) {
    found = BlameRestart(node, *before, "a promise");
    if (!has_proposed_lower) return found;
    found.seen.push_back(StrFormat("Since then, n%d itself has used a lower ballot.", node));
    found.step += " Also its choice of a new ballot, which may not lower the saved promise.";
  } else if (before->promised < before->ballot) {
    found.step = StrFormat("The handler of %s on n%d: a yes must raise the promised ballot.",
                           before->name(), node);
  } else if (has_proposed_lower) {
    found.seen.push_back(StrFormat("After that, n%d itself has used a lower ballot.", node));
    found.step =
        StrFormat("The choice of a new ballot on n%d: it may not lower the promise.", node);
  } else {
    found.step = StrFormat("The handler of %s on n%d: its comparison with the promised ballot.",
                           now.name(), node);
    const auto is_own_and_lower = [&](const Exchange& one) {
      return one.call->from == node && !one.is_accept && one.ballot <= now.ballot &&
             one.call->sent >= *before->call->answered;
    };
    if (std::ranges::any_of(exchanges, is_own_and_lower)) {
      found.step += " Also its choice of a new ballot, which may not lower the promise.";
    }
  }
  return found;
}

Diagnosis BlameWrongPromise(const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->to;
  const Exchange* const before = HighestYes(exchanges, now, /*only_accepts=*/true);
  Diagnosis found{.step = StrFormat(
                      "The handler of Prepare on n%d, which fills the promise. Then "
                      "each place that stores a proposal, such as the handler of Accept, and each "
                      "place that forgets proposals.",
                      node)};
  if (before == nullptr || before->call->to_life == now.call->to_life) return found;
  found = BlameRestart(node, *before, "an accepted proposal");
  found.step += " Then each place that stores a proposal.";
  return found;
}

Diagnosis BlameMissingSave(const Exchanges& exchanges, const Exchange& now) {
  if (now.ballot == Ballot{}) {
    return {.seen = {StrFormat("n%d has asked with the empty ballot, which each acceptor has from "
                               "its start. So this yes has changed nothing.",
                               now.call->from)},
            .step = StrFormat("The choice of a new ballot on n%d, and the making of its %s.",
                              now.call->from, now.name())};
  }
  const NodeId node = now.call->to;
  const Exchange* open = &now;  // another handler with this ballot may have changed the state
  bool has_asked_others = false;
  for (const Exchange& one : exchanges) {
    if (one.ballot != now.ballot) continue;
    has_asked_others = has_asked_others || one.call->to != node;
    const bool is_open = one.call->to == node && one.call->to_life == now.call->to_life &&
                         one.call->arrived.has_value() && !one.call->answered.has_value();
    if (is_open && one.is_accept != now.is_accept) open = &one;
  }
  Diagnosis found{.step = StrFormat("The handler of %s on n%d: it must save each change before it "
                                    "returns. Then the function that saves.",
                                    now.name(), node)};
  if (open != &now) {
    found.seen = {StrFormat("This is the answer to %s. %s with this ballot has no answer yet.",
                            now.with_article(), open->is_accept ? "An Accept" : "A Prepare")};
    found.step = StrFormat(
        "The handler of %s on n%d: no other handler may see its change before the save. Then the "
        "save in the handler of %s.",
        open->name(), node, now.name());
  } else if (now.ok && now.promised < now.ballot && now.promised != Ballot{}) {
    found.seen = {StrFormat("Its yes names the lower ballot %s as promised.", Shown(now.promised))};
    found.step =
        StrFormat("The place where n%d raises its promised ballot: each yes must do so. ", node) +
        found.step;
  } else if (now.call->from == node && !has_asked_others) {
    found.seen = {StrFormat("n%d has sent this %s only to itself.", node, now.name())};
    found.step = StrFormat("The loop on n%d that chooses the receivers of %s. Then its handler.",
                           node, now.with_article());
  }
  return found;
}

// The call whose reply had just reached the sender of this request, or null.
const Exchange* ReplyBefore(const Exchanges& exchanges, const Exchange& now) {
  constexpr Nanos kAtOnce = 100'000;
  const Exchange* last = nullptr;
  for (const Exchange& one : exchanges) {
    if (one.call->from != now.call->from || one.call->returned < now.call->sent - kAtOnce) continue;
    if (last == nullptr || one.call->returned >= last->call->returned) last = &one;
  }
  return last;
}

// The first request of another server that has brought this ballot to its sender, or null.
const Exchange* RequestBefore(const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->from;
  const auto heard = std::ranges::find_if(exchanges, [&](const Exchange& one) {
    return one.call->to == node && one.call->from != node && one.ballot == now.ballot &&
           one.call->arrived.has_value();
  });
  return heard == exchanges.end() ? nullptr : &*heard;
}

Diagnosis BlameForeignBallot(const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->from;
  const auto own = std::find_if(exchanges.rbegin(), exchanges.rend(), [&](const Exchange& one) {
    return one.is_accept && one.call->from == node && one.ballot < now.ballot;
  });
  if (own == exchanges.rend()) {
    return {.step = StrFormat("The ballot that n%d puts into an Accept: it may propose only with a "
                              "ballot of its own.",
                              node)};
  }
  Diagnosis found{.seen = {StrFormat("n%d has proposed with ballot %s, and goes on after it has "
                                     "heard of a higher one.",
                                     node, Shown(own->ballot))}};
  const Exchange* const reply = ReplyBefore(exchanges, now);
  found.seen.push_back(reply == nullptr
                           ? "No reply has caused this Accept."
                           : StrFormat("A reply to %s had just reached it.", reply->name()));
  if (const Exchange* const heard = RequestBefore(exchanges, now);
      heard != nullptr && reply == nullptr) {
    found.seen.push_back(
        StrFormat("This ballot had reached n%d in %s.", node, heard->with_article()));
    found.step = StrFormat(
        "The handler of %s on n%d: a higher ballot must end the role of leader. "
        "Then Start() and the loop that sends Accept: both must check the role.",
        heard->name(), node);
    return found;
  }
  found.step = StrFormat(
      "%s on n%d: it must stop when the server no longer proposes with its own ballot. Then the "
      "change of its role after a higher ballot.",
      reply == nullptr ? "The loop that sends Accept"
                       : StrFormat("The handling of a reply to %s", reply->name()),
      node);
  return found;
}

Diagnosis BlameSecondProposal(const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->from;
  const auto first = std::ranges::find(exchanges, now.ballot, &Exchange::ballot);
  if (first->call->from_life != now.call->from_life) {
    Diagnosis found = BlameRestart(node, *first, "a ballot");
    found.step = StrFormat(
        "The choice of a new ballot on n%d: the ballot must be on the disk "
        "before Prepare leaves. Then the reading of the saved state at boot.",
        node);
    return found;
  }
  const auto prepares = std::ranges::count_if(exchanges, [&](const Exchange& one) {
    return !one.is_accept && one.ballot == now.ballot && one.call->to == first->call->to;
  });
  const Exchange* const reply = ReplyBefore(exchanges, now);
  if (prepares < 2 && reply != nullptr && !reply->is_accept) {
    return {.seen = {StrFormat("A late reply to Prepare had just reached n%d.", node)},
            .step = StrFormat("The handling of a reply to Prepare on n%d: a late promise must not "
                              "begin phase 2 again.",
                              node)};
  }
  if (prepares < 2) return {};
  return {
      .seen = {StrFormat("n%d has sent Prepare with this ballot %d times.", node, prepares)},
      .step = StrFormat("The choice of a new ballot on n%d: each try needs a higher one.", node)};
}

Diagnosis BlameEarlyAccept(const View& view, const Exchanges& exchanges, const Exchange& now) {
  const NodeId node = now.call->from;
  const std::vector<Attempt> attempts = AttemptsOf(view, exchanges, node);
  const auto attempt = std::ranges::find(attempts, now.ballot, &Attempt::ballot);
  if (attempt == attempts.end()) return {};
  if (attempt->asked.empty()) {
    return {.seen = {StrFormat("n%d has sent no Prepare with ballot %s.", node, Shown(now.ballot))},
            .step = StrFormat("The ballot that n%d puts into an Accept, and its reaction to a "
                              "higher ballot: a new ballot begins with phase 1.",
                              node)};
  }
  return {.seen = {StrFormat("For ballot %s, n%d has promises of %s, and %d refusals. It has used "
                             "%d earlier ballots.",
                             Shown(now.ballot), node, NamesOf(attempt->promised), attempt->refusals,
                             attempt - attempts.begin())},
          .step = StrFormat("The count of the promises on n%d: which replies to Prepare count, and "
                            "how many make a majority.",
                            node)};
}

Diagnosis StepOf(const View& view, const Exchanges& exchanges, const Exchange& now,
                 const sim::Rule* rule) {
  namespace rules = paxos_rules;
  if (now.call->answered.has_value()) {
    if (Is(rule, rules::kKeepPromise)) return BlameBrokenPromise(exchanges, now);
    if (Is(rule, rules::kPromiseNames)) return BlameWrongPromise(exchanges, now);
    return Is(rule, rules::kSaveFirst) ? BlameMissingSave(exchanges, now) : Diagnosis{};
  }
  if (Is(rule, rules::kOneProposal)) return BlameSecondProposal(exchanges, now);
  if (Is(rule, rules::kPromisesFirst)) return BlameEarlyAccept(view, exchanges, now);
  if (!Is(rule, rules::kOwnBallot) && !Is(rule, rules::kMessageFields)) return {};
  if (now.is_accept) return BlameForeignBallot(exchanges, now);
  const NodeId node = now.call->from;
  Diagnosis found{
      .step = StrFormat("The choice of a new ballot on n%d, and the making of its Prepare.", node)};
  const Exchange* const heard = RequestBefore(exchanges, now);
  if (heard == nullptr) return found;
  found.seen = {StrFormat("This ballot had reached n%d in %s at %s.", node, heard->with_article(),
                          At(*heard->call->arrived))};
  found.step +=
      StrFormat(" The handler of %s must not change the ballot in between, so it needs the lock.",
                heard->name());
  return found;
}

}  // namespace

Found FindBallotStep(const View& view, const Exchanges& exchanges, const sim::Rule* rule) {
  const auto now = std::ranges::find(exchanges, view.transcript.leaving(), &Exchange::call);
  if (now == exchanges.end()) return std::nullopt;
  Diagnosis found = StepOf(view, exchanges, *now, rule);
  found.servers = {now->call->from, now->call->to};
  return found.empty() ? std::nullopt : Found(found);
}

}  // namespace tests::paxos_diagnosis
