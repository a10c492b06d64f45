// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/tree_picture.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/tree.h"
#include "tests/coord/call_picture.h"
#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kSessionRows{"Sessions", viewer::Form::kRows,
                                     "The sessions, as far as the answers show them."};
constexpr viewer::Table kNodeRows{
    "Nodes, as answers show them", viewer::Form::kRows,
    "The tree after all changes up to the largest zxid that a client has seen. A server's copy may "
    "be older or newer."};

void SetSession(viewer::Recording& recording, int machine, int life, int64_t line,
                const std::string& text, bool is_open = false) {
  const std::string name = recording.NameOf(machine);
  viewer::Facts(recording, viewer::kService, line)
      .Set(kSessionRows, absl::StrCat(name, " ", life),
           {.label = life == 1 ? name : absl::StrCat(name, ", boot ", life),
            .text = text,
            .is_firm = is_open});
}

void RecordSessions(const std::vector<DrawnCall>& calls, viewer::Recording& recording) {
  std::set<std::pair<int, int>> opened;  // machines and lives
  std::set<std::pair<int, int>> refused;
  for (const DrawnCall& it : calls) {
    for (const coord::Answer& answer : it.call->answers) {
      if (answer.code == coord::Code::kBadPath) continue;
      if (answer.code == coord::Code::kSessionEnded) {
        if (!refused.emplace(it.machine, it.life).second) continue;
        SetSession(recording, it.machine, it.life, it.returned, "ended: it got kSessionEnded");
      } else if (opened.emplace(it.machine, it.life).second) {
        SetSession(recording, it.machine, it.life, it.returned, "open", true);
      }
    }
  }
  for (const auto& [machine, life] : opened) {
    const std::vector<int64_t> cuts = PowerCuts(recording, machine);
    if (std::ssize(cuts) < life || refused.contains({machine, life})) continue;
    SetSession(recording, machine, life, cuts[static_cast<size_t>(life) - 1],
               "silent: the client has lost power");
  }
}

// Repeats the answered operations in the order of their zxids.
class NodeRecorder {
 public:
  NodeRecorder(const std::vector<DrawnCall>& calls, viewer::Recording& recording)
      : recording_(recording) {
    for (const DrawnCall& it : calls) {
      for (size_t i = 0; i < it.call->answers.size(); ++i) {
        const coord::Answer& answer = it.call->answers[i];
        if (answer.code != coord::Code::kOk && answer.code != coord::Code::kNoNode) continue;
        steps_.push_back({.drawn = &it, .operation = &it.call->operations[i], .answer = &answer});
      }
    }
    std::ranges::stable_sort(steps_, {}, [](const Step& step) {
      return std::pair(step.answer->zxid, step.operation->is_read());
    });
    int64_t seen = std::numeric_limits<int64_t>::max();
    for (auto step = steps_.rbegin(); step != steps_.rend(); ++step) {
      seen = std::min(seen, step->drawn->returned);
      step->seen = seen;
    }
  }

  void Record(EndedSessions ended) {
    for (const Step& step : steps_) {
      line_ = std::max({line_, step.seen, step.operation->is_read() ? 0 : step.drawn->began});
      for (auto& [client, zxid] : ended) {
        if (zxid.has_value() && *zxid <= step.answer->zxid)
          EndSession(client, *std::exchange(zxid, {}));
      }
      if (step.operation->is_read()) {
        RemoveMissing(step);
      } else if (step.answer->code == coord::Code::kOk) {
        Change(step);
      }
    }
  }

 private:
  struct Step {
    const DrawnCall* drawn = nullptr;
    const coord::Operation* operation = nullptr;
    const coord::Answer* answer = nullptr;
    int64_t seen = 0;  // the first line with an answer of this zxid, or of a larger one
  };

  void Change(const Step& step) {
    using Kind = coord::Operation::Kind;
    const coord::Operation& operation = *step.operation;
    if (operation.kind == Kind::kSync) return;
    if (operation.kind == Kind::kDelete) return Remove(operation.path);
    const bool creates = operation.kind == Kind::kCreate;
    const std::string& path = creates && operation.sequential ? step.answer->path : operation.path;
    if (creates && operation.ephemeral)
      owners_[path] = last_owners_[step.drawn->call->client] = step.drawn;
    std::string text =
        absl::StrCat("\"", operation.data.substr(0, 20), operation.data.size() > 20 ? "..." : "",
                     "\", version ", step.answer->stat.version, ", zxid ", step.answer->zxid);
    if (const auto owner = owners_.find(path); owner != owners_.end()) {
      absl::StrAppend(&text, ", ephemeral of client ", owner->second->call->client);
    }
    viewer::Facts(recording_, viewer::kService, line_)
        .Set(kNodeRows, path, {.label = path, .text = text});
  }

  void Remove(const std::string& path) {
    viewer::Facts(recording_, viewer::kService, line_).End(kNodeRows, path);
    owners_.erase(path);
  }

  // Ephemeral nodes vanish without a call. If the run fails early, only reads have shown that.
  void RemoveMissing(const Step& read) {
    const bool lists = read.operation->kind == coord::Operation::Kind::kChildren;
    const std::vector<std::string>& names = read.answer->children;
    for (const auto& [path, owner] : std::map(owners_)) {
      const std::string name = path.substr(path.rfind('/') + 1);
      const bool is_missing = read.answer->code == coord::Code::kNoNode
                                  ? path == read.operation->path
                                  : lists && path.starts_with('/') &&
                                        coord::ParentOf(path) == read.operation->path &&
                                        std::ranges::find(names, name) == names.end();
      if (is_missing) Remove(path);
    }
  }

  void EndSession(int client, int64_t zxid) {
    for (const auto& [path, owner] : std::map(owners_)) {
      if (owner->call->client == client) Remove(path);
    }
    const auto last = last_owners_.find(client);
    if (last == last_owners_.end()) return;
    SetSession(recording_, last->second->machine, last->second->life, line_,
               absl::StrCat("ended with zxid ", zxid));
  }

  viewer::Recording& recording_;
  std::vector<Step> steps_;
  int64_t line_ = 0;
  std::map<std::string, const DrawnCall*> owners_;  // the calls that made ephemeral nodes, by path
  std::map<int, const DrawnCall*> last_owners_;     // the last such call of each client
};

}  // namespace

void RecordTree(const std::vector<TreeCall>& calls, const EndedSessions& ended,
                viewer::Recording& recording) {
  const std::vector<DrawnCall> drawn = FindDrawnCalls(calls, recording);
  viewer::AddTable(recording, kSessionRows);
  RecordSessions(drawn, recording);
  RecordWatches(drawn, recording);
  viewer::AddTable(recording, kNodeRows);
  NodeRecorder(drawn, recording).Record(ended);
}

void RecordClose(sim::World& world, sim::NodeId node) {
  viewer::Recording* const recording = world.recording();
  if (recording == nullptr) return;
  viewer::AddTable(*recording, kSessionRows);
  SetSession(*recording, node, world.incarnation(node), recording->last_line(),
             "the client has called Close()");
}

}  // namespace tests
