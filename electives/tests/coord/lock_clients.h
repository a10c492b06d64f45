// Part of Raftlab, under the MIT License (see LICENSE).
//
// Clients that use the lock of lab 5. Whenever one of them gets it, no other client may hold it.
//
// A client that is cut off, or that stands still, loses the lock at a moment that nobody can know. So only its
// Lock::Holds() counts. While this returns true, the client has had the lock since Acquire() returned. If two
// clients say so, the rule is certainly broken.

#ifndef RAFTLAB_TESTS_COORD_LOCK_CLIENTS_H_
#define RAFTLAB_TESTS_COORD_LOCK_CLIENTS_H_

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "coord/program.h"
#include "tests/coord/coord_cluster.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/lock_picture.h"

namespace tests {

class LockClients {
 public:
  // REQUIRES: the cluster has `only_locks`, and this number of clients.
  LockClients(CoordCluster& cluster, int clients) : cluster_(cluster), clients_(clients) {}
  LockClients(const LockClients&) = delete;
  LockClients& operator=(const LockClients&) = delete;
  // Ends all faults and waits for all background work. Then each client must get the lock once more.
  ~LockClients();

  // From now on, sessions may end.
  void MayEnd() { may_end_ = true; }

  // From now on, a majority may be missing. So Release() and Holder() have no time limit.
  void AllowFaults() { has_faults_ = true; }

  // Waits until the client has the lock. False if its session has ended, or its machine crashes.
  bool Acquire(int client, absl::Duration limit = kLongerThanAnyRun);
  // The same for a lock that no living client has or wants.
  bool AcquireFree(int client);
  // Does nothing if the client has not got the lock since its machine booted.
  void Release(int client);
  // False, too, if the machine is off or stands still.
  bool Holds(int client);
  // Fails the run if the client does not hold the lock. REQUIRES: it has got it, and no fault is there.
  void CheckKeeps(int client);
  // The client asks for the name of the holder. If another client has the lock all the time, the answer must
  // be right.
  void CheckHolder(int client);

  // Acquire in the background.
  void BeginAcquire(int client);
  bool IsWaiting(int client) const { return open_.contains(client); }
  // Waits until another client than this one has the lock, and returns it. `why` completes "no other client
  // has got the lock for 9s, though ...".
  int AwaitOther(int client, absl::Duration limit, const std::string& why);

  // The client's session has certainly ended, so it must not get the lock.
  void NoteEnd(int client);
  // Waits until the client's open Acquire() has returned false. REQUIRES: NoteEnd(client), the client
  // reaches all servers, and the lock is free.
  void AwaitRefusal(int client);
  // Closes the holder's session. Then it does not hold the lock, and cannot get it.
  void Close(int client);

  // The client's machine stands still, or goes on.
  void Pause(int client);
  void Resume(int client);
  // Cuts the client's power and boots it again, with a new session.
  void Restart(int client);

 private:
  using Function = coord::LockArgs::Function;

  // Calls a function of the client's lock. Returns nothing if the machine crashes.
  std::optional<coord::LockReply> Use(int client, Function function, absl::Duration limit);
  // The same, but also returns nothing at the limit.
  std::optional<coord::LockReply> Ask(int client, Function function, absl::Duration limit);
  [[noreturn]] void FailForLateness(int client);
  // Fails the run if another client holds the lock, too.
  void CheckAlone(int client);
  // Fails the run if the client's session goes on.
  void CheckEnded(int client);
  // REQUIRES: no client has the lock, or wants it.
  void CheckNoHolder();
  absl::Duration LimitOfShortCalls() const;
  // For situations.h.
  int64_t CallsOf(int client);
  void NoteRelease(int client);

  std::string NameOfClient(int client) const;
  // Tells the nodes of the lock, and the last calls of these clients.
  CoordCluster::Diagnose OfLock(const std::vector<int>& clients);
  [[noreturn]] void FailForStuckLock(const sim::Rule& rule, std::string message);

  CoordCluster& cluster_;
  const int clients_;
  LockPicture picture_;
  bool may_end_ = false;
  std::set<int> paused_;
  bool has_faults_ = false;
  std::map<int, sim::Nanos> ended_;  // clients whose sessions have certainly ended by this time
  std::map<int, Function> open_;     // the calls that have not returned, by client
  std::set<int> holding_;            // between Acquire and Release, even if they have lost the lock
  std::optional<int> owner_;  // the last client that got the lock, until it begins to release it
  int64_t turns_ = 0;         // how often a client has got the lock
  // For situations.h:
  std::map<int, int64_t> calls_before_;  // by client: the calls before its last Acquire()
  std::set<int> doubting_;               // Holds() was false since the client has got the lock
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_COORD_LOCK_CLIENTS_H_
