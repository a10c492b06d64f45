// Part of Raftlab, under the MIT License (see LICENSE).
//
// [5C] Watches. The clerk keeps them and sends them with its calls, and the servers keep nothing. A
// watch has the zxid of its read, and a node has the zxids of its last changes. So any server can
// tell whether the watch has ended, and a watch survives the crash of a server.

#include <algorithm>
#include <optional>

#include "coord/clerk.h"
#include "coord/coord_server.h"
#include "sim/sim.h"

namespace coord {

namespace {

// The event of the watch, if its node has changed. The tree is as new as the watch, or newer.
std::optional<Event> EventOf(const Tree& tree, const Watch& watch) {
  using Kind = Event::Kind;
  const auto node = tree.nodes.find(watch.path);
  const bool exists = node != tree.nodes.end();
  if (!watch.existed) {
    if (exists) return Event{Kind::kCreated, watch.path};
    return std::nullopt;
  }
  // If the node was made later, the one with the watch is gone.
  if (!exists || node->second.stat.czxid > watch.zxid) return Event{Kind::kDeleted, watch.path};
  const Stat& stat = node->second.stat;
  if (watch.of_children && stat.pzxid > watch.zxid) {
    return Event{Kind::kChildrenChanged, watch.path};
  }
  if (!watch.of_children && stat.mzxid > watch.zxid) return Event{Kind::kDataChanged, watch.path};
  return std::nullopt;
}

}  // namespace

// ---- The server. ----

Reply CoordServer::Await(const ClerkArgs& args) {
  sim::MutexLock lock(&mu_);
  const absl::Time end = sim::Now() + kPatience;
  Reply reply{.done = true};
  while (true) {
    // An older copy knows less than the client, so it cannot say what has changed.
    if (state_.tree.zxid >= args.seen) reply.events = EventsOf(args.watches);
    if (!reply.events.empty() || !applied_.WaitFor(&mu_, end - sim::Now())) return reply;
  }
}

std::vector<Fired> CoordServer::EventsOf(const std::vector<Watch>& watches) const {
  std::vector<Fired> events;
  for (const Watch& watch : watches) {
    const std::optional<Event> event = EventOf(state_.tree, watch);
    if (event.has_value()) events.push_back({watch, *event});
  }
  return events;
}

// ---- The clerk. ----

void Clerk::SetWatch(const Operation& read, const Answer& answer) {
  const bool waits_for_node = read.kind == Operation::Kind::kExists && answer.code == Code::kNoNode;
  if (answer.code != Code::kOk && !waits_for_node) return;
  const Watch watch{.path = read.path,
                    .of_children = read.kind == Operation::Kind::kChildren,
                    .existed = !waits_for_node,
                    .zxid = answer.zxid};
  watches_.push_back(watch);
  // A client may call nobody for a long time, and no server can call a client.
  sim::Go("watch", [this, watch] { AwaitEvent(watch); });
}

void Clerk::AwaitEvent(const Watch& watch) {
  sim::MutexLock lock(&mu_);
  while (std::ranges::count(watches_, watch) > 0) {
    for (size_t tries = 1;; ++tries) {
      const ClerkArgs args{.request = {.session = session_}, .seen = seen_, .watches = {watch}};
      if (Ask("CoordServer.Await", args).has_value()) break;
      ChangeServer(tries);
    }
  }
}

void Clerk::Tell(const Fired& fired) {
  if (std::ranges::count(watches_, fired.watch) == 0) return;  // another call was faster
  // A change causes one event for each path, however many watches it ends.
  const bool is_deleted = fired.event.kind == Event::Kind::kDeleted;
  std::erase_if(watches_, [&fired, is_deleted](const Watch& watch) {
    return watch.path == fired.watch.path &&
           (is_deleted || watch.of_children == fired.watch.of_children);
  });
  on_event_(fired.event);
}

}  // namespace coord
