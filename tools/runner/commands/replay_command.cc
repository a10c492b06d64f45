// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "report/gdb_frames.h"
#include "report/text/wrap.h"
#include "runner/commands/commands.h"
#include "runner/feedback/isolation.h"
#include "runner/guide/step_code.h"
#include "runner/names.h"
#include "runner/results/terminal.h"
#include "runner/seeds.h"
#include "runner/solution/tokens.h"
#include "runner/system/output_file.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

// Parses "3.5" or "3.5s".
absl::StatusOr<double> ParseTime(const std::string& option, const std::string& text) {
  std::string number = text;
  if (number.ends_with('s')) number.pop_back();
  double seconds = 0;
  if (absl::SimpleAtod(number, &seconds) && std::isfinite(seconds) && seconds >= 0) return seconds;
  return absl::InvalidArgumentError(
      absl::StrCat(option, " ", text, ": a time is in virtual seconds, as in 3.5."));
}

absl::Status AddTimes(const ReplayOptions& options, std::vector<std::string>* arguments) {
  double last = 0;
  for (const auto& [option, text] :
       {std::pair("--from", options.from), std::pair("--until", options.until)}) {
    if (text.empty()) continue;
    ASSIGN_OR_RETURN(const auto seconds, ParseTime(option, text));
    if (seconds < last) {
      return absl::InvalidArgumentError(
          absl::StrCat("--until ", text, " is before --from ", options.from, "."));
    }
    last = seconds;
    arguments->insert(arguments->end(), {option, absl::StrFormat("%.9g", seconds)});
  }
  return absl::OkStatus();
}

absl::Status AddNodes(const std::string& text, std::vector<std::string>* arguments) {
  if (text.empty()) return absl::OkStatus();
  std::vector<std::string> nodes;
  for (const std::string& word : std::vector<std::string>(absl::StrSplit(text, ','))) {
    // Accepts both 0 and n0, because the log calls the nodes n0, n1, ...
    const std::string digits = word.starts_with('n') ? word.substr(1) : word;
    int node = 0;
    if (!absl::SimpleAtoi(digits, &node) || node < 0) {
      return absl::InvalidArgumentError(absl::StrCat(
          "--node ", text, ": nodes are numbered from 0. To select several, use --node 0,2."));
    }
    nodes.push_back(absl::StrCat(node));
  }
  arguments->insert(arguments->end(), {"--node", absl::StrJoin(nodes, ",")});
  return absl::OkStatus();
}

absl::Status AddVariables(const ReplayOptions& options, std::vector<std::string>* arguments) {
  if (options.isolated || !options.submission.empty()) {
    if (options.fields.empty() && !options.state.has_value()) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "--var and --state cannot look into isolated servers: replay the same seed in a folder "
        "with the "
        "code, without --isolated and --submission.");
  }
  if (!options.html.empty()) arguments->push_back("--variables");
  for (const std::string& names : options.fields)
    arguments->insert(arguments->end(), {"--var", names});
  if (!options.state.has_value()) return absl::OkStatus();
  arguments->push_back("--state");
  if (options.state->empty()) return absl::OkStatus();
  const auto seconds = ParseTime("--state", *options.state);
  if (seconds.ok()) arguments->push_back(absl::StrFormat("%.9g", *seconds));
  return seconds.status();
}

// At the stop of a broken rule (sim/breakpoint.h), gdb selects the innermost frame in these files.
// The program stops inside raise(), whose source is not installed. gdb runs hook-stop before it prints
// that frame, and the handlers of the stop event afterwards.
std::string SelectOwnFrame(const std::vector<Lab>& labs, const Site& site) {
  std::vector<std::string> paths;
  for (const Lab& lab : labs)
    std::ranges::move(lab.SolutionPaths(site.root), std::back_inserter(paths));
  return absl::StrFormat(R"(python
def is_in_raise():
    return gdb.selected_thread() and "raise" in gdb.execute("backtrace -no-filters 4", to_string=True)
gdb.execute("define hook-stop\npython if is_in_raise(): gdb.execute('set print frame-info short-location')\nend")
def select_own_frame(event):
    gdb.execute("set print frame-info auto")
    if isinstance(event, gdb.SignalEvent) or not is_in_raise():
        return
    own, frame = tuple(bytes.fromhex("%s").decode(errors="replace").split(":")), gdb.newest_frame()
    while frame and not (frame.find_sal().symtab and frame.find_sal().symtab.filename.endswith(own)):
        frame = frame.older()
    if frame:
        frame.select()
        gdb.write("\nYour code, at the event that violates the rule:\n")
        gdb.execute("frame")
gdb.events.stop.connect(select_own_frame)
)",
                         absl::BytesToHexString(absl::StrJoin(paths, ":")));
}

// The world itself uses signals: a profiling timer detects endless computations.
std::vector<std::string> GdbCommand(const Site& site, const Catalog& catalog, const Test& test,
                                    const std::vector<std::string>& program) {
  std::vector<std::string> command = {"gdb", "-q"};
  // An installed program was built elsewhere, so gdb finds its sources only by their names.
  const std::string lab = FolderOf(test.program);
  const std::string tests = "tests/" + lab;
  for (const std::string& folder :
       {std::string("sim"), lab, tests, tests + "/support",
        tests + "/" + absl::AsciiStrToLower(test.stage), std::string()}) {
    const std::string place = InTree(site.root, folder);
    if (std::filesystem::is_directory(place)) command.insert(command.end(), {"-d", place});
  }
  for (const char* line :
       {"set confirm off", "set pagination off", "set print pretty on", "set breakpoint pending on",
        // `handle` prints a table of the signals.
        "pipe handle SIGPROF SIGALRM SIGVTALRM SIGUSR1 SIGUSR2 nostop noprint pass | cat "
        ">/dev/null",
        "echo Type run. It stops where your code violates a rule, and at your breakpoints\\n"
        "(break raft.cc:120). The same seed runs the same way each time.\\n"}) {
    command.insert(command.end(), {"-ex", line});
  }
  command.insert(command.end(), {"-ex", sim::kFoldFramesInGdb});
  command.insert(command.end(), {"-ex", SelectOwnFrame(catalog.labs, site), "--args"});
  command.insert(command.end(), program.begin(), program.end());
  return command;
}

// Explains the topics of --log that must stay empty, because no line of the student's code writes them.
std::string UnloggedTopicsText(const std::vector<std::string>& arguments, const Texts& files) {
  // The students' topics of sim/sim.h. Each has its enumerator, and then any other way to write to it.
  const std::map<std::string, std::vector<std::string_view>> writers = {
      {"TERM", {"kTerm"}},
      {"VOTE", {"kVote"}},
      {"ROLE", {"kRole", "ShowRole"}},
      {"LOGS", {"kLogs"}},
      {"COMT", {"kComt"}},
      {"SNAP", {"kSnap"}},
      {"TIMR", {"kTimr"}},
      {"INFO", {"kInfo", "Show", "printf", "fprintf", "puts", "cout", "cerr"}}};
  const auto option = std::ranges::find(arguments, "--log");
  if (arguments.end() - option < 2) return "";
  std::set<std::string_view> words;
  for (const auto& [path, text] : files) {
    for (const NumberedToken& token : NumberedTokensOf(text)) words.insert(token.text);
  }
  const auto is_in_code = [&words](std::string_view word) { return words.contains(word); };
  std::vector<std::string> unlogged = absl::StrSplit(absl::AsciiStrToUpper(option[1]), ',');
  std::erase_if(unlogged, [&](const std::string& topic) {
    return !writers.contains(topic) || std::ranges::any_of(writers.at(topic), is_in_code);
  });
  if (unlogged.empty()) return "";
  return sim::Fitted(absl::StrCat(
      "Lines of ", absl::StrJoin(unlogged, ", "),
      " come only from your own code, which logs none. Add calls such as sim::Log(sim::Topic::",
      std::string(writers.at(unlogged.front()).front()), ", \"...\").\n"));
}

IsolateSubmission isolate_submission = nullptr;

absl::StatusOr<int> ReplayIsolated(const Site& site, const std::string& program,
                                   const Isolation& isolation,
                                   const std::vector<std::string>& arguments) {
  const Launch judge = JudgeOf(site, program, isolation);
  std::vector<std::string> command = {judge.path};
  command.insert(command.end(), arguments.begin(), arguments.end());
  command.insert(command.end(), judge.arguments.begin(), judge.arguments.end());
  return RunInForeground(command);
}

}  // namespace

void SetIsolateSubmission(IsolateSubmission isolate) { isolate_submission = isolate; }

absl::StatusOr<std::vector<std::string>> ReplayArguments(const ReplayOptions& options,
                                                         const Test& test) {
  if (options.seed.empty()) {
    return absl::InvalidArgumentError(absl::StrCat("which run? Name its seed, as in `./lab ",
                                                   options.explain ? "explain " : "replay ",
                                                   test.name, " --seed 17`."));
  }
  ASSIGN_OR_RETURN(const auto seed, ParseSeed(options.seed));
  ASSIGN_OR_RETURN(const auto strategy, ParseStrategy(options.strategy));
  if (options.gdb && options.check_determinism) {
    return absl::InvalidArgumentError(
        "--check-determinism runs twice and gdb once: give one of the two options.");
  }
  if (options.gdb && (options.isolated || !options.submission.empty())) {
    return absl::InvalidArgumentError(
        "a debugger cannot look into isolated servers: give one of --gdb and --isolated.");
  }
  std::vector<std::string> arguments = {options.explain ? "--explain" : "--replay",
                                        test.name,
                                        "--seed",
                                        absl::StrCat(seed),
                                        "--strategy",
                                        strategy};
  std::ranges::copy(options.for_test_program, std::back_inserter(arguments));
  if (!options.stop_at.empty()) arguments.insert(arguments.end(), {"--stop-at", options.stop_at});
  absl::Status status = AddNodes(options.node, &arguments);
  status.Update(AddTimes(options, &arguments));
  status.Update(AddVariables(options, &arguments));
  if (!status.ok()) return status;
  if (!options.html.empty()) arguments.insert(arguments.end(), {"--html", options.html});
  if (options.check_determinism) arguments.push_back("--check-determinism");
  if (options.gdb || options.debugged) arguments.push_back("--no-fork");
  return arguments;
}

absl::StatusOr<int> ReplayCommand(const ReplayOptions& options, const Site& site) {
  ASSIGN_OR_RETURN(const Catalog catalog, LoadCatalog(site));
  ASSIGN_OR_RETURN(const auto test, FindTest(catalog.CandidatesFor(options.test), options.test));
  ASSIGN_OR_RETURN(auto arguments, ReplayArguments(options, test));
  if (!catalog.course.race_is_rule) arguments.insert(arguments.end(), {"--races", "warning"});
  RETURN_IF_ERROR(CheckIsNoInput("--html", options.html));
  if (!options.submission.empty()) {
    ASSIGN_OR_RETURN(const auto isolation,
                     isolate_submission(options.submission, options.no_sandbox, test, site));
    return ReplayIsolated(site, test.program, isolation, arguments);
  }
  if (site.IsStudents())
    Print(UnloggedTopicsText(arguments, FilesOfLab(site.root, catalog.labs, test.program)));
  if (options.isolated) {
    ASSIGN_OR_RETURN(const auto isolations, IsolateOwnServers(site, {test.program}));
    return ReplayIsolated(site, test.program, isolations.at(test.program), arguments);
  }
  std::vector<std::string> command = {site.ProgramPath(test.program)};
  command.insert(command.end(), arguments.begin(), arguments.end());
  if (options.gdb && !IsInPath("gdb")) {
    Complain(
        absl::NotFoundError("gdb is not installed; on Debian and Ubuntu: apt-get install gdb."));
    return kFault;
  }
  if (!options.gdb) UsePlainLocale();  // as in the run that is repeated
  return Exec(options.gdb ? GdbCommand(site, catalog, test, command) : command);
}

}  // namespace runner
