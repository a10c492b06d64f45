// Part of Raftlab, under the MIT License (see LICENSE).
//
// Runs the worked examples of docs/deadlines.md, so the manual and the choice of a version agree.

#include <fstream>
#include <regex>

#include "absl/strings/str_split.h"
#include "grading/reports/review.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

struct Example {
  std::string rule, a, b, counts, grade;
};

// The rows of the table whose first column is "rule".
std::vector<Example> ReadExamples() {
  std::ifstream page(RAFTLAB_SOURCE_DIR "/docs/deadlines.md");
  std::string line;
  while (std::getline(page, line) && !line.starts_with("| rule | version A |")) {
  }
  std::getline(page, line);  // the line below the titles
  std::vector<Example> examples;
  while (std::getline(page, line) && line.starts_with("|")) {
    std::vector<std::string> cells = absl::StrSplit(line, '|');
    for (std::string& cell : cells) cell = Trimmed(cell);
    examples.push_back({cells.at(1), cells.at(2), cells.at(3), cells.at(4), cells.at(5)});
  }
  return examples;
}

class ExamplesTest : public SemesterFixture {
 protected:
  static UnixTime TimeOf(const std::string& day_and_hour) {
    return ParseTime("2026-" + day_and_hour).value().first_second;
  }

  // Stores a version such as "100 points, 10-02 12:00, draft". Its digest is its letter.
  void AddVersion(const std::string& letter, const std::string& cell) {
    const std::vector<std::string> words = absl::StrSplit(cell, ", ");
    StoredResult& result = HandIn("ada", "2A", std::stoi(words[0]));
    result.digest = letter;
    Receipt& receipt = result.receipts[0];
    for (size_t i = 1; i < words.size(); ++i) {
      const std::string& word = words[i];
      if (std::regex_match(word, std::regex(R"(\d\d-\d\d \d\d:\d\d)"))) {
        receipt.time = TimeOf(word);
      } else if (word == "draft") {
        receipt.draft = true;
      } else if (word == "with 2B") {
        GradeAlongWith2B(&receipt);
      } else if (word == "marked late") {
        receipt.late = true;
      } else if (word == "our code") {
        receipt.has_our_solution = true;
      } else if (word == "made active after B") {
        receipt.chosen = TimeOf("12-01 12:00");
      } else if (word == "commit") {
        receipt.commit = letter;
        receipt.ref = "HEAD";
        receipt.history = store_.results[0].receipts[0].history;
        receipt.history.push_back({.id = letter, .time = receipt.time.value()});
      } else if (word == "does not build") {
        result.build.ok = false;
      } else if (word == "older tests") {
        result.judge = "older";
      } else {
        EXPECT_EQ(word, "no time");
      }
    }
  }
};

TEST_F(ExamplesTest, EachExampleOfTheManualHolds) {
  Write("deadlines.csv",
        "what,submission,value\n2A,,2026-10-01 23:59\n2B,,2026-10-08 23:59\npercent a day,,10\n");
  for (const Example& example : ReadExamples()) {
    SCOPED_TRACE(absl::StrCat(example.rule, ": ", example.a, "; ", example.b));
    store_ = {};
    AddVersion("A", example.a);
    AddVersion("B", example.b);
    const Grade grade = GradeOf("ada");
    EXPECT_EQ(grade.origins.at(0).files, example.counts);
    EXPECT_EQ(
        Number(grade.sheet.stages.at(0).points) + (NeedsReview(grade) ? ", needs review" : ""),
        example.grade);
  }
}

TEST_F(ExamplesTest, TheManualHasTheRulesInTheirOrder) {
  std::vector<std::string> rules;
  for (const Example& example : ReadExamples()) {
    if (rules.empty() || rules.back() != example.rule) rules.push_back(example.rule);
  }
  EXPECT_EQ(rules, NamesOfChoiceRules());
}

}  // namespace
}  // namespace grading
