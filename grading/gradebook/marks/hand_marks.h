// Part of Raftlab, under the MIT License (see LICENSE).
//
// Applies the rows of the graders' sheets (mark_sheets.h) to the students' work (marked_works.h). As an
// adjustment, a row that was written for other files still counts, but the grade needs a review.

#ifndef RAFTLAB_GRADING_GRADEBOOK_MARKS_HAND_MARKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_MARKS_HAND_MARKS_H_

#include <vector>

#include "grading/gradebook/compute_grade.h"
#include "grading/gradebook/marks/mark_sheets.h"
#include "grading/gradebook/names.h"
#include "grading/students/people.h"

namespace grading {

// The filled rows of each person in People::all(), with the files that they were written for.
std::vector<std::vector<MarkRow>> MarksOfPeople(const std::vector<MarkRow>& rows,
                                                const People& people,
                                                const std::vector<NamedPerson>& named,
                                                ClassCount* count);

// True if the work has parts, and each has a mark for exactly its files.
bool HasOwnMarks(const MarkedWork& work);

// Gives the work its marks, and records nothing. `rows` are one student's.
void FillMarks(const std::vector<MarkRow>& rows, MarkedWork* work);

// Gives the grades their comments, and the notices about their marks. Afterwards a grade has
// only the works that have documents, parts or comments.
void MarkByHand(const std::vector<std::vector<MarkRow>>& of_people, const People& people,
                std::vector<StudentGrade>* grades, ClassCount* count);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_MARKS_HAND_MARKS_H_
