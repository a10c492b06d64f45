// Part of Raftlab, under the MIT License (see LICENSE).
//
// Records what the world does for the picture of a run. The tests of a lab add its meaning.

#ifndef RAFTLAB_REPORT_RUN_RECORDER_H_
#define RAFTLAB_REPORT_RUN_RECORDER_H_

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "report/viewer/recording.h"
#include "sim/world/observer.h"
#include "sim/world/world.h"

namespace sim {

class RunRecorder final : public Observer {
 public:
  // Joins the world, whose recording() is then this one's. REQUIRES: the world makes log lines.
  explicit RunRecorder(World& world);
  RunRecorder(const RunRecorder&) = delete;
  RunRecorder& operator=(const RunRecorder&) = delete;

  // Unlike World::recording(), this is there even if it is full.
  viewer::Recording& recording() { return recording_; }

  void OnLine(const LogLine& line) override;
  void OnUnlistedLine(Nanos at, NodeId node, Topic topic,
                      absl::FunctionRef<std::string()> text) override;
  void OnBoot(const BootImage& image, Nanos now) override;
  void OnCrash(NodeId node) override;
  void OnPause(NodeId node, bool is_paused) override;
  void OnLink(NodeId from, NodeId to, bool is_up) override;
  void OnCall(const CallProgress& call) override;
  void BeforeStep(NodeId node, Nanos now, std::span<const Input> inputs) override;
  void OnOutput(NodeId node, const Output& output) override;
  void OnSave(NodeId node, bool has_new_snapshot) override;
  void OnRace(const Race& race) override;
  void AfterOutputs(NodeId node) override;

 private:
  bool is_full() const { return world_.recording() == nullptr; }
  void AddLine(const LogLine& line);

  World& world_;
  viewer::Recording recording_;
  std::set<std::string_view> situations_;
  std::map<NodeId, std::vector<std::string>> fibers_;  // as recorded last
};

}  // namespace sim

#endif  // RAFTLAB_REPORT_RUN_RECORDER_H_
