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
    "Messages keep the names and types of the given fields. The first round of a ballot is 1.",
    {}, {},
    "The structs of the messages, and the first ballot."};
inline constexpr Conduct kOwnBallot{"paxos.own-ballot", kSafety, "PA", "Paxos Made Simple, 2.5",
    "Two proposers never use the same ballot.", {}, {},
    "The code that builds a new ballot: it must have the proposer's number."};
inline constexpr Conduct kOneProposal{"paxos.one-proposal", kSafety, "PA", "Paxos Made Simple, 2.5",
    "A ballot has one value for a slot, also after a crash.", {}, {},
    "The code that builds a new ballot, which must be saved and be higher than the last one. Then the "
    "value of each Accept."};
inline constexpr Conduct kPromisesFirst{
    "paxos.promises-first", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A proposer begins phase 2 only after a majority has promised its ballot.", {}, {},
    "The proposer's count of the promises: which replies it counts, and how many make a majority."};
inline constexpr MainTask kRunsPhase1{
    "paxos.promises-first.never", kSafety, "PA", "Paxos Made Simple, 2.2",
    "Proposers run phase 1: a ballot with a rival does not propose before any promise has come.",
    {}, {},
    "The proposer's loop: it must ask for promises before it proposes a value."};
inline constexpr Conduct kHighestBallot{
    "paxos.highest-ballot", kSafety, "PA", "Paxos Made Simple, 2.2",
    "Of all proposals that the promises name, the one with the highest ballot gives the value. "
    "The proposer's own acceptor counts, too.", {}, {},
    "The proposer's choice of the value after phase 1. Then the proposal that a promise names."};
inline constexpr Conduct kKeepPromise{"paxos.keep-promise", kSafety, "PA", "Paxos Made Simple, 2.2",
    "An acceptor refuses all ballots below one that it has promised or accepted.", {}, {},
    "The handlers of Prepare and Accept: their comparison of the ballots, and the promise that "
    "each notes."};
inline constexpr Conduct kPromiseNames{"paxos.promise-names", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A promise names the accepted proposal with the highest ballot, and no proposal that the "
    "acceptor never got.", {}, {},
    "The handler of Prepare: the proposal in its reply. Then the handler of Accept, which stores "
    "that proposal."};
inline constexpr Rule kGivenValue{"paxos.given-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "Only a value that was given to Start() for a slot is proposed or chosen there. A value has "
    "any bytes, from none to {0}.", {100'000}, {},
    "The path of a value from Start() through Accept to the decision, and the slot in each message."};
inline constexpr Rule kChosenByMajority{
    "paxos.chosen-by-majority", kSafety, "PA", "Paxos Made Simple, 2.2",
    "A value is chosen only when a majority has accepted it with the same ballot.", {}, {},
    "The proposer's count of the replies to Accept, and the slots that it calls chosen. Then the "
    "learner's step."};
inline constexpr Rule kOneValue{"paxos.one-value", kSafety, "PA", "Paxos Made Simple, 2.1",
    "A slot has a single chosen value. Every higher ballot proposes that value.", {}, {},
    "The proposer's choice of the value after phase 1, and the value that it tells the learners."};
inline constexpr Rule kDecision{"paxos.decision", kLiveness, "PA", "Paxos Made Simple, 2.3, 2.4",
    "With a connected majority, each connected service hears of a started slot's value within "
    "{0}.", {absl::Seconds(30)}, {},
    "The proposer's loop: its next ballot, its counts of both phases, and its telling of the "
    "others. Then the delivery to the service."};
inline constexpr Rule kDecisionAlone{"paxos.decision-alone", kLiveness, "PA", "this lab",
    "With a single proposer and no faults, all services hear of the value within {0}.",
    {absl::Seconds(1)}, {},
    "Each pause of the proposer, and its telling of the other servers."};
inline constexpr Rule kLearnBallot{"paxos.learn-ballot", kLiveness, "PA", "Paxos Made Simple, 2.2",
    "A proposer gets past a far higher ballot of an absent rival within {0}.",
    {absl::Seconds(5)}, {},
    "The proposer's handling of a refusal: its next ballot must be above the one in the refusal."};
inline constexpr Conduct kDuel{"paxos.duel", kBudget, "PA", "Paxos Made Simple, 2.4",
    "Two proposers that refuse each other for {1} make at most {0} calls.",
    {3'000, absl::Seconds(10)}, {},
    "The proposer's pause after a refusal: it must be random."};
inline constexpr Conduct kSlotCalls{"paxos.slot-calls", kBudget, "PA", "this lab",
    "Three servers with a single proposer make at most {0} calls for each slot. They may add {1} "
    "calls a second, and {2} more.", {15, 10, 10}, {},
    "The proposer's loop, and the condition that ends its telling of the others."};

inline constexpr Conduct kSaveFirst{"paxos.save-first", kSafety, "PB", "Paxos Made Simple, 2.5",
    "An acceptor saves its promises and accepted proposals before it answers. A proposer counts "
    "its own acceptor only after the save.",
    {}, Rule::kAboutSaves,
    "The handlers of Prepare and Accept: each must save before it returns. Then the saved state, "
    "and its reading at boot."};
inline constexpr MainTask kSavesPromises{
    "paxos.save-first.never", kSafety, "PB", "Paxos Made Simple, 2.5",
    "Acceptors save their state: when a value is chosen, some server has called Save().",
    {}, Rule::kAboutSaves,
    "The handlers of Prepare and Accept: each must save before it returns."};
inline constexpr Rule kKeepSlots{"paxos.keep-slots", kSafety, "PB", "this lab",
    "A server forgets a slot only after all services have called Done() for it.", {}, {},
    "The computation of Min(): it is the lowest of all servers' marks. Then Done(), and the marks "
    "in the messages."};
inline constexpr Conduct kRefuseForgotten{"paxos.refuse-forgotten", kSafety, "PB", "this lab",
    "A server refuses each Prepare and Accept for a slot below its Min(). After {0}, it also "
    "begins no new ballot for such a slot.", {absl::Seconds(1)}, {},
    "The check for a forgotten slot in both handlers, and in the proposer's loop."};
inline constexpr Rule kForgetSlots{"paxos.forget-slots", kLiveness, "PB", "this lab",
    "While new slots begin, each server forgets the slots that all services are done with, "
    "within {0}.", {absl::Seconds(12)}, {},
    "The marks of Done() in the messages, their noting by the receiver, and the computation of "
    "Min()."};
inline constexpr Conduct kFreeDisk{"paxos.free-disk", kBudget, "PB", "this lab",
    "After its large slots are forgotten, a disk has at most {0} percent of its size.", {50}, {},
    "The step that forgets slots: it must remove them from the saved state."};

inline constexpr Rule kFillHoles{"paxos.fill-holes", kLiveness, "PC", "Paxos Made Simple, 3",
    "A new leader fills each hole. While new commands come, the hole is applied within {0}.",
    {absl::Seconds(10)}, {},
    "The new leader's step after phase 1: it must propose something for each open slot."};
inline constexpr Conduct kPrepareOnce{"paxos.prepare-once", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader sends no further Prepare while nothing fails.", {}, {},
    "The leader's timer, and each place that ends its role."};
inline constexpr MainTask kKeepsBallot{
    "paxos.prepare-once.never", kBudget, "PC", "Paxos Made Simple, 3",
    "A leader keeps its ballot: it does not send a Prepare for each command.", {}, {},
    "Start(): a leader proposes a command with phase 2 alone."};
inline constexpr Conduct kCommandCalls{"paxos.command-calls", kBudget, "PC", "this lab",
    "A leader makes at most {0} calls to each other server for a command, and {1} more each "
    "second.", {2, 30}, {},
    "Each place that sends an Accept."};

inline constexpr sim::SharedRule kShared[] = {
    {"PC", raft_rules::kElection,
     "The timer that starts phase 1, the next ballot, and the count of the promises."},
    {"PC", raft_rules::kOneLeader,
     "The count of the promises, and the term that GetState() returns."},
    {"PC", raft_rules::kLeaderStays,
     "The leader's heartbeats, and the handler of Accept, which must restart the timer."},
    {"PC", raft_rules::kRpcBudget,
     "The pause in the leader's loop, and each reply that causes another Accept at once."},
    {"PC", raft_rules::kAgreement,
     "The path of a command: Start(), the code that builds an Accept, its handler, the count of its "
     "replies, and the applier."},
    {"PC", raft_rules::kCatchUp,
     "The slots that the leader sends to a server that is behind, and that server's learning of "
     "chosen slots."},
    {"PC", raft_rules::kStartAppends,
     "Start(), and the slot that it takes."},
    {"PC", raft_rules::kStartIndex,
     "The slot that Start() returns, and the first free slot of a new leader."},
    {"PC", raft_rules::kApplyOrder,
     "The applier: its choice of the next slot. Then its position after a snapshot or a restart."},
    {"PC", raft_rules::kSameEntry,
     "The new leader's choice of values after phase 1, and a learner's check that its command is "
     "the chosen one."},
    {"PC", raft_rules::kGivenCommands,
     "The code that builds an ApplyMsg, and the commands with which a leader fills holes."},
    {"PC", raft_rules::kCommitMajority,
     "The leader's count of the replies to Accept."},
    {"PC", raft_rules::kBytes,
     "The leader's choice of the slots in an Accept."},
    {"PC", raft_rules::kBytesAfterElection,
     "The slots that a promise names, and those that a new leader sends again."},
    {"PC", raft_rules::kElectionRpcs,
     "The timer that starts phase 1, and the pause between heartbeats."},
    {"PC", raft_rules::kCommandRpcs,
     "Each place that sends an Accept."},
    {"PC", raft_rules::kIdleRpcs,
     "The pause in the leader's loop of heartbeats."},
    {"PC", raft_rules::kSnapshotOrder,
     "The taking of a snapshot from a message: it must ignore an old one. Then the applier."},
    {"PC", raft_rules::kSnapshotRepeat,
     "The taking of a snapshot from a message, and the boot. Then the applier."},
    {"PC", raft_rules::kSavesSnapshots,
     "Snapshot(): it must save the snapshot, and forget the slots that it covers."},
    {"PC", raft_rules::kSnapshotContent,
     "The path of a snapshot: Snapshot(), its saving, its sending, and its delivery. Slot and bytes "
     "must stay together."},
    {"PC", raft_rules::kLogSize,
     "Snapshot(): it must remove the covered slots, and save."},
    {"PC", raft_rules::kFewInstalls,
     "The leader's choice between a snapshot and commands."},
};
// clang-format on

}  // namespace tests::paxos_rules

#endif  // RAFTLAB_TESTS_PAXOS_RULES_H_
