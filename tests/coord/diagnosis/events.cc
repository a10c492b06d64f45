// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of an event: the clerk asks with its watch -> a server with a new copy has the request ->
// the reply has the event -> the clerk tells the client.

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/tree_text.h"

namespace tests::coord_diagnosis {
namespace {

const std::string& PathAt(const Evidence& run, const TreePlace& place) {
  return run.calls[place.call].operations[place.operation].path;
}

std::string DescribeWatch(const Evidence& run, const TreePlace& watch) {
  const TreeCall& call = run.calls[watch.call];
  const coord::Operation& read = call.operations[watch.operation];
  const coord::Answer& answer = call.answers[watch.operation];
  return absl::StrFormat("Client %d's %s returned %s with zxid %d at %s.", call.client,
                         CallText(read), AnswerText(read, answer), answer.zxid,
                         shown::Time(call.return_ns.value_or(0)));
}

bool SetsWatch(const coord::Operation& read, const coord::Answer& answer) {
  return answer.code == coord::Code::kOk ||
         (read.kind == coord::Operation::Kind::kExists && answer.code == coord::Code::kNoNode);
}

bool HasEvent(const Exchange& exchange, const std::string& path) {
  return NamesPath(exchange.reply, path) &&
         std::ranges::count(AnswersIn(exchange.reply), path, &coord::Answer::path) == 0;
}

// The reply to this request should have had the event.
void FollowReply(const Exchange& exchange, const std::string& path, sim::Diagnosis& found) {
  Append(found.seen, Story(exchange));
  found.servers = {exchange.to, exchange.from};
  if (HasEvent(exchange, path) && exchange.received != sim::kNever) {
    found.seen.push_back(absl::StrFormat("The reply names \"%s\".", path));
    if (absl::StrContains(Shown(exchange.reply), "done: false")) {
      found.step = absl::StrFormat("the handler of %s: its reply says that it is not done",
                                   shown::Name(exchange.method));
      return;
    }
    found.step = "the clerk: telling the client of the events in a reply";
    std::ranges::reverse(found.servers);
  } else if (NamesPath(exchange.args, path)) {
    found.seen.push_back(absl::StrFormat(
        "The request names \"%s\", and no reply to it has brought the event.", path));
    found.step = absl::StrFormat(
        "the clerk's record of the watch, if the request shows a kind or zxid that does not fit "
        "the read. Otherwise: the server's comparison of watch and tree, or its use in the handler "
        "of %s",
        shown::Name(exchange.method));
  } else {
    found.seen.push_back(absl::StrFormat("The request does not name \"%s\".", path));
    found.step =
        "the clerk's making of a request: each one must ask for the events of all watches; or "
        "setting the watch; or the removal of watches after another event";
  }
}

}  // namespace

sim::Diagnosis LateEvent(const Evidence& run, const TreePlace& watch, sim::Nanos changed) {
  const TreeCall& call = run.calls[watch.call];
  const std::string& path = PathAt(run, watch);
  const sim::NodeId node = run.NodeOf(call.client);
  sim::Diagnosis found{
      .seen = {DescribeWatch(run, watch),
               absl::StrFormat("The change was committed by %s.", shown::Time(changed))},
      .servers = {node}};
  Exchanges asking = run.CallsFrom(node, call.return_ns.value_or(0));
  std::erase_if(asking, [&path](const Exchange* one) {
    return !NamesPath(one->args, path) && !NamesPath(one->reply, path);
  });
  if (asking.empty()) {
    found.seen.push_back(absl::StrFormat(
        "Since the read, no call of the clerk and no reply has named \"%s\".", path));
    found.step =
        "the clerk: setting the watch after this answer, and asking a server for its event; or the "
        "removal of watches after another event";
    return found;
  }
  const auto reply = std::ranges::find_if(asking, [&](const Exchange* one) {
    return one->received != sim::kNever && NamesPath(one->reply, path);
  });
  Exchanges after = asking;
  std::erase_if(after, [&](const Exchange* one) {
    return one->answered == sim::kNever || one->answered < changed;
  });
  const Exchange* const last = reply != asking.end() ? *reply : LastArrived(after);
  if (last != nullptr && (reply != asking.end() || last->sent > changed)) {
    found.seen.push_back(run.DescribeCopy(last->to, last->answered));
    FollowReply(*last, path, found);
    return found;
  }
  const Exchange& open = *asking.back();
  Append(found.seen, Story(open));
  const std::optional<Evidence::Load> load = run.LastLoad(open.to, run.now);
  if (open.arrived != sim::kNever && open.answered == sim::kNever && run.reaches(node, open.to) &&
      !(load.has_value() && load->at > open.arrived)) {
    found.servers = {open.to, node};
    found.step =
        absl::StrFormat("n%d's handler of %s: waking up after a change, and its time limit",
                        open.to, shown::Name(open.method));
    return found;
  }
  found.seen.push_back(absl::StrFormat("That is the clerk's last call with this path. It %s n%d.",
                                       run.reaches(node, open.to) ? "reaches" : "cannot reach",
                                       open.to));
  found.step = "the clerk's loop that asks for events: asking again, also at another server";
  return found;
}

sim::Diagnosis EventAfterAnswer(const Evidence& run, const TreePlace& watch,
                                const TreePlace& answer) {
  sim::Diagnosis found{.seen = {DescribeWatch(run, watch)},
                       .step =
                           "the events in the reply to a read or write; or the clerk: setting the "
                           "watch, and telling the client before the call returns"};
  const TreeCall& read = run.calls[watch.call];
  const std::string& path = PathAt(run, watch);
  const Exchanges calls = run.CallsFrom(run.NodeOf(read.client), read.return_ns.value_or(0));
  const auto brought = std::ranges::find_if(calls, [&](const Exchange* one) {
    return one->received <= run.calls[answer.call].return_ns && HasEvent(*one, path);
  });
  const Exchange* const source = brought != calls.end() ? *brought : run.SourceOf(answer);
  if (source != nullptr) FollowReply(*source, path, found);
  return found;
}

sim::Diagnosis FalseEvent(const Evidence& run, size_t index, const coord::Event& event) {
  const TreeCall& call = run.calls[index];
  sim::Diagnosis found;
  sim::Nanos since = 0;  // the client has heard the event after this moment
  sim::Nanos watched_at = 0;
  int64_t events = 0, watches = 0;
  bool has_watch = false;
  for (size_t i = 0; i <= index; ++i) {
    if (run.calls[i].client != call.client) continue;
    if (i < index) since = run.calls[i].return_ns.value_or(since);
    events += std::ranges::count(run.calls[i].events, event.path, &coord::Event::path);
    for (size_t j = 0; j < run.calls[i].answers.size(); ++j) {
      if (!run.calls[i].operations[j].watch || PathAt(run, {i, j}) != event.path) continue;
      found.seen = {DescribeWatch(run, {i, j})};
      watched_at = run.calls[i].call_ns;
      ++watches;
      has_watch = has_watch || SetsWatch(run.calls[i].operations[j], run.calls[i].answers[j]);
    }
  }
  found.seen.push_back(absl::StrFormat(
      "For this path, the client has made %d watched reads and heard %d events.", watches, events));
  if (!has_watch) {
    found.seen.emplace_back("No read of this client should have set a watch on this path.");
    found.step = "the decision which operations and answers set a watch; or the path in an event";
    return found;
  }
  const auto is_same = [&event](const coord::Event& other) {
    return other.kind == event.kind && other.path == event.path;
  };
  const bool is_repeated = events > watches || std::ranges::count_if(call.events, is_same) > 1;
  if (is_repeated)
    found.seen.emplace_back(
        "The client has heard several events without a new watch between them.");
  found.step =
      "the clerk's list of watches: an event ends all watches that its change concerns, "
      "and a second copy of the event must not reach the client";
  for (const Exchange* one : run.CallsFrom(run.NodeOf(call.client), 0)) {
    if (one->received < since || one->received > call.return_ns) continue;
    if (!NamesPath(one->reply, event.path)) continue;
    Append(found.seen, Story(*one));
    found.seen.push_back(run.DescribeCopy(one->to, one->answered));
    found.servers = {one->to, one->from};
    if (is_repeated) break;
    if (run.AppliedBy(one->to, one->answered).value_or(0) < run.CommittedBy(watched_at)) {
      found.step =
          "a copy that is older than the watch reports no event. The request must carry "
          "the clerk's largest zxid, and the server must compare its copy with it";
    } else {
      found.step =
          "the server's comparison of watch and tree, which has made this event. If the "
          "watch in the request is old, or does not fit the read: the clerk's list of watches";
    }
    break;
  }
  return found;
}

}  // namespace tests::coord_diagnosis
