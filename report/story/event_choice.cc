// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/event_choice.h"

#include <algorithm>
#include <set>
#include <utility>

#include "report/story/message_history.h"
#include "report/story/object_history.h"

namespace sim::variables {
namespace {

using Selection = std::vector<SelectedEvent>;

constexpr size_t kMostOfHistory = 3;
constexpr size_t kMostOfBackground = 6;
// A test that fails this soon after an event has reacted to it, and has not run into a timeout.
constexpr Nanos kReactionOfTest = 10'000'000;

constexpr size_t kMostEventsOnScreen = 5;
// With the rows around it, a story of this length fills the usual screen of 16 rows.
constexpr size_t kRowsWithContext = 9;
// Evidence may go beyond that, because one event alone rarely shows a contradiction.
constexpr size_t kRowsWithEvidence = 13;

template <class Test>
const Event* LastEventThat(const Stream& stream, Test fits) {
  const auto last = std::find_if(stream.events.rbegin(), stream.events.rend(),
                                 [&fits](const Event* event) { return fits(*event); });
  return last != stream.events.rend() ? *last : nullptr;
}

bool Fits(const Event& event, const EventMark& wanted, const Stream& stream) {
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
      return IsRestart(event, stream);
    case EventMark::On::kAnything:
      break;
  }
  const bool only_replies = event.writes.empty() && event.actions.size() <= 1;
  return trigger.kind != Kind::kCallOfTest || !only_replies;  // not a mere question
}

// A machine's clock advances with each turn of a fiber, so the time identifies the output.
SelectedEvent EventOfOutput(const TracedOutput& traced, const Stream& stream) {
  for (const Event* const event : stream.events) {
    if (event->node != traced.node) continue;
    for (const Action& action : event->actions) {
      if (action.at == traced.at && action.kind == traced.kind)
        return {.event = event, .action = &action, .words = traced.is_reworded ? traced.what : ""};
    }
  }
  return {};
}

// True if the first mark sends a request, and the second one replies to such a request.
bool IsAnsweredBy(const SelectedEvent& sender, const SelectedEvent& receiver) {
  const Action* const sent = sender.action;
  const Action* const reply = receiver.action;
  if (sent == nullptr || sent->kind != Output::Kind::kSend) return false;
  if (reply == nullptr || reply->kind != Output::Kind::kReply) return false;
  return receiver.event->node == sent->peer && reply->name == sent->name;
}

class Chooser {
 public:
  Chooser(const Stream& stream, const Incident& incident, const Clues& clues)
      : stream_(stream), incident_(incident), diagnosis_(incident.diagnosis), clues_(clues) {}

  // The calls are in the order of rank, because an event keeps the rank of its first mark.
  std::vector<ChosenEvent> Choose() {
    Add(Rank::kStop, {clues_.stop});
    for (const SelectedEvent& mark : clues_.findings) Add(Rank::kFinding, mark);
    const Selection other_outputs = AddNamed();
    AddOrigins();
    // A listing or a proven mistake tells the failure better than the calls around it.
    const bool needs_context = !clues_.is_conclusive && !incident_.has_listing;
    for (const SelectedEvent& mark : other_outputs)
      Add(needs_context ? Rank::kContext : Rank::kBackground, mark);
    const bool has_culprit = !clues_.findings.empty() || !diagnosis_.marks.empty();
    for (const SelectedEvent& mark :
         HistoryOf(diagnosis_.object, stream_, diagnosis_.until, kMostOfHistory))
      Add(needs_context && !has_culprit ? Rank::kContext : Rank::kBackground, mark);
    AddLastChanges();
    AddMessages();
    return std::move(chosen_);
  }

 private:
  void Add(Rank rank, const SelectedEvent& mark) {
    if (mark.event == nullptr) return;
    // A value that only the first constructor has set has no event to tell.
    const bool is_first_boot =
        mark.event->trigger.kind == Trigger::Kind::kBoot && !IsRestart(*mark.event, stream_);
    if (is_first_boot && clues_.stop == nullptr) return;
    auto chosen = std::ranges::find(chosen_, mark.event, &ChosenEvent::event);
    if (chosen == chosen_.end()) chosen = chosen_.insert(chosen, {mark.event, rank});
    if (rank == Rank::kBackground && chosen->rank != rank) return;
    chosen->marks.push_back(mark);
    if (rank == Rank::kNamed) chosen->is_named = true;
  }

  SelectedEvent Find(const EventMark& wanted) const {
    return {LastEventThat(stream_, [&](const Event& it) { return Fits(it, wanted, stream_); })};
  }

  // Returns the outputs that the sentence does not name. It names all outputs of a contradiction, and
  // otherwise only the first one.
  Selection AddNamed() {
    for (const EventMark& wanted : diagnosis_.marks) Add(Rank::kNamed, Find(wanted));
    std::vector<TracedOutput> traced_outputs = incident_.traced_outputs;
    std::ranges::sort(traced_outputs, {}, &TracedOutput::rank);
    Selection marks;
    for (const TracedOutput& traced : traced_outputs)
      marks.push_back(EventOfOutput(traced, stream_));
    const bool is_contradiction = !incident_.lines.empty();
    Selection others;
    for (const SelectedEvent& mark : marks) {
      const bool is_first = &mark == &marks.front();
      // The event that handles a request shows its fields. Only a guess may need the sender's code.
      const auto answers_it = [&mark](const SelectedEvent& it) { return IsAnsweredBy(mark, it); };
      if (!is_first && diagnosis_.step.empty() && std::ranges::any_of(marks, answers_it)) continue;
      if (is_contradiction || (is_first && !incident_.has_listing)) {
        Add(Rank::kNamed, mark);
      } else {
        others.push_back(mark);
      }
    }
    for (const int64_t line : incident_.lines) {
      const auto arrives = [line](const Event& event) { return event.trigger.line == line; };
      Add(Rank::kNamed, {LastEventThat(stream_, arrives)});
    }
    return others;
  }

  void AddOrigins() {
    // Whatever fails after an excused violation may be a mere consequence.
    if (incident_.earlier_violation.has_value())
      Add(Rank::kOrigin, Find(*incident_.earlier_violation));
    if (clues_.findings.empty()) Add(Rank::kOrigin, {RestartBetweenNamed()});
    for (const SelectedEvent& mark : clues_.origins) Add(Rank::kOrigin, mark);
  }

  // A restart between two events of one machine may be why they contradict each other.
  const Event* RestartBetweenNamed() const {
    const auto has_named = [this](const Event& restart, bool is_later) {
      return std::ranges::any_of(chosen_, [&](const ChosenEvent& it) {
        if (!it.is_named || it.event->node != restart.node || it.event == &restart) return false;
        return (it.event->moment.at > restart.moment.at) == is_later;
      });
    };
    return LastEventThat(stream_, [&](const Event& event) {
      return IsRestart(event, stream_) && has_named(event, false) && has_named(event, true);
    });
  }

  // The last changes of the accused machines are the background of a timeout. A failure that names neither
  // an event nor a line depends on those that it follows at once, and a wrong state on the very last one.
  void AddLastChanges() {
    if (!chosen_.empty() && !incident_.is_about_time()) return;
    std::vector<NodeId> nodes = diagnosis_.servers;
    if (nodes.empty() && incident_.accused != kJudge) nodes = {incident_.accused};
    nodes.resize(std::min<size_t>(nodes.size(), incident_.is_about_time() ? 2 : 1));
    const auto is_wanted = [&](const Write& write, const Detail& detail) {
      const bool is_accused = nodes.empty() || std::ranges::count(nodes, write.node) > 0;
      return is_accused && (incident_.is_about_time() || detail.form != Detail::Form::kTime);
    };
    // The log has the calls of the disk, which say more about a lost save than any field does.
    const bool has_own_evidence =
        incident_.has_listing || !incident_.places.empty() || incident_.is_about_saves;
    const bool may_tell = chosen_.empty() && !has_own_evidence && !nodes.empty();
    for (const SelectedEvent& mark :
         LatestDistinct(stream_, diagnosis_.until, kMostOfBackground, is_wanted)) {
      const bool is_trigger = mark.event->moment.step_at >= clues_.failed_at - kReactionOfTest;
      const bool has_made_state = chosen_.empty() && !incident_.is_about_time();
      const bool is_told = may_tell && (is_trigger || has_made_state);
      Add(is_told ? Rank::kContext : Rank::kBackground, {mark.event});
    }
  }

  // The messages that have led to the events of the sentence, and to the answers of accused operations.
  void AddMessages() {
    std::vector<Selection> found;
    for (const ChosenEvent& chosen : chosen_) {
      if (chosen.is_named || chosen.rank == Rank::kStop)
        found.push_back(SendersOf(*chosen.event, stream_));
    }
    for (const TracedOutput& traced : incident_.traced_outputs) {
      const SelectedEvent call = EventOfOutput(traced, stream_);
      if (!incident_.is_about_operation || call.event == nullptr) continue;
      if (traced.kind == Output::Kind::kSend)
        found.push_back(LostRepliesBefore(*call.event, stream_));
      if (traced.kind == Output::Kind::kReply && !clues_.knows_protocol)
        found.push_back(ChangesBefore(call, stream_));
    }
    for (const Selection& marks : found) {
      for (const SelectedEvent& mark : marks) Add(Rank::kBackground, mark);
    }
  }

  const Stream& stream_;
  const Incident& incident_;
  const Diagnosis& diagnosis_;
  const Clues& clues_;
  std::vector<ChosenEvent> chosen_;
};

}  // namespace

std::vector<ChosenEvent> ChooseEvents(const Stream& stream, const Incident& incident,
                                      const Clues& clues) {
  return Chooser(stream, incident, clues).Choose();
}

bool ScreenRoom::Take(Rank rank, size_t rows) {
  if (rank == Rank::kBackground) return false;
  const bool is_evidence = rank <= Rank::kOrigin;
  const bool is_best = taken_.empty() || (is_evidence && taken_.back() != rank);
  // The best events of the later ranks still need their places.
  const size_t reserved =
      is_evidence ? static_cast<size_t>(Rank::kOrigin) - static_cast<size_t>(rank) : 0;
  const bool has_room = taken_.size() + reserved < kMostEventsOnScreen &&
                        rows_ + rows <= (is_evidence ? kRowsWithEvidence : kRowsWithContext);
  if (!is_best && !has_room) return false;
  taken_.push_back(rank);
  rows_ += rows;
  return true;
}

Selection LatestDistinct(const Stream& stream, Nanos until, size_t most,
                         absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted) {
  Selection marks;
  std::set<const SourceLine*> shown;
  for (auto event = stream.events.rbegin(); event != stream.events.rend() && most > 0; ++event) {
    if ((*event)->moment.step_at > until) continue;
    Selection of_event;
    for (const Write* const write : (*event)->writes) {
      for (const Detail& detail : write->details) {
        if (!write->is_initial && is_wanted(*write, detail))
          of_event.push_back(SelectedEvent::Of(*write, &detail));
      }
    }
    // Code that treats a duplicate like a new request runs no new statement.
    bool is_new = (*event)->trigger.is_duplicate && !of_event.empty();
    for (const SelectedEvent& mark : of_event) is_new |= shown.insert(mark.write->site.line).second;
    if (!is_new) continue;
    marks.insert(marks.end(), of_event.begin(), of_event.end());
    --most;
  }
  return marks;
}

// Some designs save their unchanged snapshot again with each state. A very large one has no bytes here.
std::optional<SelectedEvent> LastNewSnapshot(const Stream& stream, NodeId node, Nanos until) {
  std::optional<SelectedEvent> last;
  for (const Event* const event : stream.events) {
    if (event->node != node) continue;
    for (const Action& save : event->actions) {
      if (!save.has_snapshot || save.at > until) continue;
      const bool is_same = last && !save.bytes.empty() && save.bytes == last->action->bytes;
      if (!is_same) last = {.event = event, .action = &save};
    }
  }
  return last;
}

bool IsRestart(const Event& event, const Stream& stream) {
  if (event.previous_boot == nullptr || stream.events.empty()) return false;
  return event.previous_boot->moment.line >= stream.events.front()->moment.line;
}

}  // namespace sim::variables
