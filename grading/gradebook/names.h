// Part of Raftlab, under the MIT License (see LICENSE).
//
// Gives each student the name of a folder in submissions/, and the history that was there.

#ifndef RAFTLAB_GRADING_GRADEBOOK_NAMES_H_
#define RAFTLAB_GRADING_GRADEBOOK_NAMES_H_

#include <map>
#include <string>
#include <vector>

#include "grading/model/grade.h"
#include "grading/students/people.h"

namespace grading {

struct NamedPerson {
  std::string name;  // a SafeName(); unique, even if case is ignored
  // In a table, it means only this person. It is `name`, unless a folder has kept a name that means
  // somebody else, too.
  std::string identifier;
  // Up to format 7, one member of a team had the name of its submission. Old rows may rely on that.
  std::string former_name;
  std::vector<Past> history;
};

// A student has the name of a submission: the one that has a folder already, or else the first. The
// members of a team add their logins to it. A student without a submission is named by login, address
// or name. A name that has a folder stays.
//
// `before` has the grades that were last written. The result has one element for each person.
std::vector<NamedPerson> NamePeople(const People& people,
                                    const std::map<std::string, Grade>& before);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_NAMES_H_
