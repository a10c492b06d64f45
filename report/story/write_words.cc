// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/write_words.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "report/story/story_text.h"

namespace sim::variables {
namespace {

using Texts = std::vector<std::string>;

enum class Weight : uint8_t { kUnmarked, kMarked, kWrong };

// All that one function does to one value in an event. A loop may write it many times.
struct Change {
  bool is_marked() const { return weight != Weight::kUnmarked; }

  const Write* write;  // that has left the last value
  const Detail* first;
  const Detail* last;
  Weight weight;
};
// Those of one function. A row begins with the first one, and names its line.
using Changes = std::vector<Change>;

// The first `whole` texts are never left out. The place of a quoted row may move to its quote.
std::vector<StoryRow> RowsOfTexts(const Narration& story, Texts texts, const Site& site,
                                  size_t whole = 1, bool is_quoted = false) {
  constexpr size_t kNarrowest = 36;
  if (texts.empty()) return {};
  for (std::string& text : texts) absl::StrReplaceAll(story.aliases, &text);
  const size_t width = StoryWidths().row;
  const size_t place = site.line != nullptr && !is_quoted ? site.line->ToString().size() + 2 : 0;
  Texts joined = JoinedRows(texts, place + kNarrowest <= width ? width - place : width, whole);
  if (joined.size() > 1) joined = JoinedRows(texts, width, whole);
  std::vector<StoryRow> rows;
  AddRows(joined, site, &rows);
  rows.back().is_quoted = is_quoted;
  return rows;
}

// The code's earlier writes of the same field, oldest first.
std::vector<const Write*> WritesBefore(const Write& later, const Stream& stream) {
  std::vector<const Write*> earlier;
  for (const Write& write : stream.writes.first(later.number)) {
    if (write.node != later.node || write.path != later.path) continue;
    if (write.event->trigger.kind != Trigger::Kind::kPowerCut) earlier.push_back(&write);
  }
  return earlier;
}

// The line of the constructor that has overwritten a field after the call of `loader`, or null.
const SourceLine* ResetAfter(const Site& loader, const Write& write) {
  if (loader.caller == nullptr) return nullptr;
  for (const SourceLine* const line : {write.site.line, write.site.caller}) {
    const bool is_beside = line != nullptr && line->IsInFunctionOf(*loader.caller);
    if (is_beside && line->number > loader.caller->number) return line;
  }
  return nullptr;
}

bool IsInSameFunction(const Site& one, const Site& other) {
  if (one.line == nullptr || other.line == nullptr) return one.line == other.line;
  return one.line->IsInFunctionOf(*other.line);
}

Weight WeightOf(const Write& write, const Detail& detail, const std::vector<SelectedEvent>& marks) {
  Weight weight = Weight::kUnmarked;
  for (const SelectedEvent& mark : marks) {
    if (mark.write == &write && (mark.detail == nullptr || mark.detail == &detail))
      weight = std::max(weight, mark.is_decisive ? Weight::kWrong : Weight::kMarked);
  }
  return weight;
}

void Merge(const Change& next, Changes* changes) {
  for (Change& known : *changes) {
    if (known.last->path != next.last->path) continue;
    // `map[key] = value` inserts an empty item, and a library function then fills it, perhaps unseen.
    if (known.last->kind == Detail::Kind::kAdded && next.last->kind == Detail::Kind::kReplaced) {
      const Write* const write = next.write->site.line != nullptr ? next.write : known.write;
      known = {write, known.first, next.last, std::max(known.weight, next.weight)};
      return;
    }
    if (!IsInSameFunction(known.write->site, next.write->site)) continue;
    // A loop's other rounds would blur a marked change.
    if (next.weight == known.weight) known = {next.write, known.first, next.last, next.weight};
    if (next.weight > known.weight) known = next;
    return;
  }
  changes->push_back(next);
}

std::vector<Changes> ChangesByFunction(const ChosenEvent& chosen, bool has_timers) {
  Changes changes;
  for (const Write* const write : chosen.event->writes) {
    for (const Detail& detail : write->is_initial ? std::span<const Detail>() : write->details) {
      const Change change = {write, &detail, &detail, WeightOf(*write, detail, chosen.marks)};
      const bool is_mere_timer = detail.form == Detail::Form::kTime && !has_timers;
      // The leaves of a new item follow, and say more.
      const bool is_mere_item = detail.form == Detail::Form::kItem &&
                                detail.kind == Detail::Kind::kAdded &&
                                &detail != &write->details.back();
      if (change.is_marked() || !(is_mere_timer || is_mere_item)) Merge(change, &changes);
    }
  }
  std::vector<Changes> functions;
  for (const Change& change : changes) {
    auto function = std::ranges::find_if(functions, [&change](const Changes& it) {
      return IsInSameFunction(it.front().write->site, change.write->site);
    });
    if (function == functions.end()) function = functions.emplace(function);
    function->insert(
        std::ranges::upper_bound(*function, change.weight, std::greater(), &Change::weight),
        change);
  }
  return functions;
}

// How many functions the event has room for, unless more have marked writes.
size_t MostFunctions(const ChosenEvent& chosen, bool is_main) {
  const Trigger::Kind trigger = chosen.event->trigger.kind;
  const auto has = [&chosen](auto part) { return std::ranges::any_of(chosen.marks, part); };
  if (chosen.rank == Rank::kStop || trigger == Trigger::Kind::kBoot) return 0;
  if (has(&SelectedEvent::write) && (has(&SelectedEvent::is_decisive) || !chosen.is_named))
    return 0;
  if (has([](const SelectedEvent& it) { return !it.words.empty(); })) return 0;
  // A service's other writes only pass the result to the handler that waits for it.
  if (trigger == Trigger::Kind::kReceipt) return has(&SelectedEvent::action) ? 0 : 1;
  if (is_main) return 3;
  return has(&SelectedEvent::action) ? 1 : 2;
}

// After those with a marked write, prefers the functions that are closest to the trigger.
void KeepBest(size_t most, std::vector<Changes>* functions) {
  while (functions->size() > most) {
    const auto worst = std::ranges::min_element(*functions, {}, [](const Changes& it) {
      const bool is_timer = it.front().first->form == Detail::Form::kTime;
      return std::tuple(it.front().is_marked(), !is_timer, !it.front().write->is_woken, it.size());
    });
    if (worst->front().is_marked()) return;
    functions->erase(worst);
  }
}

// The whole string that the change has replaced, or "".
std::string_view OldBytesOf(const Change& change, const Stream& stream) {
  if (change.last->bytes.empty() || change.first != change.last) return "";
  std::string_view bytes;
  for (const Write* const write : WritesBefore(*change.write, stream)) {
    const auto same = std::ranges::find(write->details, change.first->path, &Detail::path);
    if (same != write->details.end()) bytes = same->bytes;
  }
  return bytes;
}

// A function that deep below a handler removes items only because its caller says so.
Site SiteOfMistake(const Write& write) {
  const bool is_helper = write.size < write.size_before() && write.site.depth > 2;
  return is_helper ? Site{write.site.caller} : write.site;
}

}  // namespace

void AddRows(const Texts& texts, const Site& site, std::vector<StoryRow>* rows) {
  for (const std::string& text : texts) rows->push_back({text});
  if (site.line != nullptr) rows->back().code = {site.line->function, site.line->Place()};
  if (site.caller != nullptr) rows->back().caller = {site.caller->function, site.caller->Place()};
}

std::vector<StoryRow> RowsOfRestart(const Narration& story, const ChosenEvent& restart) {
  const auto is_marked = [&story](const Write* it) {
    return it->is_initial && story.marked_fields.contains({it->node, it->path});
  };
  const bool has_marked_field = std::ranges::any_of(restart.event->writes, is_marked);
  Texts restored;
  std::vector<std::pair<const Write*, std::string>> lost;
  Site loader;
  for (const Write* const write : restart.event->writes) {
    if (!write->is_initial || write->form == Detail::Form::kTime) continue;
    const std::vector<const Write*> earlier = WritesBefore(*write, story.stream);
    if (earlier.empty()) continue;
    const std::string value = ValueAfter(*write);
    const std::string before = ValueAfter(*earlier.back());
    const bool is_loaded = value != ValueAfter(*earlier.front());  // the first boot had no disk
    if (is_loaded && loader.line == nullptr) loader = write->site;
    const std::string text = absl::StrCat(std::string(ShortPath(write->path)),
                                          write->is_container() ? " has " : " = ", value);
    const auto mark = std::ranges::find(restart.marks, write, &SelectedEvent::write);
    const Detail* const item = mark != restart.marks.end() ? mark->detail : nullptr;
    if (item != nullptr && item->path != write->path) {
      restored.insert(restored.begin(), ChangeWords(*item, *item));
    } else if (value == before) {
      if (is_loaded) restored.insert(is_marked(write) ? restored.begin() : restored.end(), text);
    } else if (is_marked(write) || !has_marked_field) {
      lost.emplace_back(write, absl::StrCat(text, " (", before, " before)"));
    }
  }
  std::vector<StoryRow> rows = RowsOfTexts(story, restored, loader);
  Texts never_loaded;
  for (const auto& [write, text] : lost) {
    if (const SourceLine* const reset = has_marked_field ? ResetAfter(loader, *write) : nullptr) {
      rows.push_back(RowsOfTexts(story, {text}, {reset}, /*whole=*/1, /*is_quoted=*/true).front());
    } else {
      never_loaded.push_back(text);
    }
  }
  const size_t whole = has_marked_field ? never_loaded.size() : 1;
  std::ranges::move(RowsOfTexts(story, never_loaded, {}, whole), std::back_inserter(rows));
  return rows;
}

std::vector<std::pair<size_t, std::vector<StoryRow>>> RowsOfWrites(const Narration& story,
                                                                   const ChosenEvent& chosen,
                                                                   bool is_main) {
  const bool is_about_time = story.incident.is_about_time();
  std::vector<Changes> functions = ChangesByFunction(chosen, /*has_timers=*/is_about_time);
  KeepBest(MostFunctions(chosen, is_main), &functions);
  std::vector<std::pair<size_t, std::vector<StoryRow>>> rows;
  for (const Changes& changes : functions) {
    Texts texts;
    for (const Change& change : changes)
      texts.push_back(ChangeWords(*change.first, *change.last, OldBytesOf(change, story.stream)));
    auto whole = static_cast<size_t>(std::ranges::count_if(changes, &Change::is_marked));
    // What a server concludes from a reply is rarely a single number.
    const bool handles_reply = chosen.event->trigger.kind == Trigger::Kind::kReply && rows.empty();
    if (whole == 0 && is_main && handles_reply && !is_about_time) whole = 2;
    const Write& write = *changes.front().write;
    const bool is_wrong = changes.front().weight == Weight::kWrong;
    const Site site = is_wrong ? SiteOfMistake(write) : write.site;
    rows.emplace_back(write.number, RowsOfTexts(story, texts, site, whole, is_wrong));
  }
  return rows;
}

}  // namespace sim::variables
