// Part of Raftlab, under the MIT License (see LICENSE).
//
// Checks currentTerm in the servers' messages. It only grows. A server adopts a newer term at once,
// and saves a term before it sends it (Figure 2; section 5.1).

#ifndef RAFTLAB_TESTS_ORACLES_TERM_ORACLE_H_
#define RAFTLAB_TESTS_ORACLES_TERM_ORACLE_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "sim/world/world.h"
#include "tests/oracles/seen_messages.h"
#include "tests/oracles/servers.h"

namespace tests {

// When each server last saved its state.
class Saves {
 public:
  explicit Saves(const Servers& servers) : last_(servers) {}

  void Saved(sim::NodeId node, Moment now) {
    last_[node] = now;
    any_ = true;
  }
  // True if the server has saved nothing since that event. False while no server has ever saved:
  // then stage 2C is not written yet, and its tests will find that out by a restart.
  bool NothingSince(sim::NodeId node, uint64_t event) const {
    return any_ && last_[node].event <= event;
  }

 private:
  bool any_ = false;
  PerServer<Moment> last_;
};

class TermOracle {
 public:
  TermOracle(sim::World& world, const Saves& saves, const Servers& servers)
      : world_(world), saves_(saves), servers_(servers) {}

  // `node` asks for votes or acts as leader in this term. `what` says so in the past tense.
  //
  // After a restart, no server uses a term that is older than one in its earlier messages. Within a
  // life, this rule does not hold for requests: they may leave late, after messages of newer terms.
  void Spoke(sim::NodeId node, int64_t term, const char* what, Moment now);

  // The newest term that the server has certainly reached, and the evidence for it. The reply to a
  // request that arrives now has that term or a newer one.
  struct Known {
    int64_t term = 0;
    Moment at;
    const char* how = "";  // completes "it ... term 7 at 1.2 s"
  };
  Known Least(sim::NodeId node);

  // For reports: the newest known term of the server, in any life.
  int64_t NewestOf(sim::NodeId node) const {
    const Server& server = servers_[node];
    return std::max({server.newest, server.newest_before, server.told});
  }

  struct Answer {
    sim::NodeId node = 0;
    sim::NodeId asker = 0;
    std::string_view method;
    int64_t asked = 0;           // term of the request
    int64_t answered = 0;        // term of the reply
    Moment arrived;              // when the request arrived
    Known before;                // Least(node) when the request arrived
    bool may_disregard = false;  // see below
  };
  // A reply is made after its request arrives. So its term is at least the term of any message that
  // the server sent, and of any request that it answered, before that arrival. Requests with
  // `may_disregard` do not count: a server that believes in a current leader may ignore a
  // RequestVote (section 6).
  //
  // The reply's term should also be at least that of its own request. Some Rafts reply with their
  // previous term. That is harmless, so it is a warning, and a separate test.
  void Answered(const Answer& answer, Moment now);
  // Describes the first reply with such an old term; empty if there was none.
  const std::optional<sim::Failure>& old_reply() const { return old_reply_; }

 private:
  struct Server {
    int life = 0;
    int64_t newest = 0;  // newest term of any message in this life
    Moment newest_at;
    int64_t told = 0;  // newest term of any request in this life that it did not ignore
    Moment told_at;
    int64_t newest_before = 0;  // newest term in any earlier life
    Moment newest_before_at;
    // The last known moments at which the server was in an older term than `newest` (`older`), or
    // in no newer term (`there`). The first life begins with `older` at event 0.
    bool was_older = false;
    Moment older;
    bool was_there = false;
    Moment there;
  };
  Server& Of(sim::NodeId node);
  // Checks that the server has saved its state since it was last known to be in an older term.
  void CheckSaved(sim::NodeId node, int64_t term, const char* what, Moment now);
  void CheckSurvives(sim::NodeId node, int64_t term, const char* what, Moment now);
  void Note(Server& server, int64_t term, Moment now);

  sim::World& world_;
  const Saves& saves_;
  PerServer<Server> servers_;
  std::optional<sim::Failure> old_reply_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_TERM_ORACLE_H_
