// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/event_choice.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "labgob/labgob.h"
#include "sim/variable_hooks.h"
#include "sim/world/diagnoser.h"
#include "sim/world/excuses.h"
#include "sim/world/object_history.h"

namespace sim::variables {
namespace {

using Marks = std::vector<Mark>;

// More recent events than these rarely matter, and they hide the one that does.
constexpr size_t kMostRecent = 3;
constexpr size_t kMostFurther = 6;

int64_t g_first_line = -1;

void Append(const Marks& more, Marks* marks) {
  marks->insert(marks->end(), more.begin(), more.end());
}

template <class Test>
const Event* LastEventThat(const Stream& stream, Test fits) {
  const auto last = std::find_if(stream.events.rbegin(), stream.events.rend(),
                                 [&fits](const Event* event) { return fits(*event); });
  return last != stream.events.rend() ? *last : nullptr;
}

// ---- Events that the rule or its diagnosis names. ----

bool Fits(const Event& event, const EventMark& wanted) {
  using Kind = Trigger::Kind;
  const Trigger& trigger = event.trigger;
  if (event.node != wanted.node || event.moment.step_at > wanted.until) return false;
  if (wanted.call != 0 && trigger.message != wanted.call) return false;
  if (!wanted.method.empty() && trigger.name != wanted.method) return false;
  switch (wanted.on) {
    case EventMark::On::kRequest:
      return trigger.kind == Kind::kRequest || trigger.kind == Kind::kCallOfTest;
    case EventMark::On::kReply:
      return trigger.kind == Kind::kReply || trigger.kind == Kind::kLostCall;
    case EventMark::On::kTimer:
      return trigger.kind == Kind::kTimer;
    case EventMark::On::kRestart:
      return IsRestart(event);
    case EventMark::On::kAnything:
      break;
  }
  return trigger.kind != Kind::kCallOfTest || !event.writes.empty();  // not a mere question
}

void AddNamed(const EventMark& wanted, const Stream& stream, Marks* marks) {
  const auto fits = [&](const Event& event) { return Fits(event, wanted); };
  if (const Event* const event = LastEventThat(stream, fits)) marks->push_back({event});
}

// A machine's clock advances with each turn of a fiber, so the time identifies the output.
void AddAct(const Act& act, const Stream& stream, Marks* marks) {
  for (const Event* const event : stream.events) {
    if (event->node != act.node) continue;
    for (const Action& action : event->actions) {
      if (action.at != act.at || action.kind != act.kind) continue;
      marks->push_back(
          {.event = event, .action = &action, .words = act.is_reworded ? act.what : ""});
      return;
    }
  }
}

// The event that handles a request shows its fields, so the sender's event would add little.
void DropRepeatedRequests(Marks* marks) {
  const Marks all = *marks;
  std::erase_if(*marks, [&all](const Mark& sender) {
    const Action* const sent = sender.action;
    if (sent == nullptr || sent->kind != Output::Kind::kSend) return false;
    const auto answers_it = [sent](const Mark& it) {
      const bool replies = it.action != nullptr && it.action->kind == Output::Kind::kReply;
      return replies && it.event->node == sent->peer && it.action->name == sent->name;
    };
    return sent != all.front().action && std::ranges::any_of(all, answers_it);
  });
}

Marks MarksOfFailure(const Incident& incident, const Stream& stream) {
  Marks marks;
  // Whatever fails after an excused violation may be a mere consequence.
  if (const Slip* const slip = FirstSlipOfSafety(); slip != nullptr && slip->server != kJudge)
    AddNamed({.node = slip->server, .until = slip->at}, stream, &marks);
  for (const EventMark& wanted : incident.diagnosis.marks) AddNamed(wanted, stream, &marks);
  std::vector<Act> acts = incident.acts;
  std::ranges::sort(acts, {}, &Act::rank);
  for (const Act& act : acts) AddAct(act, stream, &marks);
  for (const int64_t line : incident.lines) {
    const auto arrives = [line](const Event& event) { return event.trigger.line == line; };
    if (const Event* const event = LastEventThat(stream, arrives)) marks.push_back({event});
  }
  // If the guess is the client, only the sender's event has its code.
  const bool is_about_calls = incident.diagnosis.summary == "" && !incident.diagnosis.step.empty();
  if (!is_about_calls) DropRepeatedRequests(&marks);
  return marks;
}

// ---- A crash. ----

// A request's own numbers come first. They have no path, but keep a field from fitting by chance.
std::vector<ReadField> FieldsReadIn(const Event& event, Recorder& recorder) {
  const NodeId node = event.node;
  std::vector<ReadField> fields;
  if (event.trigger.kind != Trigger::Kind::kReply) {
    for (const labgob::DescribedField& field : labgob::DescribeFields(event.trigger.request, 20))
      fields.push_back({"", field.text});
  }
  for (const void* const address : LastReads()) {
    const Leaf leaf = recorder.LeafAt(node, address);
    if (!leaf.path.empty() && std::ranges::count(fields, leaf.path, &ReadField::path) == 0)
      fields.push_back({std::string(leaf.path), std::string(leaf.text)});
  }
  return fields;
}

Marks MarksOfCrash(Recorder& recorder, const Incident& incident, const Stream& stream) {
  const Event* const last = recorder.LastEvent();
  if (!incident.has_stopped || last == nullptr) return {};
  Marks marks = {{last}};
  if (incident.verdict != Verdict::kCrash && incident.verdict != Verdict::kContract) return marks;
  const std::vector<ValueSource> origins =
      FindOrigins(last->node, FieldsReadIn(*last, recorder), incident.bad_index, stream.writes);
  for (const auto& [write, detail] : origins) {
    marks.push_back(Mark::Of(*write, detail));
    marks.back().is_decisive = origins.size() == 1 && !write->is_initial;
  }
  return marks;
}

// ---- Context. ----

// A restart or a snapshot between two events of one machine may be why they contradict each other.
void AddTurnsBetween(const Stream& stream, Marks* marks) {
  const Marks marked = *marks;
  const auto is_between = [&marked](const Event& event) {
    const auto is_on_side = [&event](const Mark& it, bool is_later) {
      return it.event->node == event.node && it.event != &event &&
             (it.event->moment.at > event.moment.at) == is_later;
    };
    return std::ranges::any_of(marked, [&](const Mark& it) { return is_on_side(it, false); }) &&
           std::ranges::any_of(marked, [&](const Mark& it) { return is_on_side(it, true); });
  };
  const Event* const turn = LastEventThat(stream, [&](const Event& event) {
    const bool is_boot = event.trigger.kind == Trigger::Kind::kBoot;
    return (is_boot || std::ranges::any_of(event.actions, &Action::has_snapshot)) &&
           is_between(event);
  });
  if (turn != nullptr) marks->insert(marks->begin() + 1, {turn});
}

// Unless one machine is caught in the act, the mistake may be on either side of a conversation.
std::vector<NodeId> MachinesOf(const Incident& incident) {
  std::vector<NodeId> nodes = incident.diagnosis.servers;
  if (nodes.empty() && incident.accused != kJudge) nodes = {incident.accused};
  const bool is_about_one = incident.verdict == Verdict::kSafety ||
                            (!nodes.empty() && nodes.front() == NodeInStep::node());
  nodes.resize(std::min<size_t>(nodes.size(), is_about_one ? 1 : 2));
  return nodes;
}

Marks RecentEvents(const Incident& incident, const Stream& stream, size_t most) {
  const std::vector<NodeId> nodes = MachinesOf(incident);
  const auto is_wanted = [&](const Write& write, const Detail& detail) {
    const bool is_accused = nodes.empty() || std::ranges::count(nodes, write.node) > 0;
    return is_accused && (incident.is_about_time() || detail.form != Detail::Form::kTime);
  };
  Marks whole_events;
  // An earlier event of the same kind only runs another branch of the same code.
  std::set<std::tuple<Trigger::Kind, std::string, bool>> kinds;
  for (const Mark& mark : LatestDistinct(stream, incident.diagnosis.until, 2 * most, is_wanted)) {
    const Trigger& trigger = mark.event->trigger;
    const bool is_entry = trigger.kind == Trigger::Kind::kReceipt;
    const bool is_new = kinds.emplace(trigger.kind, trigger.name, trigger.is_duplicate).second ||
                        (is_entry && whole_events.back().event != mark.event);
    if (is_new && whole_events.size() < most) whole_events.push_back({mark.event});
  }
  return whole_events;
}

}  // namespace

ChosenEvents ChooseEvents(Recorder& recorder, const Incident& incident, Marks marks,
                          bool is_explained) {
  const Stream stream = EventsOfThisTry(recorder);
  const bool is_inspected = !marks.empty();
  Marks of_crash = MarksOfCrash(recorder, incident, stream);
  if (is_explained) of_crash.resize(std::min<size_t>(of_crash.size(), 1));
  marks.insert(marks.begin(), of_crash.begin(), of_crash.end());

  ChosenEvents chosen;
  const Diagnosis& diagnosis = incident.diagnosis;
  const bool has_culprit = !marks.empty() || !diagnosis.marks.empty();
  // Such a diagnosis only knows the calls around the failure, and not which of them is wrong.
  const bool is_context = !has_culprit && diagnosis.summary == "" && incident.lines.empty();
  for (const Mark& mark : MarksOfFailure(incident, stream)) {
    const auto is_other = [&marks](const Mark& it) { return it.event != marks.front().event; };
    const bool has_company = !of_crash.empty() || std::ranges::any_of(marks, is_other);
    const bool is_same = !marks.empty() && !is_other(mark);
    const bool is_needed =
        is_explained ? is_same || !has_company : !(is_context && incident.has_listing);
    (is_needed ? marks : chosen.further).push_back(mark);
  }
  // A quote of innocent code would contradict the guess, or blame a client that merely retries.
  const bool has_decisive = std::ranges::any_of(marks, &Mark::is_decisive) || !of_crash.empty();
  const bool may_mislead = is_context && (!diagnosis.step.empty() || incident.is_about_time());
  if (!has_decisive && !may_mislead && !marks.empty()) marks.front().is_decisive = true;

  const Marks history = HistoryOf(diagnosis.object, stream, diagnosis.until, kMostRecent);
  Append(history, has_culprit || incident.has_listing ? &chosen.further : &marks);
  // The place of a crash alone does not tell how the machine got there.
  const bool has_only_crash = marks.size() == of_crash.size() && of_crash.size() <= 1;
  const bool has_better_listing =
      incident.has_listing || (marks.empty() && incident.is_about_saves);
  if (has_only_crash && !has_better_listing)
    Append(RecentEvents(incident, stream, marks.empty() ? kMostRecent : 2), &marks);
  if (!is_inspected && !is_context && of_crash.empty()) AddTurnsBetween(stream, &marks);
  // A value that only the constructor has set has no event to tell.
  std::erase_if(marks, [&](const Mark& it) {
    const bool is_boot = it.event->trigger.kind == Trigger::Kind::kBoot;
    return is_boot && !IsRestart(*it.event) && of_crash.empty();
  });
  chosen.story = std::move(marks);
  Append(RecentEvents(incident, stream, kMostFurther), &chosen.further);
  return chosen;
}

Marks LatestDistinct(const Stream& stream, Nanos until, size_t most,
                     absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted) {
  Marks marks;
  std::set<const SourceLine*> shown;
  for (auto event = stream.events.rbegin(); event != stream.events.rend() && most > 0; ++event) {
    if ((*event)->moment.step_at > until) continue;
    Marks of_event;
    for (const Write* const write : (*event)->writes) {
      for (const Detail& detail : write->details) {
        if (!write->is_initial && is_wanted(*write, detail))
          of_event.push_back(Mark::Of(*write, &detail));
      }
    }
    // Code that treats a duplicate like a new request runs no new statement.
    bool is_new = (*event)->trigger.is_duplicate && !of_event.empty();
    for (const Mark& mark : of_event) is_new |= shown.insert(mark.write->site.line).second;
    if (!is_new) continue;
    Append(of_event, &marks);
    --most;
  }
  return marks;
}

void ForgetEarlierEvents(int64_t line) { g_first_line = line; }

bool IsRestart(const Event& event) {
  return event.previous_boot != nullptr && event.previous_boot->moment.line >= g_first_line;
}

Stream EventsOfThisTry(Recorder& recorder) {
  Stream stream = recorder.Events();
  while (!stream.events.empty() && stream.events.front()->moment.line < g_first_line)
    stream.events = stream.events.subspan(1);
  while (!stream.writes.empty() && stream.writes.front().moment.line < g_first_line)
    stream.writes = stream.writes.subspan(1);
  return stream;
}

}  // namespace sim::variables
