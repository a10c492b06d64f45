// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/mutant.h"

#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "selftest/damage.h"

namespace grading {
namespace {

using ::testing::HasSubstr;

constexpr char kBug[] = R"(Number: E2
Title: a vote is granted: without a look at votedFor
Rule: Figure 2
Class: safety
Hard: 1
Stage: 2A
Killed by: elections
Message: voted twice

In: Raft::RequestVote
- a
+ b
)";

Lab SomeLab() {
  LabManifest manifest;
  manifest.stages = {{.name = "2A", .edited = {"raft.cc", "messages.h"}}, {.name = "2B"}};
  return {.folder = "raft", .manifest = manifest};
}

// Parses kBug with `from` replaced by `to`.
Mutant Parse(const std::string& from = "", const std::string& to = "") {
  const std::string text = from.empty() ? kBug : absl::StrReplaceAll(kBug, {{from, to}});
  return ParseMutant("E2_vote", text, SomeLab());
}

TEST(MutantTest, AHeaderAndAnEdit) {
  const Mutant mutant = Parse();
  EXPECT_EQ(mutant.wrong, "");
  EXPECT_EQ(mutant.number, "E2");
  EXPECT_EQ(mutant.title, "a vote is granted: without a look at votedFor");
  EXPECT_EQ(mutant.kind, "safety");
  EXPECT_EQ(mutant.hard, 1);
  EXPECT_EQ(mutant.killed_by, "elections");
  EXPECT_EQ(mutant.id(), "E2_vote");
}

TEST(MutantTest, AWitnessIsOptionalAndCanBeReplaced) {
  EXPECT_EQ(Parse().witness, Witness{});
  const std::string first = WithWitness(kBug, {"Raft2A.A", 3});
  EXPECT_EQ(ParseMutant("E2_vote", first, SomeLab()).witness, (Witness{"Raft2A.A", 3}));
  EXPECT_EQ(WithWitness(first, {"Raft2A.B", 17}),
            absl::StrReplaceAll(kBug, {{"twice\n", "twice\nWitness: Raft2A.B 17\n"}}));
  for (const std::string wrong : {"Raft2A.A", "Raft2A.A 0", "Raft2A.A -1", "Raft2A.A 1 2"}) {
    EXPECT_THAT(Parse("Hard:", "Witness: " + wrong + "\nHard:").wrong,
                HasSubstr("Witness must be a test and a seed"));
  }
}

TEST(MutantTest, TheWitnessStandsForAMissingNoteOnTheTest) {
  EXPECT_EQ(Parse("Killed by: elections", "Witness: Raft2A.A 3").killed_by, "Raft2A.A");
}

TEST(MutantTest, NamesOfEarlierReleasesStillWork) {
  const std::vector<Mutant> zoo = {Parse(),
                                   {.name = "pipelined", .control = true, .is_retired = true}};
  EXPECT_THAT(*SelectMutants(zoo, {}, ""), testing::ElementsAre(zoo[0]));
  EXPECT_THAT(*SelectMutants(zoo, {"*"}, ""), testing::ElementsAre(zoo[0]));
  EXPECT_THAT(*SelectMutants(zoo, {"V7_vote"}, ""), testing::ElementsAre(zoo[0]));
  EXPECT_THAT(*SelectMutants(zoo, {"variant-pipelined"}, ""), testing::ElementsAre(zoo[1]));
  EXPECT_FALSE(SelectMutants(zoo, {"V7"}, "").ok());
}

TEST(MutantTest, ASourceAndAVariantAreOptional) {
  const Mutant mutant = Parse("Hard:", "Source: Figure 8\nBuilds on: pipelined\nHard:");
  EXPECT_EQ(mutant.wrong, "");
  EXPECT_EQ(mutant.source, "Figure 8");
  EXPECT_EQ(mutant.builds_on, "pipelined");
}

TEST(MutantTest, TheIdsOfRulesAreOptional) {
  EXPECT_THAT(Parse().reported_as, testing::IsEmpty());
  const Mutant mutant =
      Parse("Message: voted twice", "Reported as: raft.one-vote, raft.one-leader");
  EXPECT_EQ(mutant.wrong, "");
  EXPECT_THAT(mutant.reported_as, testing::ElementsAre("raft.one-vote", "raft.one-leader"));
}

TEST(MutantTest, AHeaderMayBeSavedInOtherWays) {
  EXPECT_EQ(Parse("\n", "\r\n"), Parse());
  EXPECT_EQ(Parse("Number", "\xEF\xBB\xBFNumber"), Parse());
  EXPECT_EQ(Parse("\n\n", "\n"), Parse());
  EXPECT_EQ(Parse("Hard:", "# A remark.\nHard:"), Parse());
}

TEST(MutantTest, WhatIsWrongIsSaid) {
  EXPECT_THAT(Parse("Title: ", "Titel: ").wrong,
              HasSubstr("not a known `Key: value` field: Titel: a"));
  EXPECT_THAT(Parse("Rule: Figure 2\n", "").wrong, HasSubstr("has no Rule"));
  EXPECT_THAT(Parse("Hard: 1", "Hard: 4").wrong, HasSubstr("Hard must be 1, 2 or 3, not 4."));
  EXPECT_THAT(Parse("Class: safety", "Class: S").wrong, HasSubstr("Class must be one of safety,"));
  EXPECT_THAT(Parse("Stage: 2A", "Stage: 2E").wrong,
              HasSubstr("Stage must be one of 2A, 2B, not 2E."));
}

TEST(MutantTest, NamesNumbersPatternsAndStagesSelect) {
  Mutant vote = Parse();
  Mutant log = Parse("Stage: 2A", "Stage: 2B");
  log.name = "R1_log";
  log.number = "R1";
  const std::vector<Mutant> zoo = {vote, log, {.name = "odd", .control = true}};
  const auto names = [&](const std::vector<std::string>& words, const std::string& stage) {
    const auto selected = SelectMutants(zoo, words, stage);
    std::string text = selected.ok() ? "" : std::string(selected.status().message());
    if (selected.ok()) {
      for (const Mutant& mutant : *selected) absl::StrAppend(&text, mutant.name, " ");
    }
    return text;
  };
  EXPECT_EQ(names({}, ""), "E2_vote R1_log odd ");
  EXPECT_EQ(names({"R1"}, ""), "R1_log ");
  EXPECT_EQ(names({"odd", "E*"}, ""), "E2_vote odd ");
  EXPECT_EQ(names({"E*", "E2"}, ""), "E2_vote ");
  EXPECT_EQ(names({"control-*"}, ""), "odd ");
  EXPECT_EQ(names({"variant-*"}, ""), "odd ");
  EXPECT_EQ(names({}, "2B"), "R1_log ");
  EXPECT_THAT(names({"E2_vot"}, ""),
              HasSubstr("no known bug or variant is called E2_vot; the nearest is E2_vote"));
  EXPECT_THAT(names({}, "2C"), HasSubstr("no known bug for stage 2C."));
}

TEST(MutantTest, ASampleIsDrawnByAWord) {
  std::vector<Mutant> zoo = {{.name = "odd", .control = true}, {.name = "easy", .hard = 1}};
  for (int i = 0; i < 50; ++i) zoo.push_back({.name = absl::StrCat("hard", i), .hard = 2 + i % 2});
  const std::vector<Mutant> sample = SampleOf(zoo, "monday");
  EXPECT_EQ(sample.size(), 12u);
  EXPECT_EQ(sample[0].name, "odd");
  EXPECT_EQ(sample[1].name, "easy");
  EXPECT_EQ(sample, SampleOf(zoo, "monday"));
  EXPECT_NE(sample, SampleOf(zoo, "tuesday"));
  // Over time, every mutant is in a sample.
  std::set<std::string> drawn;
  for (int day = 0; day < 100; ++day) {
    for (const Mutant& mutant : SampleOf(zoo, absl::StrCat(day))) drawn.insert(mutant.name);
  }
  EXPECT_EQ(drawn.size(), zoo.size());
}

TEST(MutantTest, ADamagedHeaderIsCompleteOrSaysWhatIsWrong) {
  const std::string full = "Witness: Raft2A.Votes 17\nReported as: a.b, c\n" + std::string(kBug);
  selftest::CheckDamaged({kBug, full}, 3000, [](const std::string& text) {
    Mutant mutant = ParseMutant("E2_vote", text, SomeLab());
    if (!mutant.wrong.empty()) {
      EXPECT_THAT(mutant.wrong,
                  testing::AnyOf(testing::StartsWith("its header has "), HasSubstr(" must be ")));
      EXPECT_EQ(selftest::LinesIn(mutant.wrong), 1);
      return false;
    }
    EXPECT_FALSE(mutant.number.empty() || mutant.title.empty() || mutant.rule.empty());
    EXPECT_THAT(mutant.hard, testing::AnyOf(1, 2, 3));
    EXPECT_THAT(mutant.stage, testing::AnyOf("2A", "2B"));
    // A new witness changes no other field, except the test that it may stand for.
    mutant.witness = {.test = "Raft2A.Other", .seed = 3};
    const Mutant again = ParseMutant("E2_vote", WithWitness(text, mutant.witness), SomeLab());
    mutant.killed_by = again.killed_by;
    EXPECT_TRUE(again == mutant) << again.wrong;
    return true;
  });
}

}  // namespace
}  // namespace grading
