// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/watch_history.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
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

constexpr const char* kEventNames[] = {"kCreated", "kDeleted", "kDataChanged", "kChildrenChanged"};

struct Watch {
  const Operation* read;
  size_t call;
  int64_t zxid;
  bool waits_for_node;
  bool may_have_ended = false;  // an event has fitted this watch and another one

  bool of_children() const { return read->kind == Operation::Kind::kChildren; }
};

std::string NameOf(EventKind kind) { return kEventNames[static_cast<size_t>(kind)]; }

// The event that the change causes for the watch.
std::optional<EventKind> EventOf(const Watch& watch, const TreeChange& change) {
  if (change.zxid <= watch.zxid) return std::nullopt;
  if (change.path != watch.read->path) {
    const bool is_child = watch.of_children() && change.kind != EventKind::kDataChanged &&
                          coord::ParentOf(change.path) == watch.read->path;
    return is_child ? std::optional(EventKind::kChildrenChanged) : std::nullopt;
  }
  if (watch.waits_for_node != (change.kind == EventKind::kCreated)) return std::nullopt;
  if (watch.of_children() && change.kind == EventKind::kDataChanged) return std::nullopt;
  return change.kind;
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
  for (Watch& watch : newer) watch.may_have_ended |= fits(watch);
  if (const auto watch = std::ranges::find_if(older, fits); watch != older.end()) {
    std::erase_if(older, [&event, of_children = watch->of_children()](const Watch& other) {
      return other.read->path == event.path &&
             (event.kind == EventKind::kDeleted || other.of_children() == of_children);
    });
    return true;
  }
  const auto watch = std::ranges::find_if(newer, fits);
  if (watch == newer.end()) return false;
  newer.erase(watch);
  return true;
}

TreeReport WrongEvent(const sim::Rule& rule, std::vector<size_t> calls, std::string explanation) {
  return {{.verdict = linearizability::Verdict::kIllegal,
           .explanation = std::move(explanation),
           .witness = calls,
           .culprit = calls.back()},
          &rule};
}

}  // namespace

std::optional<TreeReport> CheckWatches(const std::vector<TreeCall>& calls,
                                       const std::vector<TreeChange>& changes) {
  std::map<int, std::vector<Watch>> open;  // by client
  for (size_t index = 0; index < calls.size(); ++index) {
    const TreeCall& call = calls[index];
    std::vector<Watch>& watches = open[call.client];
    std::vector<Watch> new_watches = WatchesOf(call, index);
    for (const Event& event : call.events) {
      if (!EndWatches(event, call, changes, watches, new_watches)) {
        return WrongEvent(coord_rules::kEventHasWatch, {index},
                          absl::StrFormat("client %d heard of %s of \"%s\", but it has no "
                                          "watch that such a change would end",
                                          call.client, NameOf(event.kind), event.path));
      }
    }
    for (size_t i = 0; i < call.answers.size(); ++i) {
      const Answer& answer = call.answers[i];
      if (answer.code == Code::kBadPath || answer.code == Code::kSessionEnded) continue;
      for (const Watch& open_watch : watches) {
        const TreeChange* missed = Missed(open_watch, changes, answer.zxid);
        if (missed == nullptr || open_watch.may_have_ended) continue;
        return WrongEvent(
            coord_rules::kEventFirst, {open_watch.call, index},
            absl::StrFormat("client %d's %s has zxid %d, so it shows that \"%s\" has changed (zxid "
                            "%d). But the client has not heard %s yet, for which its %s had set a "
                            "watch. An event comes before the answers that show its change",
                            call.client, CallText(call.operations[i]), answer.zxid, missed->path,
                            missed->zxid, NameOf(*EventOf(open_watch, *missed)),
                            CallText(*open_watch.read)));
      }
    }
    watches.insert(watches.end(), new_watches.begin(), new_watches.end());
  }
  return std::nullopt;
}

}  // namespace tests
