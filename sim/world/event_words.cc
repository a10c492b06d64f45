// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/event_words.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "labgob/labgob.h"
#include "sim/world/story_text.h"
#include "sim/world/value_words.h"
#include "sim/world/world.h"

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
  std::string NameOf(NodeId node) const {
    return node == kJudge ? "the test" : World::Current().evidence().NameOf(node);
  }
  bool IsOfInterest(const Write& write) const { return fields.contains({write.node, write.path}); }

  const Stream& stream;
  const Incident& incident;
  const ServiceWords& service;
  const Aliases aliases;
  std::set<std::pair<NodeId, std::string_view>> fields = {};  // that some mark is about
  bool has_snapshots = false;
  bool is_about_saves = false;
};

class EventTeller {
 public:
  EventTeller(const Narration& story, const Event& event, std::vector<Mark> marks, bool has_stopped)
      : story_(story),
        event_(event),
        marks_(std::move(marks)),
        has_stopped_(has_stopped),
        is_decisive_(std::ranges::any_of(marks_, &Mark::is_decisive)) {}

  StoryEvent Tell() {
    told_ = {
        .at_ns = event_.moment.at,
        .order = std::ranges::find(story_.stream.events, &event_) - story_.stream.events.begin(),
        .heading = Heading(),
        .has_stopped = has_stopped_};
    if (is_main()) AddTriggerFields();
    if (IsRestart(event_)) AddRestoredFields();
    AddChanges();
    if (!has_stopped_) AddActions();
    return std::move(told_);
  }

 private:
  // ---- The trigger. ----

  std::string WithFields(const std::string& words, std::string_view bytes, NodeId sender,
                         size_t width) const {
    constexpr size_t kNarrowest = 30;
    const size_t room = std::max(width - std::min(width, words.size() + 2), kNarrowest);
    const std::string fields = FieldsWithin(bytes, room, story_.aliases, sender);
    return fields.empty() ? words : absl::StrCat(words, ": ", fields);
  }

  bool is_main() const { return is_decisive_ || has_stopped_; }

  // The main event has a row for the request behind a reply, or for fields that its heading cannot hold.
  void AddTriggerFields() {
    const Trigger& trigger = event_.trigger;
    const bool is_reply =
        trigger.kind == Trigger::Kind::kReply || trigger.kind == Trigger::Kind::kLostCall;
    if (!is_reply && !told_.heading.ends_with("...")) return;
    const std::string bytes = trigger.kind == Trigger::Kind::kReceipt
                                  ? story_.service.receipt(trigger.request).command
                                  : std::string(trigger.request);
    const std::string words = is_reply ? "its request was: " : "";
    const std::string fields = FieldsWithin(bytes, StoryWidths().row - words.size(), story_.aliases,
                                            is_reply ? event_.node : trigger.peer);
    if (!is_reply) told_.heading.resize(told_.heading.find(": ") + 1);
    if (!fields.empty()) told_.rows.push_back({words + fields});
  }

  std::string Heading() const {
    const Trigger& trigger = event_.trigger;
    std::string self = story_.NameOf(event_.node);
    const auto group = story_.service.groups.find(event_.node);
    if (group != story_.service.groups.end()) absl::StrAppend(&self, " (", group->second, ")");
    const std::string peer = story_.NameOf(trigger.peer);
    const auto with = [&](const std::string& words, std::string_view bytes) {
      return WithFields(words, bytes, trigger.peer, StoryWidths().heading);
    };
    switch (trigger.kind) {
      case Trigger::Kind::kBoot:
        if (!IsRestart(event_)) return self + " starts";
        return self + (trigger.has_snapshot ? " restarts from a snapshot" : " restarts");
      case Trigger::Kind::kTimer:
        return absl::StrCat(self, " wakes up in the fiber \"", trigger.name, "\"");
      case Trigger::Kind::kRequest:
      case Trigger::Kind::kCallOfTest:
        return with(absl::StrCat(self, " gets ", trigger.is_duplicate ? "a duplicate " : "",
                                 trigger.name, " from ", peer),
                    trigger.request);
      case Trigger::Kind::kReply:
        return with(absl::StrCat(self, " gets ", peer, "'s reply to ", trigger.name),
                    trigger.reply);
      case Trigger::Kind::kLostCall:
        return absl::StrCat(self, " gets no reply to its ", trigger.name, " to ", peer);
      case Trigger::Kind::kReceipt: {
        const ServiceWords::Receipt receipt = story_.service.receipt(trigger.request);
        return with(absl::StrCat(self, " receives ", receipt.name), receipt.command);
      }
      default:
        return self + " runs";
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

  // Compares each field with its value before the crash, and with its value at the first boot.
  void AddRestoredFields() {
    std::map<std::string_view, std::string> defaults;
    const Event* first_boot = &event_;
    while (IsRestart(*first_boot)) first_boot = first_boot->previous_boot;
    for (const Write* const write : first_boot->writes) {
      if (write->is_initial) defaults[write->path] = ValueAfter(*write);
    }
    const bool has_interest = std::ranges::any_of(event_.writes, [this](const Write* it) {
      return it->is_initial && story_.IsOfInterest(*it);
    });
    Texts restored;
    Texts lost;
    Site loader;
    for (const Write* const write : event_.writes) {
      const auto is_of_code = [](const Write& it) {
        return it.event->trigger.kind != Trigger::Kind::kPowerCut;
      };
      const Write* const before = write->is_initial ? WriteBefore(*write, is_of_code) : nullptr;
      if (before == nullptr || write->text.starts_with('@')) continue;
      const std::string value = ValueAfter(*write);
      const bool is_restored = value != defaults[write->path];
      const bool is_identity =
          story_.aliases.contains(value) || story_.aliases.contains(ValueAfter(*before));
      if (is_identity) continue;
      if (is_restored && loader.line == nullptr) loader = write->site;
      if (has_interest && !story_.IsOfInterest(*write)) continue;
      const auto mark = std::ranges::find(marks_, write, &Mark::write);
      if (mark != marks_.end() && mark->detail != nullptr && mark->detail->path != write->path) {
        restored.push_back(
            absl::StrReplaceAll(ChangeWords(*mark->detail, *mark->detail, ""), story_.aliases));
        continue;
      }
      const std::string text = absl::StrCat(std::string(ShortPath(write->path)),
                                            write->is_container() ? " has " : " = ", value);
      if (value != ValueAfter(*before) && (!is_restored || has_interest)) {
        lost.push_back(absl::StrCat(text, " (", ValueAfter(*before), " before)"));
      } else if (is_restored) {
        restored.push_back(text);
      }
    }
    if (loader.line != nullptr || !restored.empty()) {
      if (restored.empty()) restored = {"loads other fields"};
      AddRow(loader, restored);
    }
    if (!lost.empty()) AddRow({}, lost);
  }

  // ---- Writes. ----

  bool IsMarked(const Write& write, const Detail& detail) const {
    return std::ranges::any_of(marks_, [&](const Mark& mark) {
      return mark.write == &write && (mark.detail == nullptr || mark.detail == &detail);
    });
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
        } else if (!path->is_marked) {
          *path = {write, is_marked ? &detail : path->first, &detail, is_marked};
        }
      }
    }
    return functions;
  }

  // Without a marked write, prefers the functions that are closest to the trigger.
  std::vector<FunctionChanges> ChosenFunctions() const {
    std::vector<FunctionChanges> functions = ChangesByFunction();
    if (std::ranges::any_of(functions, &FunctionChanges::is_marked)) {
      std::erase_if(functions, std::not_fn(&FunctionChanges::is_marked));
      return functions;
    }
    const bool has_marked_action = std::ranges::any_of(marks_, &Mark::action);
    // A service's other writes then only pass the result to the handler that waits for it.
    const bool is_entry = event_.trigger.kind == Trigger::Kind::kReceipt;
    if (has_marked_action && is_entry) return {};
    if (std::ranges::any_of(marks_, [](const Mark& it) { return !it.words.empty(); })) return {};
    if (has_stopped_ || event_.trigger.kind == Trigger::Kind::kBoot) return {};
    size_t most = has_marked_action ? 1 : 2;
    if (is_decisive_) most = 3;
    if (is_entry) most = 1;
    while (functions.size() > most) {
      functions.erase(std::ranges::min_element(functions, {}, [](const FunctionChanges& it) {
        const bool is_timer = it.paths.front().first->form == Detail::Form::kTime;
        return std::tuple(!is_timer, !it.shown->is_woken, it.paths.size());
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

  // The place of a quoted row may move to its quote.
  void AddRow(const Site& site, const Texts& texts, bool is_quoted = false) {
    const size_t width = is_quoted ? StoryWidths().row : WidthBeside(site);
    told_.rows.push_back(RowAt(site, JoinedWithin(texts, width)));
    told_.rows.back().is_quoted = is_quoted;
  }

  // A refusal comes from a condition, so the writes before it are usually correct.
  bool IsMarkedForRefusal() const {
    const Action* const action = ShownAction();
    if (action == nullptr || action->kind != Output::Kind::kReply || story_.is_about_saves)
      return false;
    const std::vector<labgob::DescribedField> fields = labgob::DescribeFields(action->bytes, 8);
    return std::ranges::none_of(marks_, &Mark::write) &&
           std::ranges::count(fields, "false", &labgob::DescribedField::text) > 0;
  }

  void AddChanges() {
    std::vector<FunctionChanges> functions = ChosenFunctions();
    const auto quoted = std::ranges::min_element(functions, {}, [this](const FunctionChanges& it) {
      const auto is_its = [&it](const Mark& mark) {
        return mark.is_decisive && mark.write == it.shown;
      };
      const bool is_timer = it.paths.front().first->form == Detail::Form::kTime;
      return std::tuple(std::ranges::none_of(marks_, is_its), is_timer, it.shown->is_woken,
                        it.shown->site.depth);
    });
    // A save may come too early, so its row has its place among the writes.
    const bool may_lack_snapshot = is_decisive_ && story_.has_snapshots &&
                                   !story_.service.receipt && story_.incident.is_about_snapshot();
    const Action* save = story_.is_about_saves || may_lack_snapshot ? LastSave() : nullptr;
    const bool blames_save = may_lack_snapshot && save != nullptr &&
                             std::ranges::none_of(marks_, &Mark::write) &&
                             std::ranges::none_of(event_.actions, &Action::has_snapshot);
    const bool quotes_write = is_decisive_ && !blames_save && !IsMarkedForRefusal();
    for (auto function = functions.begin(); function != functions.end(); ++function) {
      if (save != nullptr && save->writes_before <= function->shown->number)
        AddSave(*std::exchange(save, nullptr), blames_save);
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
      AddRow(function->shown->site, texts, quotes_write && function == quoted);
    }
    if (save != nullptr) AddSave(*save, blames_save);
  }

  // ---- Saves and messages. ----

  const Action* LastSave() const {
    const auto is_save = [](const Action& it) { return it.kind == Output::Kind::kPersist; };
    const auto last = std::find_if(event_.actions.rbegin(), event_.actions.rend(), is_save);
    return last != event_.actions.rend() ? &*last : nullptr;
  }

  std::string SaveWords() const {
    if (LastSave() == nullptr) return "saves nothing";
    if (std::ranges::any_of(event_.actions, &Action::has_snapshot)) return "saves a snapshot";
    return story_.has_snapshots ? "saves without a snapshot" : "saves";
  }

  // The line that calls the function for all saves says more than that function.
  void AddSave(const Action& save, bool is_quoted) {
    AddRow(save.site.caller != nullptr ? Site{save.site.caller} : save.site, {SaveWords()},
           is_quoted);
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
    const auto marked = std::ranges::find_if(marks_, &Mark::action);
    if (marked != marks_.end()) return marked->action;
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
    if (std::ranges::none_of(event_.writes, has_details) && is_decisive_)
      remarks.emplace_back("changes no field");
    if (story_.is_about_saves && LastSave() == nullptr) remarks.push_back(SaveWords());
    return remarks;
  }

  // Null if the event's outputs would only distract from the writes that it is told for.
  const Action* ShownAction() const {
    const Action* const action = MainAction();
    if (action == nullptr || action->kind == Output::Kind::kPersist) return nullptr;
    if (std::ranges::any_of(marks_, &Mark::action)) return action;
    if (std::ranges::any_of(marks_, &Mark::write)) return nullptr;
    const bool answers_server = action->kind == Output::Kind::kReply && action->peer != kJudge;
    return is_decisive_ || answers_server ? action : nullptr;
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
        action->kind == Output::Kind::kReply && is_decisive_ && action->site.line != nullptr;
    const auto names_code = [&](const StoryRow& row) {
      return is_handlers ? row.function == action->site.line->function : !row.place.empty();
    };
    const bool needs_place = !own_words.empty() || std::ranges::none_of(told_.rows, names_code);
    const Site site = needs_place ? action->site : Site();
    const std::string_view bytes = own_words.empty() ? action->bytes : "";
    told_.rows.push_back(
        RowAt(site, WithFields(absl::StrJoin(words, "; "), bytes, event_.node, WidthBeside(site))));
    // A reply leaves after its handler has returned, so no line of the handler is behind it.
    told_.rows.back().is_quoted =
        is_decisive_ && needs_place && action->kind != Output::Kind::kReply;
  }

  const Narration& story_;
  const Event& event_;
  const std::vector<Mark> marks_;
  const bool has_stopped_;
  const bool is_decisive_;
  StoryEvent told_;
};

}  // namespace

void PutIntoWords(const ChosenEvents& chosen, const Stream& stream, const Event* stopped,
                  const Incident& incident, const ServiceWords& service,
                  VariableEvidence* evidence) {
  Narration story = {stream, incident, service, FindAliases(stream)};
  for (const Mark& mark : chosen.story) {
    if (mark.write != nullptr) story.fields.emplace(mark.write->node, mark.write->path);
    // A field that a restart has lost may never have been saved.
    const bool is_loss = mark.write != nullptr && mark.write->is_initial && !incident.has_stopped;
    if (is_loss && !service.receipt) story.is_about_saves = true;
  }
  // A lab with words of its own has files of its own, and no persister.
  const auto has_words = [](const Mark& it) { return !it.words.empty(); };
  if (incident.is_about_saves) story.is_about_saves = std::ranges::none_of(chosen.story, has_words);
  story.has_snapshots = std::ranges::any_of(stream.events, [](const Event* event) {
    return std::ranges::any_of(event->actions, &Action::has_snapshot);
  });

  std::set<const Event*> told;
  for (const std::vector<Mark>* const marks : {&chosen.story, &chosen.further}) {
    for (const Mark& first : *marks) {
      if (!told.insert(first.event).second) continue;
      std::vector<Mark> of_event = *marks;
      std::erase_if(of_event, [&first](const Mark& it) { return it.event != first.event; });
      evidence->events.push_back(
          EventTeller(story, *first.event, of_event, first.event == stopped).Tell());
      evidence->events.back().is_marked = marks == &chosen.story;
    }
  }
  for (const auto& [number, name] : story.aliases)
    evidence->aliases.insert(evidence->aliases.end(), {number, name});
}

}  // namespace sim::variables
