// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/live_drawer.h"

#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "raft/apply.h"
#include "sim/clock.h"
#include "sim/failure.h"

namespace serve {
namespace {

using Kind = Event::Kind;

// The judge's code cannot read a message.
struct Unreadable : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace

Drawer::Drawer(sim::World* world, const std::vector<std::string>& server_groups, int64_t began)
    : world_(world), began_(began) {
  for (size_t i = 0; i < server_groups.size(); ++i) {
    if (i == 0 || server_groups[i] != server_groups[i - 1]) {
      groups_.push_back({server_groups[i], {.first = static_cast<int>(i), .count = 0}});
    }
    ++groups_.back().servers.count;
  }
  Begin();
  for (const Group& group : groups_) recorders_.emplace_back(*world_, group.servers);
  sim::LeaveWorld();
  sim::SetFailureHandler(
      [](const sim::Failure& failure) { throw Unreadable(failure.WholeMessage()); });
}

void Drawer::Begin() {
  recording_ = {};
  world_->SetRecording(&recording_);
  Line(0, "TEST", "earlier events are left out");
  for (size_t i = 0; i < recorders_.size(); ++i) {
    const auto& [name, servers] = groups_[i];
    recording().Add("group", name, servers.first, servers.count);
    recorders_[i].BeginAgain(servers);
    for (int server = servers.first; server < servers.end(); ++server) {
      recording().Add("change", server, "power", up_.contains(server), 0);
      recording().Add("change", server, "pause", stopped_.contains(server), 0);
      for (const int other : cut_[server]) Link(server, other, false);
    }
  }
  for (auto& [key, call] : std::exchange(calls_, {})) {  // they are on their way
    const State state = std::exchange(call.state, State::kRequestSent);
    const uint64_t id = call.id;
    Sent(key, std::move(call));
    if (state == State::kRequestSent) continue;
    calls_[key].state = state;
    recording().Arrived(id);
  }
}

void Drawer::Add(const Event& event) {
  now_ = event.at - began_;
  const int server = event.server;
  tests::Recorder& recorder = RecorderOf(server);
  switch (event.kind) {
    case Kind::kBoots:
      Line(server, "BOOT", absl::StrCat("process ", event.call));
      up_.insert(server);
      stopped_.erase(server);
      for (const int other : std::exchange(cut_[server], {})) Link(server, other, true);
      recorder.Booted(server);
      return recording().Changed(server, viewer::Change::kPower, "boots from its disk", 1);
    case Kind::kEnded:
      Line(server, "CRSH", "its process has ended");
      up_.erase(server);
      return recording().Changed(server, viewer::Change::kPower, "has ended");
    case Kind::kStopped:
    case Kind::kGoesOn: {
      const bool stops = event.kind == Kind::kStopped;
      Line(server, "TEST", stops ? "paused" : "continues");
      stops ? (void)stopped_.insert(server) : (void)stopped_.erase(server);
      return recording().Changed(server, viewer::Change::kPause, stops ? "is paused" : "continues",
                                 stops ? 1 : 0);
    }
    case Kind::kCut:
      Line(server, "NETW", absl::StrCat("cut off from n", event.peer));
      cut_[server].insert(event.peer);
      return Link(server, event.peer, false);
    case Kind::kHealed:
      Line(server, "NETW", "its links are restored");
      for (const int other : std::exchange(cut_[server], {})) Link(server, other, true);
      return;
    case Kind::kSaved:
      Line(server, "DISK", "saved");
      return recorder.Saved(server);
    case Kind::kApplied:
      return Applied(server, event.bytes);
    default:
      return Message(event);
  }
}

tests::Recorder& Drawer::RecorderOf(int server) {
  size_t group = 0;
  while (groups_[group].servers.end() <= server) ++group;
  return recorders_[group];
}

void Drawer::Line(int server, const char* topic, const std::string& text) {
  recording().AddLine(now_, server, topic, text);
}

void Drawer::Link(int from, int to, bool up) {
  recording().Add("link", from, to, up);
  recording().Add("link", to, from, up);
}

void Drawer::Applied(int server, const std::string& bytes) {
  const absl::StatusOr<raft::ApplyMsg> msg = labgob::Decode<raft::ApplyMsg>(bytes);
  if (!msg.ok()) return;  // an event of the lab's service
  Line(server, "APLY", absl::StrCat(msg->term, "/", msg->index, " ", sim::MessageInLog(msg->data)));
  recording().Changed(server, viewer::Change::kApplied,
                      absl::StrFormat("applies entry %d of term %d", msg->index, msg->term),
                      msg->index, msg->term);
  RecorderOf(server).Applied(server, msg->index);
}

void Drawer::Message(const Event& event) {
  if (event.kind == Kind::kSent) {
    const int count = groups_.back().servers.end();
    if (event.peer < 0 || event.peer >= count) return;  // nobody has this number
    labrpc::Call call;
    call.id = ++last_id_;
    call.from = event.server;
    call.to = event.peer;
    call.method = event.method;
    call.args = event.bytes;
    return Sent({event.server, event.call}, std::move(call));
  }
  const bool is_callers = event.kind == Kind::kReplied || event.kind == Kind::kLost;
  const auto found = calls_.find({is_callers ? event.server : event.peer, event.call});
  if (found == calls_.end()) return;  // of a client, or from before
  labrpc::Call& call = found->second;
  const std::string name = absl::StrFormat("#%d %s", call.id, call.method);
  if (event.kind == Kind::kArrived) {
    call.state = State::kHandling;
    Line(call.to, "RECV", absl::StrCat(name, " <- n", call.from));
    recording().Arrived(call.id);
  } else if (event.kind == Kind::kAnswered) {
    call.state = State::kReplySent;
    call.reply = event.bytes;
    const std::string reply = sim::MessageInLog(call.reply);
    Line(call.to, "RPLY", absl::StrCat(name, " to n", call.from, " ", reply));
    recording().Answered(call.id, reply);
  } else if (event.kind == Kind::kReplied) {
    call.state = State::kReplied;
    Line(call.from, "RPLY",
         absl::StrCat(name, " -> n", call.to, " ", sim::MessageInLog(call.reply)));
    recording().Replied(call.id);
  } else {
    Line(call.from, "DROP", name);
    recording().Lost(call.id, "no reply came");
  }
  if (event.kind != Kind::kLost) Moved(call);
  if (is_callers) calls_.erase(found);
}

void Drawer::Sent(const Key& key, labrpc::Call call) {
  const std::string args = sim::MessageInLog(call.args);
  Line(call.from, "SEND", absl::StrFormat("#%d %s -> n%d %s", call.id, call.method, call.to, args));
  recording().Sent(call.id, call.from, call.to, call.method, "", args.size());
  Moved(calls_[key] = std::move(call));
}

void Drawer::Moved(const labrpc::Call& call) {
  tests::Recorder& recorder = RecorderOf(call.from);
  if (&recorder != &RecorderOf(call.to)) return;
  try {
    recorder.Moved(call);
  } catch (const Unreadable&) {  // then the picture shows only its words
  }
}

}  // namespace serve
