// Part of Raftlab, under the MIT License (see LICENSE).
//
// The events of a run as the judge sees them at the border: what each machine got, and what it then saved,
// sent and replied. They have no writes, and need nothing from the student's process, so that a run with
// isolated servers has a story too. Only a run with a log notes them, and it keeps only the latest ones.

#ifndef RAFTLAB_SIM_WORLD_SEEN_EVENTS_H_
#define RAFTLAB_SIM_WORLD_SEEN_EVENTS_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "sim/border.h"
#include "sim/variable_recorder.h"

namespace sim::variables {

class SeenEvents {
 public:
  // Each run is a process of its own.
  static SeenEvents& OfThisRun();

  void Boot(NodeId node, const Moment& now, bool has_snapshot);
  // `line` is that of the arrival, in the log.
  void Deliver(const Delivery& delivery, int64_t line);
  void BeginStep(NodeId node, const Moment& now, std::span<const Input> inputs);
  // REQUIRES: it is an output of the current step, and a request, a reply, a save or a report.
  void AddOutput(const Output& output);

  // A test may warn of a violation at once, and fail for it later with the same sentence. These two
  // remember the number of its act (acts.h).
  void NoteWarning(const std::string& sentence, int64_t act);
  std::optional<int64_t> ActOfWarning(const std::string& sentence) const;

  // The one that the current step works on. REQUIRES: a step has begun.
  const Event* CurrentEvent() { return &Current().event; }
  // Gives the machine's output at this time a place, which the judge's side cannot look up itself.
  void SetPlace(NodeId node, Nanos at, std::string place);
  // Valid until the next call of another function.
  Stream Events();

 private:
  struct Seen {
    std::string_view Keep(std::string_view bytes);

    Event event;
    std::list<std::string> texts;  // behind the views of the event
  };
  using SeenPtr = std::shared_ptr<Seen>;

  struct Machine {
    std::map<std::tuple<Input::Kind, uint64_t>, SeenPtr> delivered;
    std::map<uint64_t, SeenPtr> open_requests;
    SeenPtr boot;  // until its first step
  };

  void List(const SeenPtr& seen, const Moment& now);
  Seen& Current();

  // Some tests count the large blocks of the heap (sim/memory.h), so these are no vectors.
  std::list<SeenPtr> listed_;
  std::map<NodeId, Machine> machines_;
  std::map<NodeId, std::list<SeenPtr>> boots_;
  std::map<std::string, int64_t> warnings_;
  std::list<SourceLine> places_;
  NodeId node_ = kJudge;  // of the current step
  Moment step_ = {};
  SeenPtr current_;  // null while a timer has had no effect
  std::vector<const Event*> events_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_WORLD_SEEN_EVENTS_H_
