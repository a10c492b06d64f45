// Part of Raftlab, under the MIT License (see LICENSE).
//
// An unknown that decides points is never guessed: the grade needs review, or the table is refused.

#include "grading/gradebook/policy/time_zone.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class UnknownsTest : public SemesterFixture {
 protected:
  static constexpr char kDue[] = "2A,,2026-10-01 23:59\n";

  void Dates(const std::string& rows = "") {
    Write("deadlines.csv", absl::StrCat(kDue, "percent a day,,10\n", rows));
  }
  // Ada is on time, and Bob is two days late.
  void HandInBoth() {
    HandIn("ada", "2A", 100, "2026-10-01 12:00");
    HandIn("bob", "2A", 100, "2026-10-03 12:00");
  }
  StoredResult& HandInUndated(const std::string& name, int points, const std::string& graded) {
    StoredResult& result = HandIn(name, "2A", points);
    result.arrived = result.graded = ParseTime(graded)->first_second;
    return result;
  }
  std::string ZoneOn(const char* machine) {
    setenv("TZ", machine, 1);
    const absl::Status status = UseTimeZone(catalog_.course, store_, folder_).status();
    const std::string zone = status.ok() ? ZoneText() : std::string(status.message());
    if (status.ok()) RememberTimeZone(folder_).IgnoreError();
    setenv("TZ", "UTC", 1);
    return zone;
  }
};

TEST_F(UnknownsTest, LateWorkNeedsAPolicy) {
  HandInBoth();
  Write("deadlines.csv", kDue);
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100 look"));
  EXPECT_THAT(ReviewText(GradeOf("bob")), HasSubstr("\"percent a day,,10\""));
  for (const char* row : {"percent a day,,0", "free days,,2"}) {
    Write("deadlines.csv", absl::StrCat(kDue, row));
    EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100")) << row;
  }
  Write("deadlines.csv", absl::StrCat(kDue, "last day 2A,,2026-10-02"));
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=0"));
}

TEST_F(UnknownsTest, WorkThatAPlatformCallsLateNeedsADeadline) {
  HandIn("ada", "2A", 100).receipts[0].late = true;
  Write("deadlines.csv", "handed in 2A,ada,2026-10-02 12:00\n");
  EXPECT_THAT(ReviewText(GradeOf("ada")), HasSubstr("\"2A,,YYYY-MM-DD HH:MM\""));
  Dates("handed in 2A,ada,2026-10-02 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=90"));
}

TEST_F(UnknownsTest, ADoubtfulDateOrPolicyQuestionsOnlyLateWork) {
  HandInBoth();
  for (const char* rows :
       {"2A,,2026-10-02 00:00\npercent a day,,10", "2A,,2026-10-01\npercent a day,,0.1",
        "2A,,2026-10-05\n2A,bob,2026-10-01\npercent a day,,10"}) {
    Write("deadlines.csv", rows);
    EXPECT_FALSE(NeedsReview(GradeOf("ada"))) << rows;
    EXPECT_TRUE(NeedsReview(GradeOf("bob"))) << rows;
  }
  Write("deadlines.csv", "2A,,2026-10-01\npercent a day,,0.5%");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=99"));
}

TEST_F(UnknownsTest, AnUndatedVersionAfterTheDeadlineMayBeLate) {
  Dates();
  HandInUndated("ada", 60, "2026-10-02 09:00");
  HandInUndated("bob", 60, "2026-09-29 09:00");
  HandInUndated("bob", 100, "2026-09-30 09:00");
  HandInUndated("cy", 60, "2026-10-02 09:00");  // so most of the class was collected with Ada
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=60", "bob 2A=100", "cy 2A=60"));
  HandInUndated("ada", 100, "2026-10-20 09:00");
  EXPECT_THAT(ReviewText(GradeOf("ada")), HasSubstr("\"handed in 2A,ada,"));
  Dates("handed in 2A,ada,2026-10-02 12:00\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=90", "bob 2A=100", "cy 2A=60"));
}

TEST_F(UnknownsTest, AFolderThatComesAfterTheClassMayBeLate) {
  Dates();
  HandInUndated("ada", 100, "2026-10-02 08:00").source = "class/ada";  // as a trial
  HandInUndated("bob", 100, "2026-10-02 09:00").source = "class/bob";
  HandInUndated("cy", 100, "2026-10-09 09:00").source = "class/cy";
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100", "cy 2A=100 look"));
  for (StoredResult& it : store_.results) it.graded = ParseTime("2026-10-20 09:00")->first_second;
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=100", "cy 2A=100 look")) << "a regrade";
}

TEST_F(UnknownsTest, AnUploadToMoodleNeedsItsTime) {
  HandInUndated("Ada_501", 100, "2026-10-02 09:00").owners = {"name Ada", "participant 501"};
  EXPECT_FALSE(NeedsReview(GradeOf("Ada_501")));
  Dates();
  EXPECT_TRUE(NeedsReview(GradeOf("Ada_501")));
}

TEST_F(UnknownsTest, ARowForNobodyQuestionsThoseThatItMayMean) {
  HandInBoth();
  Dates("2A,bbo,2026-10-08\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80 look"));
  Dates("2A,christopher,2026-10-08\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80")) << "his work may still come";
  Write("roster.csv", "login\nada\nbob\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80 look"));
  Dates("2A,section C,2026-10-08\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80 look"));
  Dates();
  Write("adjustments.csv", "adda,2A,-10\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 look", "bob 2A=80"));
  Write("adjustments.csv", "christopher,2A,-10\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100 look", "bob 2A=80 look"));
  Write("adjustments.csv", "christopher,2A,ok\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80"));
}

TEST_F(UnknownsTest, AMisspeltExtensionQuestionsALateVersionThatDoesNotCount) {
  HandIn("bob", "2A", 60, "2026-10-01 12:00");
  HandIn("bob", "2A", 100, "2026-10-08 12:00");
  Dates("2A,bbo,2026-10-08\n");
  EXPECT_THAT(Rows(), ElementsAre("bob 2A=60 look"));
}

TEST_F(UnknownsTest, TheRowOfAStudentWhoHasLeftQuestionsNobody) {
  HandInBoth();
  Write("roster.csv", "login\nada\nbob\nrob\n");
  Dates("2A,rob,2026-10-08\n");
  Count();
  Write("roster.csv", "login\nada\nbob\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "bob 2A=80"));
}

TEST_F(UnknownsTest, ATimeInTwoCellsIsRefused) {
  for (const char* table :
       {"2A,,1 October 2026, 9:00 AM", "2A,,2026-10-01 9:00,PM", "2A,,2026-10-01,noon",
        "2A,,2026-10-01 23:59,AoE", "what,who,date,hour\n2A,,2026-10-01,17.00",
        "what,submission,value,comment\n2A,ada,2026-10-01,\"9:00, as agreed\""}) {
    Write("deadlines.csv", table);
    EXPECT_THAT(WhyNot(), HasSubstr("its time is in two cells")) << table;
  }
  for (const char* comment : {"CT scan", "2 days", "12.09.2026 by mail", "UTC"}) {
    Write("deadlines.csv", absl::StrCat("2A,ada,2026-10-01,", comment));
    EXPECT_EQ(WhyNot(), "") << comment;
  }
}

TEST_F(UnknownsTest, ARowAboveTheHeaderIsRefused) {
  Write("deadlines.csv", "2A,ada,2026-10-08\nwhat,submission,value\n");
  EXPECT_THAT(WhyNot(), HasSubstr("above the header"));
  Write("deadlines.csv", "Systems,Autumn,2026\nwhat,submission,value\n");
  EXPECT_EQ(WhyNot(), "");
  Write("adjustments.csv", "ada,2A,-5\nsubmission,stage,points\n");
  EXPECT_THAT(WhyNot(), HasSubstr("above the header"));
}

TEST_F(UnknownsTest, ATableWithoutAHeaderTakesAnySeparator) {
  HandIn("ada", "2A", 100);
  for (const char* row : {"ada;2A;-2,5;slow, and late", "ada\t2A\t-2.5", "ada|2A|-2.5|a, b, c",
                          "ada,2A,-2.5,a; b; c"}) {
    Write("adjustments.csv", row);
    EXPECT_THAT(PointsOf("ada"), ElementsAre(97.5)) << row;
  }
}

TEST_F(UnknownsTest, ARowMayEndWithItsDigest) {
  HandIn("ada", "2A", 60).digest = "aaaaaaaaaaaa0";
  HandIn("ada", "2A", 100).digest = "bbbbbbbbbbbb0";
  for (const char* end : {",aaaaaaaaaaaa", ",by mail,aaaaaaaaaaaa", ",bbbbbbbbbbbb,aaaaaaaaaaaa"}) {
    Dates(absl::StrCat("handed in 2A,ada,2026-10-02 12:00", end));
    const auto tables = ReadTables(catalog_, folder_, "");
    ASSERT_TRUE(tables.ok()) << tables.status();
    EXPECT_THAT(tables->rules.back().files, ElementsAre("aaaaaaaaaaaa")) << end;
  }
}

TEST_F(UnknownsTest, ASumOrARowOfUnitsIsNoStudent) {
  HandIn("ada", "2A", 100);
  Write("roster.csv",
        "login,student,id,Lab 2A\n(text),(text),number,points\nada,Ada,4001,7\nsum,Kim Sum,4002,8\n"
        "Total,,2,15\nAverage:,,,7.5\n");
  EXPECT_THAT(Rows(), ElementsAre("ada 2A=100", "sum"));
}

TEST_F(UnknownsTest, AFolderKeepsItsZoneUntilARowOrTheCourseNamesAnother) {
  Dates();
  EXPECT_EQ(ZoneOn("Europe/Berlin"), "+01:00/+02:00");
  EXPECT_EQ(ZoneOn("Asia/Tokyo"), "+01:00/+02:00");
  catalog_.course.grading.time_zone = "America/New_York";
  EXPECT_EQ(ZoneOn("Asia/Tokyo"), "-05:00/-04:00");
  Dates("time zone,,Asia/Kolkata\n");
  EXPECT_EQ(ZoneOn("Asia/Tokyo"), "+05:30/+05:30");
  EXPECT_EQ(WhyNot(), "");
  Dates("time zone,,Atlantis\n");
  EXPECT_THAT(ZoneOn("UTC"), HasSubstr("deadlines.csv, row 3"));
}

TEST_F(UnknownsTest, AnOldFolderHasOnlyTheOffsetsOfItsZone) {
  Dates();
  store_.settings.time_zone = "-05:00/-04:00";
  EXPECT_THAT(ZoneOn("UTC"), HasSubstr("\"time zone,,"));
  store_.settings.time_zone = "+09:00/+09:00";
  EXPECT_EQ(ZoneOn("UTC"), "+09:00/+09:00");
  EXPECT_EQ(ZoneOn("Europe/Berlin"), "+09:00/+09:00");
}

}  // namespace
}  // namespace grading
