// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/catalog.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <set>
#include <unistd.h>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "labgob/json.h"
#include "runner/names.h"
#include "runner/own_tests.h"
#include "runner/system/files.h"
#include "runner/system/launcher.h"
#include "runner/system/plain_text.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

constexpr absl::Duration kListTimeout = absl::Seconds(30);

std::string FromEnvironment(const char* name, const char* otherwise) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : otherwise;
}

// If a lab has scenarios, the twins of its programs run (tools/launcher/scenarios.py).
std::string SuffixOfTwin(const std::string& program) {
  return std::getenv(("RAFTLAB_SCENARIOS_" + FolderOf(program)).c_str()) != nullptr ? "_play" : "";
}

absl::StatusOr<std::vector<Test>> ListTests(const Site& site, const std::string& program,
                                            Lister lister) {
  const std::string path =
      lister == Lister::kJudge ? site.JudgePath(program) : site.ProgramPath(program);
  if (access(path.c_str(), X_OK) != 0) {
    return absl::NotFoundError(absl::StrCat("there is no test program at ", path,
                                            "; build it: cmake --build ", site.build, " --target ",
                                            path.substr(path.rfind('/') + 1), "."));
  }
  const absl::StatusOr<std::string> output =
      OutputOf({path, "--list", "--step-checks"}, kListTimeout);
  if (!output.ok()) {
    return absl::InternalError(
        absl::StrCat("`", path, " --list` ", std::string(output.status().message()), "."));
  }
  return ParseTestList(*output, program);
}

// Moves the step checks out of `tests`, and keeps those of the given stages.
void TakeStepChecks(const std::vector<Stage>& stages, std::vector<Test>* tests,
                    std::vector<Test>* checks) {
  const auto is_check = [](const Test& test) { return test.stage == "step"; };
  for (const Stage& stage : stages) {
    for (const Test& test : *tests) {
      if (is_check(test) && test.name.starts_with("Step" + stage.name))
        checks->emplace_back(test).stage = stage.name;
    }
  }
  std::erase_if(*tests, is_check);
}

}  // namespace

Site Site::Find() {
  return {.root = FromEnvironment("RAFTLAB_ROOT", RAFTLAB_SOURCE_DIR),
          .build = FromEnvironment("RAFTLAB_BUILD", RAFTLAB_BINARY_DIR),
          .labs = RequestOfLauncher().labs};
}

bool Site::IsStudents() const { return access((root + "/MANIFEST.sha256").c_str(), F_OK) == 0; }

bool Site::IsFolder() const { return access((root + "/folder.cmake").c_str(), F_OK) == 0; }

std::string FolderOf(const std::string& program) { return program.substr(0, program.find('_')); }

std::string Site::JudgePath(const std::string& program) const {
  return absl::StrCat(build, "/tests/", FolderOf(program), "_judge", SuffixOfTwin(program));
}

std::string Site::ServersPath(const std::string& program) const {
  const std::string folder = FolderOf(program);
  return absl::StrCat(build, "/", folder, "/lib", folder, "_server.so");
}

std::string Site::NodeHostPath() const { return absl::StrCat(build, "/tests/node_host"); }

std::string Site::ProgramPath(const std::string& program) const {
  return absl::StrCat(build, "/tests/", program, SuffixOfTwin(program));
}

std::vector<Test> Catalog::RunnableTests() const {
  std::vector<Test> all = tests;
  all.insert(all.end(), own_tests.begin(), own_tests.end());
  return all;
}

std::vector<Test> Catalog::TestsAndStepChecks() const {
  std::vector<Test> all = RunnableTests();
  all.insert(all.end(), step_checks.begin(), step_checks.end());
  return all;
}

std::vector<Test> Catalog::CandidatesFor(const std::string& name) const {
  return SelectTests(RunnableTests(), name).ok() ? RunnableTests() : TestsAndStepChecks();
}

absl::StatusOr<Catalog> LoadCatalog(const Site& site, Lister lister) {
  ASSIGN_OR_RETURN(auto labs, LoadLabs(site.root));
  ASSIGN_OR_RETURN(auto course, ReadCourse(site.root));
  std::vector<Stage> stages = StagesOf(labs);
  const std::vector<Stage> all_stages = stages;
  course.Apply(&stages);
  std::erase_if(stages, [&site](const Stage& stage) {
    return !site.labs.empty() && !site.labs.contains(FolderOf(stage.program));
  });
  std::vector<std::string> programs;
  for (const Stage& stage : stages) {
    if (std::ranges::find(programs, stage.program) == programs.end()) {
      programs.push_back(stage.program);
    }
  }
  Catalog catalog;
  std::vector<Test> own_tests;
  std::vector<Test> listed;
  for (const std::string& program : programs) {
    ASSIGN_OR_RETURN(auto tests, ListTests(site, program, lister));
    TakeStepChecks(stages, &tests, &catalog.step_checks);
    ASSIGN_OR_RETURN(const auto own, TakeOwnTests(LabOf(labs, program), site.IsStudents(), &tests));
    own_tests.insert(own_tests.end(), own.begin(), own.end());
    listed.insert(listed.end(), tests.begin(), tests.end());
    RETURN_IF_ERROR(ReadSeedPlan(SeedPlanPath(site.root, FolderOf(program)), &catalog.seed_plan));
  }
  const std::vector<Test> ours = listed;
  course.Apply(&listed);
  WidenForLostTests(ours, listed, &catalog.seed_plan);
  std::erase_if(listed, [&](const Test& test) {
    return course.exists() && course.FindStage(test.stage) == nullptr &&
           std::ranges::count(all_stages, test.stage, &Stage::name) > 0;
  });
  catalog.course = std::move(course);
  catalog.labs = std::move(labs);
  catalog.stages = stages;
  catalog.own_tests = std::move(own_tests);
  for (const Stage& stage : catalog.stages) {
    std::ranges::copy_if(listed, std::back_inserter(catalog.tests),
                         [&](const Test& test) { return test.stage == stage.name; });
    if (std::ranges::find(listed, stage.name, &Test::stage) == listed.end()) {
      return absl::FailedPreconditionError(
          absl::StrCat("the stage ", stage.name, " has no tests in ", stage.program, "."));
    }
  }
  for (const Test& test : listed) {
    if (std::ranges::find(catalog.tests, test.name, &Test::name) == catalog.tests.end()) {
      return absl::FailedPreconditionError(absl::StrCat("the test ", test.name,
                                                        " belongs to stage ", test.stage,
                                                        ", which is not defined in any lab.json."));
    }
  }
  return catalog;
}

// LAB_STAFF begin
absl::StatusOr<Catalog> SelectStages(const Catalog& all, const std::string& wanted) {
  if (wanted.empty()) return all;
  Catalog selected = {.labs = all.labs, .course = all.course, .seed_plan = all.seed_plan};
  std::vector<std::string> known;
  for (const Stage& stage : all.stages) known.push_back(stage.name);
  std::set<std::string> names;
  for (const std::string& word : std::vector<std::string>(absl::StrSplit(wanted, ','))) {
    if (std::ranges::find(known, word) == known.end()) {
      return absl::InvalidArgumentError(absl::StrCat("--stages: there is no stage ", word,
                                                     NearestHint(word, known), " There are ",
                                                     absl::StrJoin(known, ", "), "."));
    }
    names.insert(word);
  }
  for (const Stage& stage : all.stages) {
    if (names.count(stage.name) > 0) selected.stages.push_back(stage);
  }
  for (const Test& test : all.tests) {
    if (names.count(test.stage) > 0) selected.tests.push_back(test);
  }
  return selected;
}

absl::Status AddUnbuiltStages(const Site& site, Catalog* catalog) {
  absl::StatusOr<std::vector<Stage>> stages = LoadStages(site);
  if (stages.ok()) catalog->stages = *std::move(stages);
  return stages.status();
}
// LAB_STAFF end

absl::StatusOr<std::vector<Stage>> LoadStages(const Site& site) {
  ASSIGN_OR_RETURN(const auto labs, LoadLabs(site.root));
  ASSIGN_OR_RETURN(const auto course, ReadCourse(site.root));
  std::vector<Stage> stages = StagesOf(labs);
  course.Apply(&stages);
  return stages;
}

absl::StatusOr<std::vector<UsualCost>> LoadCosts(const Site& site) {
  ASSIGN_OR_RETURN(const auto labs, LoadLabs(site.root));
  std::vector<UsualCost> all;
  for (const Lab& lab : labs) {
    const std::string path = absl::StrCat("tests/", lab.folder, "/costs.csv");
    const auto csv = ReadTextFile(InTree(site.root, path));
    if (absl::IsNotFound(csv.status())) continue;  // nobody has measured this lab yet
    if (!csv.ok()) return csv.status();
    ASSIGN_OR_RETURN(const auto costs, ParseCosts(*csv, path));
    all.insert(all.end(), costs.begin(), costs.end());
  }
  return all;
}

absl::StatusOr<std::vector<Test>> ParseTestList(const std::string& lines,
                                                const std::string& program) {
  std::vector<Test> tests;
  for (const auto line : absl::StrSplit(lines, '\n', absl::SkipEmpty())) {
    const std::string text = PlainText(std::string_view(line.data(), line.size()));
    auto json = labgob::ParseJson(text);
    auto test = json.ok() ? labgob::FromJson<Test>(*std::move(json)) : json.status();
    if (!test.ok()) {
      return absl::InternalError(absl::StrCat(
          "`", program, " --list` printed a line that is not a test: ", text.substr(0, 120),
          "; does a global object print in its constructor?"));
    }
    test->program = program;
    tests.push_back(*std::move(test));
  }
  if (tests.empty()) {
    return absl::InternalError(absl::StrCat("`", program, " --list` printed no test."));
  }
  return tests;
}

}  // namespace runner
