// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/event_words.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "report/story/story_text.h"
#include "report/story/value_words.h"

namespace sim::variables {
namespace {

using Texts = std::vector<std::string>;

// The changes that one function has made in an event.
struct FunctionChanges {
  // A loop may write one path many times.
  struct Path {
    const Write* write;  // the last one
    const Detail* first;
    const Detail* last;
    bool is_marked;
  };

  bool is_marked() const { return std::ranges::any_of(paths, &Path::is_marked); }

  const Write* shown;  // whose line the row names
  std::vector<Path> paths = {};
};

bool IsInSameFunction(const Site& one, const Site& other) {
  if (one.line == nullptr || other.line == nullptr) return one.line == other.line;
  return one.line->IsInFunctionOf(*other.line);
}

StoryRow RowAt(const Site& site, std::string text) {
  if (site.line == nullptr) return {std::move(text)};
  return {std::move(text), site.line->function, site.line->Place(),
          site.caller != nullptr ? site.caller->ToString() : ""};
}

// The room for a row's text. If the place leaves too little, it moves to the next row.
size_t WidthBeside(const Site& site) {
  constexpr size_t kNarrowest = 36;
  const size_t width = StoryWidths().row;
  const size_t place = site.line != nullptr ? site.line->ToString().size() + 2 : 0;
  return place + kNarrowest <= width ? width - place : width;
}

// What all events of one report share.
struct Narration {
  std::string NameOf(NodeId node) const { return node == kJudge ? "the test" : names.NameOf(node); }
  bool IsOfInterest(const Write& write) const { return fields.contains({write.node, write.path}); }

  const Stream& stream;
  const Incident& incident;
  const ServiceWords& service;
  const Evidence& names;
  const Aliases aliases;
  std::set<std::pair<NodeId, std::string_view>> fields = {};  // that some mark is about
  bool has_snapshots = false;
  bool is_about_saves = false;
};

class EventTeller {
 public:
  // The main event is told in more detail.
  EventTeller(const Narration& story, const ChosenEvent& chosen, bool is_main)
      : story_(story),
        event_(*chosen.event),
        marks_(chosen.marks),
        has_stopped_(chosen.rank == Rank::kStop),
        is_named_(chosen.is_named),
        is_decisive_(std::ranges::any_of(marks_, &Mark::is_decisive)),
        is_main_(is_main || is_decisive_) {}

  StoryEvent Tell() {
    told_ = {
        .at_ns = event_.moment.at,
        .order = std::ranges::find(story_.stream.events, &event_) - story_.stream.events.begin(),
        .has_stopped = has_stopped_};
    AddTrigger();
    if (IsRestart(event_, story_.stream)) AddRestoredFields();
    AddChanges();
    if (!has_stopped_) AddActions();
    return std::move(told_);
  }

 private:
  // The place goes to the last row.
  void AddFieldRows(const std::string& lead, std::string_view bytes, const Site& site = {}) {
    const Texts rows = FieldRows(lead, bytes, StoryWidths().row, story_.aliases);
    for (const std::string& row : rows)
      told_.rows.push_back(RowAt(&row == &rows.back() ? site : Site(), row));
  }

  // ---- The trigger. ----

  // Fields that do not fit behind the heading get a row of their own, if one is enough.
  void SetHeading(const std::string& words, std::string_view bytes = {}) {
    Texts rows = FieldRows(words, bytes, StoryWidths().heading, story_.aliases);
    if (rows.size() > 1) {
      const Texts below = FieldRows("", bytes, StoryWidths().row, story_.aliases);
      rows = below.size() == 1 ? Texts{words + ':', below.front()}
                               : FieldRows(words, bytes, StoryWidths().row, story_.aliases);
    }
    told_.heading = rows.front();
    for (size_t i = 1; i < rows.size(); ++i) told_.rows.push_back({rows[i]});
  }

  // A reply makes sense only with its request, unless the event is told for something that it did later.
  void AddOwnRequest() {
    const bool is_about_reply = is_named_ && std::ranges::none_of(marks_, &Mark::action);
    if ((is_main_ || is_about_reply) && !event_.trigger.request.empty())
      AddFieldRows("its request was", event_.trigger.request);
  }

  void AddTrigger() {
    const Trigger& trigger = event_.trigger;
    std::string self = story_.NameOf(event_.node);
    const auto group = story_.service.groups.find(event_.node);
    if (group != story_.service.groups.end()) absl::StrAppend(&self, " (", group->second, ")");
    const std::string peer = story_.NameOf(trigger.peer);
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
        const ServiceWords::Receipt receipt = story_.service.receipt(trigger.request);
        return SetHeading(absl::StrCat(self, " receives ", receipt.name), receipt.command);
      }
      default:
        return SetHeading(self + " runs");
    }
  }

  // ---- A restart. ----

  // The last earlier write of the same field that passes the test, or null.
  template <class Test>
  const Write* WriteBefore(const Write& later, Test fits) const {
    for (size_t number = later.number; number-- > 0;) {
      const Write& write = story_.stream.writes[number];
      if (write.node == later.node && write.path == later.path && fits(write)) return &write;
    }
    return nullptr;
  }

  // The line of the constructor that has overwritten a field after the call of `loader`, or null.
  static const SourceLine* ResetAfter(const Site& loader, const Write& write) {
    if (loader.caller == nullptr) return nullptr;
    for (const SourceLine* const line : {write.site.line, write.site.caller}) {
      const bool is_beside = line != nullptr && line->IsInFunctionOf(*loader.caller);
      if (is_beside && line->number > loader.caller->number) return line;
    }
    return nullptr;
  }

  std::map<std::string_view, std::string> ValuesAtFirstBoot() const {
    std::map<std::string_view, std::string> values;
    const Event* boot = &event_;
    while (IsRestart(*boot, story_.stream)) boot = boot->previous_boot;
    for (const Write* const write : boot->writes) {
      if (write->is_initial) values[write->path] = ValueAfter(*write);
    }
    return values;
  }

  // Compares each field with its value before the crash, and with its value at the first boot.
  void AddRestoredFields() {
    std::map<std::string_view, std::string> defaults = ValuesAtFirstBoot();
    const bool has_interest = std::ranges::any_of(event_.writes, [this](const Write* it) {
      return it->is_initial && story_.IsOfInterest(*it);
    });
    Texts restored;
    Texts others;
    std::vector<std::pair<const Write*, std::string>> lost;
    Site loader;
    for (const Write* const write : event_.writes) {
      const auto is_of_code = [](const Write& it) {
        return it.event->trigger.kind != Trigger::Kind::kPowerCut;
      };
      const Write* const before = write->is_initial ? WriteBefore(*write, is_of_code) : nullptr;
      if (before == nullptr || write->text.starts_with('@')) continue;
      const std::string value = ValueAfter(*write);
      if (story_.aliases.contains(value) || story_.aliases.contains(ValueAfter(*before))) continue;
      const bool is_restored = value != defaults[write->path];
      const bool has_changed = value != ValueAfter(*before);
      if (is_restored && loader.line == nullptr) loader = write->site;
      const std::string text = absl::StrCat(std::string(ShortPath(write->path)),
                                            write->is_container() ? " has " : " = ", value);
      const auto mark = std::ranges::find(marks_, write, &Mark::write);
      if (has_interest && !story_.IsOfInterest(*write)) {
        if (is_restored && !has_changed) others.push_back(text);
      } else if (mark != marks_.end() && mark->detail != nullptr &&
                 mark->detail->path != write->path) {
        restored.push_back(
            absl::StrReplaceAll(ChangeWords(*mark->detail, *mark->detail, ""), story_.aliases));
      } else if (has_changed && (!is_restored || has_interest)) {
        lost.emplace_back(write, absl::StrCat(text, " (", ValueAfter(*before), " before)"));
      } else if (is_restored) {
        restored.push_back(text);
      }
    }
    if (restored.empty()) restored = std::move(others);
    if (!restored.empty()) AddRow(loader, restored);
    Texts never_loaded;
    for (const auto& [write, text] : lost) {
      const SourceLine* const reset = has_interest ? ResetAfter(loader, *write) : nullptr;
      if (reset == nullptr) never_loaded.push_back(text);
      if (reset != nullptr) AddRow({reset}, {text}, /*whole=*/1, /*is_quoted=*/true);
    }
    if (!never_loaded.empty()) AddRow({}, never_loaded, has_interest ? never_loaded.size() : 1);
  }

  // ---- Writes. ----

  bool IsMarked(const Write& write, const Detail& detail) const {
    return std::ranges::any_of(marks_, [&](const Mark& mark) {
      return mark.write == &write && (mark.detail == nullptr || mark.detail == &detail);
    });
  }

  // `map[key] = value` inserts an empty item, and a library function then fills it, perhaps unseen.
  // Returns false if this change is no such second half.
  static bool CompleteInsertion(const Write& write, const Detail& detail, bool is_marked,
                                std::vector<FunctionChanges>* functions) {
    if (detail.kind != Detail::Kind::kReplaced) return false;
    for (FunctionChanges& function : *functions) {
      for (FunctionChanges::Path& path : function.paths) {
        if (path.last->path != detail.path || path.last->kind != Detail::Kind::kAdded) continue;
        if (is_marked && write.site.line != nullptr) function.shown = &write;
        path = {&write, path.first, &detail, path.is_marked || is_marked};
        return true;
      }
    }
    return false;
  }

  std::vector<FunctionChanges> ChangesByFunction() const {
    std::vector<FunctionChanges> functions;
    std::string_view erased;  // the last such item, whose leaves go without saying
    for (const Write* const write : event_.writes) {
      for (const Detail& detail : write->is_initial ? std::span<const Detail>() : write->details) {
        const bool is_marked = IsMarked(*write, detail);
        const bool is_timer = detail.form == Detail::Form::kTime;
        if (is_timer && !is_marked && !story_.incident.is_about_time()) continue;
        if (!is_marked && !erased.empty() && detail.path.starts_with(erased)) continue;
        if (detail.kind == Detail::Kind::kRemoved && detail.form == Detail::Form::kItem)
          erased = detail.path;
        if (CompleteInsertion(*write, detail, is_marked, &functions)) continue;
        auto function = std::ranges::find_if(functions, [write](const FunctionChanges& it) {
          return IsInSameFunction(it.shown->site, write->site);
        });
        if (function == functions.end()) function = functions.insert(function, {write});
        if (is_marked && !function->is_marked()) function->shown = write;
        const auto path = std::ranges::find(function->paths, detail.path,
                                            [](const auto& it) { return it.first->path; });
        // A loop's other rounds would blur the marked change.
        if (path == function->paths.end()) {
          function->paths.push_back({write, &detail, &detail, is_marked});
        } else if (is_marked || !path->is_marked) {
          *path = {write, is_marked && !path->is_marked ? &detail : path->first, &detail,
                   is_marked};
        }
      }
    }
    return functions;
  }

  // How many functions the event has room for, unless more have marked writes.
  size_t MostFunctions() const {
    const Trigger::Kind trigger = event_.trigger.kind;
    const bool has_marked_action = std::ranges::any_of(marks_, &Mark::action);
    if (has_stopped_ || trigger == Trigger::Kind::kBoot) return 0;
    if (std::ranges::any_of(marks_, &Mark::write) && (is_decisive_ || !is_named_)) return 0;
    if (std::ranges::any_of(marks_, [](const Mark& it) { return !it.words.empty(); })) return 0;
    // A service's other writes only pass the result to the handler that waits for it.
    if (trigger == Trigger::Kind::kReceipt) return has_marked_action ? 0 : 1;
    if (is_main_) return 3;
    return has_marked_action ? 1 : 2;
  }

  // After those with a marked write, prefers the functions that are closest to the trigger.
  std::vector<FunctionChanges> ChosenFunctions() const {
    std::vector<FunctionChanges> functions = ChangesByFunction();
    const auto marked = std::ranges::count_if(functions, &FunctionChanges::is_marked);
    while (functions.size() > std::max(MostFunctions(), static_cast<size_t>(marked))) {
      functions.erase(std::ranges::min_element(functions, {}, [](const FunctionChanges& it) {
        const bool is_timer = it.paths.front().first->form == Detail::Form::kTime;
        return std::tuple(it.is_marked(), !is_timer, !it.shown->is_woken, it.paths.size());
      }));
    }
    return functions;
  }

  // The whole string that the change has replaced, or "".
  std::string_view OldBytesOf(const FunctionChanges::Path& path) const {
    if (path.last->bytes.empty() || path.first != path.last) return "";
    const auto same_in = [&path](const Write& it) {
      return std::ranges::find(it.details, path.first->path, &Detail::path);
    };
    const Write* const old =
        WriteBefore(*path.write, [&](const Write& it) { return same_in(it) != it.details.end(); });
    return old != nullptr ? same_in(*old)->bytes : "";
  }

  // The first `whole` texts are never left out, and may get rows of their own. The place of a quoted
  // row may move to its quote.
  void AddRow(const Site& site, Texts texts, size_t whole = 1, bool is_quoted = false) {
    constexpr size_t kMostWhole = 3;
    whole = std::min({whole, kMostWhole, texts.size()});
    const auto fits = [&](size_t width) {
      const auto end = texts.begin() + static_cast<ptrdiff_t>(whole);
      return whole <= 1 ||
             JoinedWithin(texts, width).starts_with(absl::StrJoin(texts.begin(), end, ", "));
    };
    const size_t width =
        is_quoted || !fits(WidthBeside(site)) ? StoryWidths().row : WidthBeside(site);
    for (; !fits(width); --whole) {
      told_.rows.push_back({JoinedWithin({texts.front()}, width)});
      texts.erase(texts.begin());
    }
    told_.rows.push_back(RowAt(site, JoinedWithin(texts, width)));
    told_.rows.back().is_quoted = is_quoted;
  }

  // A function that deep below a handler removes items only because its caller says so.
  static Site SiteOfMistake(const Write& write) {
    const bool is_helper = write.size < write.size_before() && write.site.depth > 2;
    return is_helper ? Site{write.site.caller} : write.site;
  }

  void AddChanges() {
    std::vector<FunctionChanges> functions = ChosenFunctions();
    // A save may come too early, so its row has its place among the writes.
    const Action* save = ShownSave();
    for (auto function = functions.begin(); function != functions.end(); ++function) {
      if (save != nullptr && save->writes_before <= function->shown->number)
        AddSave(*std::exchange(save, nullptr));
      std::ranges::stable_partition(function->paths, &FunctionChanges::Path::is_marked);
      Texts texts;
      for (const FunctionChanges::Path& path : function->paths) {
        // The leaves of a new item follow, and say more.
        const bool is_mere_item = path.last->form == Detail::Form::kItem && !path.is_marked &&
                                  path.last->kind == Detail::Kind::kAdded &&
                                  &path != &function->paths.back();
        if (is_mere_item) continue;
        texts.push_back(absl::StrReplaceAll(ChangeWords(*path.first, *path.last, OldBytesOf(path)),
                                            story_.aliases));
      }
      const Write& shown = *function->shown;
      const bool is_wrong = std::ranges::any_of(
          marks_, [&shown](const Mark& it) { return it.is_decisive && it.write == &shown; });
      auto whole = std::ranges::count_if(function->paths, &FunctionChanges::Path::is_marked);
      // What a server concludes from a reply is rarely a single number.
      const bool handles_reply =
          event_.trigger.kind == Trigger::Kind::kReply && function == functions.begin();
      if (whole == 0 && is_main_ && handles_reply && !story_.incident.is_about_time()) whole = 2;
      AddRow(is_wrong ? SiteOfMistake(shown) : shown.site, texts, static_cast<size_t>(whole),
             is_wrong);
    }
    if (save != nullptr) AddSave(*save);
  }

  // ---- Saves and messages. ----

  const Action* LastSave() const {
    const auto is_save = [](const Action& it) { return it.kind == Output::Kind::kPersist; };
    const auto last = std::find_if(event_.actions.rbegin(), event_.actions.rend(), is_save);
    return last != event_.actions.rend() ? &*last : nullptr;
  }

  // The first marked action that is a save, or that is none. May be null.
  const Mark* MarkOfAction(bool is_save) const {
    const auto mark = std::ranges::find_if(marks_, [is_save](const Mark& it) {
      return it.action != nullptr && (it.action->kind == Output::Kind::kPersist) == is_save;
    });
    return mark != marks_.end() ? &*mark : nullptr;
  }

  const Action* ShownSave() const {
    if (const Mark* const mark = MarkOfAction(/*is_save=*/true)) return mark->action;
    return story_.is_about_saves ? LastSave() : nullptr;
  }

  // The line that calls the function for all saves says more than that function. Only a service
  // decides what its snapshot holds.
  void AddSave(const Action& save) {
    std::string words = story_.has_snapshots ? "saves without a snapshot" : "saves";
    if (std::ranges::any_of(event_.actions, &Action::has_snapshot)) words = "saves a snapshot";
    AddFieldRows(words, story_.service.receipt ? save.bytes : "",
                 save.site.caller != nullptr ? Site{save.site.caller} : save.site);
  }

  // A broadcast counts as one action.
  std::string ActionWords(const Action& action, const std::string& own_words) const {
    if (!own_words.empty()) return own_words;
    const std::string name(action.name);
    if (action.kind == Output::Kind::kEvent) return "reports " + name;
    if (action.kind == Output::Kind::kReply) {
      const bool is_to_trigger = action.peer == event_.trigger.peer && name == event_.trigger.name;
      return is_to_trigger ? "replies" : absl::StrCat("replies to ", story_.NameOf(action.peer));
    }
    std::set<std::string> peers;
    for (const Action& other : event_.actions) {
      if (other.kind == action.kind && other.bytes == action.bytes)
        peers.insert(story_.NameOf(other.peer));
    }
    return absl::StrCat("sends ", name, " to ", absl::StrJoin(peers, ", "));
  }

  // Without a marked one, that is the reply to the trigger, or else the first request.
  const Action* MainAction() const {
    if (const Mark* const mark = MarkOfAction(/*is_save=*/false)) return mark->action;
    const Trigger& trigger = event_.trigger;
    // Below a service, the other outputs are mostly those of its Raft.
    if (trigger.kind == Trigger::Kind::kReceipt || trigger.kind == Trigger::Kind::kBoot)
      return nullptr;
    for (const Output::Kind kind : {Output::Kind::kReply, Output::Kind::kSend}) {
      for (const Action& action : event_.actions) {
        const bool is_to_test = action.kind == Output::Kind::kSend && action.peer == kJudge;
        if (action.kind == kind && !is_to_test) return &action;
      }
    }
    return nullptr;
  }

  // What the event has not done.
  Texts Remarks() const {
    if (event_.trigger.kind == Trigger::Kind::kBoot) return {};
    Texts remarks;
    const auto has_details = [](const Write* it) { return !it->details.empty(); };
    const bool is_recorded = !story_.stream.writes.empty();
    if (is_main_ && is_recorded && std::ranges::none_of(event_.writes, has_details))
      remarks.emplace_back("changes no field");
    // A report to the test promises nothing to other servers.
    const Action* const action = ShownAction();
    const bool only_reports = action != nullptr && action->kind == Output::Kind::kEvent;
    if (story_.is_about_saves && LastSave() == nullptr && (is_main_ || !only_reports))
      remarks.emplace_back("saves nothing");
    return remarks;
  }

  // Null if the event's outputs would only distract from the writes that it is told for.
  const Action* ShownAction() const {
    const Action* const action = MainAction();
    if (action == nullptr || MarkOfAction(/*is_save=*/false) != nullptr) return action;
    const bool has_marked_part =
        std::ranges::any_of(marks_, [](const Mark& it) { return it.write || it.action; });
    if (has_marked_part && !is_named_) return nullptr;
    const bool answers_server = action->kind == Output::Kind::kReply && action->peer != kJudge;
    return is_main_ || answers_server ? action : nullptr;
  }

  void AddActions() {
    Texts words = Remarks();
    const Action* const action = ShownAction();
    if (action == nullptr) {
      if (!words.empty()) told_.rows.push_back({absl::StrJoin(words, "; ")});
      return;
    }
    const auto marked = std::ranges::find(marks_, action, &Mark::action);
    const std::string own_words = marked != marks_.end() ? marked->words : "";
    if (!own_words.empty()) words.clear();
    words.push_back(ActionWords(*action, own_words));
    // The action's place is needed unless a write has named its handler, or some code of a sender.
    const bool is_handlers =
        action->kind == Output::Kind::kReply && is_main_ && action->site.line != nullptr;
    const auto names_code = [&](const StoryRow& row) {
      return is_handlers ? row.function == action->site.line->function : !row.place.empty();
    };
    const bool needs_place = !own_words.empty() || std::ranges::none_of(told_.rows, names_code);
    // The failure does not depend on the fields of a request that merely follows.
    const bool is_mere_request = marked == marks_.end() && action->kind == Output::Kind::kSend;
    AddFieldRows(absl::StrJoin(words, "; "),
                 own_words.empty() && !is_mere_request ? action->bytes : "",
                 needs_place ? action->site : Site());
  }

  const Narration& story_;
  const Event& event_;
  const std::vector<Mark>& marks_;
  const bool has_stopped_;
  const bool is_named_;
  const bool is_decisive_;
  const bool is_main_;
  StoryEvent told_;
};

}  // namespace

void PutIntoWords(const std::vector<ChosenEvent>& chosen, const Stream& stream,
                  const Incident& incident, const ServiceWords& service, const Evidence& names,
                  VariableEvidence* evidence) {
  const auto name_of = [&names](NodeId node) { return names.NameOf(node); };
  Narration story = {stream, incident, service, names, FindAliases(stream, name_of)};
  bool has_own_words = false;
  for (const ChosenEvent& event : chosen) {
    if (event.rank == Rank::kBackground) continue;
    for (const Mark& mark : event.marks) {
      if (!mark.words.empty()) has_own_words = true;
      if (mark.write == nullptr) continue;
      story.fields.emplace(mark.write->node, mark.write->path);
      // A field that a restart has lost may never have been saved.
      const bool is_loss = mark.write->is_initial && !incident.has_stopped;
      if (is_loss && !service.receipt) story.is_about_saves = true;
    }
  }
  // A lab with words of its own has files of its own, and no persister.
  if (incident.is_about_saves) story.is_about_saves = !has_own_words;
  story.has_snapshots = std::ranges::any_of(stream.events, [](const Event* event) {
    return std::ranges::any_of(event->actions, &Action::has_snapshot);
  });

  // The lines that the sentence names belong to no event, and come before all of them.
  if (!incident.places.empty()) {
    StoryEvent& lines = evidence->events.emplace_back(StoryEvent{.order = -1});
    for (const std::string& place : incident.places)
      lines.rows.push_back({.place = place, .is_quoted = true});
  }
  ScreenRoom room;
  for (const ChosenEvent& event : chosen) {
    const bool is_main = &event == &chosen.front() && event.rank != Rank::kBackground;
    StoryEvent& told = evidence->events.emplace_back(EventTeller(story, event, is_main).Tell());
    told.is_marked = room.Take(event.rank, CountStoryRows(told));
  }
  for (const auto& [number, name] : story.aliases)
    evidence->aliases.insert(evidence->aliases.end(), {number, name});
}

}  // namespace sim::variables
