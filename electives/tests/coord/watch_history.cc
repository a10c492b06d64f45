// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/watch_history.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "coord/tree.h"
#include "tests/coord/rules.h"
#include "tests/coord/tree_text.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Code;
using coord::Event;
using coord::Operation;
using EventKind = Event::Kind;

struct Watch {
  const Operation* read;
  size_t call;
  int64_t zxid;
  bool waits_for_node;
  bool may_have_ended = false;  // an event has fitted this watch and another one

  bool of_children() const { return read->kind == Operation::Kind::kChildren; }
};

// The event that describes the change to the watch. The change need not be the first one since the read: a
// node that was missing can be created and then set, and one that existed can be deleted and then created.
std::optional<EventKind> EventOf(const Watch& watch, const TreeChange& change) {
  if (change.zxid <= watch.zxid) return std::nullopt;
  if (change.path != watch.read->path) {
    const bool is_child = watch.of_children() && change.kind != EventKind::kDataChanged &&
                          coord::ParentOf(change.path) == watch.read->path;
    return is_child ? std::optional(EventKind::kChildrenChanged) : std::nullopt;
  }
  if (watch.of_children() && change.kind == EventKind::kDataChanged) return std::nullopt;
  return change.kind;
}

// True if the first change after the watch's read can be of this kind.
bool MayComeFirst(const Watch& watch, EventKind kind) {
  return watch.waits_for_node == (kind == EventKind::kCreated);
}

// The first change up to `zxid` of which the client must have heard. It may miss a node that was made and
// deleted again, as a server may have looked only later.
const TreeChange* Missed(const Watch& watch, const std::vector<TreeChange>& changes, int64_t zxid) {
  const TreeChange* missed = nullptr;
  for (const TreeChange& change : changes) {
    if (missed == nullptr && change.zxid <= zxid && EventOf(watch, change)) missed = &change;
    const bool is_gone = change.path == watch.read->path && change.kind == EventKind::kDeleted;
    if (watch.waits_for_node && is_gone) missed = nullptr;
  }
  return missed;
}

// The watches that the call sets. It has this index among all calls.
std::vector<Watch> WatchesOf(const TreeCall& call, size_t index) {
  std::vector<Watch> watches;
  for (size_t i = 0; i < call.answers.size(); ++i) {
    const Operation& read = call.operations[i];
    const Answer& answer = call.answers[i];
    const bool waits_for_node =
        read.kind == Operation::Kind::kExists && answer.code == Code::kNoNode;
    if (!read.watch || (answer.code != Code::kOk && !waits_for_node)) continue;
    watches.push_back({&read, index, answer.zxid, waits_for_node});
  }
  return watches;
}

// Ends the watches of an event that came before `call` returned. `older` are the watches of earlier
// calls, and `newer` are the call's own. Returns false if the event fits no watch.
bool EndWatches(const Event& event, const TreeCall& call, const std::vector<TreeChange>& changes,
                std::vector<Watch>& older, std::vector<Watch>& newer) {
  const auto fits = [&](const Watch& watch) {
    return watch.read->path == event.path &&
           std::ranges::any_of(changes, [&](const TreeChange& change) {
             return change.earliest_ns <= call.return_ns && EventOf(watch, change) == event.kind;
           });
  };
  const auto ends = [&](const Watch& watch) {
    return MayComeFirst(watch, event.kind) && fits(watch);
  };
  for (Watch& watch : older) watch.may_have_ended |= fits(watch);
  for (Watch& watch : newer) watch.may_have_ended |= fits(watch);
  if (const auto watch = std::ranges::find_if(older, ends); watch != older.end()) {
    const Watch ended = *watch;
    const auto is_concerned = [&](const Watch& other) {
      return other.read->path == event.path &&
             (event.kind == EventKind::kDeleted || other.of_children() == ended.of_children());
    };
    // A later read of the same list may have come after the change. Then its watch may go on.
    for (Watch& other : older) other.may_have_ended |= is_concerned(other);
    std::erase_if(older, [&](const Watch& other) {
      if (!is_concerned(other) || !MayComeFirst(other, event.kind)) return false;
      return other.call != ended.call || other.zxid <= ended.zxid;
    });
    return true;
  }
  if (const auto watch = std::ranges::find_if(newer, ends); watch != newer.end()) {
    newer.erase(watch);
    return true;
  }
  // The event can only describe a later change. Its kind does not tell which watch it has ended, so all stay.
  return std::ranges::any_of(older, fits) || std::ranges::any_of(newer, fits);
}

// True if the client's session has ended with this change or an earlier one.
bool HasEnded(const EndedSessions& ended, int client, int64_t zxid) {
  const auto end = ended.find(client);
  return end != ended.end() && end->second.has_value() && *end->second <= zxid;
}

TreeReport WrongEvent(const sim::Rule& rule, std::vector<size_t> calls, std::string sentence,
                      std::string more = "") {
  const linearizability::Finding finding = {std::move(sentence), std::move(more)};
  return {{.verdict = linearizability::Verdict::kIllegal,
           .explanation = finding.Text(),
           .finding = finding,
           .witness = calls,
           .culprit = calls.back()},
          &rule};
}

TreeReport EventWithoutWatch(const std::vector<TreeCall>& calls, size_t index, const Event& event,
                             std::string_view why) {
  return WrongEvent(
      coord_rules::kEventHasWatch, {index},
      absl::StrFormat("client %d heard %s, but %s", calls[index].client, EventName(event), why));
}

// True if the write may cause the event, now or at the end of its session.
bool MayCause(const Operation& write, const Event& event) {
  using Kind = Operation::Kind;
  const bool is_node =
      write.sequential ? event.path.starts_with(write.path) : event.path == write.path;
  switch (event.kind) {
    case EventKind::kCreated:
      return is_node && write.kind == Kind::kCreate;
    case EventKind::kDeleted:
      return is_node && (write.kind == Kind::kDelete || write.ephemeral);
    case EventKind::kDataChanged:
      return is_node && write.kind == Kind::kSet;
    case EventKind::kChildrenChanged:
      return (write.kind == Kind::kCreate || write.kind == Kind::kDelete) &&
             coord::ParentOf(write.path) == event.path;
  }
  return false;
}

}  // namespace

std::optional<TreeReport> FindImpossibleEvent(const std::vector<TreeCall>& calls, size_t index) {
  for (const Event& event : calls[index].events) {
    const auto may_cause = [&event](const TreeCall& call) {
      return std::ranges::any_of(call.operations,
                                 [&event](const Operation& one) { return MayCause(one, event); });
    };
    if (std::ranges::any_of(calls, may_cause)) continue;
    return EventWithoutWatch(calls, index, event, "no client has asked for such a change");
  }
  return std::nullopt;
}

std::optional<TreeReport> CheckWatches(const std::vector<TreeCall>& calls,
                                       const std::vector<TreeChange>& changes,
                                       const EndedSessions& ended) {
  std::map<int, std::vector<Watch>> open;  // by client
  for (size_t index = 0; index < calls.size(); ++index) {
    const TreeCall& call = calls[index];
    std::vector<Watch>& watches = open[call.client];
    std::vector<Watch> new_watches = WatchesOf(call, index);
    for (const Event& event : call.events) {
      if (!EndWatches(event, call, changes, watches, new_watches)) {
        return EventWithoutWatch(
            calls, index, event,
            "it has no watch for this event, or no such change has happened since the watch began");
      }
    }
    for (size_t i = 0; i < call.answers.size(); ++i) {
      const Answer& answer = call.answers[i];
      if (answer.code == Code::kBadPath || answer.code == Code::kSessionEnded) continue;
      if (HasEnded(ended, call.client, answer.zxid)) continue;
      for (const Watch& open_watch : watches) {
        const TreeChange* missed = Missed(open_watch, changes, answer.zxid);
        if (missed == nullptr || open_watch.may_have_ended) continue;
        return WrongEvent(
            coord_rules::kEventFirst, {open_watch.call, index},
            absl::StrFormat(
                "client %d's %s has zxid %d, so it shows that \"%s\" has changed (zxid %d)",
                call.client, CallText(call.operations[i]), answer.zxid, missed->path, missed->zxid),
            absl::StrFormat(
                "But the client has not heard %s yet, for which its %s had set a watch.",
                EventName(
                    {EventOf(open_watch, *missed).value_or(missed->kind), open_watch.read->path}),
                CallText(*open_watch.read)));
      }
    }
    watches.insert(watches.end(), new_watches.begin(), new_watches.end());
  }
  return std::nullopt;
}

}  // namespace tests
