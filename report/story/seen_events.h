// Part of Raftlab, under the MIT License (see LICENSE).
//
// The events of a run as the judge sees them at the border: what each machine got, and what it then saved,
// sent and replied. They have no writes, and need nothing from the student's process, so that a run with
// isolated servers has a story too. Only a run with a log notes them, and it keeps only the latest ones.
// A save without a snapshot has the bytes of its state, or their hash if they are long.

#ifndef RAFTLAB_REPORT_STORY_SEEN_EVENTS_H_
#define RAFTLAB_REPORT_STORY_SEEN_EVENTS_H_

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
#include "sim/world/observer.h"

namespace sim::variables {

class SeenEvents final : public Observer {
 public:
  void OnLine(const LogLine& /*line*/) override { ++last_line_; }
  void OnUnlistedLine(Nanos /*at*/, NodeId /*node*/, Topic /*topic*/,
                      absl::FunctionRef<std::string()> /*text*/) override {
    ++last_line_;
  }
  void OnBoot(const BootImage& image, Nanos now) override;
  void OnDelivery(const Delivery& delivery) override;
  void BeforeStep(NodeId node, Nanos now, std::span<const Input> inputs) override;
  void OnOutput(NodeId node, const Output& output) override;

  // The one that the current step works on. REQUIRES: a step has begun.
  const Event* CurrentEvent() { return &Current().event; }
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
  int64_t last_line_ = -1;
  NodeId node_ = kJudge;  // of the current step
  Moment step_ = {};
  SeenPtr current_;  // null while a timer has had no effect
  std::vector<const Event*> events_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_REPORT_STORY_SEEN_EVENTS_H_
