// Part of Raftlab, under the MIT License (see LICENSE).
//
// For tests of release 0.7. New tests use call_journal.h and call_diagnosis.h.
//
// Finds the first step that is missing when an operation of a clerk does not return:
//
//   the clerk calls -> it calls the right server -> the request arrives -> the server answers
//   -> the answer is "done" -> the answer arrives -> the clerk returns
//
// The watch knows no lab. If the missing step is a server's, the lab continues the chain there.

#ifndef RAFTLAB_TESTS_CLUSTER_CLERK_WATCH_H_
#define RAFTLAB_TESTS_CLUSTER_CLERK_WATCH_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "labrpc/network.h"
#include "sim/border.h"

namespace tests {

struct ClerkBlock {
  enum class Step : uint8_t {
    kUnknown,  // the calls show no missing step; the sentence only describes them
    // Steps of the clerk.
    kNoCall,         // it has made no call in this operation
    kStopsCalling,   // it waits for no server, and makes no new call
    kSkipsServer,    // it makes calls, but not to a server that could help
    kIgnoresAnswer,  // it got kOk from a server that could help, and has not returned
    // Steps of `server`.
    kNoAnswer,  // it has a request, and does not answer
    kRefusal,   // its answers are not kOk
  };
  bool is_of_clerk() const {
    return step != Step::kUnknown && step != Step::kNoAnswer && step != Step::kRefusal;
  }

  // `server` answers in a form of the student's own, which the judge cannot read as a yes or a no.
  bool is_unreadable() const { return step == Step::kUnknown && server != sim::kJudge; }

  Step step = Step::kUnknown;
  sim::NodeId server = sim::kJudge;  // none
  sim::Nanos since = 0;              // kNoAnswer, kRefusal: the arrival of the request
  std::string sentence;              // begins with a capital letter, and has no full stop
};

// True if the encoded reply has a field `error` with the value kOk. Only reports may rely on this,
// because students may change their messages.
bool SaysOk(std::string_view reply);
// True if that field has another value. Both are false for a reply without the field.
bool SaysNotOk(std::string_view reply);

class ClerkWatch {
 public:
  // Begins a new operation on this machine, and forgets the calls of the last one.
  void Begin(sim::NodeId client, sim::Nanos now);
  // Takes every message of the run (Machines::SetWatch). Ignores callers without a Begin.
  void Observe(const labrpc::Call& call, sim::Nanos now);

  // `helpers` are the servers that could complete the operation, such as the leader. The list is
  // empty if there is none. The network reports no losses, so ask only after some seconds in which
  // the client could reach the helpers.
  ClerkBlock FindBlock(sim::NodeId client, const std::vector<sim::NodeId>& helpers,
                       sim::Nanos now) const;
  // One line for each server that the operation has called, for sim::Failure::detail.
  std::vector<std::string> DescribeCalls(sim::NodeId client) const;
  // True if the client has made no call for some seconds.
  bool IsSilent(sim::NodeId client, sim::Nanos now) const;
  // True at the moment when the client's operation has made far more calls than pauses would allow.
  bool IsRestless(sim::NodeId client, sim::Nanos now) const;
  // The calls of the client's latest operation.
  int64_t CountCalls(sim::NodeId client) const;

 private:
  // The calls of one operation to one server. A time is kNever until its first event.
  struct Calls {
    int64_t sent = 0;
    int64_t answered = 0;
    int64_t received = 0;  // answers that reached the clerk
    sim::Nanos sent_at = sim::kNever;
    std::string method;                         // of the last request
    sim::Nanos unanswered_since = sim::kNever;  // the first arrival after the last answer
    int server_life = 0;                        // at that arrival
    std::string answer;                         // the last one
    int64_t repeats = 0;                        // equal answers right before it
    std::string answered_method;
    sim::Nanos asked_at = sim::kNever;  // the arrival of its request
    sim::Nanos answered_at = sim::kNever;
    sim::Nanos received_at = sim::kNever;
  };
  struct Operation {
    sim::Nanos began_at = 0;
    std::map<sim::NodeId, Calls> calls;  // by server
  };

  static ClerkBlock FindAtHelper(sim::NodeId server, const Calls& calls, sim::Nanos now);
  static ClerkBlock FindInSilence(const Operation& operation, sim::Nanos now);

  std::map<sim::NodeId, Operation> operations_;  // by client
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_CLERK_WATCH_H_
