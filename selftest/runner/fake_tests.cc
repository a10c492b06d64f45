// Part of Raftlab, under the MIT License (see LICENSE).
//
// A test program without a world, for the tests of the tool: it speaks as they do (run_record.h),
// and its runs end as the environment says.
//
//   FAKE_LIST    extra lines for --list, printed unchanged
//   FAKE_ONLY    --list prints only tests with this text in their names
//   FAKE_RULES   "test:seed:verdict;..." for runs that do not pass; * is any test or seed. More
//                verdicts are die (kills the worker), exit (ends it) and mute (no answer). The
//                verdict junk also prints a line that is no result. The verdicts die-once, fail-once,
//                hang-once and fault-once (a framework fault) fail only the first time. With race, a
//                run passes and warns of a data race. With conduct, it violates a rule and goes on.
//   FAKE_STATE   a folder that remembers the runs of the verdicts that end in -once
//   FAKE_SLOW    a test whose runs report slow servers
//   FAKE_SLEEP   milliseconds for each run

#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <iostream>
#include <string>
#include <unistd.h>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "labgob/json.h"
#include "tests/harness/run_record.h"

namespace {

std::string Environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

struct FakeTest {
  const char* name;
  double points;
  const char* title;
};
constexpr FakeTest kTests[] = {
    {"Raft2A.InitialElection", 30, "One leader is elected and stays"},
    {"Raft2A.ReElection", 40, "A new leader after failures; none without a quorum"},
    {"Raft2A.ManyElections", 30, "Many elections among seven servers"},
    {"Raft2B.BasicAgree", 10, "Agreement without failures"},
    {"Raft2B.RPCBytes", 8, "Each command is sent to each peer once"},
    {"Raft2B.FollowerFailure", 10, "Progressive failure of followers"},
    {"Raft2B.LeaderFailure", 10, "Failure of leaders"},
    {"Raft2B.FailAgree", 12, "Agreement after a follower reconnects"},
    {"Raft2B.FailNoAgree", 10, "No agreement without a quorum"},
    {"Raft2B.ConcurrentStarts", 8, "Concurrent calls of Start"},
    {"Raft2B.Rejoin", 10, "A partitioned leader rejoins"},
    {"Raft2B.Backup", 14, "Fast backup over incorrect follower logs"},
    {"Raft2B.Count", 8, "RPC counts are not too high"},
    {"Raft2C.Persist1", 12, "Basic persistence"},
    {"Raft2C.Persist2", 14, "More persistence"},
    {"Raft2C.Persist3", 10, "A partitioned leader and a follower crash, the leader restarts"},
    {"Raft2C.Figure8", 16, "Figure 8: entries of earlier terms"},
    {"Raft2C.UnreliableAgree", 8, "Agreement on an unreliable network"},
    {"Raft2C.Figure8Unreliable", 16, "Figure 8 on an unreliable network"},
    {"Raft2C.ReliableChurn", 12, "Churn on a reliable network"},
    {"Raft2C.UnreliableChurn", 12, "Churn on an unreliable network"},
    {"Raft2D.SnapshotBasic", 16, "Snapshots without failures"},
    {"Raft2D.SnapshotInstall", 14, "Install snapshots after a disconnection"},
    {"Raft2D.SnapshotInstallUnreliable", 14, "The same on an unreliable network"},
    {"Raft2D.SnapshotInstallCrash", 14, "Install snapshots after a crash"},
    {"Raft2D.SnapshotInstallUnCrash", 16, "The same on an unreliable network"},
    {"Raft2D.SnapshotAllCrash", 14, "All servers crash and restart"},
    {"Raft2D.SnapshotInit", 12, "A snapshot survives more than one restart"}};

int List() {
  const std::string only = Environment("FAKE_ONLY");
  for (const FakeTest& test : kTests) {
    const std::string name = test.name;
    if (name.find(only) == std::string::npos) continue;
    std::cout << labgob::ToLine(tests::Test{
        .name = name, .stage = name.substr(4, 2), .title = test.title, .points = test.points});
  }
  std::cout << Environment("FAKE_LIST");
  return 0;
}

std::string VerdictOf(const std::string& test, uint64_t seed) {
  for (const auto rule : absl::StrSplit(Environment("FAKE_RULES"), ';', absl::SkipEmpty())) {
    const std::vector<std::string> parts = absl::StrSplit(rule, ':');
    if (parts[0] != "*" && parts[0] != test) continue;
    if (parts[1] != "*" && parts[1] != absl::StrCat(seed)) continue;
    return parts[2];
  }
  return "pass";
}

// True for the first call with this test and seed in this FAKE_STATE.
bool FirstTime(const std::string& test, uint64_t seed) {
  const std::string path = absl::StrCat(Environment("FAKE_STATE"), "/", test, ".", seed);
  return open(path.c_str(), O_CREAT | O_EXCL, 0644) >= 0;
}

// Applies the verdicts that affect the worker itself. Returns the verdict to report.
std::string Misbehave(std::string verdict, const std::string& test, uint64_t seed) {
  if (verdict == "die-once") verdict = FirstTime(test, seed) ? "die" : "pass";
  if (verdict == "fault-once") verdict = FirstTime(test, seed) ? "framework-fault" : "pass";
  if (verdict == "fail-once") verdict = FirstTime(test, seed) ? "safety" : "pass";
  if (verdict == "hang-once") verdict = FirstTime(test, seed) ? "hang" : "pass";
  if (verdict == "die") raise(SIGKILL);
  if (verdict == "exit") std::_Exit(4);
  if (verdict == "junk") std::cout << "Hello from a student's printf" << std::endl;
  if (verdict == "mute") pause();
  return verdict;
}

int Work(size_t jobs) {
  std::vector<std::string> kept;
  const std::string sleep = Environment("FAKE_SLEEP");
  std::string line;
  while (std::getline(std::cin, line)) {
    const auto job = labgob::FromJson<tests::Job>(*labgob::ParseJson(line));
    const std::string& test = job->test;
    const uint64_t seed = job->seed;
    if (!sleep.empty()) usleep(static_cast<useconds_t>(std::stoi(sleep)) * 1000);
    const std::string verdict = Misbehave(VerdictOf(test, seed), test, seed);
    const bool passed = verdict == "pass" || verdict == "race";
    tests::Run run = {
        .test = test,
        .seed = seed,
        .strategy = job->strategy,
        .verdict = sim::VerdictFromName(verdict).value_or(sim::Verdict::kPass),
        .message = passed ? "" : verdict + " <broken> at index 7",
        .report = passed ? "" : "Rule broken: " + verdict + "\nwanted 1, got 2 ]]> &\n",
        .hash = "00000000deadbeef",
        .virtual_seconds = 5.0 + static_cast<double>(seed) / 10,
        .cpu_ms = 1.5,
        .real_ms = 2.5,
        .servers = 3,
        .rpcs = 1000 + static_cast<int64_t>(seed),
        .bytes = 1234567,
        .commits = 11};
    if (test == Environment("FAKE_SLOW")) run.waited_ms = 2000;
    if (!passed) {
      run.sections = {{sim::ReportSection::Kind::kMessage, "", {run.message}},
                      {sim::ReportSection::Kind::kDetail, "", {"wanted 1, got 2 ]]> &"}}};
    }
    if (verdict == "conduct") {
      run.verdict = sim::Verdict::kSafety;
      run.is_excused = true;
    }
    if (seed == 3) run.SetWarnings({{.text = "a mutex is held across Call"}});
    tests::Answer answer = {.id = job->id, .run = run};
    if (verdict == "race") {
      sim::AddWarningOnce(
          {.kind = sim::Warning::Kind::kRace, .text = absl::StrCat("a race with the seed ", seed)},
          &answer.run.warning_records);
      answer.run.SetWarnings(answer.run.warning_records);
      answer.race_ids = {"1"};
    }
    std::string text = labgob::ToLine(answer);
    text.pop_back();
    if (!passed && run.verdict == sim::Verdict::kPass) {
      text = absl::StrReplaceAll(
          text, {{R"("verdict":"pass")", absl::StrCat(R"("verdict":")", verdict, "\"")}});
    }
    // Bytes that no JSON writer would let through: a student's text may hold them.
    if (verdict == "contract") text.replace(text.find("Rule"), 4, "\xff\x1b[2");
    // The answers come as late as the protocol allows.
    kept.push_back(text);
    if (kept.size() < jobs) continue;
    std::cout << kept.front() << std::endl;
    kept.erase(kept.begin());
  }
  for (const std::string& text : kept) std::cout << text << std::endl;
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  const std::string first = arguments.empty() ? "" : arguments.front();
  if (first == "--list") return List();
  if (first == "--worker") return Work(std::stoul(arguments.at(2)));
  if (first == "--replay") {
    std::cout << absl::StrJoin(arguments, " ") << "\n";
    return VerdictOf(arguments[1], std::stoull(arguments[3])) == "pass" ? 0 : 1;
  }
  std::cerr << "fake_tests: --list, --worker or --replay\n";
  return 2;
}
