// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the server and the entry behind a wrong answer, and any retry, snapshot or restart before it.

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"
#include "tests/coord/tree_text.h"

namespace tests::coord_diagnosis {
namespace {

// An answer, and its place in the log.
struct Origin {
  std::string name;
  int64_t zxid = 0;
  const Exchange* source = nullptr;
  std::optional<int64_t>
      index;  // of its entry, or else of the last entry that its server had applied
  bool is_entry = false;
  sim::Nanos returned = 0;
};

Origin OriginOf(const Evidence& run, const TreePlace& place) {
  const TreeCall& call = run.calls[place.call];
  const coord::Operation& operation = call.operations[place.operation];
  Origin origin{.name = absl::StrFormat("client %d's %s", call.client, CallText(operation)),
                .zxid = call.answers[place.operation].zxid,
                .source = run.SourceOf(place),
                .index = {},
                .returned = call.return_ns.value_or(run.now)};
  if (const std::vector<int64_t> entries = run.EntriesWith(operation.data); !entries.empty()) {
    origin.index = entries.front();
    origin.is_entry = true;
  } else if (origin.source != nullptr) {
    origin.index = run.AppliedBy(origin.source->to, origin.source->answered);
  }
  return origin;
}

std::string Describe(const Origin& origin) {
  std::string text = absl::StrFormat("The answer to %s has zxid %d", origin.name, origin.zxid);
  if (origin.source != nullptr) {
    absl::StrAppend(&text, ", and came from n", origin.source->to, " at ",
                    shown::Time(origin.source->answered));
  }
  if (!origin.index.has_value()) return text + ".";
  return absl::StrCat(
      text, origin.is_entry ? ". Its first entry has index " : ". That server had applied index ",
      *origin.index, ".");
}

// Describes a write whose later copy has an index in (after, through].
std::optional<std::string> RetryBetween(const Evidence& run, int64_t after, int64_t through) {
  for (const TreeCall& call : run.calls) {
    for (const coord::Operation& operation : call.operations) {
      const std::vector<int64_t> entries = run.EntriesWith(operation.data);
      for (size_t i = 1; i < entries.size(); ++i) {
        if (entries[i] <= after || entries[i] > through) continue;
        return absl::StrFormat(
            "A retry lies between: client %d's %s is at index %d and again at %d.", call.client,
            CallText(operation), entries.front(), entries[i]);
      }
    }
  }
  return std::nullopt;
}

// The place in the service that has loaded this snapshot.
std::string PlaceOf(const Evidence& run, const Evidence::Load& load) {
  const bool is_boot = std::ranges::count(run.traffic.boots, load.at, &ServerMoment::at) > 0;
  return is_boot ? "in the constructor" : "from the apply channel";
}

// Adds the last snapshot or restart of each origin's server, and the steps that they suggest.
void AddLoads(const Evidence& run, const std::vector<Origin>& origins, sim::Diagnosis& found,
              std::vector<std::string>& steps) {
  std::set<sim::NodeId> loaded;
  std::set<std::string> places;
  for (const Origin& origin : origins) {
    if (origin.source == nullptr) continue;
    const sim::NodeId server = origin.source->to;
    if (std::ranges::count(found.servers, server) > 0) continue;
    found.servers.push_back(server);
    const std::optional<Evidence::Load> load = run.LastLoad(server, origin.source->answered);
    found.seen.push_back(load.has_value()
                             ? "Before its answer, " + load->sentence
                             : absl::StrFormat("n%d had had no restart and no snapshot.", server));
    if (load.has_value() && load->is_snapshot) {
      loaded.insert(server);
      places.insert(PlaceOf(run, *load));
    }
    if (run.IsObserver(server)) {
      steps.push_back(absl::StrFormat(
          "the entries that servers hand out to the observer n%d: committed, and without a gap; or "
          "the observer's note of the last entry that it has got",
          server));
    }
  }
  if (loaded.empty()) return;
  steps.push_back(
      absl::StrFormat("saving and loading a snapshot, at n%s %s: it has the whole state, and "
                      "replaces the whole state",
                      absl::StrJoin(loaded, " and n"), absl::StrJoin(places, " and ")));
}

sim::Diagnosis WrongTree(const Evidence& run, const TreeReport& report) {
  std::vector<Origin> origins = {OriginOf(run, report.places.back())};
  if (report.last_change.has_value()) origins.push_back(OriginOf(run, *report.last_change));
  // If two changes have one zxid, the later entry shows the difference.
  if (origins.back().is_entry && origins.back().index > origins.front().index &&
      report.rule == &coord_rules::kOneZxid) {
    std::swap(origins.front(), origins.back());
  }
  const Origin& wrong = origins.front();
  const Origin& before = origins.back();
  sim::Diagnosis found;
  if (origins.size() > 1) found.seen.push_back(Describe(before));
  found.seen.push_back(Describe(wrong));
  std::vector<std::string> steps;
  if (report.is_at_end_of_session) {
    found.seen.emplace_back("A session with ephemeral nodes ended near this answer.");
    steps.emplace_back(
        "executing the end of a session: one change on every server, and no write after it");
  }
  const int64_t after = origins.size() > 1 && before.is_entry ? before.index.value_or(0) : 0;
  const std::optional<std::string> retry =
      RetryBetween(run, after, run.CommittedBy(wrong.returned));
  found.seen.push_back(retry.value_or("The judge has found no retry between these answers."));
  if (retry.has_value() && report.has_unknown_change) {
    steps.emplace_back(
        "the detection of duplicates: the clerk's number for a retry, and its check "
        "when an entry is executed");
  }
  const size_t common_causes = steps.size();  // these affect all servers alike
  AddLoads(run, origins, found, steps);
  if (wrong.index.has_value()) {
    const bool may_differ = common_causes == 0 && !steps.empty() && found.servers.size() > 1;
    found.seen.push_back(
        absl::StrFormat("Answers with smaller zxids fit one tree. %s at index %d.",
                        may_differ ? absl::StrFormat("The answers of n%d and n%d first differ",
                                                     found.servers[1], found.servers[0])
                                   : "The first answer that does not fit is",
                        *wrong.index));
  }
  if (steps.empty() && report.has_unknown_change) {
    found.seen.emplace_back("The zxids show a change for which no client has got an answer.");
    steps.emplace_back(
        "the counting of zxids; or an entry that changes the tree without a client, such as the "
        "early end of a session, and the timeout that decides on it");
  }
  if (steps.empty()) {
    steps.emplace_back(
        "executing a request: each operation reaches the tree unchanged, with the client's "
        "session; or finding the answers of this very request; or the clerk's request: its unique "
        "id, and whether it counts as a write");
  }
  found.step = absl::StrJoin(steps, "; or ");
  return found;
}

// The request, the reply and the copy behind one answer.
sim::Diagnosis Behind(const Evidence& run, const TreePlace& place, std::string step) {
  const Exchange* const source = run.SourceOf(place);
  if (source == nullptr) return {.step = std::move(step)};
  sim::Diagnosis found{
      .seen = Story(*source), .step = std::move(step), .servers = {source->to, source->from}};
  found.seen.push_back(run.DescribeCopy(source->to, source->answered));
  if (const auto load = run.LastLoad(source->to, source->answered)) {
    found.seen.push_back("Before its answer, " + load->sentence);
  }
  return found;
}

sim::Diagnosis BackInTime(const Evidence& run, const TreeReport& report) {
  const TreePlace& place = report.places.back();
  if (report.places.front().call == place.call) {
    return {.seen = {"Both operations are in one list."},
            .step = "executing a list: each operation gets its answer at its place in the list"};
  }
  if (!run.calls[place.call].operations[place.operation].is_read()) {
    sim::Diagnosis found = Behind(run, place,
                                  "finding the answers of a write: they belong to this very "
                                  "request; or the execution of earlier entries");
    const Exchange* const source = run.SourceOf(place);
    const auto load = source == nullptr ? std::nullopt : run.LastLoad(source->to, source->answered);
    if (load.has_value() && load->is_snapshot) {
      found.step = absl::StrCat("the loading of that snapshot ", PlaceOf(run, *load),
                                ", and its saving: it has the whole state; or ", found.step);
    }
    return found;
  }
  return Behind(
      run, place,
      absl::StrFormat(
          "the request must carry zxid %d. If it does not: the clerk's memory of the largest zxid, "
          "and its way into the request. If it does: the server's wait before a read",
          OriginOf(run, report.places.front()).zxid));
}

}  // namespace

sim::Diagnosis EarlyAnswer(const Evidence& run, const TreePlace& write) {
  return Behind(
      run, write,
      "the clerk's request: it must count as a new write, and not as a read or a retry. If it "
      "does: the server's handler, which replies only after the request's entry is applied");
}

sim::Diagnosis WrongCount(const Evidence& run, const TreeCall& call) {
  Exchanges replied = run.CallsFrom(run.NodeOf(call.client), call.call_ns);
  const size_t sent = replied.size();
  std::erase_if(replied, [](const Exchange* one) { return one->received == sim::kNever; });
  const Exchange* const last = LastArrived(replied);
  if (last == nullptr)
    return {.seen = {"No reply has reached the clerk."}, .step = "the clerk's Do()"};
  sim::Diagnosis found{.seen = Story(*last), .servers = {last->to, last->from}};
  found.seen.push_back(absl::StrFormat("The clerk has made %d calls in this operation.", sent));
  if (AnswersIn(last->reply).size() == call.operations.size()) {
    found.step = "the clerk: returning the answers of a reply";
    return found;
  }
  if (absl::StrContains(Shown(last->reply), "done: false")) {
    found.step = "the clerk's check that a reply is done";
    return found;
  }
  found.step =
      "the server's answers for a request; or the step that executes an entry and keeps its "
      "answers; or the clerk's request: all operations, a unique id and a new number";
  const std::optional<Evidence::Load> load = run.LastLoad(last->to, last->answered);
  if (load.has_value() && load->is_snapshot && load->at > call.call_ns) {
    found.seen.push_back("During the operation, " + load->sentence);
    found.step = "the last answers of each session in a snapshot; or " + found.step;
  }
  return found;
}

sim::Diagnosis AnswerAfterEnd(const Evidence& run, const TreePlace& place) {
  return Behind(
      run, place,
      "the record of an ended session: it stays, and the server checks it when it "
      "executes an entry or answers a request; or the clerk: after Close() or kSessionEnded "
      "it refuses by itself, because an old copy may not know of the end");
}

sim::Diagnosis WrongHistory(const Evidence& run, const TreeReport& report) {
  const sim::Rule* const rule = report.rule;
  if (report.event.has_value()) return FalseEvent(run, report.culprit.value_or(0), *report.event);
  const TreePlace& last = report.places.back();
  if (rule == &coord_rules::kEventFirst) return EventAfterAnswer(run, report.places.front(), last);
  if (rule == &coord_rules::kSessionLives) return EarlyEnd(run, run.calls[last.call].client);
  if (rule == &coord_rules::kSessionStaysEnded) return AnswerAfterEnd(run, last);
  if (rule == &coord_rules::kClientOrder) return BackInTime(run, report);
  if (rule == &coord_rules::kWriteOrder) return EarlyAnswer(run, last);
  return WrongTree(run, report);
}

}  // namespace tests::coord_diagnosis
