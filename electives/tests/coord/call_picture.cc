// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/call_picture.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "viewer/facts.h"

namespace tests {
namespace {

constexpr viewer::Table kWatchBars{
    "Watches", viewer::Form::kBars,
    "A watch, from the answer of its read until the test finds its event at the client."};
constexpr viewer::Table kEventPins{
    "Last events", viewer::Form::kPins,
    "The test finds an event at the client. The clerk may have heard it earlier."};

// A path, and true for a watch of its children.
using WatchKey = std::pair<std::string, bool>;

std::string WatchText(const WatchKey& watch) {
  return absl::StrCat("watches ", watch.second ? "the children of " : "", watch.first);
}

std::string EventText(const coord::Event& event) {
  constexpr const char* kNames[] = {"kCreated", "kDeleted", "kDataChanged", "kChildrenChanged"};
  const auto kind = static_cast<size_t>(event.kind);
  return absl::StrCat(kind < std::size(kNames) ? kNames[kind] : "an unknown event", " of ",
                      event.path);
}

// The watches that the call sets, with the zxids of their reads.
std::map<WatchKey, int64_t> WatchesSetBy(const TreeCall& call) {
  using Kind = coord::Operation::Kind;
  std::map<WatchKey, int64_t> watches;
  for (size_t i = 0; i < call.answers.size(); ++i) {
    const coord::Operation& read = call.operations[i];
    const coord::Answer& answer = call.answers[i];
    const bool waits = read.kind == Kind::kExists && answer.code == coord::Code::kNoNode;
    if (!read.watch || (answer.code != coord::Code::kOk && !waits)) continue;
    watches[{read.path, read.kind == Kind::kChildren}] = answer.zxid;
  }
  return watches;
}

// `open` are the client's watches. An event ends an older watch if it can, or else one of this call.
void RecordWatchesOf(const TreeCall& call, std::set<WatchKey>& open, viewer::Facts facts) {
  using Kind = coord::Event::Kind;
  std::map<WatchKey, int64_t> added = WatchesSetBy(call);
  std::string heard;
  for (const coord::Event& event : call.events) {
    absl::StrAppend(&heard, heard.empty() ? "hears " : ", ", EventText(event));
    for (const bool of_children : {false, true}) {
      const bool fits =
          event.kind == Kind::kDeleted || of_children == (event.kind == Kind::kChildrenChanged);
      const WatchKey watch(event.path, of_children);
      if (!fits) continue;
      if (open.erase(watch) == 0) added.erase(watch);
      facts.End(kWatchBars, WatchText(watch));
    }
  }
  if (!heard.empty()) facts.Set(kEventPins, "", {.label = heard, .colour = 3});
  for (const auto& [watch, zxid] : added) {
    if (!open.insert(watch).second) continue;
    facts.Set(kWatchBars, WatchText(watch),
              {.label = WatchText(watch), .text = absl::StrCat("since zxid ", zxid), .colour = 3});
  }
}

// The first line at this time, or else the last one before it.
int64_t LineAt(const viewer::Recording& recording, int64_t at_ns) {
  const std::vector<viewer::Recording::Line>& lines = recording.lines();
  const auto next = std::ranges::lower_bound(lines, at_ns, {}, &viewer::Recording::Line::at_ns);
  return next - lines.begin() - (next != lines.end() && next->at_ns == at_ns ? 0 : 1);
}

}  // namespace

std::vector<int64_t> PowerCuts(const viewer::Recording& recording, int machine) {
  std::vector<int64_t> cuts;
  bool is_up = true;  // the first boot is no change
  for (int64_t i = 0; i <= recording.last_line(); ++i) {
    const viewer::Recording::Line& line = recording.line(i);
    if (line.machine != machine || !line.Has(viewer::Change::kPower)) continue;
    if (is_up) cuts.push_back(i);
    is_up = !is_up;
  }
  return cuts;
}

std::vector<DrawnCall> FindDrawnCalls(const std::vector<TreeCall>& calls,
                                      const viewer::Recording& recording) {
  struct Client {
    int machine = -1;
    std::deque<viewer::Recording::Operation> operations;
    std::vector<int64_t> cuts;
  };
  std::map<std::string, Client> clients;  // by name
  for (const viewer::Recording::Operation& operation : recording.operations()) {
    Client& client = clients[recording.NameOf(operation.machine)];
    if (client.machine < 0) client.cuts = PowerCuts(recording, operation.machine);
    client.machine = operation.machine;
    client.operations.push_back(operation);
  }
  std::vector<DrawnCall> drawn;
  for (const TreeCall& call : calls) {
    Client& client = clients[absl::StrCat("client ", call.client)];
    viewer::Recording::Operation lines;
    if (call.operations.empty()) {  // the test has only asked for events, which has no line
      lines.began = lines.returned = LineAt(recording, call.call_ns);
    } else if (!client.operations.empty()) {
      lines = client.operations.front();
      client.operations.pop_front();
    }
    if (client.machine < 0 || lines.returned < 0 || call.is_open()) continue;
    const auto cuts = std::ranges::lower_bound(client.cuts, lines.began) - client.cuts.begin();
    drawn.push_back({.call = &call,
                     .machine = client.machine,
                     .life = static_cast<int>(cuts) + 1,
                     .began = lines.began,
                     .returned = lines.returned});
  }
  return drawn;
}

void RecordWatches(const std::vector<DrawnCall>& calls, viewer::Recording& recording) {
  viewer::AddTable(recording, kWatchBars);
  viewer::AddTable(recording, kEventPins);
  std::map<std::pair<int, int>, std::set<WatchKey>> watches;  // by machine and life
  for (const DrawnCall& it : calls) {
    std::set<WatchKey>& open = watches[{it.machine, it.life}];
    viewer::Facts facts(recording, it.machine, it.returned);
    RecordWatchesOf(*it.call, open, facts);
    if (std::ranges::count(it.call->answers, coord::Code::kSessionEnded, &coord::Answer::code) == 0)
      continue;
    for (const WatchKey& watch : std::exchange(open, {})) facts.End(kWatchBars, WatchText(watch));
  }
}

}  // namespace tests
