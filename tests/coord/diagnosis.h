// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the first step of lab 5's protocols that went wrong. Each function assumes that Raft works.
// The first of the diagnosis's `servers` is the machine of that step.

#ifndef RAFTLAB_TESTS_COORD_DIAGNOSIS_H_
#define RAFTLAB_TESTS_COORD_DIAGNOSIS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/failure.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/coord/diagnosis/evidence.h"
#include "tests/coord/tree_history.h"

namespace tests::coord_diagnosis {

// --- diagnosis/calls.cc ---

// The call has not returned. `clerk` is the clerk's part of the chain.
sim::Diagnosis LateCall(const Evidence& run, const TreeCall& call, const ClerkBlock& clerk);
// The run has had too many bytes to keep. Finds a call that is repeated without end, if any.
sim::Diagnosis Flood(const Evidence& run);
// The observer's copy is old.
sim::Diagnosis LateObserver(const Evidence& run, sim::NodeId observer);

// --- diagnosis/answers.cc ---

// REQUIRES: the report is illegal.
sim::Diagnosis WrongHistory(const Evidence& run, const TreeReport& report);
// The write has returned without a committed entry.
sim::Diagnosis EarlyAnswer(const Evidence& run, const TreePlace& write);
// The clerk has returned too few or too many answers.
sim::Diagnosis WrongCount(const Evidence& run, const TreeCall& call);
// The operation was carried out after the end of its session.
sim::Diagnosis AnswerAfterEnd(const Evidence& run, const TreePlace& place);

// --- diagnosis/sessions.cc ---

// The client's session has ended, although no fault allows that.
sim::Diagnosis EarlyEnd(const Evidence& run, int client);
// The session of a silent client goes on. `is_gone_at_leader`: the leader's copy lacks its nodes.
sim::Diagnosis LateEnd(const Evidence& run, int client, bool is_gone_at_leader);
// The client has called Close() at `since`, and its nodes are still there.
sim::Diagnosis OpenAfterClose(const Evidence& run, int client, sim::Nanos since);

// --- diagnosis/events.cc ---

// The watch of this read has had no event, although the change was committed by `changed`.
sim::Diagnosis LateEvent(const Evidence& run, const TreePlace& watch, sim::Nanos changed);
// The answer shows a change, and the watch has had no event.
sim::Diagnosis EventAfterAnswer(const Evidence& run, const TreePlace& watch,
                                const TreePlace& answer);
// The client has heard the event before this call returned.
sim::Diagnosis FalseEvent(const Evidence& run, size_t call, const coord::Event& event);

// --- diagnosis/locks.cc ---

struct LockScene {
  struct Node {
    std::string path;
    std::optional<int> client;  // if the node's text is the name of a client
    bool is_ephemeral = true;
    bool is_of_earlier_life = false;
  };
  enum class State : uint8_t { kIdle, kAcquiring, kHolding, kReleasing, kAsking };

  std::optional<std::vector<Node>>
      nodes;  // the oldest first; nothing if the service gives no answer
  std::vector<State> clients;
  std::map<int, coord::Event> last_events;  // by client
};

// A function of the lock has not returned, or no waiter has got it.
sim::Diagnosis StuckLock(const Evidence& run, const LockScene& lock);
// Holds() is true for both clients.
sim::Diagnosis TwoHolders(const Evidence& run, const LockScene& lock, int newer, int older);
// Holds() is false for a client that has not released the lock.
sim::Diagnosis LostLock(const Evidence& run, const LockScene& lock, int client);
// Holder() has returned another name. Its call began at `since`.
sim::Diagnosis WrongHolder(const Evidence& run, const LockScene& lock, int client,
                           sim::Nanos since);
// The client's Acquire() has returned false, though its session goes on.
sim::Diagnosis EarlyRefusal(const Evidence& run, int client);
// The client's Acquire() has not returned false after the end of its session.
sim::Diagnosis UnnoticedEnd(const Evidence& run, int client, sim::Nanos back_at);

}  // namespace tests::coord_diagnosis

#endif  // RAFTLAB_TESTS_COORD_DIAGNOSIS_H_
