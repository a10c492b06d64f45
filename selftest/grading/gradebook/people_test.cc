// Part of Raftlab, under the MIT License (see LICENSE).
//
// One student has one grade for the whole semester, and two students never share one.

#include "grading/reports/class_summary.h"
#include "selftest/grading/gradebook/fixture.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class PeopleTest : public SemesterFixture {
 protected:
  StoredResult& AtMoodle(const std::string& name, int number, const std::string& stage,
                         int points) {
    StoredResult& result = HandIn(SafeName(absl::StrCat(name, "_", number)), stage, points);
    result.owners = {"name " + name, absl::StrCat("participant ", number)};
    return result;
  }
};

TEST_F(PeopleTest, FreeDaysAreGivenOnceInASemester) {
  Write("deadlines.csv",
        "what,submission,value\n2A,,2026-10-01\n2B,,2026-10-08\npercent a day,,10\nfree days,,2\n");
  const std::vector<std::string> ada = {"name Ada Quill", "sid 0071", "email ada@x.edu"};
  HandIn("Ada_submission_1", "2A", 100, "2026-10-03 12:00").owners = ada;
  HandIn("Ada_submission_2", "2B", 100, "2026-10-10 12:00").owners = ada;
  EXPECT_THAT(Rows(), ElementsAre("Ada_submission_1 ada@x.edu 2A=100 2B=80"));
}

TEST_F(PeopleTest, AStudentIsFoundOnEachPlatform) {
  Write("roster.csv",
        "Student,ID,SIS User ID,SIS Login ID\n\"Brück, Jürgen\",4002,72,jb\n"
        "\"Quill, Ada\",4001,71,aq\n\"陈, 大文\",4003,,chen\n");
  HandIn("brückjürgen_4002", "2A", 100).owners = {"name brückjürgen", "id 4002"};
  AtMoodle("Ju\u0308rgen BRÜCK", 501, "2B", 70);
  HandIn("Ada_submission_1", "2A", 60).owners = {"name A. Quill", "sid 0071"};
  HandIn("AQ", "2B", 30);
  HandIn("陈大文", "2A", 40);
  HandIn("c_submission_2", "2B", 100).owners = {"name 大文 陈", "email chen@x.edu"};
  EXPECT_THAT(Rows(), ElementsAre("Ada_submission_1 2A=60 2B=30", "brückjürgen_4002 2A=100 2B=70",
                                  "陈大文 chen@x.edu 2A=40 2B=100"));
  EXPECT_EQ(SummaryOfClass(Class()).graded, 3);
}

TEST_F(PeopleTest, AFolderMayBeNamedByAnAddress) {
  Write("roster.csv", "Name,Email\nAda,ada@x.edu\nBo,b+c@x.edu\nCy,b_c@x.edu\n");
  HandIn(SafeName("Ada@x.edu"), "2A", 100);
  HandIn(SafeName("b+c@x.edu"), "2A", 100);
  EXPECT_THAT(Rows(),
              testing::IsSupersetOf({"Ada_x.edu ada@x.edu 2A=100", "b_c_x.edu 2A=100 look"}));
  EXPECT_THAT(Class().remarks, testing::Contains(HasSubstr("Bo (b+c@x.edu), Cy (b_c@x.edu)")));
}

TEST_F(PeopleTest, ANumberOfAnotherKindIsSomebodyElses) {
  Write("roster.csv", "Name,SID,Email\nAda Quill,4001,ada@x.edu\n,4002,bob@x.edu\n");
  HandIn("mosscy_4001", "2A", 100).owners = {"name mosscy", "id 4001"};
  HandIn("orreli_4002", "2A", 100).owners = {"name orreli", "id 4002"};
  EXPECT_THAT(SummaryOfClass(Class()).strangers, ElementsAre("mosscy_4001", "orreli_4002"));
}

TEST_F(PeopleTest, NamesakesAreNeverMerged) {
  Write("roster.csv", "First name,Surname,Email address\nWei,Li,one@x.edu\nWei,Li,two@x.edu\n");
  AtMoodle("Wei Li", 1, "2A", 100);
  AtMoodle("Wei Li", 7, "2B", 30);
  EXPECT_THAT(Rows(), ElementsAre("Wei_Li_1 2A=100 look", "Wei_Li_7 2B=30 look", "one one@x.edu",
                                  "two two@x.edu"));
  EXPECT_THAT(Class().remarks[0], HasSubstr("Li, Wei (one@x.edu), Li, Wei (two@x.edu)"));
  store_.results[0].owners.emplace_back("email two@x.edu");  // from the worksheet
  Write("roster.csv",
        "First name,Surname,Email address,submission\nWei,Li,one@x.edu,Wei Li_7\n"
        "Wei,Li,two@x.edu,\n");
  EXPECT_THAT(Rows(), ElementsAre("Wei_Li_1 two@x.edu 2A=100", "Wei_Li_7 one@x.edu 2B=30"));
}

TEST_F(PeopleTest, ANamesakeWhoIsNotInTheRosterTakesNoGrade) {
  Write("roster.csv", "Name,Email\nWei Li,one@x.edu\n");
  AtMoodle("Wei Li", 1, "2A", 100).has_namesake = true;
  AtMoodle("Wei Li", 2, "2A", 40).has_namesake = true;
  EXPECT_THAT(Rows(), ElementsAre("Wei_Li_1 2A=100 look", "Wei_Li_2 2A=40 look", "one one@x.edu"));
}

TEST_F(PeopleTest, ALaterRosterSeparatesWhatOnlyANameHadJoined) {
  AtMoodle("Wei Li", 1, "2A", 100);
  AtMoodle("Wei Li", 7, "2B", 30);
  EXPECT_THAT(Class().remarks, ElementsAre(HasSubstr("by name alone")));
  EXPECT_THAT(Rows(), ElementsAre("Wei_Li_1 2A=100 2B=30"));
  Write("roster.csv", "email,submission\none@x.edu,Wei_Li_1\ntwo@x.edu,Wei_Li_7\n");
  EXPECT_THAT(Rows(), ElementsAre("Wei_Li_1 one@x.edu 2A=100", "Wei_Li_7 two@x.edu 2B=30"));
  EXPECT_EQ(GradeOf("Wei_Li_1").history.size(), 1U) << "nothing of the other student";
}

TEST_F(PeopleTest, EachMemberOfATeamHasAGrade) {
  HandIn("team", "2A", 100).owners = {"name Bob", "sid 0", "email bob@x.edu",
                                      "name Ada", "sid 0", "email ada@x.edu"};
  HandIn("alone", "2B", 70).owners = {"name Bob", "email bob@x.edu"};
  Write("adjustments.csv", "submission,stage,points\nteam,2A,-10\nbob,2A,-5\n");
  EXPECT_THAT(Rows(), ElementsAre("team-ada ada@x.edu 2A=90", "team-bob bob@x.edu 2A=85 2B=70"));
}

TEST_F(PeopleTest, ATeamMayChangeItsMembers) {
  HandIn("team", "2A", 100).owners = {"email ada@x.edu", "email bob@x.edu"};
  HandIn("team", "2B", 70).owners = {"email ada@x.edu", "email cy@x.edu"};
  HandIn("Bob_submission_2", "2B", 30).owners = {"email bob@x.edu"};
  Write("adjustments.csv", "submission,stage,points\nteam,2B,-10\nsubmission_2,2B,+1\n");
  EXPECT_THAT(Rows(), ElementsAre("team-ada ada@x.edu 2A=100 2B=60",
                                  "team-bob bob@x.edu 2A=100 2B=31", "team-cy cy@x.edu 2B=60"));
}

TEST_F(PeopleTest, AMemberWhoLeavesAtGradescopeLosesTheTeamsSubmission) {
  StoredResult& team = HandIn("Ada_Bob_submission_1", "2A", 100, "2026-10-01 12:00");
  team.owners = {"email ada@x.edu", "email bob@x.edu"};
  StoredResult& alone = HandIn("Ada_submission_1", "2A", 100, "2026-10-01 12:00");
  alone.owners = {"email ada@x.edu"};
  alone.digest = "files0";
  HandIn("Bob_submission_2", "2A", 40, "2026-10-01 11:00").owners = {"email bob@x.edu"};
  EXPECT_THAT(Rows(),
              ElementsAre("Ada_submission_1 ada@x.edu 2A=100", "Bob_submission_2 bob@x.edu 2A=40"));
}

TEST_F(PeopleTest, TheRosterCanNameAPartnerForOneStage) {
  Write("roster.csv", "login,submission\nada,q_1\nbob,q_1:2A\n");
  HandIn("q_1", "2A", 100);
  HandIn("q_1", "2B", 70);
  Write("adjustments.csv", "submission,stage,points\nq_1,2B,-10\n");
  EXPECT_THAT(Rows(), ElementsAre("q_1-ada 2A=100 2B=60", "q_1-bob 2A=100"));
}

TEST_F(PeopleTest, TwoSubmissionsWithoutAnOrderNeedALook) {
  Write("roster.csv", "student,id,login\nAda,4001,aq\n");
  HandIn("4001", "2A", 100);
  HandIn("aq", "2A", 40);
  EXPECT_THAT(Rows(), ElementsAre("4001 2A=100 look"));
}

TEST_F(PeopleTest, RulesKnowTheSemestersRosterWhenAnotherIsNamed) {
  Write("roster.csv", "Student,ID,SIS Login ID\n\"Quill, Ada\",4001,aq\n\"Orr, Eli\",4005,eorr\n");
  Write("sheet.csv", "Identifier,Full name,Email address\nParticipant 9,Ada Quill,aq@x.edu\n");
  Write("adjustments.csv", "submission,stage,points\n4001,2A,-10\n");
  HandIn("q_4001", "2A", 100).owners = {"id 4001"};
  const ClassGrades grades = Class(folder_ / "sheet.csv");
  ASSERT_EQ(grades.grades.size(), 1U);
  EXPECT_EQ(grades.grades[0].student.id, "Participant 9");
  EXPECT_EQ(grades.grades[0].sheet.stages[0].points, 90);
}

}  // namespace
}  // namespace grading
