// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/steps.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "sim/world/message_log.h"
#include "sim/world/warning_key.h"

namespace sim::variables {
namespace {

// The room in a section of a report, on a screen of 100 columns.
constexpr size_t kColumns = 96;
constexpr std::string_view kCalledFrom = ", called from ";

const LoggedCall* CallOf(const Step& step) {
  return MessageLog::OfRun()->Find(step.first->trigger.message);
}

bool IsOfDuplicate(const Step& step) {
  return CallOf(step) != nullptr && CallOf(step)->is_duplicate;
}

std::set<std::string_view> PlacesOf(const Step& step) {
  std::set<std::string_view> places;
  for (const Step::Change& change : step.changes) places.insert(change.write->place);
  return places;
}

std::string Cut(std::string text, size_t width) {
  if (text.size() > width) text.replace(width - 3, text.npos, "...");
  return text;
}

// ---- The cause. ----

// The other steps have run the same statements, but may have had other values and machines.
std::string HeadingOf(const Step& step) {
  const Write& first = *step.first;
  const std::string number = absl::StrCat(" #", first.trigger.message, " ");
  std::string heading =
      absl::StrCat(ShortTime(first.moment.at), " n", first.node, " ",
                   absl::StrReplaceAll(std::string(first.cause), {{number, " "}}));
  if (IsOfDuplicate(step)) heading += ", a duplicate";
  if (step.times > 1) absl::StrAppend(&heading, " (last of ", step.times, " such steps)");
  return heading;
}

void AddMessage(const Step& step, bool in_full, Lines* lines) {
  const LoggedCall* const call = CallOf(step);
  if (call == nullptr || !HandlesMessage(step)) return;
  const bool is_request = step.first->trigger.kind == Input::Kind::kRequest;
  if (const std::string* const text = is_request ? call->request : call->reply) {
    const std::string fields = FieldsWithin(*text, kColumns - 2);
    if (lines->back().size() + 2 + fields.size() > kColumns) {
      lines->push_back("  " + fields);
    } else if (!fields.empty()) {
      lines->back() += ": " + fields;
    }
  }
  const std::string request = FieldsWithin(*call->request, kColumns - 6);
  if (!is_request && in_full && !request.empty()) lines->push_back("  for " + request);
}

// ---- The changes. ----

// The changes that one function has made in a step.
struct Group {
  std::string_view function;  // with its file: "Put (kv.cc"
  std::string_view caller;    // of the first change
  std::vector<std::string> line_numbers = {};
  std::vector<Step::Change> changes = {};
};

std::string_view FunctionIn(std::string_view place) { return place.substr(0, place.rfind(':')); }

std::vector<Group> GroupsOf(const Step& step) {
  std::vector<Group> groups;
  for (const Step::Change& change : step.changes) {
    const std::string_view whole = change.write->place;
    const std::string_view place = whole.substr(0, whole.find(kCalledFrom));
    auto group = std::ranges::find(groups, FunctionIn(place), &Group::function);
    if (group == groups.end()) {
      const size_t caller = std::min(place.size() + kCalledFrom.size(), whole.size());
      group = groups.insert(group, {FunctionIn(place), whole.substr(caller)});
    }
    group->changes.push_back(change);
    if (group->function == place) continue;  // the line is unknown
    const std::string number(
        place.substr(group->function.size() + 1, place.size() - group->function.size() - 2));
    if (std::ranges::count(group->line_numbers, number) == 0) group->line_numbers.push_back(number);
  }
  return groups;
}

// "Put (kv.cc:12,15)"
std::string PlaceOf(const Group& group) {
  const std::string function(group.function);
  if (group.line_numbers.empty()) return function;
  return absl::StrCat(function, ":", absl::StrJoin(group.line_numbers, ","), ")");
}

// `first` and `last` have the same path, and a loop may have written it in between.
std::string WordsOf(const Detail& first, const Detail& last) {
  constexpr size_t kLongestWords = 60;
  if (IsPointInTime(last)) return "a new time";
  const bool is_resize = last.words.starts_with("size ");
  const size_t arrow = first.words.find(" -> ");
  const size_t last_arrow = last.words.find(" -> ");
  if (arrow == first.words.npos || last_arrow == last.words.npos)
    return Cut(last.words, kLongestWords);
  std::string words = first.words.substr(0, arrow) + last.words.substr(last_arrow);
  if (words.size() <= kLongestWords && &first == &last) return words;
  if (is_resize) return words.substr(0, words.find(','));
  return words.size() <= kLongestWords ? words : Cut("now " + last.value, kLongestWords);
}

Lines ChangesOf(const Group& group) {
  std::vector<std::pair<const Detail*, const Detail*>> paths;  // the first and the last of each
  for (const auto& [write, detail] : group.changes) {
    const auto known =
        std::ranges::find(paths, detail->path, [](const auto& it) { return it.first->path; });
    if (known == paths.end()) {
      paths.emplace_back(detail, detail);
    } else {
      known->second = detail;
    }
  }
  Lines texts;
  texts.reserve(paths.size());
  for (const auto& [first, last] : paths)
    texts.push_back(
        absl::StrCat(std::string(ShortPath(first->path)), ": ", WordsOf(*first, *last)));
  return texts;
}

// " in RequestVote (election.cc:103)". The caller's folder is that of the function.
std::string CallerText(std::string_view caller) {
  std::string text = absl::StrCat(" in ", std::string(caller));
  const size_t path = text.find(" (") + 2;
  const size_t slash = text.rfind('/');
  return slash != text.npos && slash > path ? text.erase(path, slash + 1 - path) : text;
}

// A caller is named once, and only if it has no change of its own in the step. Unless the step is shown
// in full, a caller never costs a row.
void AddChanges(const Step& step, bool in_full, Lines* lines) {
  const std::vector<Group> groups = GroupsOf(step);
  std::set<std::string_view> named = {""};
  for (const Group& group : groups) named.insert(group.function);
  for (const Group& group : groups) {
    const std::string changes = "  " + JoinedWithin(ChangesOf(group), kColumns - 2);
    const auto fits = [&changes](const std::string& place) {
      return changes.size() + 2 + place.size() <= kColumns;
    };
    std::string place = PlaceOf(group);
    const std::string with_caller = place + CallerText(group.caller);
    const bool has_room = in_full || fits(with_caller) || !fits(place);
    if (has_room && named.insert(FunctionIn(group.caller)).second) place = with_caller;
    if (fits(place)) {
      lines->push_back(absl::StrCat(changes, "  ", place));
    } else {
      lines->insert(lines->end(), {changes, "    " + place});
    }
  }
}

}  // namespace

bool IsOfSameStep(const Write& one, const Write& other) {
  return one.node == other.node && one.moment.step_at == other.moment.step_at &&
         one.cause == other.cause;
}

bool HandlesMessage(const Step& step) {
  return step.first->trigger.message != 0 && step.first->cause.starts_with("on ");
}

bool IsPowerCut(const Write& write) { return write.place.empty(); }

bool IsOfConstructor(const Write& write) { return write.place == kPlaceOfConstructor; }

bool IsPointInTime(const Detail& detail) { return detail.value.starts_with('@'); }

size_t SizeBefore(const Write& write) { return write.size + write.removed - write.added.size(); }

std::span<const Write> WritesUntil(std::span<const Write> writes, Nanos until) {
  const auto is_later = [until](const Write& write) { return write.moment.step_at > until; };
  return {writes.begin(), std::ranges::find_if(writes, is_later)};
}

std::vector<Step> StepsOf(std::span<const Write> writes,
                          absl::FunctionRef<bool(const Write&, const Detail&)> is_wanted) {
  std::vector<Step> steps;
  for (const Write& write : writes) {
    if (IsPowerCut(write) || IsOfConstructor(write)) continue;
    for (const Detail& detail : write.details) {
      if (!is_wanted(write, detail)) continue;
      if (steps.empty() || !IsOfSameStep(*steps.back().first, write)) steps.push_back({&write});
      steps.back().changes.push_back({&write, &detail});
    }
  }
  return steps;
}

std::vector<Step> DistinctSteps(const std::vector<Step>& steps) {
  using Kind = std::tuple<std::string, std::set<std::string_view>, bool>;
  std::vector<Step> distinct;
  std::map<Kind, size_t> positions;  // in `distinct`
  std::set<std::string_view> shown;
  for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
    const std::set<std::string_view> places = PlacesOf(*step);
    const Kind kind(KeyOfWarning(std::string(step->first->cause)), places, IsOfDuplicate(*step));
    if (const auto known = positions.find(kind); known != positions.end()) {
      ++distinct[known->second].times;
    } else if (IsOfDuplicate(*step) || !std::ranges::includes(shown, places)) {
      positions[kind] = distinct.size();
      distinct.push_back(*step);
      shown.insert(places.begin(), places.end());
    }
  }
  return distinct;
}

Lines LinesOfStep(const Step& step, bool in_full) {
  Lines lines = {HeadingOf(step)};
  AddMessage(step, in_full, &lines);
  AddChanges(step, in_full, &lines);
  return lines;
}

std::string JoinedWithin(const Lines& texts, size_t width) {
  constexpr size_t kRoomForRest = 10;
  std::string joined = texts.front();
  for (size_t i = 1; i < texts.size(); ++i) {
    const size_t needed =
        joined.size() + 2 + texts[i].size() + (i + 1 < texts.size() ? kRoomForRest : 0);
    if (needed > width) return absl::StrCat(joined, ", ", texts.size() - i, " more");
    joined += ", " + texts[i];
  }
  return joined;
}

std::string ShortTime(Nanos at) { return absl::StrFormat("%.3fs", static_cast<double>(at) / 1e9); }

std::string_view ShortPath(std::string_view path) {
  constexpr size_t kShortField = 20;
  const std::string_view field = path.substr(0, path.find('['));
  return field.size() <= kShortField ? path : path.substr(field.rfind('.') + 1);  // npos + 1 is 0
}

}  // namespace sim::variables
