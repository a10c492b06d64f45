// Part of Raftlab, under the MIT License (see LICENSE).
//
// The one interface through which reports and pictures (report/) follow a run. An observer only reads,
// so it changes neither the run nor its hash. A run without a log has none.

#ifndef RAFTLAB_SIM_WORLD_OBSERVER_H_
#define RAFTLAB_SIM_WORLD_OBSERVER_H_

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/border.h"
#include "sim/sim.h"

namespace sim {

struct Race;
namespace variables {
struct Delivery;
}

// A line of the run's log (trace.h).
struct LogLine {
  // `   4.310s n4  VOTE  term=4 granted to n2`
  std::string ToString() const;

  Nanos at = 0;
  NodeId node = 0;
  Topic topic = Topic::kInfo;
  std::string_view text = {};
  // Only a line about a message has these two. A heartbeat has the same shape as the one before it.
  std::string_view method = {};
  uint64_t shape = 0;
};

// The text of a message, with which its line ends.
std::string MessageInLog(std::string_view bytes);

// What has become of a remote call (labrpc/network.h).
struct CallProgress {
  enum class Kind : uint8_t { kSent, kCopied, kArrived, kAnswered, kReplied, kLost };

  Kind kind = Kind::kSent;
  uint64_t id = 0;
  NodeId from = 0;
  NodeId to = 0;
  std::string_view method = {};
  std::string_view bytes = {};  // the request that is sent, or the answer
  std::string_view note = {};   // the place that has sent it, or why it is lost
  uint64_t original = 0;        // of a copy
};

// Whatever adds a line to the log tells it first, and its own news second.
class Observer {
 public:
  virtual ~Observer() = default;

  virtual void OnLine(const LogLine& /*line*/) {}
  // A line that has a number, but that no listing of the log shows.
  virtual void OnUnlistedLine(Nanos /*at*/, NodeId /*node*/, Topic /*topic*/,
                              absl::FunctionRef<std::string()> /*text*/) {}

  virtual void OnBoot(const BootImage& /*image*/, Nanos /*now*/) {}
  virtual void OnCrash(NodeId /*node*/) {}
  virtual void OnPause(NodeId /*node*/, bool /*is_paused*/) {}
  virtual void OnLink(NodeId /*from*/, NodeId /*to*/, bool /*is_up*/) {}
  virtual void OnCall(const CallProgress& /*call*/) {}
  // A request, a reply or a loss enters the inbox of a machine.
  virtual void OnDelivery(const variables::Delivery& /*delivery*/) {}

  // A step causes these calls, in this order. The judge's own steps cause only the second one.
  virtual void BeforeStep(NodeId /*node*/, Nanos /*now*/, std::span<const Input> /*inputs*/) {}
  virtual void AfterStep(NodeId /*node*/, const StepResult& /*result*/) {}
  // A request, a reply, a save or a report, before the world acts on it.
  virtual void OnOutput(NodeId /*node*/, const Output& /*output*/) {}
  virtual void OnSave(NodeId /*node*/, bool /*has_new_snapshot*/) {}
  virtual void OnRace(const Race& /*race*/) {}
  // Not if an output has crashed the machine.
  virtual void AfterOutputs(NodeId /*node*/) {}
};

class Observers {
 public:
  // REQUIRES: the observer lives as long as the run.
  void Add(Observer* observer) { all_.push_back(observer); }

  template <class... Parameters, class... Arguments>
  void Tell(void (Observer::*news)(Parameters...), const Arguments&... arguments) const {
    for (Observer* const observer : all_) (observer->*news)(arguments...);
  }

 private:
  std::vector<Observer*> all_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_OBSERVER_H_
