// Part of Raftlab, under the MIT License (see LICENSE).
//
// ./lab as staff have it: the students' subcommands, and those below.
// tools/launcher/commands.ini declares their options.

#include <optional>
#include <string>
#include <vector>

#include "grading/commands.h"
#include "grading/commands/course_option.h"
#include "grading/commands/lend_command.h"
#include "grading/stage_build.h"
#include "runner/commands/commands.h"
#include "runner/commands/subcommands.h"
#include "runner/commands/tool.h"
#include "runner/system/process.h"
#include "runner/system/status_macros.h"

namespace grading {
namespace {

Action PrepareGrade(Arguments& line) {
  GradeOptions options;
  line.Read("SUBMISSIONS", &options.submissions);
  line.Read("--stages", &options.stages);
  line.Read("--counting", &options.counting);
  line.Read("--raft", &options.raft);
  line.Read("--out", &options.out);
  line.Read("--key", &options.key);
  line.Read("--no-sandbox", &options.no_sandbox);
  line.Read("--plan", &options.plan);
  line.Read("--part", &options.part, 1);
  line.Read("--merge", &options.merge);
  line.Read("--withdraw", &options.withdraw);
  line.Exclude("--withdraw", {"--plan", "--part", "--merge"});
  line.Read("--budget", &options.budget);
  line.Read("--branch", &options.branch);
  line.Read("--tag", &options.tag);
  line.Exclude("--tag", {"--branch"});
  line.Read("--collected", &options.collected);
  ReadCampaignOptions(line, &options.campaign);
  return [options](const Site& site) { return GradeCommand(options, site); };
}

Action PrepareGradescope(Arguments& line) {
  AutograderOptions options;
  line.Read("STAGE", &options.stage);
  line.Read("--stages", &options.stages);
  line.Read("--out", &options.out);
  line.Read("--seeds", &options.seeds);
  line.Read("--key-file", &options.key_file);
  line.Read("--minutes", &options.minutes);
  line.Read("--visibility", &options.visibility);
  return [options](const Site& site) { return GradescopeCommand(options, site); };
}

Action PrepareCourse(Arguments& line) {
  std::string folder;
  std::optional<std::string> publish;
  bool accepts = false;
  bool skips_build = false;
  line.Read("FOLDER", &folder);
  line.Read("--publish", &publish);
  line.Read("--accept", &accepts);
  line.Read("--no-build", &skips_build);
  const Action show = [=](const Site& site) -> absl::StatusOr<int> {
    RETURN_IF_ERROR(LoadStages(site).status());
    std::vector<std::string> arguments = {"show", "--course=" + folder};
    if (publish.has_value()) arguments.push_back("--publish=" + *publish);
    if (!skips_build) arguments.push_back("--build=" + site.build);
    if (accepts) arguments.emplace_back("--accept");
    return Exec(PythonProgram("handout.course", arguments));
  };
  return [=](const Site& site) {
    return RunInCourse({.folder = folder, .needs_programs = !skips_build}, site, show);
  };
}

Action PrepareExport(Arguments& line) {
  ExportOptions options;
  line.Read("FORMAT", &options.format);
  line.Read("OUT_DIR", &options.out_dir);
  line.Read("--submission", &options.submission);
  line.Read("--out", &options.out);
  line.Read("--stage", &options.stage);
  line.Read("--anonymous", &options.anonymous);
  line.Read("--roster", &options.roster);
  line.Read("--course", &options.course);
  line.Read("--title", &options.titles);
  line.Read("--maximum", &options.maxima);
  line.Read("--graders", &options.graders);
  line.Read("--from", &options.from);
  line.Read("--domain", &options.domain);
  line.Read("--visibility", &options.visibility);
  line.Read("--secret-seeds", &options.secret_seeds);
  line.Read("--leaderboard", &options.leaderboard);
  return [options](const Site& site) { return ExportCommand(options, site); };
}

Action PrepareMutants(Arguments& line) {
  MutantsOptions options;
  line.Read("NAMES", &options.names);
  line.Read("--stage", &options.stage);
  line.Read("--tests", &options.tests);
  line.Read("--seeds", &options.seeds);
  line.Read("--jobs", &options.jobs);
  line.Read("--out", &options.out);
  line.Read("--quick", &options.quick);
  line.Read("--write-witnesses", &options.write_witnesses);
  line.Read("--no-variants", &options.no_variants);
  line.Read("--sample", &options.sample);
  line.Read("--zoo", &options.zoo);
  line.Read("--build-only", &options.build_only);
  line.Read("--rates", &options.rates);
  line.Exclude("--rates",
               {"--quick", "--write-witnesses", "--seeds", "--tests", "--draws", "--generate"});
  line.Read("--draws", &options.draws);
  line.Exclude("--draws", {"--quick", "--write-witnesses", "--no-variants", "--seeds", "--stage"});
  line.Read("--generate", &options.generate, 1, 100'000);
  line.Exclude("--generate",
               {"--quick", "--write-witnesses", "--draws", "--zoo", "--stage", "--build-only"});
  return [options](const Site& site) { return MutantsCommand(options, site); };
}

}  // namespace
}  // namespace grading

int main(int argc, char** argv) {
  using namespace grading;
  SetIsolateSubmission(BuildServers);
  Subcommands subcommands = StudentSubcommands();
  subcommands.insert({{"grade", PrepareGrade},
                      {"export", PrepareExport},
                      {"gradescope", PrepareGradescope},
                      {"course", PrepareCourse},
                      {"mutants", PrepareMutants},
                      {"lend-judge", PrepareLendJudge}});
  return RunTool(argc, argv, subcommands, WithCourseOption);
}
