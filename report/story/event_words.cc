// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/event_words.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "report/story/story_text.h"
#include "report/story/write_words.h"

namespace sim::variables {
namespace {

using Texts = std::vector<std::string>;

class EventTeller {
 public:
  // The main event is told in more detail.
  EventTeller(const Narration& story, const ServiceWords& service, const Evidence& names,
              const ChosenEvent& chosen, bool is_main)
      : story_(story),
        service_(service),
        names_(names),
        chosen_(chosen),
        event_(*chosen.event),
        is_main_(is_main || std::ranges::any_of(chosen.marks, &SelectedEvent::is_decisive)) {}

  StoryEvent Tell() {
    told_ = {
        .at_ns = event_.moment.at,
        .order = std::ranges::find(story_.stream.events, &event_) - story_.stream.events.begin(),
        .has_stopped = chosen_.rank == Rank::kStop};
    AddTrigger();
    if (IsRestart(event_, story_.stream)) told_.rows = RowsOfRestart(story_, chosen_);
    // A save may come too early, so its row has its place among the writes.
    const Action* save = ShownSave();
    for (const auto& [number, rows] : RowsOfWrites(story_, chosen_, is_main_)) {
      if (save != nullptr && save->writes_before <= number) AddSave(*std::exchange(save, nullptr));
      told_.rows.insert(told_.rows.end(), rows.begin(), rows.end());
    }
    if (save != nullptr) AddSave(*save);
    if (!told_.has_stopped) AddOutcome();
    return std::move(told_);
  }

 private:
  std::string NameOf(NodeId node) const {
    return node == kJudge ? "the test" : names_.NameOf(node);
  }

  Texts RowsOfFields(const std::string& lead, std::string_view bytes) const {
    return FieldRows(lead, bytes, StoryWidths().row, story_.aliases);
  }

  // ---- The trigger. ----

  // Fields that do not fit behind the heading get a row of their own, if one is enough.
  void SetHeading(const std::string& words, std::string_view bytes = {}) {
    Texts rows = FieldRows(words, bytes, StoryWidths().heading, story_.aliases);
    if (rows.size() > 1) {
      const Texts below = RowsOfFields("", bytes);
      rows = below.size() == 1 ? Texts{words + ':', below.front()} : RowsOfFields(words, bytes);
    }
    told_.heading = rows.front();
    AddRows({rows.begin() + 1, rows.end()}, {}, &told_.rows);
  }

  // A reply makes sense only with its request, unless the event is told for something that it did later.
  void AddOwnRequest() {
    const bool is_about_reply =
        chosen_.is_named && std::ranges::none_of(chosen_.marks, &SelectedEvent::action);
    shows_own_request_ = (is_main_ || is_about_reply) && !event_.trigger.request.empty();
    if (shows_own_request_)
      AddRows(RowsOfFields("its request was", event_.trigger.request), {}, &told_.rows);
  }

  void AddTrigger() {
    const Trigger& trigger = event_.trigger;
    std::string self = NameOf(event_.node);
    const auto group = service_.groups.find(event_.node);
    if (group != service_.groups.end()) absl::StrAppend(&self, " (", group->second, ")");
    const std::string peer = NameOf(trigger.peer);
    switch (trigger.kind) {
      case Trigger::Kind::kBoot:
        if (!IsRestart(event_, story_.stream)) return SetHeading(self + " starts");
        return SetHeading(self +
                          (trigger.has_snapshot ? " restarts from a snapshot" : " restarts"));
      case Trigger::Kind::kTimer:
        if (trigger.name.empty()) return SetHeading(self + " wakes up");
        return SetHeading(absl::StrCat(self, " wakes up in the fiber \"", trigger.name, "\""));
      case Trigger::Kind::kRequest:
      case Trigger::Kind::kCallOfTest:
        told_.handler = trigger.name;
        return SetHeading(absl::StrCat(self, " gets ", trigger.is_duplicate ? "a duplicate " : "",
                                       trigger.name, " from ", peer),
                          trigger.request);
      case Trigger::Kind::kReply:
        SetHeading(absl::StrCat(self, " gets ", peer, "'s reply to ", trigger.name), trigger.reply);
        return AddOwnRequest();
      case Trigger::Kind::kLostCall:
        SetHeading(absl::StrCat(self, " gets no reply to its ", trigger.name, " to ", peer));
        return AddOwnRequest();
      case Trigger::Kind::kReceipt: {
        const ServiceWords::Receipt receipt = service_.receipt(trigger.request);
        return SetHeading(absl::StrCat(self, " receives ", receipt.name), receipt.command);
      }
      default:
        return SetHeading(self + " runs");
    }
  }

  // ---- Saves and messages. ----

  // Without a recorder, only the outputs behind the failure have a place. That of a reply is a mere lock.
  void AddPlacedRows(const Texts& texts, const Action& action, const Site& site) {
    AddRows(texts, site, &told_.rows);
    if (site.line != nullptr || action.kind == Output::Kind::kReply) return;
    const std::vector<TracedOutput>& traced_outputs = story_.incident.traced_outputs;
    for (size_t i = 0; i < traced_outputs.size(); ++i) {
      if (traced_outputs[i].node == event_.node && traced_outputs[i].at == action.at)
        told_.rows.back().act = static_cast<int>(i);
    }
  }

  // The first marked action that is a save, or that is none. May be null.
  const SelectedEvent* EventOfAction(bool is_save) const {
    const auto mark = std::ranges::find_if(chosen_.marks, [is_save](const SelectedEvent& it) {
      return it.action != nullptr && (it.action->kind == Output::Kind::kPersist) == is_save;
    });
    return mark != chosen_.marks.end() ? &*mark : nullptr;
  }

  const Action* ShownSave() const {
    if (const SelectedEvent* const mark = EventOfAction(/*is_save=*/true)) return mark->action;
    const auto last = std::ranges::find(event_.actions.rbegin(), event_.actions.rend(),
                                        Output::Kind::kPersist, &Action::kind);
    return story_.is_about_saves && last != event_.actions.rend() ? &*last : nullptr;
  }

  // The line that calls the function for all saves says more than that function. Only a service
  // decides what its snapshot holds.
  void AddSave(const Action& save) {
    const bool has_snapshot = std::ranges::any_of(event_.actions, &Action::has_snapshot);
    const bool has_room_for_state = !has_snapshot && chosen_.rank == Rank::kBackground;
    AddPlacedRows(RowsOfFields(has_snapshot ? "saves a snapshot" : "saves",
                               service_.receipt || has_room_for_state ? save.bytes : ""),
                  save, save.site.caller != nullptr ? Site{save.site.caller} : save.site);
  }

  // A broadcast counts as one action.
  std::string ActionWords(const Action& action) const {
    const std::string name(action.name);
    if (action.kind == Output::Kind::kEvent) return "reports " + name;
    if (action.kind == Output::Kind::kReply) {
      const bool is_to_trigger = action.peer == event_.trigger.peer && name == event_.trigger.name;
      return is_to_trigger ? "replies" : absl::StrCat("replies to ", NameOf(action.peer));
    }
    std::set<std::string> peers;
    for (const Action& other : event_.actions) {
      if (other.kind == action.kind && other.bytes == action.bytes)
        peers.insert(NameOf(other.peer));
    }
    return absl::StrCat("sends ", name, " to ", absl::StrJoin(peers, ", "));
  }

  // The reply to the trigger, or else the first request. Null if it would only distract.
  const Action* UnmarkedAction() const {
    // Below a service, the outputs are mostly those of its Raft.
    const Trigger::Kind trigger = event_.trigger.kind;
    if (trigger == Trigger::Kind::kReceipt || trigger == Trigger::Kind::kBoot) return nullptr;
    const auto is_of_part = [](const SelectedEvent& it) { return it.write || it.action; };
    if (!chosen_.is_named && std::ranges::any_of(chosen_.marks, is_of_part)) return nullptr;
    const auto reply = std::ranges::find(event_.actions, Output::Kind::kReply, &Action::kind);
    if (reply != event_.actions.end()) return is_main_ || reply->peer != kJudge ? &*reply : nullptr;
    const auto request = std::ranges::find_if(event_.actions, [](const Action& it) {
      return it.kind == Output::Kind::kSend && it.peer != kJudge;
    });
    return is_main_ && request != event_.actions.end() ? &*request : nullptr;
  }

  // What the event has not done. `action` may be null.
  Texts Omissions(const Action* action) const {
    if (event_.trigger.kind == Trigger::Kind::kBoot) return {};
    Texts words;
    const auto has_details = [](const Write* it) { return !it->details.empty(); };
    const bool is_recorded = !story_.stream.writes.empty();
    if (is_main_ && is_recorded && std::ranges::none_of(event_.writes, has_details))
      words.emplace_back("changes no field");
    // A report to the test promises nothing to other servers.
    const bool only_reports = action != nullptr && action->kind == Output::Kind::kEvent;
    if (story_.is_about_saves && ShownSave() == nullptr && (is_main_ || !only_reports))
      words.emplace_back("saves nothing");
    return words;
  }

  void AddOutcome() {
    const SelectedEvent* const mark = EventOfAction(/*is_save=*/false);
    const Action* const action = mark != nullptr ? mark->action : UnmarkedAction();
    if (mark != nullptr && !mark->words.empty())
      return AddPlacedRows({mark->words}, *action, action->site);
    Texts words = Omissions(action);
    if (action == nullptr) {
      if (!words.empty()) told_.rows.push_back({absl::StrJoin(words, "; ")});
      return;
    }
    words.push_back(ActionWords(*action));
    // The failure does not depend on the fields of a request that merely follows.
    const bool is_mere_request = mark == nullptr && action->kind == Output::Kind::kSend;
    const bool is_retry = shows_own_request_ && action->bytes == event_.trigger.request;
    if (is_retry) words.back() += ", with the same fields";
    const Texts rows =
        RowsOfFields(absl::StrJoin(words, "; "), is_mere_request || is_retry ? "" : action->bytes);
    // The action's place is needed unless a write has named its handler, or some code of a sender.
    const SourceLine* const handler =
        action->kind == Output::Kind::kReply && is_main_ ? action->site.line : nullptr;
    const auto names_code = [handler](const StoryRow& row) {
      if (handler != nullptr) return row.code.function == handler->function;
      return !row.code.place.empty() || row.act >= 0;
    };
    if (std::ranges::any_of(told_.rows, names_code)) return AddRows(rows, {}, &told_.rows);
    AddPlacedRows(rows, *action, action->site);
  }

  const Narration& story_;
  const ServiceWords& service_;
  const Evidence& names_;
  const ChosenEvent& chosen_;
  const Event& event_;
  const bool is_main_;
  bool shows_own_request_ = false;
  StoryEvent told_;
};

}  // namespace

void PutIntoWords(const std::vector<ChosenEvent>& chosen, const Stream& stream,
                  const Incident& incident, const ServiceWords& service, const Evidence& names,
                  VariableEvidence* evidence) {
  Narration story = {stream, incident, FindAliases(stream, names)};
  bool has_own_words = false;
  for (const ChosenEvent& event : chosen) {
    if (event.rank == Rank::kBackground) continue;
    for (const SelectedEvent& mark : event.marks) {
      if (!mark.words.empty()) has_own_words = true;
      if (mark.write == nullptr) continue;
      story.marked_fields.emplace(mark.write->node, mark.write->path);
      // A field that a restart has lost may never have been saved.
      const bool is_loss = mark.write->is_initial && !incident.has_stopped;
      if (is_loss && !service.receipt) story.is_about_saves = true;
    }
  }
  // A lab with words of its own has files of its own, and no persister.
  if (incident.is_about_saves) story.is_about_saves = !has_own_words;

  // The lines that the sentence names belong to no event, and come before all of them.
  if (!incident.places.empty()) {
    StoryEvent& lines = evidence->events.emplace_back(StoryEvent{.order = -1});
    for (const std::string& place : incident.places)
      lines.rows.push_back({.code = {.place = place}, .is_quoted = true});
  }
  ScreenRoom room;
  for (const ChosenEvent& event : chosen) {
    const bool is_main = &event == &chosen.front() && event.rank != Rank::kBackground;
    StoryEvent& told =
        evidence->events.emplace_back(EventTeller(story, service, names, event, is_main).Tell());
    told.is_marked = room.Take(event.rank, CountStoryRows(told));
  }
  for (const auto& [number, name] : story.aliases)
    evidence->aliases.insert(evidence->aliases.end(), {number, name});
}

}  // namespace sim::variables
