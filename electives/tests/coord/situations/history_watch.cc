// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/situations/history_watch.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/border.h"
#include "tests/coord/rules.h"
#include "tests/coord/situations.h"

namespace tests::coord_situations {
namespace {

using coord::Answer;
using coord::Code;
using coord::Event;
using coord::Operation;
using Kind = Operation::Kind;

// Takes the calls in the order in which they began.
class HistoryWatch {
 public:
  explicit HistoryWatch(const Sessions& sessions) : sessions_(sessions) {}

  void Take(const TreeCall& call) {
    for (const Event& event : call.events) TakeEvent(call, event);
    int writes = 0;
    bool has_read_after_write = false;
    for (size_t i = 0; i < call.answers.size(); ++i) {
      const Operation& operation = call.operations[i];
      const Answer& answer = call.answers[i];
      kBadPath.ReachIf(answer.code == Code::kBadPath);
      kRefused.ReachIf(answer.code == Code::kSessionEnded &&
                       !sessions_.closed.contains(call.client));
      if (operation.is_read()) {
        has_read_after_write = writes > 0;
        TakeRead(call, operation, answer);
      } else {
        ++writes;
        kMixedList.ReachIf(has_read_after_write);
        TakeWrite(call, operation, answer);
      }
    }
  }

 private:
  struct Watched {
    const TreeCall* by = nullptr;  // the last call that has set a watch
    bool text = false;
    bool children = false;
    bool is_deleted = false;
  };
  struct Maker {
    int client = 0;
    bool is_numbered = false;
    bool is_ephemeral = false;
  };

  void TakeEvent(const TreeCall& call, const Event& event) {
    kEvent.Reach();
    kAwaitedNode.ReachIf(event.kind == Event::Kind::kCreated);
    kEventWithoutCall.ReachIf(call.operations.empty());
    const auto maker = makers_.find(event.path);
    kEventOfEnd.ReachIf(event.kind == Event::Kind::kDeleted && maker != makers_.end() &&
                        maker->second.is_ephemeral && EndOf(maker->second.client).has_value());
    if (const auto watched = watches_.find(event.path); watched != watches_.end()) {
      watched->second.erase(call.client);
    }
  }

  void TakeRead(const TreeCall& call, const Operation& read, const Answer& answer) {
    if (answer.code != Code::kOk) return;
    const auto unseen = written_.upper_bound(answer.zxid);
    kOldRead.ReachIf(unseen != written_.end() && unseen->second <= call.call_ns);
    if (!read.watch) return;
    Watched& watched = watches_[read.path][call.client];
    watched.by = &call;
    (read.kind == Kind::kChildren ? watched.children : watched.text) = true;
    kTwoWatches.ReachIf(watched.text && watched.children);
  }

  void TakeWrite(const TreeCall& call, const Operation& write, const Answer& answer) {
    kOtherVersion.ReachIf(answer.code == Code::kBadVersion);
    kChildOfEphemeral.ReachIf(answer.code == Code::kNoChildrenForEphemerals);
    if (answer.code != Code::kOk) return;
    const auto last = last_writes_.try_emplace(call.client, call.call_ns).first;
    kOnlySignsOfLife.ReachIf(absl::Nanoseconds(call.call_ns - last->second) > sessions_.timeout);
    last->second = call.return_ns.value_or(0);
    if (write.kind == Kind::kSync) return;
    written_[answer.zxid] = last->second;
    kEmptyText.ReachIf(write.kind == Kind::kSet && write.data.empty());
    kLargeText.ReachIf(std::ssize(write.data) == coord_rules::kAnswers.count());
    TakeChange(call, write, answer);
  }

  void TakeChange(const TreeCall& call, const Operation& change, const Answer& answer) {
    if (change.kind == Kind::kCreate) {
      kNumberAfterDelete.ReachIf(change.sequential && has_deleted_number_);
      makers_[answer.path] = {call.client, change.sequential, change.ephemeral};
    }
    if (const auto made = change.kind == Kind::kDelete ? makers_.extract(change.path)
                                                       : decltype(makers_)::node_type()) {
      has_deleted_number_ = has_deleted_number_ || made.mapped().is_numbered;
      kDeletedByOther.ReachIf(made.mapped().is_ephemeral && made.mapped().client != call.client);
    }
    const auto watchers = watches_.find(change.path);
    if (watchers == watches_.end()) return;
    for (auto& [client, watched] : watchers->second) {
      kOwnChange.ReachIf(watched.by == &call);
      kReplaced.ReachIf(watched.is_deleted && change.kind == Kind::kCreate);
      watched.is_deleted = change.kind == Kind::kDelete;
    }
  }

  std::optional<int64_t> EndOf(int client) const {
    const auto end = sessions_.ended.find(client);
    return end == sessions_.ended.end() ? std::nullopt : end->second;
  }

  const Sessions& sessions_;
  std::map<int64_t, int64_t> written_;                          // the time of return, by zxid
  std::map<int, int64_t> last_writes_;                          // the same, by client
  std::map<std::string_view, Maker> makers_;                    // by path
  std::map<std::string_view, std::map<int, Watched>> watches_;  // by path and client
  bool has_deleted_number_ = false;
};

// The client's session has ended with this change.
void FindAroundEnd(const std::vector<TreeCall>& calls, int client, int64_t zxid) {
  int64_t alive = 0;           // the session has lasted until then, at least
  int64_t gone = sim::kNever;  // the session had ended by then
  for (const TreeCall& call : calls) {
    if (call.answers.empty() || call.answers.front().code != Code::kOk) continue;
    if (call.answers.front().zxid >= zxid) {
      gone = std::min(gone, call.return_ns.value_or(gone));
    } else if (!call.operations.front().is_read()) {
      alive = call.call_ns;
    }
  }
  for (const TreeCall& call : calls) {
    if (call.client != client || call.answers.empty() || call.operations.front().is_read())
      continue;
    const Code code = call.answers.front().code;
    kWriteTooLate.ReachIf(code == Code::kSessionEnded && call.call_ns <= alive);
    kWriteInDoubt.ReachIf(code == Code::kOk && call.return_ns > gone);
  }
}

}  // namespace

void FindInHistory(const std::vector<TreeCall>& calls, const Sessions& sessions) {
  HistoryWatch watch(sessions);
  for (const TreeCall& call : calls) watch.Take(call);
  for (const auto& [client, zxid] : sessions.ended) {
    if (!zxid.has_value()) continue;
    (sessions.closed.contains(client) ? kClose : kTimeout).Reach();
    FindAroundEnd(calls, client, *zxid);
    for (const auto& other : sessions.ended) kSeveralEnds.ReachIf(other.second == *zxid - 1);
  }
}

}  // namespace tests::coord_situations
