// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the student that each rule names.

#ifndef RAFTLAB_GRADING_GRADEBOOK_POLICY_ROW_OWNERS_H_
#define RAFTLAB_GRADING_GRADEBOOK_POLICY_ROW_OWNERS_H_

#include <string>
#include <vector>

#include "grading/gradebook/names.h"
#include "grading/gradebook/policy/policy_rows.h"
#include "grading/students/people.h"

namespace grading {

// The senders of the submission in this stage. If nobody has handed in that stage under this name,
// those of all stages.
std::vector<size_t> TeamInStage(const People& people, const std::string& submission,
                                const std::string& stage);

// Returns the rules of each person, with those for everybody, in the order of their rows. The name
// of a team's submission stands for all its members, and so does "all of NAME". A row that names
// nobody, or several different students, gets a remark and PolicyRow::unmatched. Each rule learns its scope and its reach, and
// whether its name can be read in two ways.
std::vector<std::vector<const PolicyRow*>> PolicyRowsOfPeople(const People& people,
                                                              const std::vector<NamedPerson>& named,
                                                              std::vector<PolicyRow>* rules,
                                                              Remarks* remarks);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_POLICY_ROW_OWNERS_H_
