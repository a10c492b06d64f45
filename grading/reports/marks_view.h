// Part of Raftlab, under the MIT License (see LICENSE).
//
// Answers the questions that the gradebook and the exporters ask about marks by hand.

#ifndef RAFTLAB_GRADING_REPORTS_MARKS_VIEW_H_
#define RAFTLAB_GRADING_REPORTS_MARKS_VIEW_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

// Empty if the assignment has no parts that are marked by hand.
const std::vector<MarkedPart>& PartsOf(const std::vector<Marking>& markings,
                                       const std::string& assignment);

// Null if there is none.
const MarkedWork* WorkOf(const Grade& grade, const std::string& assignment);
const HandMark* MarkOf(const MarkedWork& work, const std::string& part);

// After the late penalty.
double EarnedPoints(const MarkedWork& work, const HandMark& mark);

// Those of the assignment's 100 points that its tests give.
double PointsOfTests(const MarkedWork& work);

// "Raft: design" for each part that is not marked yet.
std::vector<std::string> UnmarkedParts(const Grade& grade);
std::string TitleOfPart(const std::string& assignment, const std::string& part);

// The word for the work's files in a sheet. A spreadsheet would turn a digest such as 12e345 into a
// number, so the word begins with a letter.
std::string VersionWord(const MarkedWork& work);

// "7 of 10", or "not marked yet".
std::string MarkText(const MarkedWork& work, const HandMark& mark);

// The deductions of the mark, and its late penalty.
std::vector<Change> ReasonsOfMark(const MarkedWork& work, const HandMark& mark);

// The marks, the comments and the missing documents, as lines of plain text for the student.
std::string MarksText(const MarkedWork& work);
std::string MarksText(const Grade& grade);

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_MARKS_VIEW_H_
