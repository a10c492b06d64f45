// Part of Raftlab, under the MIT License (see LICENSE).
//
// The guesses of lab 4. report/guess.h explains the table.

#ifndef RAFTLAB_TESTS_SHARDKV_GUESSES_H_
#define RAFTLAB_TESTS_SHARDKV_GUESSES_H_

#include "report/guess.h"
#include "tests/kvraft/guesses.h"
#include "tests/shardkv/rules.h"

namespace tests::shardkv_guesses {

using sim::Guess;

// ---- The suspects. ----

inline constexpr char kChanging[] = "the code that makes the next configuration";
inline constexpr char kFollowing[] = "the loop that fetches configurations";
inline constexpr char kAdopting[] = "the adoption of a configuration";
inline constexpr char kServing[] = "the test whether a shard is served";
inline constexpr char kMoving[] = "the code that moves a shard";
inline constexpr char kDeleting[] = "the deletion of a moved shard";

// ---- The controller. ----

inline constexpr Guess kWrongDivision{{kChanging}};
inline constexpr Guess kMoveRebalances{{kChanging},
                                       "A Move reassigns one shard, and does not rebalance."};

// ---- The groups. ----

inline constexpr Guess kStaleClerk{
    {clerk_guesses::kRetries},
    "It needs the newest configuration after kWrongGroup, and if no server of a group replies."};
inline constexpr Guess kServedTooEarly{
    {kServing, kAdopting},
    "A group serves a shard only while it owns it and has its data, as of the entry's execution."};
inline constexpr Guess kEarlyAdoption{{kAdopting, kFollowing},
                                      "The moves of one configuration must be able to finish when "
                                      "the entry of the next is executed."};
inline constexpr Guess kEarlyReply{
    {kMoving},
    "A group that has not yet adopted the configuration must refuse, and the caller must retry."};
inline constexpr Guess kLeftovers{
    {kDeleting},
    "The last step of a move must reach the old owner, and erase the data on each of its servers."};

// ---- Rules that one part of the code is responsible for. ----

inline constexpr sim::RuleGuess kOfRules[] = {
    {shardkv_rules::kBalance, kWrongDivision},
    {shardkv_rules::kHasOwner, kWrongDivision},
    {shardkv_rules::kDividesShards, kWrongDivision},
    {shardkv_rules::kFewestMoves,
     {{kChanging},
      "If the shards do not divide evenly, the groups that have the most keep the spare ones."}},
    {shardkv_rules::kKeepsOwners, kWrongDivision},
    {shardkv_rules::kOneOwner, kServedTooEarly},
    {shardkv_rules::kChangeOnce, kvraft_guesses::kExecutedTwice},
    {shardkv_rules::kAdoptInOrder,
     {{kFollowing, kAdopting},
      "A group asks for the next number, not the newest, and accepts no other."}},
};

}  // namespace tests::shardkv_guesses

#endif  // RAFTLAB_TESTS_SHARDKV_GUESSES_H_
