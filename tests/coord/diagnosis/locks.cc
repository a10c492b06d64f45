// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a lock: the old holder's node goes -> the next client hears of it -> it looks again ->
// its Acquire() returns. The judge reads the nodes after the failure. It knows a node's client only if
// the node's text is that client's name.

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/tree_text.h"

namespace tests::coord_diagnosis {
namespace {

using LockNode = LockScene::Node;
using LockState = LockScene::State;

std::string DescribeNodes(const std::vector<LockNode>& nodes) {
  constexpr size_t kMostNodes = 6;
  std::vector<std::string> names;
  for (size_t i = 0; i < std::min(nodes.size(), kMostNodes); ++i) {
    const LockNode& node = nodes[i];
    names.push_back(absl::StrCat(shown::Name(node.path),
                                 node.client ? absl::StrCat(" of client ", *node.client) : "",
                                 node.is_of_earlier_life ? " before its restart" : "",
                                 node.is_ephemeral ? "" : " (not ephemeral)"));
  }
  if (names.empty()) return "The lock has no node with a text.";
  return absl::StrCat("The lock's oldest nodes are ", absl::StrJoin(names, ", "), ".");
}

bool HasNode(const std::vector<LockNode>& nodes, int client) {
  return std::ranges::any_of(nodes, [client](const LockNode& node) {
    return node.client == client && !node.is_of_earlier_life;
  });
}

// The last call of the client that was answered, or null.
const Exchange* LastReplied(const Evidence& run, int client) {
  Exchanges calls = run.CallsFrom(run.NodeOf(client), 0);
  std::erase_if(calls, [&run](const Exchange* call) { return call->received > run.now; });
  return LastArrived(calls);
}

// Returns the client's last call that names the lock, or null.
const Exchange* SayLastCall(const Evidence& run, int client, sim::Diagnosis& found) {
  found.servers = {run.NodeOf(client)};
  Exchanges calls = run.CallsFrom(run.NodeOf(client), 0);
  std::erase_if(calls,
                [](const Exchange* call) { return call->args.find("/lock") == std::string::npos; });
  if (calls.empty()) return nullptr;
  found.seen.emplace_back("Its last call about the lock:");
  Append(found.seen, Story(*calls.back()));
  return calls.back();
}

// True for a call that a server has kept for a while, and has ended long ago without any answer.
bool IsExpiredWait(const Evidence& run, const Exchange& call) {
  constexpr sim::Nanos kWhile = 50'000'000;
  constexpr sim::Nanos kLongAgo = 1'000'000'000;
  return call.received < run.now - kLongAgo && call.answered - call.arrived > kWhile &&
         AnswersIn(call.reply).empty();
}

// Nothing is in the way of this waiter.
void FollowWaiter(const Evidence& run, const LockScene& lock, int client, sim::Diagnosis& found) {
  const auto event = lock.last_events.find(client);
  found.seen.push_back(
      absl::StrFormat("Client %d is still in Acquire(). %s", client,
                      event == lock.last_events.end()
                          ? "It has heard no event."
                          : absl::StrCat("Its last event was ", EventName(event->second), ".")));
  const Exchange* const last = SayLastCall(run, client, found);
  const bool is_last_news = last != nullptr && event != lock.last_events.end() &&
                            NamesPath(last->reply, event->second.path);
  found.step = is_last_news
                   ? "Hear(): this event must end the wait of Acquire(); or that wait itself"
                   : "Acquire(): the node for which it waits, its wait for the event, and Hear(); "
                     "or the read that sets the watch";
  if (last == nullptr || is_last_news || !IsExpiredWait(run, *last)) return;
  found.seen.emplace_back("The server had kept this call waiting. The clerk has not asked again.");
  found.step =
      "the clerk's wait for events: it must go on after a reply without one; or " + found.step;
}

// This node is in the way of all waiters.
void FollowOldNode(const Evidence& run, const LockNode& node, int client, LockState state,
                   sim::Diagnosis& found) {
  found.servers = {run.NodeOf(client)};
  if (!node.is_of_earlier_life && state != LockState::kHolding) {
    found.seen.push_back(
        absl::StrFormat("Client %d neither holds the lock nor waits for it.", client));
    found.step = "Release(): deleting the client's node";
  } else if (!node.is_ephemeral) {
    found.step = "Acquire(): the client's node must be ephemeral";
  } else if (node.is_of_earlier_life) {
    found.step = "the end of a crashed client's session (5B)";
  } else {
    const sim::Diagnosis session = LateEnd(run, client, false);
    Append(found.seen, session.seen);
    found.step = session.step;
  }
}

}  // namespace

sim::Diagnosis StuckLock(const Evidence& run, const LockScene& lock) {
  if (!lock.nodes.has_value()) {
    return {.seen = {"Another client's Sync has got no answer either."},
            .step = "the way of a write through the service (5A)"};
  }
  sim::Diagnosis found{
      .seen = {DescribeNodes(*lock.nodes)},
      .step = "Acquire(): the node that it makes, and its wait; or Hear(); or Release()"};
  for (const LockState state : {LockState::kReleasing, LockState::kAsking}) {
    const auto stuck = std::ranges::find(lock.clients, state);
    if (stuck == lock.clients.end()) continue;
    const int client = static_cast<int>(stuck - lock.clients.begin());
    if (const Exchange* last = LastReplied(run, client)) Append(found.seen, Story(*last));
    found.servers = {run.NodeOf(client)};
    found.step = absl::StrFormat("client %d's %s", client,
                                 state == LockState::kAsking ? "Holder()" : "Release()");
    return found;
  }
  if (lock.nodes->empty()) {
    const auto waiter = std::ranges::find(lock.clients, LockState::kAcquiring);
    if (waiter == lock.clients.end()) return found;
    FollowWaiter(run, lock, static_cast<int>(waiter - lock.clients.begin()), found);
    return found;
  }
  const LockNode& first = lock.nodes->front();
  if (!first.client.has_value()) return found;
  const LockState state = lock.clients[static_cast<size_t>(*first.client)];
  if (!first.is_of_earlier_life &&
      std::ranges::count(*lock.nodes, first.client, &LockNode::client) > 1) {
    found.seen.push_back(absl::StrFormat("Client %d has more than one node.", *first.client));
    found.step = "Release(): it deletes the client's node; or Acquire(): it makes only one node";
    found.servers = {run.NodeOf(*first.client)};
  } else if (state == LockState::kAcquiring && !first.is_of_earlier_life) {
    FollowWaiter(run, lock, *first.client, found);
  } else {
    FollowOldNode(run, first, *first.client, state, found);
  }
  return found;
}

sim::Diagnosis TwoHolders(const Evidence& run, const LockScene& lock, int newer, int older) {
  if (!lock.nodes.has_value()) return {};
  sim::Diagnosis found{.seen = {DescribeNodes(*lock.nodes)},
                       .servers = {run.NodeOf(older), run.NodeOf(newer)}};
  const LockState state = older < std::ssize(lock.clients)
                              ? lock.clients[static_cast<size_t>(older)]
                              : LockState::kHolding;
  if (state == LockState::kReleasing && !HasNode(*lock.nodes, older)) {
    found.seen.push_back(
        absl::StrFormat("Client %d has no node any more, but is still in Release().", older));
    found.step = "Release(): Holds() must be false before the request to delete the node leaves";
    return found;
  }
  if (state == LockState::kAcquiring) {
    found.seen.push_back(absl::StrFormat("Client %d's Acquire() has not returned yet.", older));
    found.step = "Holds(): it is false until Acquire() has got the lock";
    return found;
  }
  if (HasNode(*lock.nodes, older)) {
    found.seen.push_back(absl::StrFormat("Client %d still has its node.", older));
    found.step =
        "Acquire(): the decision that no other client comes first, and its note of the "
        "client's own node";
    return found;
  }
  const Exchange* const last = LastReplied(run, older);
  if (last == nullptr || !HasNode(*lock.nodes, newer)) {
    found.step =
        "Holds(): it must be false before the session can end; or Acquire(): it needs the client's "
        "own node";
    return found;
  }
  found.seen.push_back(
      absl::StrFormat("Client %d has no node any more. Its last answered request left at %s, and "
                      "the timeout is %s.",
                      older, shown::Time(last->sent), shown::Time(run.session_timeout)));
  if (last->sent + run.session_timeout <= run.now) {
    found.step =
        "Holds(), and the clerk's time for it: one timeout from the moment when a request left";
    return found;
  }
  Append(found.seen, Story(*last));
  found.step =
      "the answers from which Holds() counts: only an entry in the log proves that the "
      "session lasts; or the end of a session: a sign of life before it in the log cancels it";
  return found;
}

sim::Diagnosis LostLock(const Evidence& run, const LockScene& lock, int client) {
  if (!lock.nodes.has_value()) return {};
  const bool has_node = HasNode(*lock.nodes, client);
  sim::Diagnosis found{.servers = {run.NodeOf(client)}};
  if (const Exchange* last = LastReplied(run, client)) {
    found.seen = Story(*last);
    found.step =
        run.now - last->sent >= run.session_timeout
            ? "the clerk's signs of life: several in each timeout; or the start of their fiber"
            : "Holds(), and what it reads: the note of Acquire() that the client has the lock, and "
              "the clerk's time, which each sign of life in the log renews";
    if (!has_node && !lock.nodes->empty()) found = EarlyEnd(run, client);
  }
  found.seen.insert(found.seen.begin(), DescribeNodes(*lock.nodes));
  return found;
}

sim::Diagnosis WrongHolder(const Evidence& run, const LockScene& lock, int client,
                           sim::Nanos since) {
  sim::Diagnosis found{
      .step =
          "Holder(): it reads an up-to-date copy, and takes the holder's node; "
          "or Acquire(): it stores the client's name, as the constructor has got it",
      .servers = {run.NodeOf(client)}};
  if (lock.nodes.has_value()) found.seen = {DescribeNodes(*lock.nodes)};
  const Exchanges calls = run.CallsFrom(run.NodeOf(client), since);
  if (calls.empty()) return found;
  Append(found.seen, Story(*calls.front()));
  found.seen.push_back(
      run.DescribeCopy(calls.front()->to, std::min(calls.front()->answered, run.now)));
  return found;
}

sim::Diagnosis EarlyRefusal(const Evidence& run, int client) {
  sim::Diagnosis found{.step =
                           "Acquire(): its check of the last answer; or its request, if "
                           "that answer is an error"};
  if (SayLastCall(run, client, found) == nullptr) found.step = "Acquire(): it has made no call";
  return found;
}

sim::Diagnosis UnnoticedEnd(const Evidence& run, int client, sim::Nanos back_at) {
  const sim::NodeId node = run.NodeOf(client);
  const Exchanges calls = run.CallsFrom(node, back_at);
  for (const Exchange* call : calls) {
    const std::vector<coord::Answer> answers = AnswersIn(call->reply);
    if (answers.empty() || answers.back().code != coord::Code::kSessionEnded) continue;
    return {.seen = {absl::StrFormat("n%d told the clerk kSessionEnded at %s.", call->to,
                                     shown::Time(call->answered))},
            .step =
                "Acquire(): the code of each answer, and the end of its wait when the clerk hears "
                "kSessionEnded; or the clerk's note of that answer",
            .servers = {node}};
  }
  return {.seen = {absl::StrFormat("The clerk has made %d calls since %s.", calls.size(),
                                   shown::Time(back_at))},
          .step = "the way of the news from the servers through the clerk to Acquire()",
          .servers = {node}};
}

}  // namespace tests::coord_diagnosis
