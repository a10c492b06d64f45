// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/term/counting.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "grading/reports/grade_view.h"
#include "grading/reports/old_formats.h"
#include "grading/term/free_days.h"
#include "grading/term/stages.h"

namespace grading {
namespace {

using RemarkSet = std::set<std::string>;
using Kind = Rule::Kind;

void NotUsed(const Rule& rule, const std::string& why, RemarkSet* remarks) {
  remarks->insert(absl::StrCat(rule.place, " is not used, because ", why, "."));
}

// More points than this suggest "80" in place of "set 80".
constexpr double kImplausiblePoints = 125;

// A student's own rule comes before that for everybody, and a later row before an earlier one.
LateTerms TermsOf(const std::vector<const Rule*>& rules, RemarkSet* remarks) {
  std::map<std::tuple<bool, Kind, std::string>, const Rule*> last;
  LateTerms terms;
  for (const Rule* rule : rules) {
    if (rule->kind == Kind::kHandedIn) terms.handed_in.push_back(rule);
    if (rule->kind == Kind::kHandedIn || rule->is_adjustment()) continue;
    const Rule*& place = last[{!rule->who.empty(), rule->kind, rule->stage}];
    if (place != nullptr) NotUsed(*place, absl::StrCat(rule->place, " replaces it"), remarks);
    place = rule;
  }
  for (const auto& [key, rule] : last) {
    if (rule->kind == Kind::kDeadline && rule->time < terms.DeadlineOf(rule->stage)) {
      remarks->insert(absl::StrCat(rule->place, " gives ", rule->who, " an earlier deadline for ",
                                   rule->stage, " than the class has. Is it an old extension?"));
    }
    if (rule->kind == Kind::kDeadline) terms.deadlines[rule->stage] = rule->time;
    if (rule->kind == Kind::kDeadline) terms.zones[rule->stage] = rule->zone;
    if (rule->kind == Kind::kLastDay) terms.last_days[rule->stage] = rule->time;
    if (rule->kind == Kind::kPercentADay) terms.percent_a_day = rule->number;
    if (rule->kind == Kind::kFreeDays) terms.free_days = rule->number;
  }
  return terms;
}

// Counts the points of the tests with their weights of today. Results of the first formats keep
// their points, because their tests had other names and rules.
void CountTests(const Catalog& catalog, Grade* result, RemarkSet* remarks) {
  StageScore& score = result->sheet.stages[0];
  const auto stage = std::ranges::find(catalog.stages, score.stage.name, &Stage::name);
  if (stage != catalog.stages.end()) score.stage = *stage;
  if (score.possible == 0 || result->origins[0].judge == kUnknownJudge) return;
  const std::vector<TestScore> before = score.tests;
  Recount(catalog.tests, result->results.tests, &score);
  for (const TestScore& test : before) {
    if (std::ranges::count(score.tests, test.test, &TestScore::test) > 0) continue;
    const bool is_dropped = std::ranges::count(catalog.course.dropped, test.test) > 0;
    remarks->insert(absl::StrCat(
        "The test ", test.test, is_dropped ? " is dropped in the course" : " is not in this tree",
        ", so its stored results do not count. The other tests share its points."));
    std::erase_if(result->results.tests,
                  [&](const TestResult& it) { return it.test.name == test.test; });
  }
}

// The weights are those of TotalPercent().
std::vector<StageResults> ByDeadline(const Course& course, const LateTerms& terms,
                                     std::vector<Grade> results) {
  std::map<std::pair<int64_t, std::string>, std::vector<Grade>> by_stage;
  std::map<std::string, double> percents;  // by lab
  for (Grade& result : results) {
    const Stage stage = result.sheet.stages[0].stage;
    std::vector<Grade>& of_stage = by_stage[{terms.DeadlineOf(stage.name).value_or(0), stage.name}];
    if (of_stage.empty()) percents[stage.lab] += stage.percent;
    of_stage.push_back(std::move(result));
  }
  std::vector<StageResults> stages;
  for (auto& [key, of_stage] : by_stage) {
    const Stage stage = of_stage[0].sheet.stages[0].stage;
    double weight = course.exists() || stage.percent == 0 ? 0 : stage.percent / percents[stage.lab];
    if (const CourseStage* in_course = course.FindStage(stage.name)) weight = in_course->share;
    stages.push_back({std::move(of_stage), weight});
  }
  return stages;
}

// The stage that an adjustment changes. A student who has not handed it in gets one without tests.
// Null if the adjustment has no effect.
StageScore* AdjustedStage(const Catalog& catalog, const std::set<std::string>& graded,
                          const Rule& rule, Grade* grade, RemarkSet* remarks) {
  std::vector<StageScore>& stages = grade->sheet.stages;
  const auto found = std::ranges::find(stages, rule.stage,
                                       [](const StageScore& score) { return score.stage.name; });
  if (found != stages.end() && found->tests.empty() && rule.who.empty()) return nullptr;
  if (found != stages.end() && found->possible > 0) return &*found;
  if (found != stages.end()) {
    if (!rule.who.empty()) NotUsed(rule, "the framework could not grade that stage", remarks);
  } else if (!graded.contains(rule.stage) && (rule.kind != Kind::kSet || rule.who.empty())) {
    NotUsed(rule, absl::StrCat(rule.stage, " is not graded yet"), remarks);
  } else if (rule.who.empty()) {
    return nullptr;
  } else if (rule.kind == Kind::kAddPercent || rule.kind == Kind::kAccept) {
    NotUsed(rule, absl::StrCat(rule.who, " has handed in nothing for ", rule.stage), remarks);
  } else {
    stages.push_back(
        {.stage = *std::ranges::find(catalog.stages, rule.stage, &Stage::name), .possible = 100});
    return &stages.back();
  }
  return nullptr;
}

void OtherFilesCount(const Rule& rule, const Grade* counted, Grade* grade) {
  grade->findings.push_back(
      {Finding::Severity::kWarning,
       kOldDecision,
       absl::StrCat(rule.place, " was written for other files of ", rule.stage,
                    ". Remove the row, or write ", FilesWord(counted).substr(0, 12),
                    " into its column \"files\"."),
       {rule.stage}});
}

// Returns false if the row was made for other files than those that count. `counted` is null if
// nothing was handed in.
bool CheckDecision(const Rule& rule, const Grade* counted, Grade* grade, CountingNotes* notes) {
  if (!rule.is_decision()) return true;
  // Only "set" says something about a stage without files.
  if (counted == nullptr && (rule.kind != Kind::kSet || !rule.files.empty())) return true;
  if (rule.files.empty()) notes->decisions[rule.Key()].insert(FilesWord(counted));
  if (rule.files.empty() || rule.IsAbout(counted)) return true;
  OtherFilesCount(rule, counted, grade);
  return false;
}

void CheckWrittenTime(const Rule& rule, const Choice* choice, const LateTerms& terms, Grade* grade,
                      CountingNotes* notes) {
  if (choice == nullptr) {
    return NotUsed(rule, absl::StrCat(rule.who, " has no submission of ", rule.stage),
                   &notes->remarks);
  }
  if (choice->result.sheet.stages[0].possible == 0) return;
  if (!terms.deadlines.contains(rule.stage)) {
    notes->remarks.insert(
        absl::StrCat(rule.place, " costs nothing, because ", rule.stage, " has no deadline."));
  }
  const auto found = choice->written.find(&rule);
  if (found == choice->written.end()) {
    NotUsed(rule, "another row replaces it, or its files are not there", &notes->remarks);
  } else if (rule.files.empty()) {
    notes->decisions[rule.Key()].insert(found->second);
  }
  const bool has_own_time = std::ranges::any_of(
      choice->written, [&](const auto& it) { return it.second == FilesWord(&choice->result); });
  if (!has_own_time && !rule.files.empty()) OtherFilesCount(rule, &choice->result, grade);
}

// An "ok" or a "set" decides the doubts of its own time, and no later ones.
bool DecidesAllDoubts(const Rule& rule, const Grade& grade, CountingNotes* notes) {
  if (!rule.is_decision()) return true;
  std::set<std::string> doubts;
  for (const Finding& finding : grade.findings) {
    if (!AsksForALook(finding) || std::ranges::count(finding.stages, rule.stage) == 0) continue;
    doubts.insert(finding.text);
  }
  const Origin* origin = OriginOf(grade, rule.stage);
  if (origin == nullptr) return true;
  const std::string key = absl::StrCat(rule.Key(), " decides about ", origin->files);
  const auto known = notes->stored.find(key);
  if (known != notes->stored.end()) return std::ranges::includes(known->second, doubts);
  notes->decisions[key].merge(doubts);
  return true;
}

void AddUp(StageScore* score, Grade* grade) {
  for (const Change& change : score->changes) score->points += change.points;
  score->points = std::max(0.0, score->points);
  if (score->points <= kImplausiblePoints) return;
  grade->findings.push_back({Finding::Severity::kWarning,
                             kImplausible,
                             absl::StrCat(score->stage.name, " has ", Number(score->points),
                                          " of 100 points. In adjustments.csv, \"80\" adds points, "
                                          "and \"set 80\" replaces them."),
                             {score->stage.name}});
}

void Adjust(const Rule& rule, StageScore* score) {
  if (rule.kind == Kind::kAccept) return;
  double points = rule.number;
  if (rule.kind == Kind::kAddPercent) points *= score->points / 100;
  if (rule.kind == Kind::kSet) {
    for (const Change& change : score->changes) points -= change.points;
    points -= score->points;
  }
  score->changes.push_back({rule.comment, points});
}

// The reason why the points or the files differ from those before.
std::string Reason(const Past& before, const Past& now) {
  std::vector<std::string> reasons;
  if (before.files != now.files) {
    reasons.emplace_back("another submission counts");
  } else if (before.judge != now.judge) {
    reasons.emplace_back("the tests have changed");
  } else if (before.plan != now.plan && !before.plan.empty()) {
    reasons.emplace_back("the tests ran with other seeds or options");
  }
  if (before.changes != now.changes) {
    reasons.push_back(now.changes.empty() ? "no longer: " + before.changes : now.changes);
  }
  return reasons.empty() ? "the tests are worth other points" : absl::StrJoin(reasons, "; ");
}

}  // namespace

Grade CountStudent(const Catalog& catalog, const std::set<std::string>& graded,
                   std::vector<Grade> results, const std::vector<const Rule*>& rules,
                   CountingNotes* notes) {
  RemarkSet* remarks = &notes->remarks;
  const LateTerms terms = TermsOf(rules, remarks);
  for (Grade& result : results) CountTests(catalog, &result, remarks);
  std::map<std::string, Choice> choices;
  std::vector<Grade> chosen;
  for (const Choice& choice :
       ChooseSubmissions(ByDeadline(catalog.course, terms, std::move(results)), terms)) {
    choices[choice.result.origins[0].stage] = choice;
    notes->commits.insert(choice.commits.begin(), choice.commits.end());
    chosen.push_back(choice.result);
  }
  Grade grade = JoinStages(std::move(chosen));
  std::vector<const Rule*> verdicts;
  for (const Rule* rule : rules) {
    const Choice* choice = choices.contains(rule->stage) ? &choices.at(rule->stage) : nullptr;
    if (rule->kind == Kind::kHandedIn) CheckWrittenTime(*rule, choice, terms, &grade, notes);
    if (!rule->is_adjustment()) continue;
    StageScore* score = AdjustedStage(catalog, graded, *rule, &grade, remarks);
    if (score == nullptr) continue;
    Adjust(*rule, score);
    // A row that is older than the stage's first grading waits for the files.
    const bool holds =
        !graded.contains(rule->stage) ||
        CheckDecision(*rule, choice == nullptr ? nullptr : &choice->result, &grade, notes);
    if (holds && (rule->kind == Kind::kSet || rule->kind == Kind::kAccept))
      verdicts.push_back(rule);
  }
  for (StageScore& score : grade.sheet.stages) AddUp(&score, &grade);
  for (const Rule* rule : verdicts) {
    if (DecidesAllDoubts(*rule, grade, notes)) grade.settled.push_back(rule->stage);
  }
  SortStages(&grade.sheet);
  return grade;
}

std::vector<std::string> Remember(absl::Time now, Grade* grade) {
  std::vector<std::string> lines;
  for (const StageScore& score : grade->sheet.stages) {
    if (score.possible == 0) continue;
    Past past = {
        .time = absl::ToUnixSeconds(now), .stage = score.stage.name, .points = score.points};
    for (const Change& change : score.changes) {
      absl::StrAppend(&past.changes, past.changes.empty() ? "" : "; ", change.why, " (",
                      change.points < 0 ? "" : "+", Number(change.points), ")");
    }
    const auto origin = std::ranges::find(grade->origins, past.stage, &Origin::stage);
    past.why = origin == grade->origins.end() ? past.changes : "graded";
    if (origin != grade->origins.end()) {
      past.files = origin->files;
      past.judge = origin->judge;
      past.submission = origin->submission;
      past.plan = origin->plan;
    }
    const auto before =
        std::ranges::find(grade->history.rbegin(), grade->history.rend(), past.stage, &Past::stage);
    if (before != grade->history.rend()) {
      if (Number(before->points) == Number(past.points) && before->files == past.files) continue;
      past.why = Reason(*before, past);
      if (Number(before->points) != Number(past.points)) {
        lines.push_back(absl::StrCat(grade->submission, " ", past.stage, ": from ",
                                     Number(before->points), " to ", Number(past.points), " (",
                                     past.why, ")"));
      }
    }
    grade->history.push_back(std::move(past));
  }
  return lines;
}

}  // namespace grading
