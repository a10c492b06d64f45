// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/viewer/story.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "report/viewer/recording.h"

namespace viewer {
namespace {

constexpr int64_t kLate = 100'000'000;   // the arrival of a message that travels longer is news
constexpr size_t kLongestSummary = 300;  // of a run that passed
constexpr size_t kLongestEnding = 24;    // the summary before a failure

// ---- Sentences. ----

std::string ContentOf(const Recording::Message& request) {
  if (request.kind == "snapshot") return "a snapshot";
  if (request.kind != "append") return request.method;
  if (request.entries == 0) return "a heartbeat";
  if (!request.carried.empty()) return request.carried;
  return request.entries == 1 ? "an entry" : std::to_string(request.entries) + " entries";
}

std::string SentenceOfMessage(const Recording& recording, int64_t i) {
  const Recording::Message& message = recording.MessageAt(i);
  const std::string from = recording.NameOf(message.from);
  const std::string to = recording.NameOf(message.to);
  const std::string in_term = " in term " + std::to_string(message.term);
  if (i == message.lost) return from + "'s " + message.method + " to " + to + ": " + message.why;
  if (i == message.sent || i == message.arrived) {
    const bool arrives = i != message.sent;
    if (message.kind == "vote") {
      return arrives ? to + " hears that " + from + " asks for votes" + in_term
                     : from + " asks " + to + " for its vote" + in_term;
    }
    // The sender's term stands apart, because the entries may be of older terms (Figure 8).
    const std::string when = message.term == 0 ? "" : "," + in_term;
    const std::string what = ContentOf(message);
    if (!arrives) return from + " sends " + to + " " + what + when;
    return to + " receives " + (message.is_copy ? "a copy of " : "") + what + " from " + from +
           when;
  }
  if (message.kind == "vote" && message.yes && i != message.answered) {
    return from + " receives " + to + "'s vote in term " + std::to_string(message.reply_term);
  }
  if (message.kind == "other" && i == message.answered) {
    return to + " answers " + from + " with " + message.reply;
  }
  std::string answer = message.kind == "other" ? message.reply
                       : message.yes           ? "success"
                                               : "a refusal";
  if (message.kind == "vote") {
    answer = message.yes ? "its vote in term " + std::to_string(message.reply_term) : "no vote";
  }
  return i == message.answered ? to + " gives " + from + " " + answer
                               : from + " receives " + answer + " from " + to;
}

ToldLine Tell(const Recording& recording, int64_t i, bool is_mark = false) {
  const Recording::Line& line = recording.line(i);
  std::string sentence = line.sentence;
  // Of a contradiction, the message itself says more than most of its effects.
  const bool prefers_message = sentence.empty() || (is_mark && line.most != Change::kLeads);
  if (line.message != 0 && prefers_message) sentence = SentenceOfMessage(recording, i);
  if (sentence.empty())
    sentence = (line.machine < 0 ? "the test" : recording.NameOf(line.machine)) + ": " + line.text;
  return {i, line.at_ns, is_mark, std::move(sentence)};
}

// ---- The lines of events. ----

struct Lines {
  std::set<int64_t> told;
  std::set<int64_t> drawn;  // also these keep their room. The page adds their messages' other ends.
};

// The line at which the event's message has reached its machine or was lost, or kNoLine.
int64_t LineOfTrigger(const Recording& recording, const EventKey& event) {
  if (!recording.HasMessage(event.message)) return Recording::kNoLine;
  const Recording::Message& call = recording.message(event.message);
  if (call.to == event.machine) return call.arrived;
  return call.replied >= 0 ? call.replied : call.lost;
}

bool IsRoutineArrival(const Recording& recording, int64_t i) {
  const Recording::Message& call = recording.MessageAt(i);
  if (recording.line(i).changes != 0 || i == call.lost || call.is_copy) return false;
  const int64_t left = i == call.arrived ? call.sent : call.answered;
  return left < 0 || recording.line(i).at_ns - recording.line(left).at_ns <= kLate;
}

// The one that matters most comes first. Of the equal changes of one turn, that is the last one.
std::vector<int64_t> LinesOfOutputs(const Recording& recording, const EventKey& event) {
  std::vector<int64_t> lines;
  for (const int64_t at_ns : event.times_ns) {
    std::vector<int64_t> of_turn = recording.OutputsAt(event.machine, at_ns);
    std::ranges::sort(of_turn, {}, [&recording](int64_t i) {
      return std::tuple(recording.line(i).most, recording.line(i).message == 0, -i);
    });
    lines.insert(lines.end(), of_turn.begin(), of_turn.end());
  }
  return lines;
}

// Lists the event's main output, and its trigger unless that goes without saying. All its messages are
// drawn, because a lost one alone would suggest that nobody got the entries.
void AddEvent(const Recording& recording, const EventKey& event, const std::set<int64_t>& marks,
              Lines* lines) {
  const std::vector<int64_t> outputs = LinesOfOutputs(recording, event);
  for (const int64_t i : outputs) {
    if (recording.line(i).message != 0) lines->drawn.insert(i);
  }
  const bool has_mark = std::ranges::any_of(outputs, [&](int64_t i) { return marks.contains(i); });
  if (!has_mark && !outputs.empty()) lines->told.insert(outputs.front());

  const int64_t trigger = LineOfTrigger(recording, event);
  if (trigger < 0) return;
  lines->drawn.insert(trigger);
  const bool has_sent = !outputs.empty() && recording.line(outputs.front()).message != 0;
  if (!IsRoutineArrival(recording, trigger) || !(has_mark || has_sent)) lines->told.insert(trigger);
}

std::vector<int64_t> Summary(const Recording& recording) {
  std::vector<int64_t> lines;
  for (int64_t i = 0; i <= recording.last_line(); ++i) {
    const Recording::Line& line = recording.line(i);
    const bool tells = line.Has(Change::kLeads) || line.Has(Change::kPower) ||
                       line.Has(Change::kOperation) || line.Has(Change::kRole) ||
                       line.Has(Change::kRace) || (line.Has(Change::kStands) && line.message != 0);
    if (tells || (line.is_of_test && recording.IsHot(i))) lines.push_back(i);
  }
  return lines;
}

Lines LinesOfFailure(const Recording& recording, const Story& story, int64_t fail) {
  const std::set<int64_t> marks(story.marks.begin(), story.marks.end());
  Lines lines = {.told = marks, .drawn = {fail}};
  for (const EventKey& event : story.events) AddEvent(recording, event, marks, &lines);
  for (const Recording::Operation& operation : recording.operations()) {
    if (operation.is_accused) lines.told.insert({operation.began, operation.returned});
  }
  if (lines.told.empty()) {
    const std::vector<int64_t> summary = Summary(recording);
    lines.told.insert(summary.end() - std::min<ptrdiff_t>(std::ssize(summary), kLongestEnding),
                      summary.end());
  }
  lines.told.insert(story.also);
  std::erase_if(lines.told, [fail](int64_t i) { return i < 0 || i >= fail; });
  lines.drawn.insert(lines.told.begin(), lines.told.end());
  return lines;
}

Lines LinesOfStory(const Recording& recording, const Story& story) {
  for (int64_t i = recording.last_line(); i >= 0; --i) {
    if (recording.line(i).fails) return LinesOfFailure(recording, story, i);
  }
  std::vector<int64_t> summary = Summary(recording);
  summary.resize(std::min(summary.size(), kLongestSummary));
  return {.told = {summary.begin(), summary.end()}, .drawn = {}};
}

}  // namespace

std::vector<ToldLine> AddStory(const Story& story, Recording* recording) {
  std::vector<int64_t> hot;
  for (int64_t line = 0; line <= recording->last_line(); ++line) {
    if (recording->IsHot(line)) hot.push_back(line);
  }
  const Lines lines = LinesOfStory(*recording, story);
  std::vector<ToldLine> told;
  std::vector<std::tuple<int64_t, std::string>> list;
  for (const int64_t line : lines.told) {
    told.push_back(Tell(*recording, line, std::ranges::count(story.marks, line) > 0));
    list.emplace_back(line, told.back().sentence);
  }
  recording->Add("hot", hot);
  recording->Add("story", std::vector<int64_t>(lines.drawn.begin(), lines.drawn.end()), list);
  recording->Add("marks", story.marks);
  return told;
}

std::vector<ToldLine> LinesBetween(const Recording& recording, int64_t from_ns, int64_t until_ns) {
  if (until_ns <= from_ns) return {};
  std::set<std::pair<int, int64_t>> found;  // by how telling they are
  for (int64_t i = 0; i <= recording.last_line(); ++i) {
    const Recording::Line& line = recording.line(i);
    if (line.at_ns < from_ns || line.at_ns > until_ns) continue;
    if (line.is_of_test) {
      found.emplace(0, i);
    } else if (line.message != 0 && i == recording.MessageAt(i).lost) {
      found.emplace(1, i);
    } else if (recording.IsHot(i)) {
      found.emplace(2, i);
    }
  }
  std::vector<ToldLine> told;
  told.reserve(found.size());
  for (const auto& [rank, line] : found) told.push_back(Tell(recording, line));
  return told;
}

}  // namespace viewer
