// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/recorded_variables.h"

#include <algorithm>
#include <cerrno>
#include <dlfcn.h>
#include <iterator>
#include <string>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "labgob/wire.h"
#include "report/own_code.h"
#include "report/run_observers.h"
#include "report/story/event_choice.h"
#include "report/story/event_words.h"
#include "report/story/seen_events.h"
#include "report/story/story_text.h"
#include "report/text/failure_story.h"
#include "sim/limits.h"
#include "sim/races/lifetimes.h"
#include "sim/variable_hooks.h"
#include "sim/world/node_in_step.h"
#include "sim/world/scripted_run.h"
#include "sim/world/symbolize.h"

namespace sim::variables {
namespace {

constexpr char kPluginFile[] = "libraftlab_variables.so";
constexpr size_t kDecodedChars = 200;
constexpr int64_t kInspectionCpuSeconds = 2;
// Shard4B.Challenge1Delete needs about half of this. The runner's timeout must stay well above it
// (EvidenceOfVariables).
constexpr int64_t kServiceInspectionCpuSeconds = 20;
// A key in a run's statistics.
constexpr char kHasServiceInspector[] = "has service inspector";

class FactsOfThisRun final : public RunFacts {
 public:
  Moment Now() override {
    World& world = World::Current();
    const Machine* const machine = Machine::Current();
    if (machine == nullptr) return {world.now(), world.trace().last_line(), world.now()};
    const bool may_lag = g_scripted_run.clock_lag && machine->id() != kJudge;
    const Nanos lag = may_lag ? g_scripted_run.clock_lag(machine->id()) : 0;
    return {machine->clock() + lag, world.trace().last_line(), world.now()};
  }

  Nanos MachineTimeAt(NodeId node, Nanos at) override {
    return g_scripted_run.past_machine_time ? g_scripted_run.past_machine_time(node, at) : at;
  }

  bool IsFreed(uintptr_t address) override {
    return races::SmallBlockAt(reinterpret_cast<const void*>(address)) == races::SmallBlock::kFree;
  }

  std::string_view OwnPath(std::string_view path) override {
    const races::Uninstrumented unwatched;
    answer_ = OwnSourcePath(std::string(path));
    return answer_;
  }

  std::string_view Decode(std::string_view bytes) override {
    if (!bytes.starts_with(static_cast<char>(labgob::kMagic))) return "";
    const races::Uninstrumented unwatched;
    answer_ = labgob::Describe(bytes, kDecodedChars).value_or("");
    return answer_;
  }

 private:
  std::string answer_;
};

struct Plugin {
  MakeRecorder* make_recorder = nullptr;
  std::string problem = {};  // why there is no such function
};

// A build of the labs has the plugin in its folder tests/. Another project has the plugin's folder in
// the run path of its program (cmake/library.cmake), where the loader looks for a plain name.
std::string PluginPath() {
  const std::string program = program_invocation_name;
  const std::string in_build =
      absl::StrCat(program.substr(0, program.rfind('/') + 1), "../tests/", kPluginFile);
  const bool has_folder = program.find('/') != std::string::npos;
  return has_folder && access(in_build.c_str(), R_OK) == 0 ? in_build : kPluginFile;
}

// In a linker namespace of its own, the plugin gets another copy of libc. So it uses neither the run's
// heap, whose bytes some tests count, nor the simulated locks, which cost virtual time.
Plugin LoadPlugin() {
  void* const library = dlmopen(LM_ID_NEWLM, PluginPath().c_str(), RTLD_NOW);
  void* const symbol = library != nullptr ? dlsym(library, kMakeRecorderSymbol) : nullptr;
  if (symbol != nullptr) return {.make_recorder = reinterpret_cast<MakeRecorder*>(symbol)};
  return {.problem =
              absl::StrCat("Variables need libdw: install libdw-dev (in conda-forge: elfutils), "
                           "and build Raftlab again. The loader says: ",
                           dlerror(), "\n")};
}

struct Setup {
  std::optional<Query> query;
  Plugin plugin;
  FactsOfThisRun facts = {};
  bool is_run_recorded = false;
};
Setup* g_setup = nullptr;
int64_t g_first_line = -1;  // of the log, since the test last started over

Inspector& InspectorOfRun() {
  static auto* const inspector = new Inspector;
  return *inspector;
}

Inspector& ServiceInspectorOfRun() {
  static auto* const inspector = new Inspector;
  return *inspector;
}

std::string WhyUnusable(const RunResult& repeat, bool is_same_run) {
  if (is_same_run) return "the servers' fields could not be read";
  return repeat.rule.id == run_rules::kRealTime.id ? "this run is too long to record"
                                                   : "the recorded run took a different course";
}

NodeId AccusedIn(const RunResult& result) {
  if (result.verdict == Verdict::kPass) return kJudge;
  if (const NodeId node = NodeInStep::node().value_or(kJudge); node != kJudge) return node;
  if (!result.diagnosis.servers.empty()) return result.diagnosis.servers.front();
  if (!result.traced_outputs.empty()) return result.traced_outputs.back().node;
  return result.diagnosis.marks.empty() ? kJudge : result.diagnosis.marks.front().node;
}

Incident IncidentOf(const Failure& failure, const RunResult& result) {
  if (result.by_real_clock) return {};  // the repeat may have ended before the failure
  Incident incident = {.rule = result.rule.id,
                       .accused = AccusedIn(result),
                       .has_stopped = !result.frames.empty(),
                       .is_about_saves = result.is_about_saves,
                       .has_listing = !failure.detail.empty() || !failure.waits.empty() ||
                                      !failure.explanation.listing.empty(),
                       .is_about_operation = failure.is_about_operation ||
                                             failure.verdict == Verdict::kLinearizability,
                       .verdict = result.verdict,
                       .diagnosis = result.diagnosis,
                       .traced_outputs = result.traced_outputs,
                       .lines = failure.lines,
                       .places = failure.places,
                       .bad_index = failure.bad_index};
  if (const Slip* const slip = FirstSlipOfSafety(); slip != nullptr && slip->server != kJudge)
    incident.earlier_violation = {.node = slip->server, .until = slip->at};
  return incident;
}

bool HasFailed(const Incident& incident) {
  return incident.verdict != Verdict::kPass && incident.verdict != Verdict::kSkip;
}

// Keeps all writes, because a write's number is its index.
Stream EventsOfThisTry(Stream stream) {
  while (!stream.events.empty() && stream.events.front()->moment.line < g_first_line)
    stream.events = stream.events.subspan(1);
  return stream;
}

Stream WithoutEarlierTries(Stream stream) {
  while (!stream.writes.empty() && stream.writes.front().moment.line < g_first_line)
    stream.writes = stream.writes.subspan(1);
  return EventsOfThisTry(stream);
}

std::vector<ReadField> FieldsReadIn(const Event& event, Recorder& recorder) {
  std::vector<ReadField> fields;
  for (const void* const address : LastReads()) {
    const Leaf leaf = recorder.LeafAt(event.node, address);
    if (!leaf.text.empty() && std::ranges::count(fields, leaf.path, &ReadField::path) == 0)
      fields.push_back({std::string(leaf.path), std::string(leaf.text)});
  }
  return fields;
}

// Marks the last writes of the fields behind a crash. Only a bad index proves that a value was wrong.
void AddOriginsOfCrash(Recorder& recorder, const Stream& stream,
                       const std::optional<BadIndex>& bad_index, Clues* clues) {
  const Event& stop = *clues->stop;
  const std::vector<ValueSource> origins =
      FindOrigins(stop.node, FieldsReadIn(stop, recorder), bad_index, stream.writes);
  for (const auto& [write, detail] : origins) {
    SelectedEvent& mark = clues->findings.emplace_back(SelectedEvent::Of(*write, detail));
    mark.is_decisive = bad_index.has_value() && origins.size() == 1 && !write->is_initial;
  }
}

Clues CluesOf(const Inspection& found, const Event* stop) {
  Clues clues = {stop, found.marks, found.is_conclusive, found.origins, World::Current().now()};
  std::erase_if(clues.origins,
                [](const SelectedEvent& it) { return it.event->moment.line < g_first_line; });
  return clues;
}

bool IsInspecting() {
  return g_recorder != nullptr && g_setup->query->kind == Query::Kind::kEvents;
}

Inspection InspectWith(const Inspector& inspector, Stream stream, const Incident& incident) {
  if (!inspector) return {};
  // The real clock ends a run at any instruction, so the writes of its last step may be half done.
  std::span<const Write>& writes = stream.writes;
  if (incident.verdict == Verdict::kPass && NodeInStep::node().has_value() && !writes.empty()) {
    const int64_t last_line = writes.back().moment.line;
    while (!writes.empty() && writes.back().moment.line == last_line)
      writes = writes.first(writes.size() - 1);
  }
  return inspector(stream, incident, WholeRecording());
}

// "--var log,term --node 1", for the marked fields of the first marked machine.
std::string TraceOptions(const std::vector<ChosenEvent>& chosen) {
  std::vector<std::string> paths;
  for (const ChosenEvent& event : chosen) {
    for (const SelectedEvent& mark : event.marks) {
      if (event.rank == Rank::kBackground || mark.write == nullptr) continue;
      if (std::ranges::count(paths, mark.write->path) == 0) paths.push_back(mark.write->path);
    }
  }
  if (paths.empty()) return "";
  return absl::StrFormat("--var %s --node %d", absl::StrJoin(paths, ","),
                         chosen.front().event->node);
}

// Without a marked action, the reply says most about an event, and a save least.
viewer::EventKey KeyOf(const ChosenEvent& chosen) {
  const Event& event = *chosen.event;
  viewer::EventKey key = {event.node, event.trigger.message};
  for (const SelectedEvent& mark : chosen.marks) {
    if (mark.action != nullptr) key.times_ns.push_back(mark.action->at);
  }
  if (event.trigger.kind == Trigger::Kind::kBoot) key.times_ns.push_back(event.moment.step_at);
  if (event.trigger.kind == Trigger::Kind::kReceipt) key.times_ns.push_back(event.moment.at);
  using enum Output::Kind;
  for (const Output::Kind kind : {kReply, kSend, kEvent, kPersist}) {
    for (const Action& action : event.actions) {
      if (action.kind == kind) key.times_ns.push_back(action.at);
    }
  }
  return key;
}

// The story of a run without recorded variables.
void TellSeenEvents(const Incident& incident, World& world, RunResult* result) {
  SeenEvents& seen = g_run_observers->events;
  const bool is_in_step = NodeInStep::node().value_or(kJudge) != kJudge;
  const Event* const stop = incident.has_stopped && is_in_step ? seen.CurrentEvent() : nullptr;
  const Stream stream = EventsOfThisTry(seen.Events());
  const Inspector& inspector = InspectorOfRun();
  const Inspection found = inspector ? inspector(stream, incident, nullptr) : Inspection();
  Clues clues = CluesOf(found, stop);
  clues.knows_protocol = inspector || ServiceInspectorOfRun();
  const std::vector<ChosenEvent> chosen = ChooseEvents(stream, incident, clues);
  PutIntoWords(chosen, stream, incident, {}, world.evidence(), &result->evidence);
  std::ranges::transform(chosen, std::back_inserter(result->chosen), KeyOf);
}

// The result goes only to InspectRepeat.
void Inspect(Recorder& recorder, const Incident& incident, World& world, RunResult* result) {
  const itimerval never = {};
  setitimer(ITIMER_VIRTUAL, &never, nullptr);  // a long inspection is no endless loop of a server
  const Stream stream = WithoutEarlierTries(recorder.Events());
  Inspection found = ServiceInspectorOfRun()
                         ? InspectWith(ServiceInspectorOfRun(), stream, incident)
                         : InspectWith(InspectorOfRun(), recorder.Events(), incident);
  if (HasFailed(incident) || !found.marks.empty()) {
    Clues clues = CluesOf(found, incident.has_stopped ? recorder.LastEvent() : nullptr);
    const bool has_crashed =
        incident.verdict == Verdict::kCrash || incident.verdict == Verdict::kContract;
    if (clues.stop != nullptr && has_crashed && !clues.is_conclusive)
      AddOriginsOfCrash(recorder, stream, incident.bad_index, &clues);
    const std::vector<ChosenEvent> chosen = ChooseEvents(stream, incident, clues);
    PutIntoWords(chosen, EventsOfThisTry(recorder.Events()), incident, found.words,
                 world.evidence(), &found.evidence);
    std::ranges::transform(chosen, std::back_inserter(result->chosen), KeyOf);
    if (found.evidence.options.empty()) found.evidence.options = TraceOptions(chosen);
  }
  result->evidence = found.evidence;
  result->detail = {found.culprit, found.finding, found.fields};
  if (result->by_real_clock && ServiceInspectorOfRun())
    result->evidence.sections.push_back(
        NoteOnMissingEvidence("the recorded run ran out of memory"));
}

Answer FinishRecorder(Recorder* recorder, NodeId accused) {
  if (!g_setup->plugin.problem.empty()) return {g_setup->plugin.problem, /*is_refusal=*/true};
  if (recorder != nullptr) return recorder->Finish(accused);
  return {"The variables are lost, because the run ended while they were being read.\n",
          /*is_refusal=*/true};
}

}  // namespace

void SetQuery(Query query) {
  if (g_setup == nullptr) {
    g_setup = new Setup;
    g_setup->plugin = LoadPlugin();
  }
  g_setup->query = std::move(query);
}

bool HasQuery() { return g_setup != nullptr && g_setup->query.has_value(); }

void SetInspector(Inspector inspector) { InspectorOfRun() = std::move(inspector); }

void SetServiceInspector(Inspector inspector, std::string_view receipt) {
  ServiceInspectorOfRun() = std::move(inspector);
  if (!IsInspecting()) return;
  RecorderCall()->CompareByLeaves();
  RecorderCall()->BeginEventsAt(receipt);
}

void InspectOnlyAbove(const std::vector<std::string_view>& classes) {
  if (!IsInspecting()) return;
  for (const std::string_view name : classes) RecorderCall()->MakeOpaque(name);
  rlimit limit{};
  getrlimit(RLIMIT_CPU, &limit);
  limit.rlim_cur = std::min<rlim_t>(kServiceInspectionCpuSeconds, limit.rlim_max);
  setrlimit(RLIMIT_CPU, &limit);
}

bool IsRunRecorded() { return HasQuery() && g_setup->is_run_recorded; }

bool CanBeInspected(const RunResult& result) { return result.has_root_objects; }

Inspection InspectRepeat(RunOptions options, const RunBody& body, std::optional<uint64_t> hash) {
  const absl::Cleanup restore = [query = HasQuery() ? g_setup->query : std::nullopt] {
    g_setup->query = query;
  };
  SetQuery({.kind = Query::Kind::kEvents});
  if (!g_setup->plugin.problem.empty()) return {};
  options.verbose = options.finds_races = true;  // as in the run of a report
  options.print_lines = options.record_run = options.record_tape = false;
  const int64_t usual_seconds = std::exchange(g_limits.cpu_seconds, kInspectionCpuSeconds);
  RunResult repeat = ChildRun::Start(options, body).Collect();
  g_limits.cpu_seconds = usual_seconds;
  const bool is_same_run = repeat.by_real_clock || hash.value_or(repeat.hash) == repeat.hash;
  const bool is_inspected = repeat.why_no_variables.empty();
  if (!is_same_run || !is_inspected) {
    const bool has_died = !is_same_run && repeat.stats.empty();
    if (!repeat.stats.contains(kHasServiceInspector) && !has_died) return {};
    return {.evidence = {.sections = {NoteOnMissingEvidence(WhyUnusable(repeat, is_same_run))}}};
  }
  // The report of a race tells no events, even if its run went on and failed.
  if (options.variation.stop_at == run_rules::kNoRace.id) {
    if (repeat.races.empty()) return {};
    return {.evidence = {.sections = {AccessesOfRace(repeat.races.front())}}};
  }
  return {.evidence = repeat.evidence,
          .chosen = repeat.chosen,
          .culprit = repeat.detail.at(0),
          .finding = repeat.detail.at(1),
          .fields = repeat.detail.at(2)};
}

void ForgetEarlierEvents(int64_t line) { g_first_line = line; }

void BeginRun(const RunOptions& options) {
  if (!HasQuery()) return;
  const bool is_for_picture = g_setup->query->kind == Query::Kind::kPicture;
  g_setup->is_run_recorded = is_for_picture ? options.record_run : options.verbose;
  if (g_setup->is_run_recorded && g_setup->plugin.make_recorder != nullptr)
    g_recorder = g_setup->plugin.make_recorder(*g_setup->query, g_setup->facts);
}

void FinishRun(World& world, const Failure& failure, RunResult* result) {
  result->has_root_objects = g_has_root_objects;
  if (ServiceInspectorOfRun()) result->stats[kHasServiceInspector] = 1;
  const bool is_inspected = IsInspecting();
  Recorder* const recorder = std::exchange(g_recorder, nullptr);
  const Incident incident = IncidentOf(failure, *result);
  if (HasFailed(incident) && g_run_observers != nullptr && !is_inspected)
    TellSeenEvents(incident, world, result);
  if (!IsRunRecorded()) return;
  const Answer answer = FinishRecorder(recorder, AccusedIn(*result));
  if (answer.is_refusal) result->why_no_variables = answer.text;
  const Query::Kind kind = g_setup->query->kind;
  if (kind == Query::Kind::kPicture) {
    WholeRecording()->Add("variables", answer.is_refusal ? "" : answer.text,
                          result->why_no_variables);
  } else if (!answer.is_refusal) {
    result->variables = answer.text;
  }
  if (answer.is_refusal) return;
  if (kind == Query::Kind::kEvents) Inspect(*recorder, incident, world, result);
  // The inspector adds the real logs and the first wrong write to the picture.
  if (kind == Query::Kind::kPicture) InspectWith(InspectorOfRun(), recorder->Events(), incident);
}

// Only the repeat of InspectRepeat has quotes, and CanBeInspected rules that out for isolated servers.
void LayOutStory(RunResult* result) {
  const bool is_inspected = HasQuery() && g_setup->query->kind == Query::Kind::kEvents;
  LayOutEvents(/*quotes=*/is_inspected, result);
}

}  // namespace sim::variables
