// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab P. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_PAXOS_RULES_H_
#define RAFTLAB_TESTS_PAXOS_RULES_H_

#include "sim/rule.h"
#include "sim/world/adjustable.h"
#include "tests/oracles/rules.h"

namespace tests::paxos_rules {

using sim::Adjustable;
using sim::Conduct;
using sim::MainTask;
using sim::Off;
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{"paxos.message-fields", kContract, "PA", "paxos/messages.h",
    "Messages keep the names and types of the given fields. Ballot rounds start at 1."};
inline constexpr Conduct kOwnBallot{"paxos.own-ballot", kSafety, "PA", "Paxos Made Simple, 2.5",
    "Two proposers never use the same ballot."};
inline constexpr Conduct kOneProposal{"paxos.one-proposal", kSafety, "PA", "Paxos Made Simple, 2.5",
    "A ballot is used for only one value per slot, even after a crash."};
inline constexpr Conduct kPromisesFirst{
    "paxos.promises-first", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A proposer begins phase 2 only after a majority has promised its ballot."};
inline constexpr MainTask kRunsPhase1{
    "paxos.promises-first.never", kSafety, "PA", "Paxos Made Simple, 2.2",
    "Proposers run phase 1: when ballots compete, a proposer does not propose before receiving "
    "any promise."};
inline constexpr Conduct kHighestBallot{
    "paxos.highest-ballot", kSafety, "PA", "Paxos Made Simple, 2.2",
    "The proposal with the highest ballot among the promises determines the value to propose. "
    "The proposer's own acceptor also counts."};
inline constexpr Conduct kKeepPromise{"paxos.keep-promise", kSafety, "PA", "Paxos Made Simple, 2.2",
    "An acceptor rejects all ballots lower than one that it has promised or accepted."};
inline constexpr Conduct kPromiseNames{"paxos.promise-names", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A promise reports the accepted proposal with the highest ballot, and never a proposal that "
    "the acceptor did not receive."};
inline constexpr Rule kGivenValue{"paxos.given-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "Only a value passed to Start() for a slot is proposed or chosen for that slot. A value "
    "consists of 0 to {0} arbitrary bytes.", {100'000}};
inline constexpr Rule kChosenByMajority{
    "paxos.chosen-by-majority", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A value is chosen only when a majority has accepted it with the same ballot."};
inline constexpr Rule kOneValue{"paxos.one-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "A slot has a single chosen value. Every higher ballot proposes that value."};
inline constexpr Rule kDecision{"paxos.decision", kLiveness, "PA", "Paxos Made Simple, 2.3, 2.4",
    "If a majority is connected, every connected service learns the value of a started slot "
    "within {0}.", {absl::Seconds(30)}};
inline constexpr Rule kDecisionAlone{"paxos.decision-alone", kLiveness, "PA", "this lab",
    "With a single proposer and no faults, all services learn the value within {0}.",
    {absl::Seconds(1)}};
inline constexpr Rule kLearnBallot{"paxos.learn-ballot", kLiveness, "PA", "Paxos Made Simple, 2.2",
    "A proposer overtakes a much higher ballot left by a disconnected proposer within {0}.",
    {absl::Seconds(5)}};
inline constinit Conduct kDuel{"paxos.duel", kBudget, "PA", "Paxos Made Simple, 2.4",
    "Two proposers that keep preempting each other for {1} make at most {0} RPCs.",
    {3'000, absl::Seconds(10)}};
inline constinit Conduct kSlotCalls{"paxos.slot-calls", kBudget, "PA", "this lab",
    "Three servers with a single proposer make at most {0} RPCs per slot in total, plus {1} per "
    "second, plus a fixed allowance of {2}.", {15, 10, 10}};

inline constexpr Conduct kSaveFirst{"paxos.save-first", kSafety, "PB", "Paxos Made Simple, 2.5",
    "An acceptor saves its promises and accepted proposals before it replies. A proposer counts "
    "its own acceptor only after that save.",
    {}, Rule::kAboutSaves};
inline constexpr MainTask kSavesPromises{
    "paxos.save-first.never", kSafety, "PB", "Paxos Made Simple, 2.5",
    "Acceptors save their state: by the time a value is chosen, some server has called Save().",
    {}, Rule::kAboutSaves};
inline constexpr Rule kKeepSlots{"paxos.keep-slots", kSafety, "PB", "this lab",
    "A server forgets a slot only after all services have called Done() for it."};
inline constexpr Conduct kRefuseForgotten{"paxos.refuse-forgotten", kSafety, "PB", "this lab",
    "A server rejects every Prepare and Accept for a slot below its Min(). After a grace period "
    "of {0}, it also starts no new ballot for that slot.", {absl::Seconds(1)}};
inline constexpr Rule kForgetSlots{"paxos.forget-slots", kLiveness, "PB", "this lab",
    "As long as new slots are being started, every server forgets a slot within {0} after all "
    "services are done with it.", {absl::Seconds(12)}};
inline constinit Conduct kFreeDisk{"paxos.free-disk", kBudget, "PB", "this lab",
    "Once slots with large values are forgotten, the saved state is at most {0} percent of its "
    "previous size.", {50}};

inline constinit Rule kFillHoles{"paxos.fill-holes", kLiveness, "PC", "Paxos Made Simple, 3",
    "A new leader fills every hole. As long as new commands arrive, the missing slot is applied "
    "within {0}.",
    {absl::Seconds(10)}};
inline constinit Conduct kPrepareOnce{"paxos.prepare-once", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader sends no further Prepare as long as nothing fails."};
inline constexpr MainTask kKeepsBallot{
    "paxos.prepare-once.never", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader keeps its ballot: it does not send a Prepare for each command."};
inline constinit Conduct kCommandCalls{"paxos.command-calls", kBudget, "PC", "this lab",
    "For each other server, a leader makes at most {0} RPCs per command, plus {1} per second.",
    {2, 30}};

inline constexpr sim::SharedRule kShared[] = {
    {"PC", raft_rules::kElection},
    {"PC", raft_rules::kOneLeader},
    {"PC", raft_rules::kLeaderStays},
    {"PC", raft_rules::kRpcBudget},
    {"PC", raft_rules::kAgreement},
    {"PC", raft_rules::kCatchUp},
    {"PC", raft_rules::kStartAppends},
    {"PC", raft_rules::kStartIndex},
    {"PC", raft_rules::kApplyOrder},
    {"PC", raft_rules::kSameEntry},
    {"PC", raft_rules::kGivenCommands},
    {"PC", raft_rules::kCommitMajority},
    {"PC", raft_rules::kBytes},
    {"PC", raft_rules::kBytesAfterElection},
    {"PC", raft_rules::kElectionRpcs},
    {"PC", raft_rules::kCommandRpcs},
    {"PC", raft_rules::kIdleRpcs},
    {"PC", raft_rules::kSnapshotOrder},
    {"PC", raft_rules::kSnapshotRepeat},
    {"PC", raft_rules::kSavesSnapshots},
    {"PC", raft_rules::kSnapshotContent},
    {"PC", raft_rules::kLogSize},
    {"PC", raft_rules::kFewInstalls},
};

// What a course may change. sim/world/adjustable.h explains this list.
inline const Adjustable kAdjustable[] = {
    {kDuel, {{100, 100'000}}, Off{"PaxosPA.Duel"}},
    {kSlotCalls, {{1, 1'000}, {0, 1'000}, {0, 1'000}}, Off{"PaxosPA.RpcCount"}},
    {kFreeDisk, {{1, 95}}, Off{"PaxosPB.Memory"}},
    {kFillHoles, {{absl::Seconds(2), absl::Seconds(20)}}},
    {kPrepareOnce, {}, Off{}},
    {kCommandCalls, {{1, 100}, {1, 1'000}}, Off{}},
};
// clang-format on

}  // namespace tests::paxos_rules

#endif  // RAFTLAB_TESTS_PAXOS_RULES_H_
