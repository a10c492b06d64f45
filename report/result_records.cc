// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/result_records.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "report/fiber_lists.h"
#include "report/impossible_values.h"
#include "report/own_code.h"
#include "report/recorded_variables.h"
#include "report/run_observers.h"
#include "report/viewer/story.h"
#include "sim/failed_asserts.h"
#include "sim/races/misuse.h"
#include "sim/world/call_sites.h"
#include "sim/world/occasions.h"
#include "sim/world/scripted_run.h"
#include "sim/world/situation.h"
#include "sim/world/symbolize.h"

namespace viewer {
BOOST_DESCRIBE_STRUCT(EventKey, (), (machine, message, times_ns))
BOOST_DESCRIBE_STRUCT(ToldLine, (), (line, at_ns, is_mark, sentence))
}  // namespace viewer

namespace sim {

BOOST_DESCRIBE_STRUCT(Frame, (), (module, offset))
BOOST_DESCRIBE_STRUCT(Origin, (), (fiber, note, frames, start, at, is_memory_error))
namespace races {
BOOST_DESCRIBE_STRUCT(Suspect, (), (kind, origin))
}
BOOST_DESCRIBE_STRUCT(TracedOutput, (),
                      (at, node, what, origins, is_reply, name, kind, is_reworded, rank))
BOOST_DESCRIBE_STRUCT(Race, (), (key, traced))
BOOST_DESCRIBE_STRUCT(Slip, (), (verdict, rule, message, hash, server, at))
BOOST_DESCRIBE_STRUCT(StateObject, (), (kind, subscript))
BOOST_DESCRIBE_STRUCT(EventMark, (), (node, on, call, method, until))
BOOST_DESCRIBE_STRUCT(Diagnosis, (),
                      (seen, step, servers, traced_outputs, until, object, is_complete, marks,
                       summary, told_waits))
BOOST_DESCRIBE_STRUCT(Explanation, (), (advice, citation, listing))
BOOST_DESCRIBE_STRUCT(RunResult, (),
                      (verdict, message, explanation, rule, slips, diagnosis, may_be_memory_error,
                       is_about_saves, context, by_real_clock, detail, states, fibers,
                       traced_outputs, races, misuse, frames, last_news, backtrace, last_lines,
                       warnings, remarks, output, hash, events, virtual_time, cpu_micros,
                       real_micros, queued_micros, waited_micros, peak_kilobytes, stats, situations,
                       next_deviations, tape, index, is_contradiction, is_about_operation,
                       recording, chosen, story, seen, suspects, variables, why_no_variables,
                       has_root_objects, occasions, places, evidence))

namespace {

// Returns the time that this process was ready to run while others had the processor.
int64_t QueuedMicros() {
  std::ifstream figures("/proc/self/schedstat");
  int64_t ran = 0;
  int64_t queued = 0;
  figures >> ran >> queued;  // in nanoseconds
  return queued / 1000;
}

std::vector<std::string> LastNewsFor(const Failure& failure, bool with_disk, World& world) {
  const std::vector<NodeId>& accused = failure.diagnosis.servers;
  const auto& is_background = world.evidence().is_background;
  return g_run_observers->log.LastNews([&](NodeId node, Topic topic, std::string_view method) {
    if (is_background && is_background(failure, topic, method)) return false;
    if (topic == Topic::kDisk && !with_disk) return false;
    return node == kJudge || accused.empty() || std::ranges::count(accused, node) > 0;
  });
}

void AddEvidence(World& world, const Failure& failure, RunResult* result) {
  std::ranges::move(StuckFibers(world, failure), std::back_inserter(result->detail));
  result->detail.insert(result->detail.end(), world.notes().begin(), world.notes().end());
  result->states = world.DescribeStates();
  if (failure.verdict == Verdict::kLiveness)
    result->fibers = FibersToBlame(world, failure.diagnosis);
  result->is_about_saves = failure.rule != nullptr && failure.rule->subject == Rule::kAboutSaves;
  if (g_run_observers == nullptr) return;

  const std::optional<std::string> timeouts = g_run_observers->timeouts.Describe(world.now());
  if (failure.verdict == Verdict::kLiveness && timeouts.has_value())
    result->diagnosis.seen.insert(result->diagnosis.seen.begin(), *timeouts);
  result->traced_outputs = world.traced_outputs().Behind(failure);
  // Before a crash, the calls of a log (lab S) matter.
  result->last_news =
      LastNewsFor(failure, !failure.backtrace.empty() || result->is_about_saves, world);
}

void AddStory(World& world, const RunOptions& options, const Failure& failure, RunResult* result) {
  viewer::Recording& recording = *WholeRecording();
  viewer::Story story = options.story;
  story.events.insert(story.events.end(), result->chosen.begin(), result->chosen.end());
  std::vector<int64_t>& marks = story.marks;
  marks.insert(marks.end(), failure.lines.begin(), failure.lines.end());
  if (result->verdict == Verdict::kPass) marks = world.lines_of_races();
  const int64_t lines =
      world.recording() != nullptr ? recording.last_line() + 1 : 0;  // or it is full
  std::erase_if(marks, [lines](int64_t line) { return line < 0 || line >= lines; });
  std::ranges::sort(marks);
  marks.erase(std::unique(marks.begin(), marks.end()), marks.end());
  world.AddLastRows(recording);
  result->story = viewer::AddStory(story, &recording);
  result->seen = viewer::LinesBetween(recording, options.look_from, options.look_until);
  result->recording = recording.Take();
}

// Extends the message of a failure if it, or one of the last events, has an impossible value.
void PointToMemoryError(RunResult* result) {
  if (result->verdict == Verdict::kPass || result->verdict == Verdict::kSkip) return;
  const std::string hint = ExplainImpossibleValue(
      absl::StrCat(result->WholeMessage(), " ", absl::StrJoin(result->last_lines, " ")));
  if (hint.empty()) return;
  result->may_be_memory_error = true;
  result->diagnosis.step.clear();  // the step only passed the value on
  result->explanation.Advise(hint);
}

// A server that has crashed may know a misuse that has not reached the world.
void AddMisuse(const World& world, const Failure& failure, RunResult* result) {
  const std::vector<Origin> late = failure.misuse.empty() ? races::ToldMisuse() : failure.misuse;
  result->misuse = world.misuse().origins;
  if (races::IsCertain(late) && races::Supersedes(late, result->misuse)) {
    result->misuse = late;
    result->misuse.front().at = world.now();
  }
  if (!result->misuse.empty()) return;  // it may have caused the suspects
  if (!late.empty()) races::AddSuspect({.origin = late.front()});
  result->suspects = races::Suspects();
}

void CollectWarnings(const Evidence& evidence, const Failure& failure, RunResult* result) {
  result->warnings = evidence.warnings;
  // A failure inside of a step loses the step's outputs, and with them the warnings that may explain it.
  for (const Warning& warning : failure.warnings) AddWarningOnce(warning, &result->warnings);
  if (Machine::Current() != nullptr && Machine::Current()->id() != kJudge) {
    for (const Warning& warning : FailedAsserts()) AddWarningOnce(warning, &result->warnings);
  }
  result->remarks = evidence.remarks;
}

// All texts that may name a place or a fiber.
std::vector<std::string*> TextsOf(RunResult* result) {
  std::vector<std::string*> texts = {&result->message, &result->explanation.advice,
                                     &result->diagnosis.step, &result->recording,
                                     &result->variables};
  for (auto* lines : {&result->detail, &result->diagnosis.seen, &result->fibers, &result->states,
                      &result->last_news, &result->last_lines}) {
    for (std::string& line : *lines) texts.push_back(&line);
  }
  if (result->diagnosis.summary.has_value()) texts.push_back(&*result->diagnosis.summary);
  for (Warning& warning : result->warnings)
    texts.insert(texts.end(), {&warning.place, &warning.text, &warning.subject});
  for (ReportSection& section : result->evidence.sections) {
    for (std::string& line : section.lines) texts.push_back(&line);
  }
  for (StoryEvent& event : result->evidence.events) {
    texts.push_back(&event.heading);
    for (StoryRow& row : event.rows) texts.push_back(&row.code.place);
  }
  for (Slip& slip : result->slips) texts.push_back(&slip.message);
  for (auto* events : {&result->story, &result->seen}) {
    for (viewer::ToldLine& event : *events) texts.push_back(&event.sentence);
  }
  for (Race& race : result->races) {
    for (Origin& origin : race.traced.origins)
      texts.insert(texts.end(), {&origin.fiber, &origin.note});
  }
  for (Origin& origin : result->misuse) texts.push_back(&origin.note);
  return texts;
}

}  // namespace

std::string WriteResult(const Failure& failure, const RunOptions& options, const Tape& recorded) {
  RunResult result{.verdict = failure.verdict,
                   .message = failure.message,
                   .explanation = failure.explanation,
                   .rule = failure.rule != nullptr ? failure.rule->Broken() : BrokenRule{},
                   .slips = Slips(),
                   .diagnosis = failure.diagnosis,
                   .may_be_memory_error = failure.may_be_memory_error,
                   .context = failure.context,
                   .by_real_clock = failure.by_real_clock,
                   .detail = failure.detail,
                   .frames = failure.backtrace,
                   .queued_micros = QueuedMicros(),
                   .tape = options.record_tape ? recorded.ToText() : "",
                   .index = failure.index,
                   .is_contradiction = !failure.lines.empty(),
                   .is_about_operation = failure.is_about_operation};
  if (g_time_of_servers) result.waited_micros = absl::ToInt64Microseconds(g_time_of_servers());
  result.occasions = CountedOccasions();
  for (const Situation* situation : Situation::All()) {
    if (situation->reached()) result.situations.emplace_back(situation->id);
  }
  if (World* const world = World::CurrentOrNull()) {
    if (failure.verdict != Verdict::kPass) {
      world->trace().Line(world->now(), kJudge, Topic::kFail, failure.WholeMessage());
      AddEvidence(*world, failure, &result);
    }
    AddMisuse(*world, failure, &result);
    result.races = world->races();
    if (g_run_observers != nullptr) result.last_lines = g_run_observers->log.LastLines();
    CollectWarnings(world->evidence(), failure, &result);
    result.hash = world->trace().hash();
    result.events = world->trace().events();
    result.virtual_time = world->now();
    result.stats = world->stats();
    result.next_deviations = world->next_deviations();
    variables::FinishRun(*world, failure, &result);
    if (WholeRecording() != nullptr) AddStory(*world, options, failure, &result);
  }
  if (g_scripted_run.complete_result) g_scripted_run.complete_result(&result);
  return labgob::Encode(result);
}

void PutMisuseFirst(RunResult* result) {
  if (result->misuse.empty()) return;
  std::erase_if(result->warnings,
                [](const Warning& it) { return it.kind == Warning::Kind::kMisuse; });
  result->warnings.insert(result->warnings.begin(), WarningOfMisuse(result->misuse));
}

RunResult ReadResult(std::string_view bytes) {
  RunResult result = labgob::Decode<RunResult>(bytes).value_or(
      RunResult{.message = "the result of the run cannot be read"});
  const bool shows_framework = result.verdict == Verdict::kFrameworkFault;
  for (const CodeLine& line :
       Symbolize(result.frames, shows_framework ? CodeOf::kFramework : CodeOf::kLab)) {
    result.backtrace.push_back(line.ToString());
    result.places.push_back(line.place);
  }
  ResolveCallSites(TextsOf(&result));
  variables::LayOutStory(&result);
  // Different marks may have named the same line.
  for (const Warning& warning : std::exchange(result.warnings, {}))
    AddWarningOnce(warning, &result.warnings);
  if (!result.misuse.empty()) {
    PutMisuseFirst(&result);
  } else if (std::ranges::none_of(result.suspects, &races::Suspect::is_field)) {
    PointToMemoryError(&result);  // for a pattern in a message, a refill gives a better answer
  }
  return result;
}

}  // namespace sim
