// Part of Raftlab, under the MIT License (see LICENSE).
//
// The network between the nodes, on the judge's side. It carries requests and replies, and causes
// faults when a test asks for them.
//
// The model and its numbers come from MIT's labs. A call is a request, a run of the handler, and a
// reply. Each message can be lost, and then the caller learns at once that no reply will come. A
// request can be up to 26 ms late, and a reply up to 2.2 s. A call to an unreachable node fails
// after a delay. While a handler runs, the network checks the link every 100 ms.
//
// Two things differ from MIT's labs. Each direction of a link can be cut alone, and a reply needs
// both directions. Even without faults a message takes 50 to 500 us, so concurrent messages can
// overtake each other.

#ifndef RAFTLAB_LABRPC_NETWORK_H_
#define RAFTLAB_LABRPC_NETWORK_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "sim/border.h"
#include "sim/choices.h"
#include "sim/world/world.h"

namespace labrpc {

using sim::Nanos;
using sim::NodeId;

// One remote call, as oracles and directed tests see it.
struct Call {
  enum class State : uint8_t {
    kRequestSent,  // the request travels to the server, or is held
    kHandling,     // the server has it
    kReplySent,    // the reply travels to the caller, or is held
    kReplied,      // the caller has the reply
  };
  uint64_t id = 0;  // unique in a run
  State state = State::kRequestSent;
  NodeId from = sim::kJudge;
  NodeId to = sim::kJudge;
  std::string method;  // "Raft.RequestVote"
  std::string args;    // labgob bytes
  std::string reply;   // from kReplySent on
  Nanos sent_at = 0;

  // The fields below are only for the network itself.
  uint64_t caller_id = 0;  // the caller's own number for the call
  int from_incarnation = 0;
  int to_incarnation = 0;
  Nanos handed_over_at = 0;
  bool duplicate = false;  // a copy, whose reply the caller does not expect
  bool is_judges = false;  // from CallFrom
};

// Delays and loss rates. The numbers come from MIT's labs.
struct NetworkModel {
  Nanos shortest_delay = 50'000;
  uint64_t delay_steps = 451;               // of 1 us: 50 to 500 us
  uint64_t unreliable_request_millis = 27;  // 0 to 26 ms more, if unreliable
  uint64_t loss_per_thousand = 100;         // of requests, and again of replies, if unreliable
  uint64_t reorder_of_three = 2;            // replies that come late, if reordering
  uint64_t reorder_base_millis = 200;       // by 200 + up to 2000 ms
  uint64_t reorder_span_millis = 2000;
  uint64_t unreachable_millis = 100;        // until a call to an unreachable node fails: 0 to 99 ms
  uint64_t long_unreachable_millis = 7000;  // with long delays: 0 to 6999 ms
  uint64_t look_millis = 100;               // between two checks of a running call's links
};

class Network {
 public:
  explicit Network(sim::World& world);
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;

  // --- Weather. At first, all links are connected and reliable, with short delays. ---

  bool reliable() const { return reliable_; }
  void SetReliable(bool reliable) { reliable_ = reliable || !world_.FaultHappens(); }
  // Calls to unreachable nodes take up to 7 s to fail, instead of up to 0.1 s.
  void SetLongDelays(bool long_delays) { long_delays_ = long_delays; }
  // Two of three replies are 0.2 to 2.2 s late.
  void SetLongReordering(bool reordering) {
    long_reordering_ = reordering && world_.FaultHappens();
  }
  // The number of requests in a thousand that arrive twice. The copy comes up to 1 s later.
  void SetDuplication(uint64_t per_thousand) {
    duplicate_per_thousand_ = per_thousand > 0 && world_.FaultHappens() ? per_thousand : 0;
  }
  // Connects or cuts one direction between two nodes.
  void SetLink(NodeId from, NodeId to, bool up);
  bool LinkUp(NodeId from, NodeId to) const;
  NetworkModel& model() { return model_; }

  // --- Directed tests. ---

  using Filter = std::function<bool(const Call&)>;
  // Holds every later message that matches: a request or a reply, according to Call::state. A new
  // filter replaces the old one. An empty filter ends this, but keeps the held messages.
  void Hold(Filter filter) { hold_ = std::move(filter); }
  // A second filter, for tests/cluster/deviations.h. It sees each message that the first one lets pass.
  void Divert(Filter filter) { divert_ = std::move(filter); }
  // The held messages, in the order of their calls.
  std::vector<Call> Held() const;
  // Delivers a held message now, even over a cut link. If the server of a request has crashed, the
  // caller learns that no reply will come. Returns false if no message with this id is held. A held
  // reply is dropped when its caller crashes.
  bool Release(uint64_t id);
  // Loses a held message. The caller learns that no reply will come.
  bool Lose(uint64_t id);
  // Delivers a copy of a held request now, and keeps the request. Returns false if there is none.
  bool Duplicate(uint64_t id);
  // Delivers a copy of an earlier request now, even if the request is finished or the link is cut.
  // The copy's reply is dropped.
  void Repeat(const Call& request) { CopyRequest(request, world_.now()); }
  // The same for a server that has restarted since. Other requests end with the life that they are for.
  void RepeatAfterRestart(Call request) {
    request.to_incarnation = world_.incarnation(request.to);
    Repeat(request);
  }

  // --- Messages and crashes of nodes. ---

  void TakeSend(NodeId from, sim::Output& output);
  // Returns the caller, or nothing if the reply does not leave: the judge has asked, or the caller
  // has given up.
  std::optional<NodeId> TakeReply(NodeId from, sim::Output& output);
  // REQUIRES: called after each crash.
  void NodeCrashed(NodeId node);

  // --- Statistics. ---

  // Calls made, including lost ones. Bytes of all arguments, and of all replies that arrived.
  int64_t rpcs() const { return rpcs_; }
  int64_t bytes() const { return bytes_; }
  // Calls that this node made.
  int64_t sent(NodeId node) const { return sent_[static_cast<size_t>(node)]; }
  // Requests that reached this node.
  int64_t received(NodeId node) const { return received_[static_cast<size_t>(node)]; }
  // Bytes of the arguments of those requests.
  int64_t received_bytes(NodeId node) const { return received_bytes_[static_cast<size_t>(node)]; }

  // --- The observer. ---

  // Called for each new Call::state: when a request leaves and arrives, and when its reply leaves
  // and arrives.
  using Observer = std::function<void(const Call&)>;
  void SetObserver(Observer observer) { observer_ = std::move(observer); }

  // --- The judge's direct line to a node: no network, no delay, no statistics. ---

  // Calls a method of the node and waits for the reply, at most until `timeout`. Returns nullopt if
  // the node is off, crashes, or does not answer in time. Only the judge's fibers may call this.
  std::optional<std::string> Ask(NodeId node, const std::string& method, std::string args,
                                 absl::Duration timeout);
  // The same over the network, from a machine that is never booted. Like a call over TCP, it may be
  // lost or late, but it never arrives twice.
  std::optional<std::string> CallFrom(NodeId client, NodeId node, const std::string& method,
                                      std::string args, absl::Duration timeout);
  // Calls a method of the node and ignores the reply. Any code may call this.
  void Tell(NodeId node, const std::string& method, std::string args);

 private:
  struct Question;

  size_t LinkIndex(NodeId from, NodeId to) const;
  Nanos TravelTime(const char* site);
  bool IsHeld(const Call& call) const {
    return (hold_ && hold_(call)) || (divert_ && divert_(call));
  }
  bool Alive(const Call& call) const;
  bool Reachable(const Call& call) const;
  // Each method takes a call one step further.
  void SendRequest(Call call, Nanos at);
  void ArriveRequest(uint64_t id);
  void SendReply(uint64_t id, Nanos at);
  void ArriveReply(uint64_t id);
  bool HasCaller(const Call& call) const;
  // Tells the caller the reply, or that there is none.
  void Return(const Call& call, std::optional<std::string> reply);
  void FailCall(uint64_t id, const char* why);
  void FailCallAt(uint64_t id, Nanos when, const char* why);
  void CopyRequest(const Call& call, Nanos when);
  // Fails the running calls between unconnected nodes, unless a link is mended by the next check.
  void LookAtRunningCalls();
  void Observe(const Call& call) {
    if (observer_) observer_(call);
  }
  void Record(sim::Topic topic, NodeId node, const Call& call, std::string_view bytes,
              const char* what);

  sim::World& world_;
  sim::Choices& choices_;
  NetworkModel model_;
  bool reliable_ = true;
  bool long_delays_ = false;
  bool long_reordering_ = false;
  uint64_t duplicate_per_thousand_ = 0;
  std::vector<bool> links_;
  Filter hold_;
  Filter divert_;
  std::map<uint64_t, Call> held_;  // by id
  std::map<uint64_t, Call> calls_;
  uint64_t next_id_ = 1;
  std::map<uint64_t, Question*> questions_;
  int64_t rpcs_ = 0;
  int64_t bytes_ = 0;
  std::vector<int64_t> sent_;
  std::vector<int64_t> received_;
  std::vector<int64_t> received_bytes_;
  Observer observer_;
};

}  // namespace labrpc

#endif  // RAFTLAB_LABRPC_NETWORK_H_
