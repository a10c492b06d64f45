// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/explain/explain.h"

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <set>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "report/recorded_variables.h"
#include "report/report.h"
#include "report/text/layout.h"
#include "report/text/wrap.h"
#include "tests/explain/curve.h"
#include "tests/explain/laboratory.h"
#include "tests/harness/picture.h"
#include "tests/harness/replay.h"
#include "tests/harness/runner.h"
#include "tests/harness/start_over.h"

namespace tests {
namespace {

constexpr double kBudget = 14;  // seconds of processor time
// The parts of the budget after which each search ends.
constexpr double kSeedsEnd = 0.3;
constexpr double kFaultsEnd = 0.5;
constexpr uint64_t kFewestSeeds = 300;
constexpr sim::Nanos kSoon = 5'000'000'000;
constexpr size_t kBatch = 8;  // runs between two looks at the results

// With enough time, each search ends by itself. Then a story does not depend on the machine's speed.
double Budget() {
  const char* wish = std::getenv("RAFTLAB_EXPLAIN_SECONDS");
  double seconds = 0;
  return wish != nullptr && absl::SimpleAtod(wish, &seconds) && seconds > 0 ? seconds : kBudget;
}

class Explainer {
 public:
  Explainer(const LabTest& test, sim::RunOptions options)
      : test_(test),
        laboratory_(test, Budget()),
        best_(std::move(options)),
        first_seed_(best_.seed) {}

  int Explain(const std::string& page) {
    failed_ = laboratory_.Run(best_);
    const std::string name = absl::StrCat(test_.about.name, ", seed ", best_.seed);
    if (failed_.verdict == sim::Verdict::kSkip) {
      std::cout << name << " is skipped, so it has neither passed nor failed:\n  "
                << failed_.message << "\n";
      return 1;
    }
    if (failed_.verdict == sim::Verdict::kPass) {
      std::cout << name << " passes: there is nothing to explain\n"
                << "If it has failed before, it depends on more than its seed: see\n  "
                << ReplayCommand(test_, best_) << " --check-determinism\n";
      return 0;
    }
    first_failed_ = failed_;
    Shrink();
    FindSymptom();
    FindLikelyEvent();
    Tell(name, page);
    return 1;
  }

 private:
  static void Progress(const std::string& text) {
    if (isatty(STDERR_FILENO)) std::cerr << "\r\033[K" << text << std::flush;
  }

  sim::RunResult RunWithLog(sim::RunOptions run) {
    run.verbose = true;
    return laboratory_.Run(run);
  }

  sim::variables::Inspection Inspect(const sim::RunOptions& run,
                                     const sim::RunResult& result) const {
    if (!sim::variables::CanBeInspected(result)) return {};
    return sim::variables::InspectRepeat(run, BodyOf(test_), result.hash);
  }

  // Unfinished code has several bugs, which may violate the same rule.
  bool FailsAlike(const sim::RunOptions& run, const sim::RunResult& result) {
    if (SignatureOf(result) != SignatureOf(first_failed_)) return false;
    return code_.empty() || CodeOfViolation(RunWithLog(run)) == code_;
  }

  // Reading the variables is slow, so only the result of the search must have the same wrong write.
  void Shrink() {
    const sim::RunOptions first = best_;
    code_ = CodeOfViolation(RunWithLog(first));
    FindShorterSeed();
    LeaveOutFaults();
    inspection_ = Inspect(best_, failed_);
    if (!IsShrunk()) return;
    sim::variables::Inspection of_first = Inspect(first, first_failed_);
    // A long run may be too slow to inspect, and then gives no reason to return to it.
    const bool knows_first = !of_first.culprit.empty();
    if (!knows_first || of_first.culprit == inspection_.culprit) return;
    best_ = first;
    failed_ = first_failed_;
    inspection_ = std::move(of_first);
  }

  // The variables of a service show where it went wrong, which says more than the story.
  bool HasFocus() const { return inspection_.evidence.node >= 0; }

  bool IsShrunk() const { return best_.seed != first_seed_ || !best_.variation.left_out.empty(); }

  // Stops when as many seeds again have brought nothing better.
  void FindShorterSeed() {
    uint64_t last_found = 0;
    uint64_t seed = 1;
    while (seed <= std::max(kFewestSeeds, 2 * last_found) && !laboratory_.IsOver(kSeedsEnd)) {
      Progress(absl::StrFormat("looking for a shorter run: seed %d, %d events so far", seed,
                               failed_.events));
      std::vector<sim::RunOptions> runs(kBatch, best_);
      for (sim::RunOptions& run : runs) {
        run.seed = seed++;
        run.variation.most_events = failed_.events;
      }
      const std::vector<sim::RunResult> results = laboratory_.Run(runs);
      for (size_t i = 0; i < results.size(); ++i) {
        if (results[i].events >= failed_.events || !FailsAlike(runs[i], results[i])) continue;
        best_.seed = runs[i].seed;
        last_found = best_.seed;
        failed_ = results[i];
      }
    }
  }

  // Leaves out faults, at first many at once, as long as the same rule breaks. This must be a rule
  // that holds whatever the test does. A test may rely on its faults, as in "n1 is cut off, so it
  // commits nothing".
  void LeaveOutFaults() {
    if (!failed_.is_contradiction) return;
    const auto faults = static_cast<int>(failed_.stats["faults"]);
    for (int size = faults; size > 0; size /= 2) {
      for (int first = 0; first < faults && !laboratory_.IsOver(kFaultsEnd); first += size) {
        Progress(absl::StrFormat("leaving out faults: %d of %d", best_.variation.left_out.size(),
                                 faults));
        sim::RunOptions run = best_;
        for (int fault = first; fault < std::min(first + size, faults); ++fault) {
          run.variation.left_out.insert(fault);
        }
        if (run.variation.left_out == best_.variation.left_out) continue;
        run.variation.most_events =
            std::min(failed_.events + failed_.events / 4, first_failed_.events);
        const sim::RunResult result = laboratory_.Run(run);
        if (!result.is_contradiction || !FailsAlike(run, result)) continue;
        best_.variation.left_out = run.variation.left_out;
        failed_ = result;
      }
    }
  }

  // Goes on after the broken rule, until the servers or clients suffer from it.
  void FindSymptom() {
    if (laboratory_.IsOver()) return;
    sim::RunOptions run = best_;
    run.variation.only_symptoms = true;
    sim::RunResult result = laboratory_.Run(run);
    if (result.verdict == sim::Verdict::kPass || result.verdict == sim::Verdict::kSkip) return;
    if (!best_.variation.left_out.empty() && !result.is_contradiction) return;
    symptom_ = std::move(result);
  }

  void FindLikelyEvent() {
    if (!symptom_.has_value()) return;
    Progress("asking when the failure became likely");
    sim::RunOptions run = best_;
    run.variation.only_symptoms = true;
    Curve curve(laboratory_, run, *symptom_, failed_.virtual_time);
    const std::optional<Step> step = curve.FindStep();
    points_ = curve.points();
    if (!step.has_value()) return;
    // The same run once more, for the events of this moment.
    run.verbose = run.record_run = true;
    run.look_from = step->from;
    run.look_until = step->until;
    const sim::RunResult result = laboratory_.Run(run);
    // A new part of the test has a failure rate of its own, but its beginning causes nothing.
    const auto starts_over = [](const viewer::ToldLine& it) {
      return it.sentence.ends_with(kStartOverLine);
    };
    if (result.seen.empty() || std::ranges::any_of(result.seen, starts_over)) return;
    // Timeouts and delays are drawn all the time. An event counts only if the run needs it to fail.
    run = best_;
    run.variation.only_symptoms = true;
    run.variation.quiet_from = step->from;
    run.variation.quiet_until = step->until;
    const sim::RunResult without = laboratory_.Run(run);
    if (SignatureOf(without) == SignatureOf(*symptom_) && without.index == symptom_->index) return;
    step_ = step;
    likely_ = result.seen.front();
  }

  // The run that the story is about, with its recording. It goes on until the broken rule shows.
  sim::RunResult Record() {
    sim::RunOptions run = best_;
    run.verbose = run.record_run = true;
    run.story = {.events = inspection_.chosen, .also = likely_.has_value() ? likely_->line : -1};
    sim::RunResult result = sim::RunInChild(run, BodyOf(test_));
    told_ = result;
    if (!inspection_.evidence.sections.empty()) told_.evidence = inspection_.evidence;
    for (const viewer::ToldLine& told : result.story) {
      if (told.is_mark) broken_.insert(told.line);
    }
    // A symptom that comes much later has a story of its own.
    if (!symptom_.has_value() || symptom_->virtual_time > failed_.virtual_time + kSoon) {
      return result;
    }
    shows_ = symptom_->message != failed_.message;
    run.story.events.insert(run.story.events.end(), result.chosen.begin(), result.chosen.end());
    run.story.marks.assign(broken_.begin(), broken_.end());
    run.variation.only_symptoms = true;
    return sim::RunInChild(run, BodyOf(test_));
  }

  void Tell(const std::string& name, const std::string& page) {
    sim::RunResult result = Record();
    Progress("");
    std::cout << sim::Fitted(name + ": " + first_failed_.message) << "\n";
    if (IsShrunk()) TellWhatIsLeft();
    std::cout << "\n";
    if (HasFocus()) std::cout << sim::WholeReportText(SectionsWithEvidence()) << "\n";
    std::string marks;
    for (const viewer::ToldLine& told : result.story) {
      const char mark = likely_.has_value() && told.line == likely_->line ? '>'
                        : !told.is_mark                                   ? ' '
                        : broken_.contains(told.line)                     ? '!'
                                                                          : 'x';
      marks += mark;
      TellEvent(mark, told.at_ns, told.sentence);
    }
    // Some failures have no event of their own, such as too long a silence.
    const char last = shows_ ? 'x' : '!';
    const sim::RunResult& end = shows_ ? *symptom_ : failed_;
    if (!absl::StrContains(marks, last)) TellEvent(last, end.virtual_time, EndingOf(end.verdict));
    std::cout << sim::Fitted(Comments());
    if (page.empty()) {
      std::cout << sim::FittedCommand("\na picture of this run: " + ReplayCommand(test_, best_) +
                                      " --html run.html\n");
      return;
    }
    result.verdict = failed_.verdict;
    result.message = failed_.message;
    result.explanation = failed_.explanation;
    result.rule = failed_.rule;
    result.diagnosis = told_.diagnosis;
    if (sim::variables::HasQuery()) result.evidence = inspection_.evidence;
    result.context = failed_.context;
    WritePicture(page, test_, best_, result,
                 {.points = points_, .line = likely_.has_value() ? likely_->line : -1});
  }

  // The meaning of the marks in the story.
  std::string Comments() const {
    std::string comments;
    if (likely_.has_value()) {
      absl::StrAppendFormat(
          &comments,
          " > made the failure likely: before it %.0f%% of runs go wrong in this "
          "way, after it %.0f%%. Without this event, this run does not fail in this way.\n",
          100 * step_->before, 100 * step_->after);
    }
    const viewer::Headline headline = HeadlineOf(failed_);
    if (!headline.rule.empty()) {
      absl::StrAppend(&comments, " ! violates the rule: ", headline.rule, " (", headline.rule_id,
                      "; ", headline.source, ")\n");
    }
    if (!headline.more.empty()) absl::StrAppend(&comments, "   ", headline.more, "\n");
    if (!HasFocus()) comments += sim::WholeReportText(SectionsWithEvidence());
    if (shows_) {
      absl::StrAppendFormat(&comments, " x is the likely consequence, at %.3f s: %s\n",
                            static_cast<double>(symptom_->virtual_time) / 1e9, symptom_->message);
    }
    return comments.empty() ? "" : "\n" + comments;
  }

  // The story replaces the other sections of the report.
  std::vector<sim::ReportSection> SectionsWithEvidence() const {
    using enum sim::ReportSection::Kind;
    const std::set kept = {kFacts, kBacktrace, kStory, kHint, kSeparateMistake, kVariablesCommand};
    std::vector<sim::ReportSection> report =
        sim::BuildReport(told_, test_.about.name, best_, ReplayCommand(test_, best_));
    std::erase_if(report, [&kept](const auto& section) { return !kept.contains(section.kind); });
    return report;
  }

  static void TellEvent(char mark, sim::Nanos at, const std::string& sentence) {
    std::cout << sim::Fitted(
        absl::StrFormat(" %c %8.3f  %s\n", mark, static_cast<double>(at) / 1e9, sentence));
  }

  void TellWhatIsLeft() const {
    std::string text = absl::StrFormat(
        "The same rule is violated in a shorter run: seed %d, %d events instead of %d", best_.seed,
        failed_.events, first_failed_.events);
    const size_t left_out = best_.variation.left_out.size();
    if (left_out > 0)
      absl::StrAppend(&text, ", without ", left_out, left_out == 1 ? " fault" : " faults",
                      " of the test");
    text += ".\n";
    const std::string sentence = failed_.message;
    if (sentence != first_failed_.message) absl::StrAppend(&text, "There, ", sentence, "\n");
    std::cout << sim::Fitted(text);
  }

  const LabTest& test_;
  Laboratory laboratory_;
  sim::RunOptions best_;
  const uint64_t first_seed_;
  sim::RunResult first_failed_;
  sim::RunResult failed_;                  // of the best run
  sim::RunResult told_;                    // the same with a log, which has more facts
  std::vector<uint64_t> code_;             // of the first violation
  sim::variables::Inspection inspection_;  // of the best run
  std::set<int64_t> broken_;               // the lines that contradict each other
  std::optional<sim::RunResult> symptom_;
  bool shows_ = false;  // the story ends with the symptom
  std::map<sim::Nanos, double> points_;
  std::optional<Step> step_;
  std::optional<viewer::ToldLine> likely_;
};

}  // namespace

// The test programs find this folder's work here, if it is there (tests/harness/replay.h).
extern "C" const bool raftlab_has_explain = (SetExplain(&Explain), true);

int Explain(const LabTest& test, const sim::RunOptions& options, const std::string& page) {
  return Explainer(test, options).Explain(page);
}

}  // namespace tests
