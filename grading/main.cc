// Part of Raftlab, under the MIT License (see LICENSE).
//
// ./lab as staff have it: the students' subcommands, and those below.
// tools/launcher/commands.toml explains their options.

#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "grading/commands.h"
#include "grading/course_option.h"
#include "grading/lend_command.h"
#include "grading/stage_build.h"
#include "runner/commands.h"
#include "runner/results/terminal.h"
#include "runner/subcommands.h"
#include "runner/system/process.h"
#include "runner/tool.h"

namespace grading {
namespace {

Action AddGrade(CLI::App* app) {
  const auto options = std::make_shared<GradeOptions>();
  CLI::App* grade = app->add_subcommand("grade");
  grade->add_option("SUBMISSIONS", options->submissions);
  grade->add_option("--stages", options->stages);
  grade->add_option("--counting", options->counting);
  grade->add_option("--raft", options->raft);
  grade->add_option("--out", options->out);
  grade->add_option("--key", options->key);
  grade->add_flag("--no-sandbox", options->no_sandbox);
  grade->add_flag("--plan", options->plan);
  grade->add_option("--part", options->part)->check(CLI::PositiveNumber);
  grade->add_flag("--merge", options->merge);
  grade->add_option("--budget", options->budget);
  grade->add_option("--branch", options->branch);
  grade->add_option("--tag", options->tag)->excludes("--branch");
  grade->add_option("--collected", options->collected);
  // A class always shares its seeds. Scripts may still have this flag.
  grade->add_flag("--shared-seeds")->group("");
  AddCampaignOptions(grade, &options->campaign);
  return [options](const Site& site) { return GradeCommand(*options, site); };
}

Action AddGradescope(CLI::App* app) {
  const auto options = std::make_shared<AutograderOptions>();
  CLI::App* command = app->add_subcommand("gradescope");
  command->add_option("STAGE", options->stage);
  command->add_option("--stages", options->stages);
  command->add_option("--out", options->out);
  command->add_option("--seeds", options->seeds);
  command->add_option("--key-file", options->key_file);
  command->add_option("--minutes", options->minutes);
  command->add_option("--visibility", options->visibility);
  return [options](const Site& site) { return GradescopeCommand(*options, site); };
}

Action AddCourse(CLI::App* app) {
  CLI::App* command = app->add_subcommand("course");
  const CLI::Option* folder = command->add_option("FOLDER")->required();
  const CLI::Option* publish = command->add_option("--publish")->type_name("FILE");
  const CLI::Option* accept = command->add_flag("--accept");
  const CLI::Option* no_build = command->add_flag("--no-build");
  const Action show = [=](const Site& site) {
    const absl::Status manifests = LoadStages(site).status();
    if (!manifests.ok()) return Complain(manifests);
    std::vector<std::string> arguments = {"show", "--course=" + folder->as<std::string>()};
    if (!publish->empty()) arguments.push_back("--publish=" + publish->as<std::string>());
    if (!accept->empty()) arguments.emplace_back("--accept");
    return Complain(Exec(PythonProgram("handout.course", arguments)));
  };
  return [=](const Site& site) {
    return RunInCourse({.folder = folder->as<std::string>(), .needs_programs = no_build->empty()},
                       site, show);
  };
}

Action AddExport(CLI::App* app) {
  const auto options = std::make_shared<ExportOptions>();
  CLI::App* command = app->add_subcommand("export");
  command->add_option("FORMAT", options->format)->required();
  command->add_option("OUT_DIR", options->out_dir)->required();
  command->add_option("--submission", options->submission);
  command->add_option("--out", options->out);
  command->add_option("--stage", options->stage);
  command->add_flag("--anonymous", options->anonymous);
  command->add_option("--roster", options->roster);
  command->add_option("--title", options->titles)->allow_extra_args(false);
  command->add_option("--maximum", options->maxima)->allow_extra_args(false);
  command->add_option("--graders", options->graders)->delimiter(',')->allow_extra_args(false);
  command->add_option("--from", options->from);
  command->add_option("--domain", options->domain);
  command->add_option("--not-public", options->not_public)
      ->delimiter(',')
      ->allow_extra_args(false)
      ->group("");
  command->add_option("--visibility", options->visibility);
  command->add_flag("--secret-seeds", options->secret_seeds);
  command->add_flag("--leaderboard", options->leaderboard);
  return [options](const Site& site) { return ExportCommand(*options, site); };
}

Action AddMutants(CLI::App* app) {
  const auto options = std::make_shared<MutantsOptions>();
  CLI::App* mutants = app->add_subcommand("mutants");
  mutants->add_option("NAMES", options->names);
  mutants->add_option("--stage", options->stage);
  mutants->add_option("--tests", options->tests)->delimiter(',')->allow_extra_args(false);
  mutants->add_option("--seeds", options->seeds);
  mutants->add_option("--jobs", options->jobs);
  mutants->add_option("--out", options->out);
  mutants->add_flag("--quick", options->quick);
  mutants->add_flag("--write-witnesses", options->write_witnesses);
  mutants->add_flag("--no-variants", options->no_variants);
  mutants->add_option("--sample", options->sample);
  mutants->add_option("--zoo", options->zoo);
  mutants->add_flag("--build-only", options->build_only);
  mutants->add_option("--draws", options->draws)
      ->excludes("--quick", "--write-witnesses", "--no-variants", "--seeds", "--stage");
  mutants->add_option("--generate", options->generate)
      ->check(CLI::Range(1, 100'000))
      ->excludes("--quick", "--write-witnesses", "--draws", "--zoo", "--stage", "--build-only");
  return [options](const Site& site) { return MutantsCommand(*options, site); };
}

}  // namespace
}  // namespace grading

int main(int argc, char** argv) {
  using namespace grading;
  if (argc > 1 && std::string(argv[1]) == "release") {  // scripts may still ask this program
    return Complain(Exec(PythonProgram("tools.publish.release", {argv + 2, argv + argc})));
  }
  SetIsolateSubmission(BuildServers);
  std::vector<AddSubcommand> subcommands = StudentSubcommands();
  subcommands.insert(subcommands.end(),
                     {AddGrade, AddExport, AddGradescope, AddCourse, AddMutants, AddLendJudge});
  return RunTool(argc, argv, subcommands, WithCourseOption);
}
