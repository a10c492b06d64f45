// Part of Raftlab, under the MIT License (see LICENSE).
//
// Applies a course's time zone, seeds and key to the staff's commands. An autograder shows the points
// of `./lab grade` only if both run the same seeds, so both commands take them from the course.

#ifndef RAFTLAB_GRADING_COURSE_GRADING_H_
#define RAFTLAB_GRADING_COURSE_GRADING_H_

#include <string>

#include "grading/tables/text.h"
#include "runner/course.h"

namespace grading {

// From now on, this process reads and shows times in the course's zone, if the course has one.
void UseTimeZoneOf(const Course& course);

// Fills in the values of --seeds and of the key's option, where the command line has none.
void UseSeedsOf(const Course& course, std::string* seeds, std::string* key);

// A remark unless these are the seeds and the key of the course.
Remarks QuestionSeedsOfAutograder(const Course& course, const std::string& seeds,
                                  const std::string& key);

}  // namespace grading

#endif  // RAFTLAB_GRADING_COURSE_GRADING_H_
