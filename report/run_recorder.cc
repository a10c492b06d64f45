// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/run_recorder.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "report/viewer/facts.h"
#include "sim/world/situation.h"

namespace sim {

RunRecorder::RunRecorder(World& world) : world_(world) {
  world.observers().Add(this);
  world.SetRecording(&recording_);
}

// A server that repeats something without a pause makes millions of lines. The recording has the
// first ones, and the failure.
void RunRecorder::AddLine(const LogLine& line) {
  constexpr size_t kMostLines = 200'000;
  recording_.AddLine(line.at, line.node, TopicName(line.topic), line.text);
  if (recording_.lines().size() != kMostLines) return;
  recording_.AddLine(line.at, kJudge, TopicName(Topic::kTest),
                     "from here on, the picture shows only the end of the run");
  world_.SetRecording(nullptr);
}

void RunRecorder::OnLine(const LogLine& line) {
  if (is_full() && line.topic != Topic::kFail) return;
  // The line before this one has reached them.
  for (const Situation* situation : Situation::All()) {
    if (situation->reached() && situations_.insert(situation->id).second)
      recording_.Add("situation", situation->id);
  }
  AddLine(line);
}

void RunRecorder::OnUnlistedLine(Nanos at, NodeId node, Topic topic,
                                 absl::FunctionRef<std::string()> text) {
  if (!is_full()) AddLine({at, node, topic, text()});
}

void RunRecorder::OnBoot(const BootImage& image, Nanos /*now*/) {
  constexpr int64_t kBoots = 1;
  if (is_full()) return;
  if (image.life == 1) return recording_.Add("change", image.node, "power", kBoots, 0);
  recording_.Changed(image.node, viewer::Change::kPower, "boots from its disk", kBoots);
}

void RunRecorder::OnCrash(NodeId node) {
  fibers_.erase(node);
  if (!is_full()) recording_.Changed(node, viewer::Change::kPower, "loses power");
}

void RunRecorder::OnPause(NodeId node, bool is_paused) {
  if (is_full()) return;
  recording_.Changed(node, viewer::Change::kPause, is_paused ? "is paused" : "continues",
                     is_paused ? 1 : 0);
}

void RunRecorder::OnLink(NodeId from, NodeId to, bool is_up) {
  if (!is_full()) recording_.Add("link", from, to, is_up);
}

void RunRecorder::OnCall(const CallProgress& call) {
  if (is_full()) return;
  const std::string note(call.note);
  switch (call.kind) {
    case CallProgress::Kind::kSent:
      return recording_.Sent(call.id, call.from, call.to, std::string(call.method), note,
                             MessageInLog(call.bytes).size());
    case CallProgress::Kind::kCopied:
      return recording_.Copied(call.id, call.original);
    case CallProgress::Kind::kArrived:
      return recording_.Arrived(call.id);
    case CallProgress::Kind::kAnswered:
      return recording_.Answered(call.id, MessageInLog(call.bytes));
    case CallProgress::Kind::kReplied:
      return recording_.Replied(call.id);
    case CallProgress::Kind::kLost:
      return recording_.Lost(call.id, note.c_str());
  }
}

void RunRecorder::BeforeStep(NodeId node, Nanos /*now*/, std::span<const Input> /*inputs*/) {
  if (!is_full()) recording_.BeginStep(node);
}

void RunRecorder::OnOutput(NodeId node, const Output& output) {
  if (!is_full()) recording_.BeginOutput(node, output.at);
}

void RunRecorder::OnSave(NodeId node, bool has_new_snapshot) {
  constexpr size_t kShownStateBytes = 1000;
  if (is_full()) return;
  const Disk& disk = world_.disk(node);
  const std::string state = labgob::Describe(disk.state, kShownStateBytes)
                                .value_or(absl::StrCat(disk.state.size(), " bytes"));
  recording_.Add("saved", node, recording_.Text(state), disk.snapshot.size(), has_new_snapshot);
}

void RunRecorder::OnRace(const Race& race) {
  constexpr viewer::Table kRacePins{"Data races", viewer::Form::kPins,
                                    "The later access of a race."};
  if (is_full()) return;
  viewer::AddTable(recording_, kRacePins);
  viewer::Facts(recording_, race.traced.node)
      .Set(kRacePins, race.key, {.label = "data race", .is_firm = true});
  recording_.Changed(race.traced.node, viewer::Change::kRace, "has a data race");
}

void RunRecorder::AfterOutputs(NodeId node) {
  if (is_full()) return;
  std::map<std::string, int> alike;  // a leader may have hundreds of calls under way
  for (const FiberWait& wait : world_.Waits(node)) ++alike[wait.Describe(/*with_time=*/false)];
  std::vector<std::string> fibers;
  fibers.reserve(alike.size());
  for (const auto& [fiber, count] : alike)
    fibers.push_back(count == 1 ? fiber : absl::StrCat(fiber, " (", count, " like this)"));
  if (fibers == fibers_[node]) return;
  std::vector<int64_t> texts;
  texts.reserve(fibers.size());
  for (const std::string& fiber : fibers) texts.push_back(recording_.Text(fiber));
  recording_.Add("fibers", node, texts);
  fibers_[node] = std::move(fibers);
}

}  // namespace sim
