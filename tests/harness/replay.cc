// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/replay.h"

#include <algorithm>
#include <cmath>
#include <fstream>
#include <iostream>
#include <optional>
#include <set>
#include <signal.h>
#include <sstream>
#include <unistd.h>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "report/findings.h"
#include "report/own_code.h"
#include "report/recorded_variables.h"
#include "report/report.h"
#include "report/run.h"
#include "report/shared_variables.h"
#include "report/text/failure_story.h"
#include "report/text/wrap.h"
#include "sim/warning.h"
#include "sim/world/overtime.h"
#include "tests/harness/detector_rules.h"
#include "tests/harness/picture.h"
#include "tests/harness/real_files.h"
#include "tests/harness/registry.h"
#include "tests/harness/runner.h"

namespace tests {
namespace {

Explanation& TheExplanation() {
  static Explanation explanation = nullptr;
  return explanation;
}

constexpr double kEndOfRun = 1e18;  // seconds

struct Request {
  const LabTest* test = nullptr;
  sim::RunOptions options;
  std::set<sim::Topic> topics;  // all if empty
  std::set<int> nodes;          // all if empty
  double from = 0;
  double until = kEndOfRun;
  std::vector<std::string> field_names;
  std::optional<double> state_at;
  std::string record_path;
  std::string page_path;
  bool fork = true;
  bool check_determinism = false;
  bool explain = false;
  bool lists_shared_variables = false;  // for tools/runner/feedback/grader_check.h
  bool lists_messages = false;          // likewise
  bool finds_wrong_write = false;
  bool prints_evidence = false;  // for tools/runner/feedback/report_additions.h
  bool prints_story = false;     // in place of the log and the report, for the lab pages
  std::optional<uint64_t> expected_hash;

  bool prints_variables() const { return !field_names.empty() || state_at.has_value(); }
};

// An error message, or nullopt if there is no error.
using Complaint = std::optional<std::string>;

Complaint ReadTopics(const std::string& value, std::set<sim::Topic>* topics) {
  for (const std::string& word : std::vector<std::string>(absl::StrSplit(value, ','))) {
    bool known = false;
    for (int i = 0; i <= static_cast<int>(sim::Topic::kInfo); ++i) {
      const auto topic = static_cast<sim::Topic>(i);
      if (sim::TopicName(topic) != absl::AsciiStrToUpper(word)) continue;
      topics->insert(topic);
      known = true;
    }
    if (!known) {
      std::string all;
      for (int i = 0; i <= static_cast<int>(sim::Topic::kInfo); ++i) {
        all += " " + std::string(sim::TopicName(static_cast<sim::Topic>(i)));
      }
      return absl::StrCat("there is no topic \"", word, "\"; the topics are", all);
    }
  }
  return std::nullopt;
}

Complaint ReadNumbers(const std::string& value, const char* what, std::set<int>* numbers) {
  for (const std::string& word : std::vector<std::string>(absl::StrSplit(value, ','))) {
    int number = 0;
    if (!absl::SimpleAtoi(word, &number) || number < 0) {
      return absl::StrCat(what, " must be a non-negative number, not \"", word, "\"");
    }
    numbers->insert(number);
  }
  return std::nullopt;
}

// Called before the run. The file keeps its content until there is something to write.
Complaint CheckWritable(const std::string& path) {
  if (std::ofstream(path, std::ios::app)) return std::nullopt;
  return absl::StrCat(path, " cannot be written; name a file in an existing folder");
}

Complaint ReadFieldNames(const std::string& value, std::vector<std::string>* names) {
  for (const auto name : absl::StrSplit(value, ',', absl::SkipWhitespace()))
    names->emplace_back(absl::StripAsciiWhitespace(name));
  if (names->empty()) return "--var needs a part of a field's name, as in --var index";
  return std::nullopt;
}

Complaint ReadStateTime(const std::string& value, std::optional<double>* seconds) {
  if (absl::SimpleAtod(value, &seconds->emplace()) && **seconds >= 0) return std::nullopt;
  return absl::StrCat("--state needs virtual seconds or no value, not \"", value, "\"");
}

Complaint ReadFlag(const std::string& flag, const std::string& value, Request* request) {
  if (flag == "--replay" || flag == "--explain") {
    request->explain = flag == "--explain";
    request->test = FindTest(value);
    if (request->test == nullptr)
      return absl::StrCat("there is no test \"", value, "\"; --list shows all");
  } else if (flag == "--seed") {
    if (!absl::SimpleAtoi(value, &request->options.seed)) {
      return absl::StrCat("a seed must be a non-negative integer, not \"", value, "\"");
    }
  } else if (flag == "--strategy") {
    const auto strategy = sim::StrategyFromName(value);
    if (!strategy.has_value()) {
      return absl::StrCat("there is no strategy \"", value,
                          "\"; there are random, pct, fifo and mix");
    }
    request->options.strategy = *strategy;
  } else if (flag == "--without") {
    return ReadNumbers(value, "a fault", &request->options.variation.left_out);
  } else if (flag == "--deviate") {
    request->options.variation.deviations = value;
  } else if (flag == "--stop-at") {
    request->options.variation.stop_at = value;
  } else if (flag == "--log") {
    return ReadTopics(value, &request->topics);
  } else if (flag == "--node") {
    return ReadNumbers(value, "a node", &request->nodes);
  } else if (flag == "--from" || flag == "--until") {
    if (!absl::SimpleAtod(value, flag == "--from" ? &request->from : &request->until)) {
      return absl::StrCat(flag, " needs virtual seconds, not \"", value, "\"");
    }
  } else if (flag == "--var") {
    return ReadFieldNames(value, &request->field_names);
  } else if (flag == "--state") {
    return ReadStateTime(value, &request->state_at);
  } else if (flag == "--expect-hash") {
    if (!absl::SimpleHexAtoi(value, &request->expected_hash.emplace()))
      return absl::StrCat("a hash must be hexadecimal, not \"", value, "\"");
  } else if (flag == "--tape") {
    std::ifstream file(value);
    if (!file) return absl::StrCat("the tape ", value, " cannot be read");
    std::stringstream text;
    text << file.rdbuf();
    request->options.replay_tape = text.str();
    if (request->options.replay_tape.empty()) return absl::StrCat("the tape ", value, " is empty");
  } else if (flag == "--record") {
    if (Complaint complaint = CheckWritable(value)) return complaint;
    request->record_path = value;
    request->options.record_tape = true;
  } else if (flag == "--html") {
    if (Complaint complaint = CheckWritable(value)) return complaint;
    request->page_path = value;
    request->options.record_run = true;
  } else {
    return absl::StrCat("there is no flag ", flag, " with --replay");
  }
  return std::nullopt;
}

Complaint CheckFlagsOfVariables(const Request& request) {
  const std::pair<const char*, bool> other_outputs[] = {
      {"--html", !request.page_path.empty()},
      {"--log", !request.topics.empty()},
      {"--record", !request.record_path.empty()},
      {"--gdb", !request.fork},
      {"--check-determinism", request.check_determinism},
      {"--explain", request.explain}};
  for (const auto& [flag, is_given] : other_outputs) {
    if (is_given)
      return absl::StrCat("--var and --state print only variables, so leave out ", flag);
  }
  const bool has_period = request.from != 0 || request.until != kEndOfRun;
  if (request.state_at.has_value() && has_period)
    return "--state shows one moment, as in --state 3.2, so leave out --from and --until";
  return std::nullopt;
}

Complaint ReadRequest(const std::vector<std::string>& arguments, Request* request) {
  request->options.strategy = sim::StrategyKind::kMix;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const bool has_value = i + 1 < arguments.size() && !arguments[i + 1].starts_with("--");
    if (arguments[i] == "--state" && !has_value) {
      request->state_at = kEndOfRun;
    } else if (arguments[i] == "--no-fork") {
      request->fork = false;
    } else if (arguments[i] == "--check-determinism") {
      request->check_determinism = true;
    } else if (arguments[i] == "--shared-variables") {
      request->lists_shared_variables = true;
    } else if (arguments[i] == "--messages") {
      request->lists_messages = true;
    } else if (arguments[i] == "--messages-with-detector") {
      request->lists_messages = request->options.finds_races = true;
    } else if (arguments[i] == "--wrong-write") {
      request->finds_wrong_write = true;
    } else if (arguments[i] == "--evidence") {
      request->prints_evidence = true;
    } else if (arguments[i] == "--story") {
      request->prints_story = true;
    } else if (arguments[i] == "--overtime") {
      sim::AllowOvertime();
    } else if (i + 1 == arguments.size()) {
      return absl::StrCat(arguments[i], " needs a value");
    } else {
      const std::string& flag = arguments[i];
      if (Complaint complaint = ReadFlag(flag, arguments[++i], request)) return complaint;
    }
  }
  return request->prints_variables() ? CheckFlagsOfVariables(*request) : std::nullopt;
}

// The test's body for a debugger, which stops at --from.
sim::RunBody StoppingBody(const Request& request) {
  return [body = BodyOf(*request.test), from = request.from, own = getpid()](sim::World& world) {
    if (from > 0 && getpid() == own)
      world.At(static_cast<sim::Nanos>(from * 1e9), [] { raise(SIGTRAP); });
    body(world);
  };
}

// A data race or a memory error has no shorter story than its report.
bool FailsByFinding(const Request& request) {
  sim::RunOptions options = request.options;
  options.finds_races = true;
  options.record_run = false;
  const sim::RunResult result =
      JudgeReplay(sim::RunInChild(options, BodyOf(*request.test)), *request.test, options);
  return sim::run_rules::DetectorRule(result.rule.id) != nullptr;
}

int ExplainRun(const Request& request) {
  if (TheExplanation() == nullptr) {
    std::cerr << "this handout does not have ./lab explain; ./lab replay "
              << request.test->about.name << " --html run.html draws the run\n";
    return 2;
  }
  sim::RunOptions options = request.options;
  options.record_run = false;
  return TheExplanation()(*request.test, options, request.page_path);
}

int CheckDeterminism(const Request& request) {
  std::vector<sim::Warning> warnings;
  const auto difference = sim::FindDivergence(request.options, BodyOf(*request.test), &warnings);
  TellRealFiles(warnings);  // both runs may have found the same file, unlike an earlier run
  if (!difference.has_value()) {
    std::cout << request.test->about.name << ", seed " << request.options.seed
              << ": two runs are the same, event by event\n";
    return 0;
  }
  std::cout << "nondeterministic: " << request.test->about.name << ", seed " << request.options.seed
            << "\n  " << *difference;
  return 1;
}

int ListMessages(const Request& request) {
  std::cout << sim::LogOfMessages(request.options, BodyOf(*request.test));
  return 0;
}

int ListSharedVariables(const Request& request) {
  for (const std::string& line : sim::FindSharedVariables(request.options, BodyOf(*request.test)))
    std::cout << line << "\n";
  return 0;
}

int PrintInspection(const Request& request) {
  const sim::variables::Inspection found =
      sim::variables::InspectRepeat(request.options, BodyOf(*request.test), request.expected_hash);
  if (request.prints_evidence) {
    std::cout << labgob::ToLine(found.evidence);
  } else {
    std::cout << found.fields << "\n" << found.finding;
  }
  return 0;
}

// A picture without variables may be for the public.
void AddEvidenceOfVariables(const Request& request, sim::RunResult* result) {
  const bool has_failed =
      result->verdict != sim::Verdict::kPass && result->verdict != sim::Verdict::kSkip;
  if (!has_failed || !sim::variables::CanBeInspected(*result)) return;
  const bool is_for_public = request.options.record_run && !sim::variables::HasQuery();
  if (is_for_public) return;
  sim::RunOptions options = request.options;
  if (result->rule.id == sim::run_rules::kNoRace.id) options.variation.stop_at = result->rule.id;
  sim::variables::Inspection found =
      sim::variables::InspectRepeat(options, BodyOf(*request.test), result->hash);
  if (options.record_run && !found.chosen.empty()) {  // the picture gets the same events
    options.story.events = found.chosen;
    sim::RunResult again = sim::ChildRun::Start(options, BodyOf(*request.test)).Collect();
    if (again.hash == result->hash) result->recording = std::move(again.recording);
  }
  sim::VariableEvidence& recorded = found.evidence;
  // If the recorder has given up, the judge's own story stays.
  if (recorded.events.empty()) {
    recorded.events = result->evidence.events;
    for (const sim::ReportSection& section : result->evidence.sections) {
      if (std::ranges::count(recorded.sections, section.kind, &sim::ReportSection::kind) == 0)
        recorded.sections.push_back(section);
    }
  }
  result->evidence = std::move(recorded);
}

// The part of ./lab test's last screen that depends only on this run.
int PrintStory(const Request& request) {
  sim::RunOptions options = request.options;
  options.verbose = options.finds_races = true;
  sim::RunResult result =
      JudgeReplay(sim::RunInChild(options, BodyOf(*request.test)), *request.test, options);
  if (result.verdict == sim::Verdict::kPass || result.verdict == sim::Verdict::kSkip) return 0;
  AddEvidenceOfVariables(request, &result);
  const std::string& name = request.test->about.name;
  const sim::FailureStory story =
      sim::StoryOf(sim::BuildReport(result, name, options, /*replay=*/""),
                   {name, options.seed, result.verdict == sim::Verdict::kCrash, result.rule.id});
  std::cout << story.title << "\n" << story.text << "\n" << sim::Fitted(story.guess);
  return 1;
}

// Times are printed in whole milliseconds. So such a bound includes all times that are printed as it.
// `outwards` is -1 for the beginning of a period, and +1 for its end.
sim::Nanos BoundAt(double seconds, int outwards) {
  constexpr sim::Nanos kMillisecond = 1'000'000;
  if (!(seconds < 1e9)) return sim::kNever;
  const sim::Nanos at = std::llround(std::max(seconds, 0.0) * 1e9);
  return at % kMillisecond == 0 ? at + outwards * kMillisecond / 2 : at;
}

// Variables are worthless if they are those of another run than the test's. A quiet run tells.
void WarnIfRunDiffers(const Request& request, const sim::RunResult& recorded) {
  sim::RunOptions quiet = request.options;
  quiet.verbose = quiet.finds_races = quiet.record_run = quiet.print_lines = false;
  const sim::RunResult plain = sim::RunInChild(quiet, BodyOf(*request.test));
  // Without the detector, a run cannot violate its rules.
  const bool is_finding = sim::run_rules::DetectorRule(recorded.rule.id) != nullptr;
  if (plain.hash == recorded.hash && (plain.verdict == recorded.verdict || is_finding)) return;
  std::cout << absl::StrFormat(
      "warning: without variables and log, this seed gives a different run (%s, hash %016x).\n  "
      "Does the code depend on addresses (a hash map's order), or on freed or uninitialised "
      "memory?\n",
      sim::VerdictName(plain.verdict), plain.hash);
}

// The report would push the variables off the screen, so only its first sentence follows them.
int PrintVariables(const Request& request) {
  using Kind = sim::variables::Query::Kind;
  sim::variables::SetQuery({.kind = request.state_at.has_value() ? Kind::kState : Kind::kChanges,
                            .names = request.field_names,
                            .nodes = request.nodes,
                            .from = BoundAt(request.from, -1),
                            .until = BoundAt(request.state_at.value_or(request.until), +1)});
  sim::RunOptions options = request.options;
  options.verbose = options.finds_races = true;  // as in a plain replay, freed memory is not reused
  const sim::RunResult result =
      JudgeReplay(sim::RunInChild(options, BodyOf(*request.test)), *request.test, options);
  if (!result.why_no_variables.empty()) {
    std::cerr << result.why_no_variables;
    return 2;
  }
  std::string text = result.variables;
  absl::StrAppendFormat(&text, "%s: %s, seed %d, at %.3f s, hash %016x\n",
                        sim::VerdictName(result.verdict), request.test->about.name, options.seed,
                        static_cast<double>(result.virtual_time) / 1e9, result.hash);
  if (!result.message.empty()) absl::StrAppend(&text, "  ", result.message, "\n");
  std::cout << sim::Fitted(text);
  TellRealFiles(result.warnings);
  WarnIfRunDiffers(request, result);
  return result.verdict == sim::Verdict::kPass ? 0 : 1;
}

// Ctrl-C also reaches the child process, which ends. This process then reports the interruption.
pid_t g_own_process = 0;
volatile sig_atomic_t g_interrupted = 0;

void CatchInterrupts() {
  g_own_process = getpid();
  for (const int number : {SIGINT, SIGTERM}) {
    signal(number, [](int caught) {
      g_interrupted = caught;
      if (getpid() == g_own_process) return;
      signal(caught, SIG_DFL);
      raise(caught);
    });
  }
}

}  // namespace

void SetExplain(Explanation explanation) { TheExplanation() = explanation; }

int Replay(const std::vector<std::string>& arguments) {
  Request request;
  if (Complaint complaint = ReadRequest(arguments, &request)) {
    std::cerr << *complaint << "\n";
    return 2;
  }
  if (request.check_determinism) return CheckDeterminism(request);
  if (request.lists_messages) return ListMessages(request);
  if (request.lists_shared_variables) return ListSharedVariables(request);
  if (request.finds_wrong_write || request.prints_evidence) return PrintInspection(request);
  if (request.prints_story) return PrintStory(request);
  if (request.explain && !FailsByFinding(request)) return ExplainRun(request);
  if (request.prints_variables()) return PrintVariables(request);

  sim::RunOptions& options = request.options;
  options.verbose = options.finds_races = true;
  options.print_lines = !options.record_run && !request.explain;  // the page has the log
  options.line_filter = [&request](sim::Nanos at, sim::NodeId node, sim::Topic topic) {
    const double seconds = static_cast<double>(at) / 1e9;
    return (request.topics.empty() || request.topics.count(topic) > 0) &&
           (request.nodes.empty() || request.nodes.contains(node) || node == sim::kJudge) &&
           seconds >= request.from && seconds <= request.until;
  };
  if (!request.fork) sim::RunHere(options, StoppingBody(request));

  CatchInterrupts();
  sim::RunResult result = sim::RunInChild(options, BodyOf(*request.test));
  if (g_interrupted == 0) result = JudgeReplay(std::move(result), *request.test, options);
  if (g_interrupted == 0) AddEvidenceOfVariables(request, &result);
  if (g_interrupted != 0) {
    std::cout << "\ninterrupted: the run had not ended\n";
    return 128 + g_interrupted;
  }
  if (options.print_lines) result.last_news.clear();  // the run has just printed them
  if (!request.record_path.empty()) WriteFile("the tape", request.record_path, result.tape);
  const std::string hash = absl::StrFormat("%016x", result.hash);
  if (const std::string& rule = options.variation.stop_at;
      !rule.empty() && rule != sim::kFirstOutcome && rule != result.rule.id) {
    std::cout << "No rule called " << rule << " has stopped this run.\n";
  }
  if (!options.variation.deviations.empty() && !result.stats.contains("scenarios")) {
    std::cout << "This run has played no scenario, so --deviate has changed nothing.\n";
  }
  if (result.verdict == sim::Verdict::kPass) {
    for (const sim::Warning& warning : result.warnings) {
      if (warning.may_explain_failure())
        std::cout << sim::Fitted("warning: " + warning.text) << "\n";
    }
    if (!result.misuse.empty())
      std::cout << sim::Fitted("warning: " + sim::DescribeMisuse(result.misuse)) << "\n";
    for (const sim::Race& race : result.races)
      std::cout << sim::Fitted("warning: " + sim::DescribeRace(race)) << "\n";
    std::cout << "pass: " << request.test->about.name << ", seed " << options.seed << ", hash "
              << hash << "\n";
  } else {
    std::cout << sim::FormatReport(result, request.test->about.name, options,
                                   ReplayCommand(*request.test, options))
              << "  hash " << hash << "\n";
  }
  if (!request.page_path.empty()) {
    if (sim::variables::HasQuery() && result.why_no_variables.empty())
      WarnIfRunDiffers(request, result);
    WritePicture(request.page_path, *request.test, request.options, result);
  }
  return result.verdict == sim::Verdict::kPass ? 0 : 1;
}

}  // namespace tests
