// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/field_walk.h"

#include <algorithm>
#include <cctype>
#include <charconv>

namespace tests::diagnosis::writes {
namespace {

// Splits `{term: 1, command: "a, b"}` at its own commas. Any other text has no members.
std::vector<std::string_view> MembersOf(std::string_view text) {
  std::vector<std::string_view> members;
  size_t begin = text.find('{') + 1;
  int depth = 0;
  bool is_quoted = false;
  for (size_t i = begin; begin > 0 && i < text.size() && depth >= 0; ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    const bool ends_member = depth < 0 || (depth == 0 && c == ',');
    if (!ends_member) continue;
    members.push_back(text.substr(begin, i - begin));
    begin = i + 2;
  }
  return members;
}

Item ParseItem(std::string_view text) {
  Item item;
  for (const std::string_view member : MembersOf(text)) {
    const size_t colon = member.find(": ");
    if (colon == member.npos) continue;
    const std::string name = PlainName(member.substr(0, colon));
    const std::string_view value = member.substr(colon + 2);
    if (name == "term") item.term = ParseSmallNumber(value);
    if (name == "index" || name == "idx") item.index = ParseSmallNumber(value);
    const bool is_first_string = item.command.empty() && value.starts_with('"');
    if (name == "command" || is_first_string) item.command = value;
  }
  return item;
}

bool IsPowerCut(const Write& write) {
  return write.event->trigger.kind == sim::variables::Trigger::Kind::kPowerCut;
}

// The number of writes that belong to the first one's step. A request may be waiting for a boot, so
// the constructor is a step of its own.
size_t LengthOfStep(std::span<const Write> writes) {
  const Write& first = writes.front();
  const auto is_of_step = [&first](const Write& write) {
    return write.node == first.node && write.moment.line == first.moment.line &&
           IsPowerCut(write) == IsPowerCut(first) && write.is_initial == first.is_initial;
  };
  return static_cast<size_t>(std::ranges::find_if_not(writes, is_of_step) - writes.begin());
}

}  // namespace

std::optional<int64_t> ParseSmallNumber(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  const bool is_whole = error == std::errc() && end == text.end();
  if (!is_whole || number < -kLargestIndex || number > kLargestIndex) return std::nullopt;
  return number;
}

std::optional<int64_t> NumberIn(const Fields& fields, Path path) {
  const auto field = fields.find(path);
  return field != fields.end() ? field->second.number : std::nullopt;
}

std::string PlainName(Path path) {
  std::string name;
  for (const char c : path.substr(path.rfind('.') + 1)) {
    if (c != '_') name += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  return name;
}

void FieldWalk::Apply(const Write& write, Fields* fields) {
  if (write.shape != sim::variables::Shape::kSequence && write.text.empty()) {
    fields->erase(write.path);
    return;
  }
  Field& field = (*fields)[write.path];
  field.text = write.text;
  field.number = ParseSmallNumber(write.text);
  field.is_sequence = write.shape == sim::variables::Shape::kSequence;
  if (write.shape != sim::variables::Shape::kSequence) return field.items.clear();
  std::vector<const Item*> added;
  for (const std::string& text : write.added) {
    const auto [known, is_new] = items_.try_emplace(text);
    if (is_new) known->second = ParseItem(text);
    added.push_back(&known->second);
  }
  // A variant may have held a container with keys until now, whose items are not kept here.
  const auto place = [&field](size_t offset) {
    return field.items.begin() + static_cast<ptrdiff_t>(std::min(offset, field.items.size()));
  };
  const auto gap = field.items.erase(place(write.begin), place(write.begin + write.removed));
  field.items.insert(gap, added.begin(), added.end());
}

void FieldWalk::Run(absl::FunctionRef<void(const Step&, const Fields&)> on_step,
                    absl::FunctionRef<void(const Event&, const Fields&)> on_event) {
  std::map<NodeId, Fields> servers;
  auto event = events_.begin();
  for (std::span<const Write> rest = writes_; !rest.empty();) {
    const Write& first = rest.front();
    // A step's own outputs are logged after it. Its inputs have the lines up to that of its writes.
    for (; event != events_.end() && event->line <= first.moment.line; ++event)
      on_event(*event, servers[event->node]);
    Fields& fields = servers[first.node];
    const Step step{first.node, rest.first(LengthOfStep(rest)), /*is_boot=*/fields.empty()};
    rest = rest.subspan(step.writes.size());
    for (const Write& write : step.writes) Apply(write, &fields);
    if (!IsPowerCut(first)) on_step(step, fields);
  }
  for (; event != events_.end(); ++event) on_event(*event, servers[event->node]);
}

}  // namespace tests::diagnosis::writes
