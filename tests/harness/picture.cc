// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/harness/picture.h"

#include <algorithm>
#include <fstream>
#include <iostream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "report/own_code.h"
#include "report/report.h"
#include "report/viewer/page.h"
#include "tests/harness/runner.h"

namespace tests {
namespace {

void OpenAtEvidence(const sim::VariableEvidence& evidence, viewer::About* about) {
  if (evidence.node < 0) return;
  about->evidence_node = evidence.node;
  about->evidence_at_ns = evidence.at_ns;
  for (const sim::ReportSection& section : evidence.sections) {
    if (section.kind == sim::ReportSection::Kind::kHint)
      about->step = absl::StrJoin(section.lines, " ");
    if (section.kind != sim::ReportSection::Kind::kStory) continue;
    about->evidence.insert(about->evidence.end(), section.lines.begin(), section.lines.end());
  }
}

// The lines that the terminal's story names, in the form of a backtrace. Those that it quotes come first.
std::vector<std::string> PlacesOfStory(const sim::VariableEvidence& evidence) {
  std::vector<std::string> places;
  for (const bool is_quoted : {true, false}) {
    for (const sim::StoryEvent& event : evidence.events) {
      for (const sim::StoryRow& row : event.rows) {
        const sim::StoryCode& code = row.code;
        if (code.place.empty() || row.is_quoted != is_quoted) continue;
        const std::string place =
            code.function.empty() ? code.place : code.place + " " + code.function + "()";
        if (std::ranges::count(places, place) == 0) places.push_back(place);
      }
    }
  }
  return places;
}

}  // namespace

viewer::Headline HeadlineOf(const sim::RunResult& result) {
  const sim::Explanation& more = result.explanation;
  return {.event = sim::Explanation{.listing = more.listing}.After(
              result.message.substr(result.context.size())),
          .rule_id = result.rule.id,
          .rule = result.rule.sentence,
          .source = result.rule.source,
          .more = absl::StrCat(more.advice, more.advice.empty() ? "" : " ", more.citation)};
}

const char* EndingOf(sim::Verdict verdict) {
  switch (verdict) {
    case sim::Verdict::kLinearizability:
      return viewer::kNoOrder;
    case sim::Verdict::kLiveness:
      return "the test gives up";
    case sim::Verdict::kDeadlock:
      return "nothing can run";
    case sim::Verdict::kCrash:
      return "the server crashes";
    case sim::Verdict::kHang:
      return "the server hangs";
    default:
      return "a rule is violated";
  }
}

void WriteFile(const char* what, const std::string& path, const std::string& text) {
  std::ofstream file(path);
  file << text;
  if (!file.flush()) std::cerr << what << " could not be written to " << path << "\n";
}

void WritePicture(const std::string& path, const LabTest& test, const sim::RunOptions& options,
                  const sim::RunResult& result, const Likelihood& likelihood) {
  viewer::About about = {.test = test.about.name,
                         .seed = options.seed,
                         .verdict = std::string(sim::VerdictName(result.verdict)),
                         .headline = HeadlineOf(result),
                         .ending = EndingOf(result.verdict),
                         .seen = result.diagnosis.seen,
                         .step = result.diagnosis.step,
                         .index = result.index,
                         .details = result.detail,
                         .places = result.backtrace,
                         .replay = ReplayCommand(test, options),
                         .likely = likelihood.line};
  if (about.places.empty()) about.places = PlacesOfStory(result.evidence);
  if (!result.misuse.empty()) about.details.push_back(sim::DescribeMisuse(result.misuse));
  for (const sim::Race& race : result.races) about.details.push_back(sim::DescribeRace(race));
  for (const auto& [at, part] : likelihood.points) about.curve.push_back({at, part});
  OpenAtEvidence(result.evidence, &about);
  WriteFile("the picture", path, viewer::MakePage(about, result.recording));
  std::cout << "the picture of this run: " << path << "\n";
}

}  // namespace tests
