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
    for (const Event& event : call.events) {
      const auto watch = std::ranges::find_if(watches, [&](const Watch& watch) {
        return watch.read->path == event.path &&
               std::ranges::any_of(changes, [&](const TreeChange& change) {
                 return EventOf(watch, change) == event.kind;
               });
      });
      if (watch == watches.end()) {
        return WrongEvent(coord_rules::kEventHasWatch, {index},
                          absl::StrFormat("client %d heard of %s of \"%s\", but it has no "
                                          "watch that such a change would end",
                                          call.client, NameOf(event.kind), event.path));
      }
      const bool of_children = watch->of_children();
      std::erase_if(watches, [&event, of_children](const Watch& watch) {
        return watch.read->path == event.path &&
               (event.kind == EventKind::kDeleted || watch.of_children() == of_children);
      });
    }
    for (size_t i = 0; i < call.answers.size(); ++i) {
      const Answer& answer = call.answers[i];
      if (answer.code == Code::kBadPath || answer.code == Code::kSessionEnded) continue;
      for (const Watch& open_watch : watches) {
        const TreeChange* missed = Missed(open_watch, changes, answer.zxid);
        if (missed == nullptr) continue;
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
    for (size_t i = 0; i < call.answers.size(); ++i) {
      const Operation& read = call.operations[i];
      const Answer& answer = call.answers[i];
      const bool waits_for_node =
          read.kind == Operation::Kind::kExists && answer.code == Code::kNoNode;
      if (!read.watch || (answer.code != Code::kOk && !waits_for_node)) continue;
      watches.push_back({&read, index, answer.zxid, waits_for_node});
    }
  }
  return std::nullopt;
}

}  // namespace tests
