// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/choices.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <map>
#include <set>
#include <sys/stat.h>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/gradebook/policy/time_zone.h"
#include "grading/gradebook/store/settings.h"
#include "grading/regrade.h"
#include "grading/tables/folders.h"
#include "runner/results/terminal.h"
#include "runner/seed_plan.h"
#include "runner/system/files.h"
#include "runner/system/output_file.h"
#include "runner/system/sort.h"
#include "runner/system/status_macros.h"
#include "sim/rules.h"

namespace grading {
namespace {

// ---- What a result says about its command. Each value is empty if the result does not show it. ----

using Recorded = std::string (*)(const StoredResult&);

bool IsRange(const std::string& seeds) { return absl::StrContains(seeds, ".."); }

std::string RecordedSeeds(const StoredResult& result) {
  const std::vector<uint64_t>& seeds = result.runs.seeds;
  if (seeds.empty() || result.judge == kUnknownJudge) return "";
  if (ArePlanned(seeds)) return kPlannedSeeds;
  // A key gives seeds of 53 bits.
  if (seeds.front() > UINT32_MAX) return absl::StrCat(seeds.size());
  return absl::StrCat(seeds.front(), "..", seeds.back());
}

std::string RecordedKeyedSeeds(const StoredResult& result) {
  return IsRange(RecordedSeeds(result)) ? "" : RecordedSeeds(result);
}

std::string RecordedRaft(const StoredResult& result) { return result.raft; }
std::string RecordedPolicy(const StoredResult& result) {
  return std::string(ScoringPolicyName(result.score.way));
}
std::string RecordedStrategy(const StoredResult& result) {
  return result.judge == kUnknownJudge ? "" : result.runs.strategy;
}

// The last result that shows the value, in this stage or with "" in any. Null if there is none.
const StoredResult* LastWith(Recorded value, const std::string& stage, const Store& store) {
  const StoredResult* last = nullptr;
  for (const StoredResult& it : store.results) {
    if (!stage.empty() && it.stage() != stage) continue;
    if (it.is_fault() || value(it).empty()) continue;
    if (last == nullptr || last->graded <= it.graded) last = &it;
  }
  return last;
}

const StoredResult* OwnOrLastWith(Recorded value, const std::string& stage, const Store& store) {
  const StoredResult* own = LastWith(value, stage, store);
  return own != nullptr ? own : LastWith(value, "", store);
}

// The value of an option that all stages of one command share.
absl::StatusOr<std::string> ChooseShared(const std::string& option, const std::string& asked,
                                         Recorded value, const std::vector<Stage>& stages,
                                         const Store& store) {
  if (!asked.empty() || stages.empty()) return asked;
  std::map<std::string, std::string> stage_of_value;
  for (const Stage& stage : stages) {
    if (const StoredResult* last = LastWith(value, stage.name, store))
      stage_of_value[value(*last)] = stage.name;
  }
  if (stage_of_value.empty()) {
    const StoredResult* last = LastWith(value, "", store);
    return last == nullptr ? "" : value(*last);
  }
  const auto &one = *stage_of_value.begin(), &other = *stage_of_value.rbegin();
  if (one == other) return one.first;
  return absl::InvalidArgumentError(absl::StrCat(
      one.second, " was graded with ", option, " ", one.first, " and ", other.second, " with ",
      option, " ", other.first, ": grade them separately, or pass ", option, " to change one."));
}

absl::StatusOr<ScoringPolicy> ChoosePolicy(const std::string& asked, const Course& course,
                                           const std::string& stage, const Store& store) {
  if (!asked.empty() && !ParseScoringPolicy(asked)) {
    return absl::InvalidArgumentError(
        absl::StrCat("--counting ", asked, ": the policies are by-share, by-mistake and strict."));
  }
  if (!asked.empty() && !course.counting.empty() && asked != course.counting) {
    return absl::InvalidArgumentError(absl::StrCat("--counting ", asked, ": course.toml says ",
                                                   course.counting, ". Change it there."));
  }
  const StoredResult* last = LastWith(RecordedPolicy, stage, store);
  return ParseScoringPolicy(asked.empty() ? course.counting : asked)
      .value_or(last == nullptr ? ScoringPolicy::kByShare : last->score.way);
}

// `stages` are the graded ones that run on a Raft.
absl::StatusOr<std::string> ChooseRaft(const std::string& asked, const Course& course,
                                       const std::vector<Stage>& stages, const Store& store) {
  if (course.raft.empty() || stages.empty())
    return ChooseShared("--raft", asked, RecordedRaft, stages, store);
  if (asked.empty() || asked == course.raft) return course.raft;
  return absl::InvalidArgumentError(absl::StrCat(
      "--raft ", asked, ": course.toml chooses another Raft for its students. Change it there."));
}

// A result of an earlier release shows the rule only by a violation.
std::string RecordedRaces(const StoredResult& result) {
  if (!result.races.empty()) return result.races;
  for (const TestResult& test : result.runs.tests) {
    for (const Run& run : test.runs) {
      if (run.Violates(sim::run_rules::kNoRace)) return "rule";
    }
  }
  return "";
}

bool ChooseRaceIsRule(const Course& course, const std::string& stage, const Store& store) {
  if (course.states_races) return course.race_is_rule;
  if (const StoredResult* last = LastWith(RecordedRaces, stage, store))
    return RecordedRaces(*last) == "rule";
  // The warning was the default of the releases that recorded no choice.
  return LastWith(RecordedPolicy, stage, store) == nullptr;
}

// ---- Seeds and keys. ----

std::string OwnKeyFile(const std::string& out_dir) { return out_dir + "/course.key"; }

std::string StatedSeeds(const Course& course) {
  return course.grading.seeds > 0 ? absl::StrCat(course.grading.seeds) : "";
}

// Empty if the file is absent, private or no key. A fault of the disk must not pass for another key.
absl::StatusOr<std::string> DigestOfKey(const std::string& path) {
  const absl::StatusOr<std::string> key = ReadKeyFile(path);
  if (key.ok()) return KeyCommitment(*key);
  std::error_code ignored;
  const bool is_no_key =
      absl::IsInvalidArgument(key.status()) || std::filesystem::is_directory(path, ignored);
  const bool is_out_of_reach =
      access(path.c_str(), R_OK) != 0 && (errno == ENOENT || errno == ENOTDIR || errno == EACCES);
  if (is_no_key || is_out_of_reach) return "";
  return key.status();
}

bool BeginsWithSeedOf(const std::string& key, const StoredResult& result) {
  const std::vector<uint64_t>& seeds = result.runs.seeds;
  if (ArePlanned(seeds)) return seeds == DerivePlannedSeeds(key);
  return !seeds.empty() && seeds.front() == DeriveSeeds(key, 1).front();
}

struct SeedChooser {
  absl::StatusOr<StageSeeds> Choose(const std::string& stage) const {
    StageSeeds chosen = {.stage = stage, .seeds = ChooseSeeds(stage), .key = options.key};
    if (IsRange(chosen.seeds)) {
      if (options.key.empty()) return chosen;
      return absl::InvalidArgumentError(
          "--seeds A..B lists the seeds explicitly, while --key derives them from a key: give only "
          "one of the two.");
    }
    if (chosen.key.empty()) {
      ASSIGN_OR_RETURN(chosen.key, ChooseKey(stage));
    }
    if (chosen.key.empty()) return chosen;  // KeepChoices() makes it
    ASSIGN_OR_RETURN(const std::string key, ReadKeyFile(chosen.key));
    chosen.is_early = std::ranges::any_of(store.results, [&](const StoredResult& it) {
      return it.stage() == stage && BeginsWithSeedOf(key, it);
    });
    return chosen;
  }

  std::string ChooseSeeds(const std::string& stage) const {
    if (!options.campaign.seeds.empty()) return options.campaign.seeds;
    const StoredResult* last = OwnOrLastWith(RecordedSeeds, stage, store);
    if (last == nullptr) return SharedSeeds(course);
    const std::string stated = StatedSeeds(course);
    if (!stated.empty() && !Overrides(*last, stage, stated, RecordedSeeds(*last))) return stated;
    const std::string recorded = RecordedSeeds(*last);
    // These were the default of the releases that recorded no choice about races, so nobody has asked for them.
    const auto began_with_old_default = [&](const StoredResult& it) {
      return it.stage() == last->stage() && it.races.empty() && RecordedSeeds(it) == recorded;
    };
    const bool is_new_stage = last->stage() != stage;
    if (is_new_stage && recorded == absl::StrCat(kSeedsOfPlan) &&
        std::ranges::any_of(store.results, began_with_old_default))
      return kPlannedSeeds;
    return IsRange(recorded) && !options.key.empty() ? absl::StrCat(last->runs.seeds.size())
                                                     : recorded;
  }

  // Empty if there is no key yet.
  absl::StatusOr<std::string> ChooseKey(const std::string& stage) const {
    const StoredResult* last = OwnOrLastWith(RecordedKeyedSeeds, stage, store);
    ASSIGN_OR_RETURN(const std::string found, FindKey(last));
    if (const std::string& stated = course.grading.key; !stated.empty()) {
      ASSIGN_OR_RETURN(const std::string key, ReadKeyFile(stated));
      if (last == nullptr || found.empty()) return stated;
      ASSIGN_OR_RETURN(const std::string stored, DigestOfKey(found));
      return Overrides(*last, stage, KeyCommitment(key), stored) ? found : stated;
    }
    if (last == nullptr || !found.empty()) return found;
    return absl::InvalidArgumentError(
        absl::StrCat(last->stage(), " was graded with a key that is not in ", options.out,
                     ": pass that key once with --key, or another one to grade with other seeds."));
  }

  // The file of the key that the result's seeds came from. Without a result, any default key fits.
  absl::StatusOr<std::string> FindKey(const StoredResult* result) const {
    std::vector<std::string> paths = {OwnKeyFile(options.out)};
    ASSIGN_OR_RETURN(const auto names, ListNames(options.out + "/keys"));
    for (const std::string& name : names) {
      if (result != nullptr && name.ends_with(".key"))
        paths.push_back(absl::StrCat(options.out, "/keys/", name));
    }
    // Any user may have put a key beside a folder in /tmp.
    const std::string shared = SharedKeyFile(course, options.out);
    struct stat about = {};
    const bool is_own = stat(shared.c_str(), &about) == 0 && about.st_uid == geteuid();
    if (is_own || !course.folder.empty()) paths.push_back(shared);
    for (const std::string& path : paths) {
      ASSIGN_OR_RETURN(const bool exists, PathExists(path));
      if (!exists) continue;
      ASSIGN_OR_RETURN(const std::string key, ReadKeyFile(path));
      if (result == nullptr || BeginsWithSeedOf(key, *result)) return path;
      if (BeginsWithSeedOf(StageKey(key, result->stage()), *result)) return path;
    }
    return "";
  }

  // Was the stage graded with `stored` although course.toml said `stated` already? Otherwise somebody has changed
  // course.toml on purpose. A stage without any record is of an earlier release, and keeps what it has.
  bool Overrides(const StoredResult& last, const std::string& stage, const std::string& stated,
                 const std::string& stored) const {
    if (last.stage() != stage) return false;
    return std::ranges::count(settings.choices, ChoiceInCourse{stage, stated, stored}) > 0 ||
           std::ranges::count(settings.choices, stage, &ChoiceInCourse::stage) == 0;
  }

  const GradeOptions& options;
  const Course& course;
  const Store& store;
  const FolderSettings& settings;
};

// Makes the key if it is new, copies it into the folder, and returns it.
absl::StatusOr<std::string> KeepKey(const std::string& path, const GradeOptions& options,
                                    const Course& course) {
  RETURN_IF_ERROR(MakeKeyFile(path));
  ASSIGN_OR_RETURN(std::string key, ReadKeyFile(path));
  const std::string own = OwnKeyFile(options.out), digest = KeyCommitment(key);
  const bool is_named = !options.key.empty() || !course.grading.key.empty();
  if (!is_named) RETURN_IF_ERROR(MakeKeyFile(own, key));
  ASSIGN_OR_RETURN(const std::string own_digest, DigestOfKey(own));
  if (own_digest != digest) {
    RETURN_IF_ERROR(MakeFolder("--out", options.out + "/keys"));
    RETURN_IF_ERROR(
        MakeKeyFile(absl::StrCat(options.out, "/keys/", digest.substr(0, 12), ".key"), key));
  }
  // A course without a key gets this one for its autograders. A grader who may only read the course goes on.
  if (!course.folder.empty() && course.grading.key.empty())
    MakeKeyFile(SharedKeyFile(course, ""), key).IgnoreError();
  return key;
}

// Names the choices that neither the command line nor the manual's defaults show.
void PrintKeptChoices(const GradeOptions& options, const Course& course) {
  const Choices& chosen = options.chosen;
  std::set<std::string> kept;
  if (options.raft.empty() && course.raft.empty() && chosen.raft == "reference")
    kept.insert("--raft reference");
  if (options.campaign.strategy.empty() && !chosen.strategy.empty() &&
      chosen.strategy != kDefaultStrategy)
    kept.insert("--strategy " + chosen.strategy);
  for (const StageSeeds& it : chosen.seeds) {
    if (options.campaign.seeds.empty() && it.seeds != SharedSeeds(course))
      kept.insert("--seeds " + it.seeds);
  }
  if (!course.states_races && !chosen.warned_stages.empty())
    kept.insert("races = \"warning\" for " + absl::StrJoin(chosen.warned_stages, " and "));
  if (!kept.empty()) Print(absl::StrCat("This folder keeps ", absl::StrJoin(kept, ", "), ".\n"));
}

}  // namespace

absl::StatusOr<std::string> ChooseStages(const GradeOptions& options, const Store& store,
                                         const Site& site) {
  if (!options.stages.empty() || options.withdraw) return options.stages;
  bool are_stored = true;
  for (const std::string& path : options.submissions) {
    ASSIGN_OR_RETURN(const auto stored, StoredSubmissionsAt(path, options.out));
    are_stored &= !stored.empty();
  }
  ASSIGN_OR_RETURN(const std::vector<Stage> stages, LoadStages(site));
  std::vector<std::string> names;
  for (const Stage& stage : stages) {
    if (!are_stored || LastWith(RecordedPolicy, stage.name, store) != nullptr)
      names.push_back(stage.name);
  }
  if (names.size() == 1 || (are_stored && !names.empty())) return absl::StrJoin(names, ",");
  return absl::InvalidArgumentError(
      absl::StrCat("which assignment are these submissions for? Add --stages, as in --stages ",
                   stages.empty() ? "2A" : stages.front().name, "."));
}

void NoteChoicesThatCount(Store* store) {
  if (const StoredResult* last = LastWith(RecordedStrategy, "", *store))
    store->settings.strategy = last->runs.strategy;
  StagePolicies countings;
  for (const StagePolicy& it : store->settings.countings) {
    if (const StoredResult* last = LastWith(RecordedPolicy, it.stage, *store))
      countings.push_back({it.stage, last->score.way});
  }
  store->settings.countings = countings;
}

absl::StatusOr<Choices> MakeChoices(const GradeOptions& options, const Catalog& all,
                                    const Store& store) {
  Choices choices = {.raft = options.raft, .strategy = options.campaign.strategy};
  if (options.withdraw) return choices;
  ASSIGN_OR_RETURN(const Catalog catalog, SelectStages(all, options.stages));
  ASSIGN_OR_RETURN(const FolderSettings settings, ReadSettings(options.out));
  const SeedChooser chooser = {options, all.course, store, settings};
  std::vector<Stage> on_raft;
  for (const Stage& stage : catalog.stages) {
    if (!LabOf(all.labs, stage.program).manifest.builds_on.empty()) on_raft.push_back(stage);
    ASSIGN_OR_RETURN(const ScoringPolicy way,
                     ChoosePolicy(options.counting, all.course, stage.name, store));
    choices.countings.push_back({stage.name, way});
    if (!ChooseRaceIsRule(all.course, stage.name, store))
      choices.warned_stages.push_back(stage.name);
    ASSIGN_OR_RETURN(StageSeeds seeds, chooser.Choose(stage.name));
    // The parts of a plan may run in another working folder.
    if (!IsRange(seeds.seeds))
      seeds.key =
          std::filesystem::absolute(seeds.key.empty() ? OwnKeyFile(options.out) : seeds.key);
    choices.seeds.push_back(std::move(seeds));
  }
  ASSIGN_OR_RETURN(choices.raft, ChooseRaft(options.raft, all.course, on_raft, store));
  ASSIGN_OR_RETURN(choices.strategy, ChooseShared("--strategy", options.campaign.strategy,
                                                  RecordedStrategy, catalog.stages, store));
  return choices;
}

absl::Status KeepChoices(const GradeOptions& options, const Course& course, ClassGrades* grades) {
  if (!options.merge) PrintKeptChoices(options, course);
  for (const StagePolicy& counting : options.chosen.countings) {
    std::erase_if(grades->countings,
                  [&](const StagePolicy& it) { return it.stage == counting.stage; });
    grades->countings.push_back(counting);
  }
  Sort(grades->countings, {}, &StagePolicy::stage);
  std::vector<ChoiceInCourse> made;
  for (const StageSeeds& it : options.chosen.seeds) {
    made.push_back({it.stage, StatedSeeds(course), it.seeds});
    ASSIGN_OR_RETURN(const auto seeds, ParseSeedsOrPlan(it.seeds));
    grades->seeds = static_cast<int>(seeds.size());
    grades->seed_policy = it.key.empty() ? "fixed" : "keyed";
    const std::string earlier = std::exchange(grades->seed_commitment, "");
    if (it.key.empty()) continue;
    // A merge must not make a new key in place of one that was lost since the plan.
    ASSIGN_OR_RETURN(const std::string key,
                     options.merge ? ReadKeyFile(it.key) : KeepKey(it.key, options, course));
    grades->seed_commitment = KeyCommitment(key);
    if (grades->seed_commitment != earlier) {
      std::error_code ignored;
      Print(absl::StrCat("Seeds come from ", std::filesystem::proximate(it.key, ignored).string(),
                         ".\n"));
    }
    ASSIGN_OR_RETURN(const std::string stated, DigestOfKey(course.grading.key));
    made.push_back({it.stage, stated, grades->seed_commitment});
    const SeedProof proof = {it.stage, KeyCommitment(it.KeyFrom(key))};
    if (std::ranges::count(grades->seed_proofs, proof) == 0) grades->seed_proofs.push_back(proof);
  }
  RETURN_IF_ERROR(RememberTimeZone(options.out));
  if (options.merge) return absl::OkStatus();  // course.toml may have changed since the plan
  return ChangeSettings(options.out, [&](FolderSettings* settings) {
    for (const ChoiceInCourse& it : made) {
      if (std::ranges::count(settings->choices, it) == 0) settings->choices.push_back(it);
    }
  });
}

std::string SharedKeyFile(const Course& course, const std::string& output) {
  if (!course.grading.key.empty()) return course.grading.key;
  if (!course.folder.empty()) return course.folder + "/course.key";
  return (std::filesystem::absolute(output) / "../course.key").lexically_normal();
}

std::string SharedSeeds(const Course& course) {
  return course.grading.seeds > 0 ? StatedSeeds(course) : kPlannedSeeds;
}

bool DiffersFromAutograder(const GradeOptions& options, const Course& course) {
  const std::string shared = DigestOfKey(SharedKeyFile(course, options.out)).value_or("");
  return std::ranges::any_of(options.chosen.seeds, [&](const StageSeeds& it) {
    return it.seeds != SharedSeeds(course) || DigestOfKey(it.key).value_or("") != shared;
  });
}

}  // namespace grading
