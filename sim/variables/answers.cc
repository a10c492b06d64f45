// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/answers.h"

#include <algorithm>
#include <map>
#include <vector>

#include "sim/variables/scalars.h"

namespace sim::variables {
namespace {

constexpr size_t kPlaceColumn = 46;
constexpr size_t kLongestLineOfItems = 60;
// The state shows these items of a long container, unless the user has named the field.
constexpr size_t kFirstItems = 2;
constexpr size_t kLastItems = 8;

std::string Seconds(Nanos at) { return Formatted("%.3fs", static_cast<double>(at) / 1e9); }

std::string NodeName(NodeId node) { return 'n' + std::to_string(node); }

std::string Joined(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (const std::string& part : parts) text.append(text.empty() ? "" : separator).append(part);
  return text;
}

// The names of fibers, methods and files are the student's, and must not control a terminal.
std::string WithoutControls(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' || c == '\x7f'; }, '?');
  return text;
}

std::string TwoColumns(std::string left, const std::string& right) {
  left.resize(std::max(left.size() + 2, kPlaceColumn), ' ');
  return WithoutControls(left + right) + '\n';
}

// "3 -> 4"
std::string WordsOf(const Detail& detail) {
  if (detail.kind == Detail::Kind::kStarted) return "starts as " + detail.after;
  if (detail.kind == Detail::Kind::kAdded) return "added " + detail.after;
  if (detail.kind == Detail::Kind::kRemoved) return "removed " + detail.before;
  if (detail.kind == Detail::Kind::kReplaced) return detail.before + " -> " + detail.after;
  const std::string position = " at " + std::to_string(detail.position) + ": ";
  std::string words =
      "size " + std::to_string(detail.old_size) + " -> " + std::to_string(detail.new_size);
  if (!detail.before.empty()) words += ", removed" + position + detail.before;
  if (!detail.after.empty()) words += ", added" + position + detail.after;
  return words;
}

std::string PlaceOf(const Context& context, bool with_caller = true) {
  if (context.is_initial) return "(the constructor)";
  if (context.event->trigger.kind == Trigger::Kind::kPowerCut) return "";
  return (with_caller ? context.site : Site{context.site.line}).ToString();
}

std::string NoteOnCut(const History& history) {
  if (history.merged_count() == 0) return "";
  const std::string begin = Seconds(history.recent().front().context.moment.at);
  return "This run has too many changes, so the " + std::to_string(history.merged_count()) +
         " before " + begin + " are left out. A replay with --var NAME --until " +
         begin.substr(0, begin.size() - 1) + " shows earlier ones.";
}

FieldChange SeenAt(Nanos machine_time, FieldChange field) {
  field.text = WithRelativeTimes(field.text, machine_time);
  for (std::string& item : field.added) item = WithRelativeTimes(item, machine_time);
  return field;
}

std::string ItemLines(const FieldChange& field, bool shows_all) {
  const std::vector<std::string>& items = field.added;
  const bool has_gap = !shows_all && items.size() > kFirstItems + kLastItems + 1;
  std::string text;
  for (size_t i = 0; i < items.size(); ++i) {
    if (has_gap && i == kFirstItems) {
      i = items.size() - kLastItems;
      text += "      ... " + std::to_string(i - kFirstItems) + " more; add --var " + field.path +
              " for all\n";
    }
    const std::string index = field.shape == Shape::kSequence ? '[' + std::to_string(i) + "] " : "";
    text += "      " + index + WithoutControls(items[i]) + '\n';
  }
  return text;
}

std::string FieldLines(const Change& last, Nanos machine_time, bool shows_all) {
  const FieldChange field = SeenAt(machine_time, last.field);
  const std::string name = "  " + field.path + " = ";
  // With callers, each field would take two rows, and one server would not fit on a screen.
  const std::string place = PlaceOf(last.context, /*with_caller=*/shows_all);
  const std::string origin = Seconds(last.context.moment.at) + ' ' + place;
  if (field.shape == Shape::kPlain) return TwoColumns(name + field.text, origin);
  const std::string items = Joined(field.added, ", ");
  if (items.size() <= kLongestLineOfItems) {
    const bool is_keyed = field.shape == Shape::kKeyed;
    return TwoColumns(name + (is_keyed ? '{' + items + '}' : '[' + items + ']'), origin);
  }
  return TwoColumns(name + "size " + std::to_string(field.added.size()), origin) +
         ItemLines(field, shows_all);
}

// The plugin uses no library of the project, which may be built with a sanitizer or without -fPIC.
std::string JsonString(const std::string& text) {
  std::string json = "\"";
  for (const char c : WithoutControls(text)) {
    if (c == '"' || c == '\\') json += '\\';
    json += c;
  }
  return json + '"';
}

std::string JsonList(const std::vector<std::string>& values) {
  return '[' + Joined(values, ",") + ']';
}

std::string JsonOf(const Change& change) {
  constexpr const char* kShapes[] = {"absent", "plain", "sequence", "keyed"};
  const auto& [context, field, event] = change;
  std::vector<std::string> added;
  for (const std::string& item : field.added) added.push_back(JsonString(item));
  std::vector<std::string> details;
  for (const Detail& detail : field.details)
    details.push_back(JsonList({JsonString(detail.path), JsonString(WordsOf(detail))}));
  const std::string splice =
      JsonList({std::to_string(field.begin), std::to_string(field.removed), JsonList(added)});
  return JsonList({std::to_string(context.moment.at), std::to_string(context.moment.line),
                   JsonString(kShapes[static_cast<int>(field.shape)]), JsonString(field.text),
                   splice, JsonList(details), JsonString(PlaceOf(context)),
                   JsonString(context.Cause())});
}

}  // namespace

std::string ComplaintAbout(const Query& query, const History& history) {
  if (const std::string name = history.UnknownName(); !name.empty()) {
    std::string text =
        "No field has \"" + WithoutControls(name) + "\" in its path. The fields are:\n";
    for (const std::string& path : history.paths()) text += "  " + WithoutControls(path) + '\n';
    return text;
  }
  for (const NodeId node : query.nodes) {
    if (history.nodes().contains(node)) continue;
    std::string text = "This run has no variables on " + NodeName(node) + ". It has some on";
    for (const NodeId known : history.nodes()) text += ' ' + NodeName(known);
    return text + ".\n";
  }
  return "";
}

std::string ChangesText(const History& history, RunFacts& run) {
  if (history.recent().empty()) return "These fields do not change in this part of the run.\n";
  std::string text;
  std::string last_heading;
  for (const auto& [context, field, event] : history.recent()) {
    const std::string heading =
        Seconds(context.moment.at) + ' ' + NodeName(context.node) + ' ' + context.Cause();
    if (heading != last_heading) text += WithoutControls(heading) + '\n';
    last_heading = heading;
    const Nanos machine_time = run.MachineTimeAt(context.node, context.moment.at);
    for (const Detail& detail : field.details) {
      const std::string words = WithRelativeTimes(WordsOf(detail), machine_time);
      text += TwoColumns("  " + detail.path + ": " + words, PlaceOf(context));
    }
  }
  // At the end, because the beginning has long left the screen.
  return history.merged_count() > 0 ? text + NoteOnCut(history) + '\n' : text;
}

std::string StateText(const Query& query, const History& history, RunFacts& run, NodeId accused) {
  const Nanos end = run.Now().at;
  const Nanos moment = std::min(query.until, end);
  struct MachineState {
    std::string lines;
    const Context* last_removal = nullptr;
  };
  std::map<NodeId, MachineState> machines;
  for (const auto& [key, last] : history.base()) {
    MachineState& machine = machines[key.node];
    if (last.field.shape != Shape::kAbsent) {
      machine.lines +=
          FieldLines(last, run.MachineTimeAt(key.node, moment), /*shows_all=*/!query.names.empty());
    } else if (machine.last_removal == nullptr ||
               machine.last_removal->moment.at < last.context.moment.at) {
      machine.last_removal = &last.context;
    }
  }
  const std::string time = Seconds(moment);
  if (machines.empty()) return "These fields do not exist yet at " + time + ".\n";
  std::string of_others;
  std::string of_accused;
  for (const auto& [node, machine] : machines) {
    std::string& text = node == accused ? of_accused : of_others;
    text += NodeName(node) + " at " + time + (query.until >= end ? ", the end of the run\n" : "\n");
    text += machine.lines;
    if (machine.lines.empty()) {
      text += "  gone since " + Seconds(machine.last_removal->moment.at) + ", " +
              WithoutControls(machine.last_removal->Cause()) + '\n';
    }
  }
  return of_others + of_accused;
}

std::vector<Write> WritesIn(History& history, RunFacts& run) {
  std::vector<Write> writes;
  if (history.merged_count() > 0) return writes;
  writes.reserve(history.recent().size());  // the events point to them
  for (auto& [context, field, event] : history.recent()) {
    for (Detail& detail : field.details) {
      for (std::string* const text : {&detail.before, &detail.after}) {
        if (text->find('@') != text->npos)
          *text = WithRelativeTimes(*text, run.MachineTimeAt(context.node, context.moment.at));
      }
    }
    const size_t number = writes.size();
    event->writes.push_back(&writes.emplace_back(Write{context, std::move(field), number}));
  }
  return writes;
}

std::string PictureJson(const History& history) {
  std::map<FieldKey, std::vector<std::string>> changes;
  for (const auto& [key, merged] : history.base()) changes[key].push_back(JsonOf(merged));
  for (const Change& change : history.recent()) changes[FieldKey(change)].push_back(JsonOf(change));
  std::vector<std::string> fields;
  for (const auto& [key, list] : changes)
    fields.push_back(JsonList({std::to_string(key.node), JsonString(key.path), JsonList(list)}));
  return "{\"note\":" + JsonString(NoteOnCut(history)) + ",\"fields\":" + JsonList(fields) + '}';
}

}  // namespace sim::variables
