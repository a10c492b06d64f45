// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/value_words.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "report/text/layout.h"

namespace sim::variables {
namespace {

constexpr size_t kShortValue = 28;
constexpr size_t kLongestValue = 56;
constexpr size_t kMostFieldChars = 600;
constexpr size_t kMostFieldRows = 4;  // a server may send any struct

std::string Items(size_t count) { return absl::StrCat(count, count == 1 ? " item" : " items"); }

// ---- Changes. ----

// Removes what two long values have in common at their ends, apart from some context.
std::pair<std::string, std::string> DifferingParts(std::string before, std::string after) {
  constexpr size_t kContext = 6;
  if (std::max(before.size(), after.size()) <= kShortValue) return {before, after};
  const auto same = static_cast<size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
  for (std::string* const value : {&before, &after}) {
    if (same > 2 * kContext) value->replace(0, same - kContext, "...");
    *value = Abbreviated(*value, kShortValue);
  }
  return {before, after};
}

std::string ResizeWords(const std::string& name, const Detail& first, const Detail& last) {
  const bool only_adds = &first == &last && last.before.empty();
  const bool has_all_items = only_adds && last.old_size == 0;
  const bool is_short = last.after.size() <= kLongestValue;
  const bool adds_one = only_adds && last.new_size == last.old_size + 1;
  if (adds_one && is_short) return absl::StrCat(name, "[", last.position, "] = ", last.after);
  if (has_all_items && is_short) return absl::StrCat(name, " = [", last.after, "]");
  std::string words = absl::StrCat(name, ": ", first.old_size, " -> ", Items(last.new_size));
  if (!first.before.empty() && first.position > 0 && last.new_size > first.position)
    absl::StrAppend(&words, ", new from [", first.position, "] on");
  return words;
}

// ---- Messages. ----

// Shrinks one field after the other, until all fit into as few rows as their briefest forms would.
std::vector<std::string> FieldWords(std::string_view bytes, size_t used, size_t width,
                                    const Aliases& aliases) {
  std::vector<labgob::DescribedField> fields = labgob::DescribeFields(bytes, kMostFieldChars);
  size_t needed = used;
  size_t least = used;
  for (labgob::DescribedField& field : fields) {
    if (!field.name.empty()) field.name += '=';
    absl::StrReplaceAll(aliases, &field.text);
    absl::StrReplaceAll(aliases, &field.brief);
    needed += field.name.size() + field.text.size() + 1;
    least += field.name.size() + std::min(field.brief.size(), field.text.size()) + 1;
  }
  const size_t columns = std::max<size_t>((least + width - 2) / width, 1) * width;
  std::vector<std::string> words;
  for (const labgob::DescribedField& field : fields) {
    const bool can_shrink = field.text.size() > std::max(field.brief.size(), kShortValue / 2);
    const bool shrinks = can_shrink && needed > columns + 1;
    if (shrinks) needed -= field.text.size() - field.brief.size();
    words.push_back(field.name + (shrinks ? field.brief : field.text));
  }
  return words;
}

// Terms, indices and serial numbers are shorter.
std::set<std::string> LongNumbersIn(std::string_view bytes) {
  constexpr size_t kShortestId = 8;
  std::set<std::string> numbers;
  for (const labgob::DescribedField& field : labgob::DescribeFields(bytes, kMostFieldChars)) {
    for (const std::string& number : field.integers) {
      if (number.size() >= kShortestId) numbers.insert(number);
    }
  }
  return numbers;
}

}  // namespace

std::string ChangeWords(const Detail& first, const Detail& last, std::string_view old_bytes) {
  using enum Detail::Kind;
  const std::string name(ShortPath(first.path));
  if (first.kind == kResized && last.kind == kResized) return ResizeWords(name, first, last);
  if (last.kind == kRemoved)
    return name.ends_with(']') ? name + " is erased" : absl::StrCat(name, " loses ", last.before);
  if (last.is_presence) return name + " is inserted";
  const bool is_appended = old_bytes.size() > kShortValue / 2 && last.bytes.starts_with(old_bytes);
  if (is_appended) {
    const std::string tail(last.bytes.substr(old_bytes.size()));
    return absl::StrCat(name, " += \"", Abbreviated(absl::CHexEscape(tail), kShortValue), "\"");
  }
  if (first.kind != kReplaced || first.before == last.after)
    return absl::StrCat(name, " = ", Abbreviated(last.after, kLongestValue));
  const auto [before, after] = DifferingParts(first.before, last.after);
  return absl::StrCat(name, ": ", before, " -> ", after);
}

std::string ValueAfter(const Write& write) {
  return write.is_container() ? Items(write.size)
                              : Abbreviated(std::string(write.text), kShortValue);
}

std::string_view ShortPath(std::string_view path) {
  const std::string_view field = path.substr(0, path.find('['));
  const size_t last_dot = field.rfind('.');
  if (last_dot == field.npos || last_dot == 0) return path;
  // A container's own name is enough before its subscript.
  if (field.size() < path.size()) return path.substr(last_dot + 1);
  return path.substr(field.rfind('.', last_dot - 1) + 1);  // npos + 1 is 0
}

// A number stands for a machine if it occurs in its first two different requests of one method. Other
// machines only pass it on, so the first sender counts.
Aliases FindAliases(const Stream& stream, const Evidence& names) {
  struct Sample {
    std::string_view first;
    std::set<std::string> numbers;
    bool is_complete = false;
  };
  std::map<NodeId, int> boots;
  // Two clerks on one machine may call methods of the same name, but on different servers.
  std::map<std::tuple<NodeId, int, NodeId, std::string_view>, Sample> samples;
  std::vector<std::pair<NodeId, const Sample*>> in_order;
  for (const Event* const event : stream.events) {
    if (event->trigger.kind == Trigger::Kind::kBoot) ++boots[event->node];
    for (const Action& action : event->actions) {
      if (action.kind != Output::Kind::kSend || action.peer == kJudge) continue;
      const auto [entry, is_new] =
          samples.try_emplace({event->node, boots[event->node], action.peer, action.name});
      Sample& sample = entry->second;
      if (is_new) {
        sample = {action.bytes, LongNumbersIn(action.bytes)};
        in_order.emplace_back(event->node, &sample);
      }
      if (sample.is_complete || action.bytes == sample.first) continue;
      const std::set<std::string> again = LongNumbersIn(action.bytes);
      std::erase_if(sample.numbers,
                    [&again](const std::string& it) { return !again.contains(it); });
      sample.is_complete = true;
    }
  }
  Aliases aliases;
  for (const auto& [node, sample] : in_order) {
    // Of several numbers, any may be something else, such as the id of a request.
    if (sample->numbers.size() != 1) continue;
    // One request alone counts only for a client, which has a name.
    if (sample->is_complete || names.HasName(node))
      aliases.emplace(*sample->numbers.begin(), '<' + names.NameOf(node) + '>');
  }
  return aliases;
}

std::vector<std::string> FieldRows(const std::string& lead, std::string_view bytes, size_t width,
                                   const Aliases& aliases) {
  const size_t used = lead.empty() ? 0 : std::min(lead.size() + 2, width);
  const std::vector<std::string> fields = FieldWords(bytes, used, width, aliases);
  std::vector<std::string> rows = {lead.empty() || fields.empty() ? lead : lead + ":"};
  for (const std::string& field : fields) {
    std::vector<std::string> parts = {field};
    if (field.size() > width) parts = absl::StrSplit(field, ' ');
    for (const std::string& part : parts) {
      if (!rows.back().empty() && rows.back().size() + 1 + part.size() > width) rows.emplace_back();
      absl::StrAppend(&rows.back(), rows.back().empty() ? "" : " ", Abbreviated(part, width));
    }
  }
  if (rows.size() > kMostFieldRows) {
    rows.resize(kMostFieldRows);
    rows.back() = "...";
  }
  return rows;
}

std::vector<std::string> JoinedRows(const std::vector<std::string>& texts, size_t width,
                                    size_t whole) {
  constexpr size_t kMostWhole = 3;
  constexpr size_t kRoomForRest = 8;
  const size_t longest = std::max(width, kShortValue + kLongestValue) - kRoomForRest;
  std::vector<std::string> rows = {Abbreviated(texts.front(), longest)};
  for (size_t i = 1; i < texts.size(); ++i) {
    const size_t rest = i + 1 < texts.size() ? kRoomForRest : 0;
    if (rows.back().size() + 2 + texts[i].size() + rest <= width) {
      rows.back() += ", " + texts[i];
    } else if (i < std::min(whole, kMostWhole)) {
      rows.push_back(Abbreviated(texts[i], longest));
    } else {
      absl::StrAppend(&rows.back(), ", ", texts.size() - i, " more");
      break;
    }
  }
  return rows;
}

}  // namespace sim::variables
