// Part of Raftlab, under the MIT License (see LICENSE).
//
// The work that a leader begins by itself. It follows from the group's state alone.

#ifndef RAFTLAB_SHARDKV_ERRANDS_H_
#define RAFTLAB_SHARDKV_ERRANDS_H_

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "shardkv/ctrl_clerk.h"
#include "shardkv/replica.h"
#include "shardkv/router.h"
#include "shardkv/shard_state.h"
#include "sim/mutex.h"

namespace shardkv {

// The time of Request::now.
inline int64_t NowMillis() { return absl::ToUnixMillis(sim::Now()); }

class Errands {
 public:
  Errands(const GroupState* state, Replica* replica, Router* router,
          const std::vector<labrpc::ClientEnd>& controllers);

 private:
  using List = std::map<std::string, std::function<void()>>;  // by a name that is unique

  // Returns true if a configuration was proposed.
  bool AdoptNext();
  void ListMoves(List& list);
  void ListDoubts(List& list);
  void Start(const List& list);

  // Takes the next step of these moves with the other group, and puts its result into the log.
  void Exchange(Verb verb, const Servers& servers, const std::vector<MoveId>& moves);
  void Resolve(size_t shard, const Attempt& attempt, size_t home);
  bool Propose(const std::vector<Command>& commands);

  const GroupState& state_;  // only inside Replica::Look()
  Replica& replica_;
  Router& router_;
  CtrlClerk controller_;
  sim::Mutex mu_;
  std::set<std::string> running_ ABSL_GUARDED_BY(mu_);
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_ERRANDS_H_
