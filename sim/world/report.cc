// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/report.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/world/warning_key.h"
#include "sim/world/wrap.h"

namespace sim {
namespace {

constexpr size_t kEventColumns = 130;
constexpr size_t kMostEvents = 24;
constexpr double kGapSeconds = 0.1;

// Heartbeats, saves, refused commands and calls to absent servers: most events, but rarely
// the cause.
bool IsNoise(const std::string& line, bool tells_of_disk) {
  return (!tells_of_disk && absl::StrContains(line, " DISK  ")) ||
         absl::StrContains(line, " nobody there") ||
         absl::StrContains(line, "refused, not the leader") ||
         absl::StrContains(line, "entries: [], ");
}

// Returns the words of an event: its time, its node, its topic, and so on.
std::vector<std::string> WordsOf(const std::string& line) {
  return absl::StrSplit(line, ' ', absl::SkipEmpty());
}

// Returns the events before the failure, with gaps marked. If the diagnosis names servers,
// the events of other servers are left out.
std::vector<std::string> EventsBefore(const RunResult& result) {
  constexpr size_t kKept = 2;  // the message may be about the last events
  std::set<std::string> nodes;
  for (const NodeId node : result.diagnosis.servers) nodes.insert(absl::StrCat("n", node));
  std::set<std::string> noisy_calls;    // such as "#113": the call's arrival is noise too
  std::set<std::string> refused_calls;  // these matter, even if they are heartbeats
  std::set<std::string> acts_of_test;   // their times
  for (const std::string& line : result.last_lines) {
    const std::vector<std::string> words = WordsOf(line);
    if (words.size() < 4) continue;
    if (absl::StrContains(line, "success: false")) refused_calls.insert(words[3]);
    if (words[2] == "TEST") acts_of_test.insert(words[0]);
  }
  std::vector<std::string> events;
  for (size_t i = 0; i < result.last_lines.size(); ++i) {
    const std::string& line = result.last_lines[i];
    const std::vector<std::string> words = WordsOf(line);
    if (words.size() < 4 || words[2] == "FAIL") continue;      // the failure itself
    if (words[2] == "WARN") continue;                          // warnings have their own section
    if (words[2] == "TEST" && words[0] == "0.000s") continue;  // the set-up
    if (words[2] == "NETW" && acts_of_test.contains(words[0])) continue;  // the test's line says it
    if (!nodes.empty() && words[1] != "--" && !nodes.contains(words[1])) continue;
    // Before a crash, the calls of a log (lab S) matter.
    const bool tells_of_disk =
        result.is_about_saves || (!result.backtrace.empty() && words[3] != "state");
    const bool is_noise = !refused_calls.contains(words[3]) &&
                          (IsNoise(line, tells_of_disk) || noisy_calls.contains(words[3]));
    if (is_noise && words[3].starts_with('#')) noisy_calls.insert(words[3]);
    if (!is_noise || i + kKept >= result.last_lines.size()) events.push_back(line);
  }
  if (events.size() > kMostEvents) events.erase(events.begin(), events.end() - kMostEvents);
  std::vector<std::string> shown;
  double last = -1;
  for (const std::string& line : events) {
    const double at = std::atof(line.c_str());
    if (last >= 0 && at - last > kGapSeconds) {
      shown.push_back(absl::StrFormat("%9s  (%.2f s)", "...", at - last));
    }
    last = at;
    shown.push_back(line.size() <= kEventColumns ? line
                                                 : line.substr(0, kEventColumns - 3) + "...");
  }
  return shown;
}

std::vector<std::string> LinesOf(const std::vector<ToldEvent>& story) {
  std::vector<std::string> lines;
  for (const ToldEvent& told : story) {
    lines.push_back(
        absl::StrFormat("%8.3fs %s", static_cast<double>(told.at) / 1e9, told.sentence));
  }
  return lines;
}

std::pair<std::string, std::string> Split(const std::string& message, bool at_semicolon) {
  int depth = 0;
  bool quoted = false;
  for (size_t i = 0; i + 2 < message.size(); ++i) {
    const char c = message[i];
    if (c == '"') quoted = !quoted;
    if (!quoted && (c == '(' || c == ')')) depth += c == '(' ? 1 : -1;
    // A sentence may begin with the name of a server.
    const bool begins = absl::ascii_isupper(message[i + 2]) ||
                        (message[i + 2] == 'n' && absl::ascii_isdigit(message[i + 3]));
    const bool ends = (at_semicolon && c == ';') || (c == '.' && begins);
    if (quoted || depth != 0 || !ends || message[i + 1] != ' ') continue;
    std::string rest = message.substr(i + 2);
    if (!begins) rest[0] = absl::ascii_toupper(rest[0]);
    return {message.substr(0, i) + ".", rest};
  }
  return {message, ""};
}

}  // namespace

std::pair<std::string, std::string> SplitMessage(const std::string& message) {
  return Split(message, /*at_semicolon=*/true);
}

std::pair<std::string, std::string> SplitSentences(const std::string& message) {
  return Split(message, /*at_semicolon=*/false);
}

std::string FormatDiagnosis(const Diagnosis& diagnosis) {
  std::string out;
  if (!diagnosis.seen.empty()) out += "  what the judge saw:\n";
  for (const std::string& sentence : diagnosis.seen) out += Wrapped(sentence, "    ");
  if (!diagnosis.step.empty()) out += "  where to look:\n" + Wrapped(diagnosis.step, "    ");
  return out;
}

std::string FormatWarnings(const std::vector<std::string>& warnings) {
  std::string out;
  if (!warnings.empty()) out += "  warnings:\n";
  std::set<std::string> warned;
  for (const std::string& warning : warnings) {
    if (warned.insert(KeyOfWarning(warning)).second) out += Wrapped(warning, "    ");
  }
  return out;
}

std::string FormatReport(const RunResult& result, const std::string& name,
                         const RunOptions& options, const std::string& replay) {
  std::string out = absl::StrFormat("%s: %s, seed %d, %s schedule, at %.3f s of virtual time\n",
                                    VerdictName(result.verdict), name, options.seed,
                                    StrategyName(ResolveStrategy(options.strategy, options.seed)),
                                    static_cast<double>(result.virtual_time) / 1e9);
  const auto [event, rest] = SplitMessage(result.message);
  out += Wrapped(event, "  ");
  if (!rest.empty()) out += Wrapped(rest, "  ");
  for (const std::string& line : result.detail) absl::StrAppend(&out, "    ", line, "\n");
  if (const BrokenRule& rule = result.rule; !rule.id.empty()) {
    absl::StrAppend(&out, "  rule ", rule.id, " (", rule.source, "):\n",
                    Wrapped(rule.sentence, "    "));
  }
  out += FormatDiagnosis(result.diagnosis);
  const auto section = [&out](const std::string& title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    absl::StrAppend(&out, "  ", title, ":\n");
    for (const std::string& line : lines) absl::StrAppend(&out, "    ", line, "\n");
  };
  section("where it happened", result.backtrace);
  if (!result.diagnosis.servers.empty()) {
    section(absl::StrCat("the fibers of n", result.diagnosis.servers.front()), result.fibers);
  }
  if (!result.fibers.empty() && !result.diagnosis.step.empty()) {
    out += "    If the step's fiber is missing here, look at the place that starts it.\n";
  }
  section("the servers at that moment, as their messages show them", result.states);
  if (result.story.empty()) {
    section("the events before it", EventsBefore(result));
  } else {
    section("how it came to this", LinesOf(result.story));
  }
  out += FormatWarnings(result.warnings);
  if (!result.output.empty()) {
    absl::StrAppend(&out, "  the program printed (beginning):\n",
                    absl::string_view(result.output).substr(0, 2000), "\n");
  }
  absl::StrAppend(&out, "  replay: ", replay, "\n");
  return out;
}

}  // namespace sim
