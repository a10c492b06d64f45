// Part of Raftlab, under the MIT License (see LICENSE).
//
// A grade stores the platform's facts about the senders of a submission as a list of owners:
//
//   "name Ada Quill", "participant 501", "email ada@example.edu", "name Bo Moss", "sid 0042"
//
// The kinds have this order: name, id, participant, sid, login, email, submission. The next person
// begins where the order starts again.

#ifndef RAFTLAB_GRADING_STUDENTS_OWNERS_H_
#define RAFTLAB_GRADING_STUDENTS_OWNERS_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

std::vector<std::string> OwnersOf(const std::vector<Student>& senders);
std::vector<Student> SendersOf(const std::vector<std::string>& owners);

// Canvas gives no times. It only says whether a submission is late for its own assignment.
bool IsFromCanvas(const std::vector<std::string>& owners);

// "submission_123" for "Ada_Quill_submission_123". Empty for a name that is not from Gradescope.
std::string GradescopesName(const std::string& submission);

// Moodle gives each student a new number for each assignment. Its worksheet writes that number
// after a word: "Participant 501", "Teilnehmer/in501". Returns the number, or "" for another id.
std::string ParticipantNumber(const std::string& id);
std::string ParticipantId(const std::string& number);

// The name that all members of a team share, which is usually that of the submission. Before 4.1,
// Moodle gives each member a copy such as "Team_1-Ada_Quill_501", and the name is "group Team_1".
std::string TeamNameOf(const std::string& submission, const std::vector<Student>& senders);

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_OWNERS_H_
