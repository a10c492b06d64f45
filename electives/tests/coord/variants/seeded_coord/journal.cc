// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/journal.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "coord/design_choices.h"

namespace coord {
namespace {

using Kind = Event::Kind;

std::optional<Watch> WatchOf(const Operation& read, const Answer& answer) {
  if (!read.watch || !read.is_read()) return std::nullopt;
  const bool is_missing = read.kind == Operation::Kind::kExists && answer.code == Code::kNoNode;
  if (answer.code != Code::kOk && !is_missing) return std::nullopt;
  return Watch{.path = read.path,
               .of_children = read.kind == Operation::Kind::kChildren,
               .since = answer.zxid,
               .czxid = is_missing ? -1 : answer.stat.czxid};
}

}  // namespace

void Journal::Note(int64_t zxid, Event event) {
  changes_.push_back({zxid, std::move(event)});
  if (std::ssize(changes_) <= kSeveralChanges.OneOf("journal", {0, 0, 4, 1000})) return;
  complete_after_ = changes_.front().zxid;
  changes_.pop_front();
}

void Journal::Restart(int64_t zxid) {
  changes_.clear();
  complete_after_ = zxid;
}

std::optional<Journal::Change> Journal::FirstChange(const Watch& watch) const {
  for (const Change& change : changes_) {
    if (change.zxid <= watch.since) continue;
    const auto& [kind, path] = change.event;
    if (path == watch.path) {
      if (!watch.of_children || kind == Kind::kDeleted) return change;
    } else if (watch.of_children && kind != Kind::kDataChanged && ParentOf(path) == watch.path) {
      return Change{change.zxid, {Kind::kChildrenChanged, watch.path}};
    }
  }
  return std::nullopt;
}

// The zxid of a deletion is unknown. The node's czxid stands for it.
std::optional<Journal::Change> Journal::LastChange(const Watch& watch, const Tree& tree) {
  const auto node = tree.nodes.find(watch.path);
  if (watch.czxid < 0 && node == tree.nodes.end()) return std::nullopt;
  const bool is_new = node != tree.nodes.end() && node->second.stat.czxid != watch.czxid;
  const bool tells_latest = kSeveralChanges.Flag("the latest change of a new node");
  if (is_new && (watch.czxid < 0 || tells_latest)) {
    const Stat& stat = node->second.stat;
    const bool tells_set = tells_latest && stat.version > 0 && !watch.of_children;
    return tells_set ? Change{stat.mzxid, {Kind::kDataChanged, watch.path}}
                     : Change{stat.czxid, {Kind::kCreated, watch.path}};
  }
  if (node == tree.nodes.end() || is_new) {
    return Change{watch.czxid, {Kind::kDeleted, watch.path}};
  }
  const int64_t zxid = watch.of_children ? node->second.stat.pzxid : node->second.stat.mzxid;
  if (zxid <= watch.since) return std::nullopt;
  return Change{zxid,
                {watch.of_children ? Kind::kChildrenChanged : Kind::kDataChanged, watch.path}};
}

void Journal::Look(const Tree& tree, const Request& request, Reply* reply) const {
  if (reply->has_ended && kAfterTheSession.Flag("silence")) return;
  std::vector<Watch> watches = request.watches.value_or(std::vector<Watch>());
  const size_t old = watches.size();
  for (size_t i = 0; i < reply->answers.size(); ++i) {
    const std::optional<Watch> watch = WatchOf(request.command.operations[i], reply->answers[i]);
    if (watch.has_value()) watches.push_back(*watch);
  }
  const bool is_complete =
      std::ranges::all_of(watches, [&](const Watch& w) { return w.since >= complete_after_; });
  std::set<std::tuple<std::string, Kind, int64_t>> told;
  std::set<std::pair<std::string, bool>> kept;
  std::multimap<int64_t, std::pair<size_t, Event>> fired;  // by zxid
  for (size_t i = 0; i < watches.size(); ++i) {
    const Watch& watch = watches[i];
    const std::optional<Change> change = is_complete ? FirstChange(watch) : LastChange(watch, tree);
    if (!change.has_value()) {
      if (kept.emplace(watch.path, watch.of_children).second) reply->watches.push_back(watch);
    } else if (told.emplace(watch.path, change->event.kind, change->zxid).second) {
      fired.emplace(change->zxid, std::pair(i, change->event));
    }
  }
  for (const auto& [zxid, one] : fired) {
    (one.first < old ? reply->events : reply->own_events).push_back(one.second);
  }
  if (kEventOrder.Flag("by path")) {
    std::ranges::stable_sort(reply->events, std::ranges::greater(), &Event::path);
  }
}

}  // namespace coord
