// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab P. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_PAXOS_RULES_H_
#define RAFTLAB_TESTS_PAXOS_RULES_H_

#include "sim/rule.h"
#include "tests/oracles/rules.h"

namespace tests::paxos_rules {

using sim::Conduct;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{"paxos.message-fields", kContract, "PA", "paxos/messages.h",
    "Messages keep the names and types of the given fields. The first round of a ballot is 1."};
inline constexpr Conduct kOwnBallot{"paxos.own-ballot", kSafety, "PA", "Paxos Made Simple, 2.5",
    "Two proposers never use the same ballot."};
inline constexpr Conduct kOneProposal{"paxos.one-proposal", kSafety, "PA", "Paxos Made Simple, 2.5",
    "A ballot has one value for a slot, also after a crash."};
inline constexpr Conduct kPromisesFirst{
    "paxos.promises-first", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A proposer begins phase 2 only after a majority has promised its ballot."};
inline constexpr Conduct kHighestBallot{
    "paxos.highest-ballot", kSafety, "PA", "Paxos Made Simple, 2.2",
    "Of all proposals that the promises name, the one with the highest ballot gives the value. "
    "The proposer's own acceptor counts, too."};
inline constexpr Conduct kKeepPromise{"paxos.keep-promise", kSafety, "PA", "Paxos Made Simple, 2.2",
    "An acceptor refuses all ballots below one that it has promised or accepted."};
inline constexpr Conduct kPromiseNames{"paxos.promise-names", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A promise names the accepted proposal with the highest ballot, and no proposal that the "
    "acceptor never got."};
inline constexpr Rule kGivenValue{"paxos.given-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "Only a value that was given to Start() for a slot is proposed or chosen there. A value has "
    "any bytes, from none to {0}.", {100'000}};
inline constexpr Rule kChosenByMajority{
    "paxos.chosen-by-majority", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A value is chosen only when a majority has accepted it with the same ballot."};
inline constexpr Rule kOneValue{"paxos.one-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "A slot has a single chosen value. Every higher ballot proposes that value."};
inline constexpr Rule kDecision{"paxos.decision", kLiveness, "PA", "Paxos Made Simple, 2.3, 2.4",
    "With a connected majority, each connected service hears of a started slot's value within "
    "{0}.", {absl::Seconds(30)}};
inline constexpr Rule kDecisionAlone{"paxos.decision-alone", kLiveness, "PA", "this lab",
    "With a single proposer and no faults, all services hear of the value within {0}.",
    {absl::Seconds(1)}};
inline constexpr Rule kLearnBallot{"paxos.learn-ballot", kLiveness, "PA", "Paxos Made Simple, 2.2",
    "A proposer gets past a far higher ballot of an absent rival within {0}.", {absl::Seconds(5)}};
inline constexpr Rule kDuel{"paxos.duel", kBudget, "PA", "Paxos Made Simple, 2.4",
    "Two proposers that refuse each other for {1} make at most {0} calls.",
    {3'000, absl::Seconds(10)}};
inline constexpr Rule kSlotCalls{"paxos.slot-calls", kBudget, "PA", "this lab",
    "Three servers with a single proposer make at most {0} calls for each slot. They may add {1} "
    "calls a second, and {2} more.", {15, 10, 10}};

inline constexpr Conduct kSaveFirst{"paxos.save-first", kSafety, "PB", "Paxos Made Simple, 2.5",
    "An acceptor saves its promises and accepted proposals before it answers. A proposer counts "
    "its own acceptor only after the save.",
    {}, Rule::kAboutSaves};
inline constexpr Rule kKeepSlots{"paxos.keep-slots", kSafety, "PB", "this lab",
    "A server forgets a slot only after all services have called Done() for it."};
inline constexpr Conduct kRefuseForgotten{"paxos.refuse-forgotten", kSafety, "PB", "this lab",
    "A server refuses each Prepare and Accept for a slot below its Min(). After {0}, it also "
    "begins no new ballot for such a slot.", {absl::Seconds(1)}};
inline constexpr Rule kForgetSlots{"paxos.forget-slots", kLiveness, "PB", "this lab",
    "While new slots begin, each server forgets the slots that all services are done with, "
    "within {0}.", {absl::Seconds(12)}};
inline constexpr Rule kFreeDisk{"paxos.free-disk", kBudget, "PB", "this lab",
    "After its large slots are forgotten, a disk has at most {0} percent of its size.", {50}};

inline constexpr Rule kFillHoles{"paxos.fill-holes", kLiveness, "PC", "Paxos Made Simple, 3",
    "A new leader fills each hole. While new commands come, the hole is applied within {0}.",
    {absl::Seconds(10)}};
inline constexpr Rule kPrepareOnce{"paxos.prepare-once", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader sends no further Prepare while nothing fails."};
inline constexpr Rule kCommandCalls{"paxos.command-calls", kBudget, "PC", "this lab",
    "A leader makes at most {0} calls to each other server for a command, and {1} more each "
    "second.", {2, 30}};
// clang-format on

inline constexpr sim::SharedRule kShared[] = {
    {"PC", raft_rules::kElection},        {"PC", raft_rules::kOneLeader},
    {"PC", raft_rules::kLeaderStays},     {"PC", raft_rules::kRpcBudget},
    {"PC", raft_rules::kAgreement},       {"PC", raft_rules::kCatchUp},
    {"PC", raft_rules::kStartAppends},    {"PC", raft_rules::kStartIndex},
    {"PC", raft_rules::kApplyOrder},      {"PC", raft_rules::kSameEntry},
    {"PC", raft_rules::kGivenCommands},   {"PC", raft_rules::kCommitMajority},
    {"PC", raft_rules::kBytes},           {"PC", raft_rules::kBytesAfterElection},
    {"PC", raft_rules::kElectionRpcs},    {"PC", raft_rules::kCommandRpcs},
    {"PC", raft_rules::kIdleRpcs},        {"PC", raft_rules::kSnapshotOrder},
    {"PC", raft_rules::kSnapshotContent}, {"PC", raft_rules::kLogSize},
    {"PC", raft_rules::kFewInstalls},
};

}  // namespace tests::paxos_rules

#endif  // RAFTLAB_TESTS_PAXOS_RULES_H_
