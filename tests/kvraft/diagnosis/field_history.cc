// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/field_history.h"

#include <algorithm>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "raft/apply.h"
#include "tests/cluster/shown.h"

namespace tests::service {

State StateAfter(const Step& step, Nanos until) {
  State state;
  for (const Step* earlier = &step; earlier != nullptr; earlier = earlier->previous) {
    for (auto change = earlier->changes.rbegin(); change != earlier->changes.rend(); ++change) {
      if (change->at() <= until) state.try_emplace(change->path, &*change);
    }
  }
  return state;
}

const Change* Lookup(const State& state, std::string_view path) {
  const auto found = state.find(path);
  return found != state.end() ? found->second : nullptr;
}

FieldHistory::FieldHistory(std::span<const LeafEvent> events, Groups groups)
    : groups_(std::move(groups)) {
  struct Incarnation {
    Step* step = nullptr;
    std::unordered_map<const char*, const Change*> latest;  // by the address of the path
  };
  std::map<NodeId, Incarnation> running;
  for (const LeafEvent& event : events) {
    if (event.kind == LeafEvent::Kind::kPowerOff || !groups_.contains(event.node)) {
      running.erase(event.node);
      continue;
    }
    auto& [step, latest] = running[event.node];
    if (step == nullptr)
      step = &steps_.emplace_back(
          Step{.begin = &event, .node = event.node, .at = event.moment.step_at});
    if (event.kind == LeafEvent::Kind::kIdle) {
      step->was_idle = true;
    } else if (event.kind == LeafEvent::Kind::kOutput) {
      BeginStep(event, step);
    } else if (event.path.starts_with(
                   "server.")) {  // the given programs call the service's root so
      const Change*& last = latest[event.path.data()];
      last = &step->changes.emplace_back(Change{event, step, last, !step->was_idle});
      changes_.push_back(last);
    }
  }
  FindApplyingFibers();
  FindOtherDuties();
}

void FieldHistory::BeginStep(const LeafEvent& event, Step*& current) {
  if (event.path == "read") return;
  if (event.path != "apply") {
    current->output = &event;
    return;
  }
  absl::StatusOr<raft::ApplyMsg> msg = labgob::Decode<raft::ApplyMsg>(event.bytes);
  if (!msg.ok() || msg->index < 0) return;
  const bool is_snapshot = msg->kind == raft::ApplyMsg::Kind::kSnapshot;
  if (current->kind == Step::Kind::kBoot && !is_snapshot) current->index = msg->index - 1;
  steps_.push_back({.kind = is_snapshot ? Step::Kind::kSnapshot : Step::Kind::kEntry,
                    .begin = &event,
                    .node = event.node,
                    .at = event.moment.step_at,
                    .index = msg->index,
                    .term = msg->term,
                    .command = is_snapshot ? "" : std::move(msg->data),
                    .previous = current});
  current->next = &steps_.back();
  current = &steps_.back();
}

// The fiber that calls Receive() may pass its entries on to another one. That one then makes nearly all
// of its writes right when an entry arrives, whereas a handler makes half of them before.
void FieldHistory::FindApplyingFibers() {
  constexpr double kNearlyAll = 0.8;
  struct Writes {
    double all = 0;
    double prompt = 0;
  };
  std::set<std::string_view> applying;
  std::map<std::string_view, Writes> by_fiber;
  for (const Step& step : steps_) {
    if (step.kind == Step::Kind::kBoot) continue;
    applying.insert(step.begin->fiber);
    for (const Change& change : step.changes) {
      Writes& writes = by_fiber[change.fiber];
      ++writes.all;
      if (change.at() == step.at) ++writes.prompt;
    }
  }
  for (const auto& [fiber, writes] : by_fiber) {
    if (writes.prompt >= kNearlyAll * writes.all) applying.insert(fiber);
  }
  for (Step& step : steps_) {
    for (Change& change : step.changes)
      change.is_applied =
          change.kind != LeafEvent::Kind::kInitial && applying.contains(change.fiber);
  }
}

// In an event loop, the applying fiber also starts the clients' requests, usually between two entries.
void FieldHistory::FindOtherDuties() {
  constexpr int kPromptPerLate = 2;  // a leader's applier may be late because it waits for a lock
  std::set<std::string_view> duties;
  std::map<std::string_view, int> balances;
  for (const Change* change : changes_) {
    if (!change->is_applied) continue;
    const bool is_prompt = change->at() == change->step->at || change->is_before_idle;
    if (!is_prompt && change->step->index == 0) duties.insert(change->place);
    balances[change->place] += is_prompt ? 1 : -kPromptPerLate;
  }
  for (const auto& [place, balance] : balances) {
    if (balance < 0) duties.insert(place);
  }
  for (Step& step : steps_) {
    for (Change& change : step.changes)
      change.is_applied = change.is_applied && !duties.contains(change.place);
  }
}

const Step* FieldHistory::StepAt(NodeId server, Nanos at) const {
  const Step* last = nullptr;
  for (const Step& step : steps_) {
    if (step.node == server && step.at <= at) last = &step;
  }
  return last;
}

State FieldHistory::StateAt(NodeId server, Nanos at) const {
  const Step* const step = StepAt(server, at);
  return step != nullptr ? StateAfter(*step, at) : State();
}

const Change& FieldHistory::OriginOf(const Change* change) const {
  if (change->step->kind == Step::Kind::kEntry && !change->is_applied) return *change;
  const Change* origin = nullptr;
  for (const Change* earlier : changes_) {
    if (earlier == change) break;
    const Step& step = *earlier->step;
    if (earlier->path != change->path || GroupOf(step.node) != GroupOf(change->node)) continue;
    if (step.kind != Step::Kind::kEntry || !earlier->is_applied) continue;
    if (change->step->index >= 0 && step.index > change->step->index) continue;
    const bool is_newer = origin == nullptr || step.index > origin->step->index;
    if (is_newer || &step == origin->step) origin = earlier;
  }
  return origin != nullptr && origin->text == change->text ? *origin : *change;
}

std::string FieldHistory::NameOf(NodeId server) const {
  const std::string& group = GroupOf(server);
  return absl::StrCat("n", server, group.empty() ? "" : " (" + group + ")");
}

std::string FieldHistory::OccasionOf(const Change& change) const {
  const Step& step = *change.step;
  const std::string time = shown::Time(change.at());
  if (change.kind == LeafEvent::Kind::kInitial) return time + " (at boot)";
  if (!change.is_applied || step.kind == Step::Kind::kBoot)
    return absl::StrFormat("%s (fiber \"%s\")", time, shown::Name(change.fiber));
  if (step.kind == Step::Kind::kSnapshot) return time + " (the leader's snapshot)";
  return absl::StrFormat("%s (entry %d/%d)", time, step.term, step.index);
}

Lines FieldHistory::Describe(const std::string& sentence, const Change& change) const {
  return {absl::StrCat(sentence, " ", OccasionOf(change)), absl::StrFormat("  %s", change.place)};
}

std::vector<std::string_view> SubscriptsOf(std::string_view path) {
  std::vector<std::string_view> subscripts;
  size_t begin = 0;
  int depth = 0;
  bool is_quoted = false;
  for (size_t i = 0; i < path.size(); ++i) {
    if (path[i] == '"') is_quoted = !is_quoted;
    if (is_quoted) {
      if (path[i] == '\\') ++i;
    } else if (path[i] == '[') {
      if (depth == 0) begin = i + 1;
      ++depth;
    } else if (path[i] == ']') {
      --depth;
      if (depth == 0) subscripts.push_back(path.substr(begin, i - begin));
    }
  }
  return subscripts;
}

std::string FieldOf(std::string_view path) {
  std::string field;
  auto rest = path.begin();
  for (const std::string_view subscript : SubscriptsOf(path)) {
    field.append(rest, subscript.begin());
    rest = subscript.end();
  }
  return field.append(rest, path.end());
}

std::string ShortPath(std::string_view path) {
  return std::string(path.substr(path.find('.') + 1));
}

bool HasValue(std::string_view description, std::string_view value) {
  return description.find(absl::StrFormat(": %s,", value)) != description.npos ||
         description.find(absl::StrFormat(": %s}", value)) != description.npos;
}

std::string ValueText(const Change& change) {
  if (change.text.empty()) return ShortPath(change.path) + " is absent";
  return absl::StrFormat("%s = %s", ShortPath(change.path), change.text);
}

}  // namespace tests::service
