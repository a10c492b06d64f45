// Part of Raftlab, under the MIT License (see LICENSE).
//
// Accounts for every student and every submission of a class. The terminal and the class's page
// show the same numbers.

#ifndef RAFTLAB_GRADING_REPORTS_CLASS_SUMMARY_H_
#define RAFTLAB_GRADING_REPORTS_CLASS_SUMMARY_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "grading/model/grade.h"
#include "grading/reports/staff_commands.h"

namespace grading {

// With a roster, in_roster = graded + absent. Without one, every submission counts as graded.
struct ClassSummary {
  int in_roster = 0;
  int graded = 0;
  int absent = 0;                      // they have handed in nothing
  std::vector<std::string> strangers;  // submissions without a student of the roster
  int reviews = 0;                     // grades that need a review
  // The graded students who have handed in nothing for a stage, if there are any.
  std::vector<std::pair<std::string, int>> absent_in_stage;

  // The five numbers with their titles.
  std::vector<std::pair<std::string, int>> Rows() const;
};
ClassSummary SummaryOfClass(const ClassGrades& grades);

// The students who lack a mark in one assignment. The pointers refer to the class's grades.
struct OpenMarking {
  std::string assignment;
  std::vector<const Grade*> students;

  // "Raft is not marked yet for 3 students"
  std::string Text() const;
};
std::vector<OpenMarking> OpenMarkings(const ClassGrades& grades);

// The marking's text, and the command that writes its sheets into the grades' folder.
std::string OpenMarkingNote(const OpenMarking& open, const StaffCommands& commands);

// By stage, the percentage of our reference solution that a submission contains.
using ReferenceMatches = std::map<std::string, int>;
using ReferenceCopies = std::map<std::string, ReferenceMatches>;  // by student

// "100% of 2A, 87% of 2B"
std::string MatchesText(const ReferenceMatches& matches);

// One sentence for each student with a match in a stage of these grades that nobody has reviewed.
std::vector<std::string> CopyNotes(const ClassGrades& grades, const ReferenceCopies& copies);

// Names the students whose grades need review, with the stages. Empty if there are none.
std::string ReviewNote(const ClassGrades& grades);

// Empty if each submission has its student.
std::string StrangersNote(const ClassSummary& summary);

// For the terminal: the reason for each review, and the summary.
std::string ClassSummaryText(const ClassGrades& grades, const StaffCommands& commands);

// Sentences about the submissions without a student, and about stages that some students lack.
std::vector<std::string> ClassSummaryNotes(const ClassSummary& summary);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_CLASS_SUMMARY_H_
