// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/value_words.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "report/text/layout.h"

namespace sim::variables {
namespace {

constexpr size_t kShortValue = 28;
constexpr size_t kLongestValue = 56;
constexpr size_t kMostFieldChars = 600;  // before the empty members of a struct are left out
constexpr size_t kMostFieldRows = 4;     // a server may send any struct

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

// `{round: 1}` says as much as `Ballot{round: 1}`.
std::string WithoutTypeNames(const std::string& value) {
  if (value.starts_with('"')) return value;
  std::string kept;
  for (const char c : value) {
    while (c == '{' && !kept.empty() && absl::ascii_isalnum(kept.back())) kept.pop_back();
    kept += c;
  }
  return kept;
}

// `{key: "a", serial: 0}` becomes `{key: "a"}`.
std::string WithoutEmptyMembers(std::string text) {
  if (!text.starts_with('{')) return text;
  for (const std::string_view empty : {": \"\"", ": 0", ": []", ": {}"}) {
    for (size_t at = text.rfind(empty); at != text.npos;
         at = at > 0 ? text.rfind(empty, at - 1) : text.npos) {
      const size_t end = at + empty.size();
      if (end == text.size() || (text[end] != ',' && text[end] != '}')) continue;
      at = text.find_last_of(" {", at) + 1;
      text.erase(at, end - at + (text[end] == ',' ? 2 : 0));
    }
    absl::StrReplaceAll({{", }", "}"}}, &text);
  }
  return text;
}

// `{index: 9, commands: ["a", "b"]}` becomes `{index: 9, commands: [...]}`.
std::string WithoutLists(const std::string& text) {
  std::string kept;
  int depth = 0;
  bool is_quoted = false;
  for (size_t i = 0; i < text.size(); ++i) {
    const size_t length = is_quoted && text[i] == '\\' ? 2 : 1;
    if (text[i] == '"') is_quoted = !is_quoted;
    if (!is_quoted && text[i] == ']' && depth > 0) --depth;
    if (depth == 0) kept += text.substr(i, length);
    if (!is_quoted && text[i] == '[' && depth++ == 0 && text[i + 1] != ']') kept += "...";
    i += length - 1;
  }
  return kept;
}

std::string FieldWords(const labgob::DescribedField& field) {
  return absl::StrCat(field.name, field.name.empty() ? "" : "=", field.text);
}

// Shrinks the fields that say least for their length, until the rest fits or nothing is left to shrink.
void ShrinkFields(size_t lead, size_t width, std::vector<labgob::DescribedField>* fields) {
  const auto exceeds = [&](size_t rows) {
    size_t columns = lead;
    for (const labgob::DescribedField& field : *fields) columns += FieldWords(field).size() + 1;
    return columns > rows * width + 1;
  };
  for (labgob::DescribedField& field : *fields) {
    if (exceeds(1) && field.items > 0U && field.text.size() > kShortValue / 2)
      field.text = '[' + Items(*field.items) + ']';
    if (exceeds(1) && field.text.starts_with('{')) field.text = WithoutLists(field.text);
  }
  for (labgob::DescribedField& field : *fields) {
    if (exceeds(1) && field.text.starts_with('"'))
      field.text = Abbreviated(field.text, kShortValue);
  }
  for (labgob::DescribedField& field : *fields) {
    if (exceeds(2)) field.text = Abbreviated(WithoutEmptyMembers(std::move(field.text)), width * 2);
  }
}

// Terms, indices and serial numbers are shorter.
std::set<std::string> LongNumbersIn(std::string_view bytes) {
  constexpr size_t kShortestId = 8;
  std::set<std::string> numbers;
  const std::string text = labgob::Describe(bytes).value_or("");
  for (const absl::string_view word : absl::StrSplit(text, absl::ByAnyChar(" ,{}[]"))) {
    const absl::string_view digits = absl::StripPrefix(word, "-");
    if (digits.size() >= kShortestId && std::ranges::all_of(digits, absl::ascii_isdigit))
      numbers.emplace(word);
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
  if (last.kind == kAdded && last.after == "present") return name + " is inserted";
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
Aliases FindAliases(const Stream& stream, absl::FunctionRef<std::string(NodeId)> name_of) {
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
    const std::string name = name_of(node);
    // One request alone counts only for a client, which has a name.
    if (sample->is_complete || name != absl::StrCat("n", node))
      aliases.emplace(*sample->numbers.begin(), '<' + name + '>');
  }
  return aliases;
}

std::vector<std::string> FieldRows(const std::string& lead, std::string_view bytes, size_t width,
                                   const Aliases& aliases) {
  std::vector<labgob::DescribedField> fields = labgob::DescribeFields(bytes, kMostFieldChars);
  if (fields.empty()) return {lead};
  for (labgob::DescribedField& field : fields)
    field.text = absl::StrReplaceAll(WithoutTypeNames(field.text), aliases);
  std::vector<std::string> rows = {lead.empty() ? "" : lead + ":"};
  ShrinkFields(lead.empty() ? 0 : lead.size() + 2, width, &fields);
  for (const labgob::DescribedField& field : fields) {
    std::vector<std::string> parts = {FieldWords(field)};
    if (parts.front().size() > width) parts = absl::StrSplit(FieldWords(field), ' ');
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

std::string JoinedWithin(const std::vector<std::string>& texts, size_t width) {
  constexpr size_t kRoomForRest = 8;
  std::string joined =
      Abbreviated(texts.front(), std::max(width, kShortValue + kLongestValue) - kRoomForRest);
  for (size_t i = 1; i < texts.size(); ++i) {
    const size_t needed =
        joined.size() + 2 + texts[i].size() + (i + 1 < texts.size() ? kRoomForRest : 0);
    if (needed > width) return absl::StrCat(joined, ", ", texts.size() - i, " more");
    joined += ", " + texts[i];
  }
  return joined;
}

}  // namespace sim::variables
