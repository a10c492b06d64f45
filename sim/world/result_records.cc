// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/result_records.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "sim/world/fiber_lists.h"
#include "sim/world/impossible_values.h"
#include "sim/world/situation.h"
#include "sim/world/symbolize.h"
#include "viewer/story.h"

namespace sim {
namespace {

// A record is `name size\nbytes\n`.
void AddRecord(std::string* out, std::string_view name, std::string_view bytes) {
  absl::StrAppend(out, absl::string_view(name.data(), name.size()), " ", bytes.size(), "\n",
                  absl::string_view(bytes.data(), bytes.size()), "\n");
}

std::vector<std::pair<std::string, std::string>> ReadRecords(std::string_view bytes) {
  std::vector<std::pair<std::string, std::string>> records;
  while (!bytes.empty()) {
    const size_t line_end = bytes.find('\n');
    const size_t blank = bytes.find(' ');
    size_t size = 0;
    if (line_end == bytes.npos || blank > line_end ||
        !absl::SimpleAtoi(absl::string_view(bytes.data() + blank + 1, line_end - blank - 1),
                          &size) ||
        line_end + size + 2 > bytes.size()) {
      return {};
    }
    records.emplace_back(bytes.substr(0, blank), bytes.substr(line_end + 1, size));
    bytes.remove_prefix(line_end + size + 2);
  }
  return records;
}

// Returns the time that this process was ready to run while others had the processor.
int64_t QueuedMicros() {
  std::ifstream figures("/proc/self/schedstat");
  int64_t ran = 0;
  int64_t queued = 0;
  figures >> ran >> queued;  // in nanoseconds
  return queued / 1000;
}

// The record `name` has the id. The other fields follow it.
void AddRule(std::string_view name, const BrokenRule& rule, std::string* out) {
  AddRecord(out, name, rule.id);
  AddRecord(out, "sentence", rule.sentence);
  AddRecord(out, "source", rule.source);
  AddRecord(out, "stage", rule.stage);
  if (rule.is_conduct) AddRecord(out, "is_conduct", "");
}

void AddRules(const Rule* last, std::string* out) {
  if (last != nullptr) AddRule("rule", last->Broken(), out);
  if (last != nullptr && last->subject == Rule::kAboutSaves) AddRecord(out, "is_about_saves", "");
  for (const Slip& slip : Slips()) {
    AddRule("slip", slip.rule, out);
    AddRecord(out, "slip_verdict", VerdictName(slip.verdict));
    AddRecord(out, "slip_event", absl::StrCat(slip.hash, " ", slip.message));
  }
}

void AddDiagnosis(const Diagnosis& diagnosis, std::string* out) {
  for (const std::string& sentence : diagnosis.seen) AddRecord(out, "evidence", sentence);
  AddRecord(out, "step", diagnosis.step);
  for (const NodeId node : diagnosis.servers) AddRecord(out, "server", absl::StrCat(node));
}

void AddStory(World& world, const RunOptions& options, std::vector<int64_t> marks,
              std::string* out) {
  marks.insert(marks.begin(), options.marks.begin(), options.marks.end());
  std::erase_if(marks, [](int64_t line) { return line < 0; });  // nobody saw the event
  std::ranges::sort(marks);
  marks.erase(std::unique(marks.begin(), marks.end()), marks.end());
  viewer::Recording& recording = *world.trace().whole_recording();
  world.AddLastRows();
  const viewer::Story story = viewer::FindStory(recording, marks, options.also_tell);
  viewer::AddStory(story, marks, &recording);
  const auto add = [&](const char* record, int64_t line, const std::string& sentence) {
    const bool is_mark = std::ranges::count(marks, line) > 0;
    AddRecord(out, record,
              absl::StrCat(line, " ", recording.line(line).at_ns, " ", is_mark, " ", sentence));
  };
  for (const auto& [line, sentence] : story.told) add("told", line, sentence);
  for (const auto& [line, sentence] :
       viewer::EventsBetween(recording, options.look_from, options.look_until)) {
    add("seen", line, sentence);
  }
  AddRecord(out, "recording", recording.Take());
}

// Reads "line time is_mark sentence".
ToldEvent ReadEvent(const std::string& text) {
  const std::vector<std::string> words = absl::StrSplit(text, absl::MaxSplits(' ', 3));
  ToldEvent event{.is_mark = words[2] == "1", .sentence = words[3]};
  if (absl::SimpleAtoi(words[0], &event.line) && absl::SimpleAtoi(words[1], &event.at))
    return event;
  return {};
}

// Extends the message of a failure if it, or one of the last events, has an impossible value.
void PointToMemoryError(RunResult* result) {
  if (result->verdict == Verdict::kPass || result->verdict == Verdict::kSkip) return;
  const std::string hint = ExplainImpossibleValue(
      absl::StrCat(result->message, " ", absl::StrJoin(result->last_lines, " ")));
  if (hint.empty()) return;
  result->may_be_memory_error = true;
  result->diagnosis.step.clear();  // the step only passed the value on
  absl::StrAppend(&result->message, result->message.ends_with('?') ? " " : ". ", hint);
}

}  // namespace

std::string WriteResult(const Failure& failure, const RunOptions& options, const Tape& recorded) {
  std::string out;
  World* world = World::CurrentOrNull();
  if (world != nullptr && failure.verdict != Verdict::kPass) {
    world->trace().Line(world->now(), kJudge, Topic::kFail, failure.message);
  }
  AddRecord(&out, "verdict", VerdictName(failure.verdict));
  AddRecord(&out, "message", failure.message);
  AddRules(failure.rule, &out);
  AddRecord(&out, "context", failure.context);
  if (failure.by_real_clock) AddRecord(&out, "by_real_clock", "");
  if (failure.may_be_memory_error) AddRecord(&out, "may_be_memory_error", "");
  if (failure.verdict != Verdict::kPass && failure.verdict != Verdict::kSkip) {
    AddDiagnosis(failure.diagnosis, &out);
    if (world != nullptr && failure.verdict == Verdict::kLiveness && failure.detail.empty()) {
      for (const std::string& line : FibersToBlame(*world, failure.diagnosis)) {
        AddRecord(&out, "fiber", line);
      }
    }
  }
  AddRecord(&out, "queued", absl::StrCat(QueuedMicros()));
  for (const std::string& line : failure.detail) AddRecord(&out, "detail", line);
  if (world != nullptr && failure.verdict != Verdict::kPass) {
    for (const std::string& line : world->notes()) AddRecord(&out, "detail", line);
    for (const std::string& line : world->DescribeStates()) AddRecord(&out, "state", line);
  }
  for (const Frame& frame : failure.backtrace) {
    AddRecord(&out, "frame", absl::StrCat(frame.offset, " ", frame.module));
  }
  if (world != nullptr) {
    if (failure.verdict != Verdict::kPass && failure.verdict != Verdict::kDeadlock) {
      for (const std::string& line : LongLockWaits(*world)) AddRecord(&out, "detail", line);
    }
    for (const std::string& line : world->trace().LastLines()) AddRecord(&out, "last", line);
    for (const std::string& line : world->warnings()) AddRecord(&out, "warning", line);
    for (const std::string& line : world->remarks()) AddRecord(&out, "remark", line);
    for (const auto& [name, value] : world->stats()) {
      AddRecord(&out, "stat", absl::StrCat(value, " ", name));
    }
    AddRecord(&out, "hash", absl::StrCat(world->trace().hash()));
    AddRecord(&out, "events", absl::StrCat(world->trace().events()));
    AddRecord(&out, "virtual", absl::StrCat(world->now()));
  }
  for (const Situation* situation : Situation::All()) {
    if (situation->reached()) AddRecord(&out, "situation", situation->id);
  }
  if (options.record_tape) AddRecord(&out, "tape", recorded.ToText());
  AddRecord(&out, "index", absl::StrCat(failure.index));
  if (failure.is_about_operation) AddRecord(&out, "is_about_operation", "");
  if (!failure.lines.empty()) AddRecord(&out, "is_contradiction", "");
  if (world != nullptr && world->trace().whole_recording() != nullptr) {
    AddStory(*world, options, failure.lines, &out);
  }
  return out;
}

void ReadResultInto(RunResult* result, std::string_view bytes) {
  std::vector<Frame> frames;
  BrokenRule* rule = &result->rule;  // the last one that a record has named
  for (auto& [name, value] : ReadRecords(bytes)) {
    const auto number_and_rest = [&value = value]() -> std::pair<uint64_t, std::string> {
      const size_t blank = value.find(' ');
      uint64_t number = 0;
      int64_t negative = 0;
      if (!absl::SimpleAtoi(value.substr(0, blank), &number) &&
          absl::SimpleAtoi(value.substr(0, blank), &negative)) {
        number = static_cast<uint64_t>(negative);
      }
      return {number, blank == value.npos ? "" : value.substr(blank + 1)};
    };
    if (name == "verdict")
      result->verdict = VerdictFromName(value).value_or(Verdict::kFrameworkFault);
    if (name == "message") result->message = value;
    if (name == "slip") rule = &result->slips.emplace_back().rule;
    if (name == "rule" || name == "slip") rule->id = value;
    if (name == "sentence") rule->sentence = value;
    if (name == "source") rule->source = value;
    if (name == "stage") rule->stage = value;
    if (name == "is_conduct") rule->is_conduct = true;
    if (name == "slip_verdict") {
      result->slips.back().verdict = VerdictFromName(value).value_or(Verdict::kFrameworkFault);
    }
    if (name == "slip_event") {
      std::tie(result->slips.back().hash, result->slips.back().message) = number_and_rest();
    }
    if (name == "is_about_saves") result->is_about_saves = true;
    if (name == "may_be_memory_error") result->may_be_memory_error = true;
    if (name == "evidence") result->diagnosis.seen.push_back(value);
    if (name == "step") result->diagnosis.step = value;
    if (name == "server") {
      result->diagnosis.servers.push_back(static_cast<NodeId>(number_and_rest().first));
    }
    if (name == "context") result->context = value;
    if (name == "by_real_clock") result->by_real_clock = true;
    if (name == "queued") result->queued_micros = static_cast<int64_t>(number_and_rest().first);
    if (name == "detail") result->detail.push_back(value);
    if (name == "fiber") result->fibers.push_back(value);
    if (name == "state") result->states.push_back(value);
    if (name == "last") result->last_lines.push_back(value);
    if (name == "warning") result->warnings.push_back(value);
    if (name == "remark") result->remarks.push_back(value);
    if (name == "situation") result->situations.push_back(value);
    if (name == "tape") result->tape = value;
    if (name == "index") result->index = static_cast<int64_t>(number_and_rest().first);
    if (name == "is_contradiction") result->is_contradiction = true;
    if (name == "is_about_operation") result->is_about_operation = true;
    if (name == "told") result->story.push_back(ReadEvent(value));
    if (name == "seen") result->seen.push_back(ReadEvent(value));
    if (name == "recording") result->recording = std::move(value);
    if (name == "hash") result->hash = number_and_rest().first;
    if (name == "events") result->events = number_and_rest().first;
    if (name == "virtual") result->virtual_time = static_cast<Nanos>(number_and_rest().first);
    if (name == "stat") {
      const auto [number, stat] = number_and_rest();
      result->stats[stat] = static_cast<int64_t>(number);
    }
    if (name == "frame") {
      const auto [offset, module] = number_and_rest();
      frames.push_back({module, offset});
    }
  }
  result->backtrace = Symbolize(frames, result->verdict == Verdict::kFrameworkFault);
  PointToMemoryError(result);
}

}  // namespace sim
