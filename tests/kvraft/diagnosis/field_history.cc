// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/diagnosis/field_history.h"

#include <algorithm>
#include <unordered_map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "raft/apply.h"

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

FieldHistory::FieldHistory(const sim::variables::Stream& stream, Groups groups)
    : stream_(stream), groups_(std::move(groups)) {
  std::map<NodeId, Incarnation> running;
  auto write = stream.writes.begin();
  const auto add_writes_before = [&](size_t number) {
    for (; write != stream.writes.end() && write->number < number; ++write) {
      if (running.contains(write->node)) AddChanges(*write, &running[write->node]);
    }
  };
  for (const sim::variables::Event* const event : stream.events) {
    using enum sim::variables::Trigger::Kind;
    const auto kind = event->trigger.kind;
    if (!groups_.contains(event->node)) continue;
    add_writes_before(event->writes_before);
    if (kind == kPowerCut) running.erase(event->node);
    const bool is_entry = kind == kReceipt && running.contains(event->node);
    if (kind == kBoot || is_entry) BeginStep(*event, &running[event->node]);
  }
  add_writes_before(SIZE_MAX);
  FindApplyingFibers();
  FindOtherDuties();
}

void FieldHistory::BeginStep(const sim::variables::Event& event, Incarnation* server) {
  Step step = {
      .begin = &event, .node = event.node, .at = event.moment.step_at, .previous = server->step};
  for (const sim::variables::Action& action : event.actions) {
    const bool is_of_raft = action.name == kReceiptReport || action.name == "read";
    if (action.kind == sim::Output::Kind::kEvent && !is_of_raft) step.output = &action;
  }
  if (server->step != nullptr) {
    absl::StatusOr<raft::ApplyMsg> msg = labgob::Decode<raft::ApplyMsg>(event.trigger.request);
    if (!msg.ok() || msg->index < 0) return;
    const bool is_snapshot = msg->kind == raft::ApplyMsg::Kind::kSnapshot;
    if (server->step->kind == Step::Kind::kBoot && !is_snapshot)
      server->step->index = msg->index - 1;
    step.kind = is_snapshot ? Step::Kind::kSnapshot : Step::Kind::kEntry;
    step.index = msg->index;
    if (!is_snapshot) step.command = std::move(msg->data);
  }
  Step* const added = &steps_.emplace_back(std::move(step));
  if (server->step != nullptr) server->step->next = added;
  server->step = added;
}

void FieldHistory::AddChanges(const sim::variables::Write& write, Incarnation* server) {
  if (!write.path.starts_with("server.")) return;  // the given programs call the service's root so
  Step& step = *server->step;
  const bool is_before_idle = write.number < step.begin->writes_before_rest.value_or(SIZE_MAX);
  for (const sim::variables::Detail& detail : write.details) {
    const std::string_view path = *paths_.insert(detail.path).first;
    const Change*& last = server->latest[path.data()];
    last = &step.changes.emplace_back(Change{&write, &detail, path, &step, last, is_before_idle});
    changes_.push_back(last);
  }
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
    applying.insert(step.begin->trigger.name);
    for (const Change& change : step.changes) {
      Writes& writes = by_fiber[change.write->fiber];
      ++writes.all;
      if (change.at() == step.at) ++writes.prompt;
    }
  }
  for (const auto& [fiber, writes] : by_fiber) {
    if (writes.prompt >= kNearlyAll * writes.all) applying.insert(fiber);
  }
  for (Step& step : steps_) {
    for (Change& change : step.changes)
      change.is_applied = !change.write->is_initial && applying.contains(change.write->fiber);
  }
}

// In an event loop, the applying fiber also starts the clients' requests, usually between two entries.
void FieldHistory::FindOtherDuties() {
  constexpr int kPromptPerLate = 2;  // a leader's applier may be late because it waits for a lock
  std::set<sim::variables::Site> duties;
  std::map<sim::variables::Site, int> balances;
  for (const Change* change : changes_) {
    if (!change->is_applied) continue;
    const bool is_prompt = change->at() == change->step->at || change->is_before_idle;
    if (!is_prompt && change->step->index == 0) duties.insert(change->write->site);
    balances[change->write->site] += is_prompt ? 1 : -kPromptPerLate;
  }
  for (const auto& [place, balance] : balances) {
    if (balance < 0) duties.insert(place);
  }
  for (Step& step : steps_) {
    for (Change& change : step.changes)
      change.is_applied = change.is_applied && !duties.contains(change.write->site);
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
    if (earlier->path != change->path || GroupOf(step.node) != GroupOf(change->node())) continue;
    if (step.kind != Step::Kind::kEntry || !earlier->is_applied) continue;
    if (change->step->index >= 0 && step.index > change->step->index) continue;
    const bool is_newer = origin == nullptr || step.index > origin->step->index;
    if (is_newer || &step == origin->step) origin = earlier;
  }
  return origin != nullptr && origin->text() == change->text() ? *origin : *change;
}

const sim::variables::Event* FieldHistory::EventOf(uint64_t call) const {
  using sim::variables::Action;
  const auto found = std::ranges::find_if(stream_.events, [call](const sim::variables::Event* it) {
    const bool replies =
        std::ranges::count(it->actions, sim::Output::Kind::kReply, &Action::kind) > 0;
    const bool is_return = it->trigger.kind == sim::variables::Trigger::Kind::kReply;
    return it->trigger.message == call && (replies || is_return);
  });
  return found != stream_.events.end() ? *found : nullptr;
}

std::string FieldHistory::NameOf(NodeId server) const {
  const std::string& group = GroupOf(server);
  return absl::StrCat("n", server, group.empty() ? "" : " (" + group + ")");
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

bool HasValue(std::string_view description, std::string_view value) {
  return description.find(absl::StrFormat(": %s,", value)) != description.npos ||
         description.find(absl::StrFormat(": %s}", value)) != description.npos;
}

std::string ValueText(const Change& change) {
  if (change.text().empty()) return absl::StrFormat("%s is absent", ShortPath(change.path));
  return absl::StrFormat("%s = %s", ShortPath(change.path), change.text());
}

}  // namespace tests::service
