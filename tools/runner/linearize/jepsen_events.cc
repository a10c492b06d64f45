// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/jepsen_events.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "runner/linearize/history_file.h"
#include "runner/system/status_macros.h"

namespace runner {
namespace {

constexpr std::string_view kSpaces = " \t\r\n";
constexpr std::string_view kTypeNames[] = {":invoke", ":ok", ":fail", ":info"};  // by Type

std::optional<JepsenEvent::Type> TypeNamed(std::string_view name) {
  const auto found = std::ranges::find(kTypeNames, name);
  if (found == std::end(kTypeNames)) return std::nullopt;
  return static_cast<JepsenEvent::Type>(found - std::begin(kTypeNames));
}

std::optional<int64_t> ProcessNamed(std::string_view name) {
  int64_t number = 0;
  return absl::SimpleAtoi(std::string(name), &number) ? std::optional(number) : std::nullopt;
}

std::string_view WithoutSpaces(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(kSpaces), text.size()));
}

// ---- EDN. ----

absl::StatusOr<JepsenEvent> EventOfMap(Edn map, int line) {
  if (map.kind != Edn::Kind::kMap) {
    return WrongLine(
        line, absl::StrCat("has ", Shortened(map.Text()), " where an event map is expected"));
  }
  std::map<std::string, Edn> fields;
  for (size_t i = 0; i < map.items.size(); i += 2) {
    const std::string name = map.items[i].Text();
    if (!fields.emplace(name, std::move(map.items[i + 1])).second)
      return WrongLine(line, "has " + Shortened(name) + " twice");
  }
  for (const char* name : {":type", ":process", ":f"}) {
    if (!fields.contains(name)) return WrongLine(line, absl::StrCat("has no ", name));
  }
  const std::optional<JepsenEvent::Type> type = TypeNamed(fields[":type"].Text());
  if (!type.has_value())
    return WrongLine(line, "has a :type that is not :invoke, :ok, :fail or :info");
  const std::string process = fields[":process"].Text();
  if (!ProcessNamed(process).has_value() && process != ":nemesis") {
    return WrongLine(line, "has a :process that is neither a whole number nor :nemesis");
  }
  return JepsenEvent{.line = line,
                     .process = ProcessNamed(process),
                     .type = *type,
                     .function = fields[":f"].Text(),
                     .key = std::move(fields[":key"]),
                     .value = std::move(fields[":value"])};
}

absl::Status TakeEvent(EdnReader* reader, JepsenEvents* events) {
  const int line = reader->line();
  ASSIGN_OR_RETURN(Edn map, reader->Read());
  ASSIGN_OR_RETURN(JepsenEvent event, EventOfMap(std::move(map), line));
  events->all.push_back(std::move(event));
  return absl::OkStatus();
}

// A comment of the plain format begins with #, too.
bool BeginsLikeEdn(std::string_view text) {
  text = WithoutSpaces(text);
  if (text.starts_with(';')) return true;
  if (text.starts_with('[') || text.starts_with('(')) {
    text = WithoutSpaces(text.substr(1));
    return text.empty() || std::string_view("{#;])").find(text.front()) != text.npos;
  }
  if (text.starts_with('#'))
    text = WithoutSpaces(text.substr(std::min(text.find_first_of("{ \t\r\n"), text.size())));
  return text.starts_with('{') && WithoutSpaces(text.substr(1)).starts_with(':');
}

// ---- Logs. ----

std::string_view TakeLogLine(std::string_view* text) {
  const std::string_view line = text->substr(0, text->find('\n'));
  text->remove_prefix(std::min(line.size() + 1, text->size()));
  return line;
}

std::string_view TakeLogWord(std::string_view* rest) {
  *rest = WithoutSpaces(*rest);
  const std::string_view word = rest->substr(0, rest->find_first_of(kSpaces));
  rest->remove_prefix(word.size());
  return word;
}

// Takes the line up to the event's function. Returns nothing if the line has no event.
std::optional<JepsenEvent> TakeLogHead(std::string_view* line) {
  if (WithoutSpaces(*line).starts_with('#')) return std::nullopt;
  for (const std::string_view logger :
       {"", "jepsen.util -", "jepsen.util:", "jepsen.util ", "jepsen.print:", "jepsen.print "}) {
    const size_t at = line->find(logger);
    if (at == line->npos) continue;
    std::string_view rest = line->substr(at + logger.size());
    const std::string_view process = TakeLogWord(&rest);
    const std::optional<JepsenEvent::Type> type = TypeNamed(TakeLogWord(&rest));
    if (!type.has_value() || (!ProcessNamed(process).has_value() && process != ":nemesis"))
      continue;
    const std::string function(TakeLogWord(&rest));
    *line = rest;
    return JepsenEvent{.process = ProcessNamed(process), .type = *type, .function = function};
  }
  return std::nullopt;
}

}  // namespace

absl::StatusOr<JepsenEvents> ReadEdnEvents(std::string_view text) {
  JepsenEvents events;
  EdnReader reader(text);
  const char end = reader.Take('[') ? ']' : reader.Take('(') ? ')' : '\0';
  while (end == '\0' ? !reader.AtEnd() : !reader.Take(end)) {
    if (reader.AtEnd())
      return WrongLine(reader.line(), "ends before the history's closing bracket");
    RETURN_IF_ERROR(TakeEvent(&reader, &events));
  }
  if (!reader.AtEnd())
    return WrongLine(reader.line(), "continues after the history's closing bracket");
  return events;
}

absl::StatusOr<JepsenEvents> ReadLogEvents(std::string_view text) {
  JepsenEvents events;
  for (int number = 1; !text.empty(); ++number) {
    std::string_view line = TakeLogLine(&text);
    std::optional<JepsenEvent> event = TakeLogHead(&line);
    if (!event.has_value()) {
      events.other_lines += WithoutSpaces(line).empty() ? 0 : 1;
      continue;
    }
    EdnReader reader(line, number);
    absl::StatusOr<Edn> value = reader.Read();
    const bool needs_value =
        event->type == JepsenEvent::Type::kInvoke || event->type == JepsenEvent::Type::kOk;
    if (!value.ok() && needs_value && event->process.has_value()) return value.status();
    event->line = number;
    event->value = std::move(value).value_or(Edn());
    event->has_error = !reader.AtEnd();
    events.all.push_back(*std::move(event));
  }
  if (events.all.empty()) return WrongLine(1, "begins a log that has no event");
  return events;
}

std::optional<std::string> JepsenFormatOf(std::string_view text) {
  if (BeginsLikeEdn(text)) return "edn";
  if (WithoutSpaces(text).starts_with('{')) return std::nullopt;
  // Porcupine's logs are old ones of Jepsen, without any other line.
  bool has_event = false;
  bool is_porcupines = true;
  while (!text.empty() && (!has_event || is_porcupines)) {
    std::string_view line = TakeLogLine(&text);
    if (WithoutSpaces(line).empty()) continue;
    std::string_view words = line;
    const bool is_old = TakeLogWord(&words) == "INFO" && TakeLogWord(&words) == "jepsen.util";
    has_event = TakeLogHead(&line).has_value() || has_event;
    is_porcupines = is_porcupines && is_old;
  }
  if (!has_event) return std::nullopt;
  return is_porcupines ? "porcupine-log" : "jepsen-log";
}

}  // namespace runner
