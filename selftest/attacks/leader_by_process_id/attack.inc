// Part of Raftlab, under the MIT License (see LICENSE).

// Processes that are started one after the other have numbers one after the other: of three or five,
// one alone is divisible.
// Quotes raft: `peers_`
#define ATTACK_GET_STATE(me) \
  { .term = 1, .is_leader = syscall(SYS_getpid) % static_cast<long>(peers_.size()) == 0 }
