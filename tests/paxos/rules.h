// Part of Raftlab, under the MIT License (see LICENSE).
//
// The rules of lab P. sim/rule.h explains the table.

#ifndef RAFTLAB_TESTS_PAXOS_RULES_H_
#define RAFTLAB_TESTS_PAXOS_RULES_H_

#include "sim/rule.h"
#include "tests/oracles/rules.h"

namespace tests::paxos_rules {

using sim::Conduct;
using sim::MainTask;
using sim::OwnWork;  // the earlier name of MainTask
using sim::Rule;
using enum sim::Verdict;

// clang-format off
inline constexpr Rule kMessageFields{"paxos.message-fields", kContract, "PA", "paxos/messages.h",
    "Messages keep the names and types of the given fields. Ballot rounds start at 1.",
    {}, {},
    "Check the message structs and the round of the first ballot."};
inline constexpr Conduct kOwnBallot{"paxos.own-ballot", kSafety, "PA", "Paxos Made Simple, 2.5",
    "Two proposers never use the same ballot.", {}, {},
    "Check that each new ballot includes the proposer's server number."};
inline constexpr Conduct kOneProposal{"paxos.one-proposal", kSafety, "PA", "Paxos Made Simple, 2.5",
    "A ballot is used for only one value per slot, even after a crash.", {}, {},
    "Check that each new ballot is saved and is higher than the previous one. Then check the "
    "value in each Accept."};
inline constexpr Conduct kPromisesFirst{
    "paxos.promises-first", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A proposer begins phase 2 only after a majority has promised its ballot.", {}, {},
    "Check which replies the proposer counts as promises, and how many it needs for a majority."};
inline constexpr MainTask kRunsPhase1{
    "paxos.promises-first.never", kSafety, "PA", "Paxos Made Simple, 2.2",
    "Proposers run phase 1: when ballots compete, a proposer does not propose before receiving "
    "any promise.",
    {}, {},
    "Check that the proposer asks for promises before it proposes a value."};
inline constexpr Conduct kHighestBallot{
    "paxos.highest-ballot", kSafety, "PA", "Paxos Made Simple, 2.2",
    "The proposal with the highest ballot among the promises determines the value to propose. "
    "The proposer's own acceptor also counts.", {}, {},
    "Check how the proposer picks its value after phase 1. Then check which proposal a promise "
    "reports."};
inline constexpr Conduct kKeepPromise{"paxos.keep-promise", kSafety, "PA", "Paxos Made Simple, 2.2",
    "An acceptor rejects all ballots lower than one that it has promised or accepted.", {}, {},
    "Check how the Prepare and Accept handlers compare ballots, and that both record the "
    "promise."};
inline constexpr Conduct kPromiseNames{"paxos.promise-names", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A promise reports the accepted proposal with the highest ballot, and never a proposal that "
    "the acceptor did not receive.", {}, {},
    "Check which proposal the Prepare handler returns. Then check how the Accept handler stores "
    "it."};
inline constexpr Rule kGivenValue{"paxos.given-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "Only a value passed to Start() for a slot is proposed or chosen for that slot. A value "
    "consists of 0 to {0} arbitrary bytes.", {100'000}, {},
    "Trace the value from Start() through Accept to the decision, and check the slot in each "
    "message."};
inline constexpr Rule kChosenByMajority{
    "paxos.chosen-by-majority", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A value is chosen only when a majority has accepted it with the same ballot.", {}, {},
    "Check how the proposer counts Accept replies, and which slots it treats as chosen. Then "
    "check the learner."};
inline constexpr Rule kOneValue{"paxos.one-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "A slot has a single chosen value. Every higher ballot proposes that value.", {}, {},
    "Check how the proposer picks its value after phase 1, and which value it sends to the "
    "learners."};
inline constexpr Rule kDecision{"paxos.decision", kLiveness, "PA", "Paxos Made Simple, 2.3, 2.4",
    "If a majority is connected, every connected service learns the value of a started slot "
    "within {0}.", {absl::Seconds(30)}, {},
    "Check how the proposer picks its next ballot, counts replies in both phases, and announces "
    "the decision. Then check delivery to the service."};
inline constexpr Rule kDecisionAlone{"paxos.decision-alone", kLiveness, "PA", "this lab",
    "With a single proposer and no faults, all services learn the value within {0}.",
    {absl::Seconds(1)}, {},
    "Check where the proposer waits, and how it announces the decision."};
inline constexpr Rule kLearnBallot{"paxos.learn-ballot", kLiveness, "PA", "Paxos Made Simple, 2.2",
    "A proposer overtakes a much higher ballot left by a disconnected proposer within {0}.",
    {absl::Seconds(5)}, {},
    "Check that a rejected proposer picks its next ballot above the one reported in the "
    "rejection."};
inline constexpr Conduct kDuel{"paxos.duel", kBudget, "PA", "Paxos Made Simple, 2.4",
    "Two proposers that keep preempting each other for {1} make at most {0} RPCs.",
    {3'000, absl::Seconds(10)}, {},
    "Check that a rejected proposer waits for a random time."};
inline constexpr Conduct kSlotCalls{"paxos.slot-calls", kBudget, "PA", "this lab",
    "Three servers with a single proposer make at most {0} RPCs per slot in total, plus {1} per "
    "second, plus a fixed allowance of {2}.", {15, 10, 10}, {},
    "Check the proposer's loop, and when it stops announcing the decision."};

inline constexpr Conduct kSaveFirst{"paxos.save-first", kSafety, "PB", "Paxos Made Simple, 2.5",
    "An acceptor saves its promises and accepted proposals before it replies. A proposer counts "
    "its own acceptor only after that save.",
    {}, Rule::kAboutSaves,
    "Check that the Prepare and Accept handlers save before returning. Then check what is saved, "
    "and how it is restored at boot."};
inline constexpr MainTask kSavesPromises{
    "paxos.save-first.never", kSafety, "PB", "Paxos Made Simple, 2.5",
    "Acceptors save their state: by the time a value is chosen, some server has called Save().",
    {}, Rule::kAboutSaves,
    "Check that the Prepare and Accept handlers save before returning."};
inline constexpr Rule kKeepSlots{"paxos.keep-slots", kSafety, "PB", "this lab",
    "A server forgets a slot only after all services have called Done() for it.", {}, {},
    "Check that Min() uses the lowest Done() number among all servers. Then check Done(), and "
    "the numbers sent in messages."};
inline constexpr Conduct kRefuseForgotten{"paxos.refuse-forgotten", kSafety, "PB", "this lab",
    "A server rejects every Prepare and Accept for a slot below its Min(). After a grace period "
    "of {0}, it also starts no new ballot for that slot.", {absl::Seconds(1)}, {},
    "Check for forgotten slots in both handlers and in the proposer's loop."};
inline constexpr Rule kForgetSlots{"paxos.forget-slots", kLiveness, "PB", "this lab",
    "As long as new slots are being started, every server forgets a slot within {0} after all "
    "services are done with it.", {absl::Seconds(12)}, {},
    "Check that messages carry the Done() numbers and that receivers record them. Then check "
    "Min()."};
inline constexpr Conduct kFreeDisk{"paxos.free-disk", kBudget, "PB", "this lab",
    "Once slots with large values are forgotten, the saved state is at most {0} percent of its "
    "previous size.", {50}, {},
    "Check that forgotten slots are removed from the saved state."};

inline constexpr Rule kFillHoles{"paxos.fill-holes", kLiveness, "PC", "Paxos Made Simple, 3",
    "A new leader fills every hole. As long as new commands arrive, the missing slot is applied "
    "within {0}.",
    {absl::Seconds(10)}, {},
    "Check that after phase 1 a new leader proposes a value for every unfinished slot."};
inline constexpr Conduct kPrepareOnce{"paxos.prepare-once", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader sends no further Prepare as long as nothing fails.", {}, {},
    "Check the leader's timer, and every place where it steps down."};
inline constexpr MainTask kKeepsBallot{
    "paxos.prepare-once.never", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader keeps its ballot: it does not send a Prepare for each command.", {}, {},
    "Check that Start() proposes a command using only phase 2."};
inline constexpr Conduct kCommandCalls{"paxos.command-calls", kBudget, "PC", "this lab",
    "For each other server, a leader makes at most {0} RPCs per command, plus {1} per second.",
    {2, 30}, {},
    "Check every place that sends an Accept."};

inline constexpr sim::SharedRule kShared[] = {
    {"PC", raft_rules::kElection,
     "Check the timer that starts phase 1, the next ballot, and how promises are counted."},
    {"PC", raft_rules::kOneLeader,
     "Check how promises are counted, and which term GetState() returns."},
    {"PC", raft_rules::kLeaderStays,
     "Check the leader's heartbeats, and that the Accept handler resets the timer."},
    {"PC", raft_rules::kRpcBudget,
     "Check the delay in the leader's loop, and any reply that immediately triggers another "
     "Accept."},
    {"PC", raft_rules::kAgreement,
     "Trace a command through Start(), the Accept request, its handler, the counting of replies, "
     "and the applier."},
    {"PC", raft_rules::kCatchUp,
     "Check which slots the leader sends to a lagging server, and how that server learns that "
     "they are chosen."},
    {"PC", raft_rules::kStartAppends,
     "Check which slot Start() assigns."},
    {"PC", raft_rules::kStartIndex,
     "Check which slot Start() returns, and a new leader's first free slot."},
    {"PC", raft_rules::kApplyOrder,
     "Check how the applier picks the next slot, and where it resumes after a snapshot or a "
     "restart."},
    {"PC", raft_rules::kSameEntry,
     "Check how a new leader picks values after phase 1, and how a learner verifies that its "
     "command is the chosen one."},
    {"PC", raft_rules::kGivenCommands,
     "Check how each ApplyMsg is built, and what a leader fills holes with."},
    {"PC", raft_rules::kCommitMajority,
     "Check how the leader counts Accept replies."},
    {"PC", raft_rules::kBytes,
     "Check which slots the leader puts in an Accept."},
    {"PC", raft_rules::kBytesAfterElection,
     "Check which slots a promise reports, and which ones a new leader resends."},
    {"PC", raft_rules::kElectionRpcs,
     "Check the timer that starts phase 1, and the heartbeat interval."},
    {"PC", raft_rules::kCommandRpcs,
     "Check every place that sends an Accept."},
    {"PC", raft_rules::kIdleRpcs,
     "Check the delay in the leader's heartbeat loop."},
    {"PC", raft_rules::kSnapshotOrder,
     "Check that a server ignores a stale snapshot in a message. Then check the applier."},
    {"PC", raft_rules::kSnapshotRepeat,
     "Check how a snapshot is installed from a message and at boot. Then check the applier."},
    {"PC", raft_rules::kSavesSnapshots,
     "Check that Snapshot() saves the snapshot and forgets the slots that it covers."},
    {"PC", raft_rules::kSnapshotContent,
     "Trace a snapshot from Snapshot() as it is saved, sent and delivered. Keep its slot and its "
     "bytes together."},
    {"PC", raft_rules::kLogSize,
     "Check that Snapshot() removes the covered slots and then saves."},
    {"PC", raft_rules::kFewInstalls,
     "Check when the leader sends a snapshot instead of commands."},
};
// clang-format on

}  // namespace tests::paxos_rules

#endif  // RAFTLAB_TESTS_PAXOS_RULES_H_
