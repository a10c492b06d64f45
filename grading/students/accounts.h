// Part of Raftlab, under the MIT License (see LICENSE).
//
// Classrooms at GitHub name a repository PREFIX-ACCOUNT. Both parts may have hyphens, so one name
// does not show where the account begins.

#ifndef RAFTLAB_GRADING_STUDENTS_ACCOUNTS_H_
#define RAFTLAB_GRADING_STUDENTS_ACCOUNTS_H_

#include <functional>
#include <map>
#include <set>
#include <string>

namespace grading {

// Returns the account in each name that has one. A prefix counts if it leaves a known account in two
// names, or in the only name. The shortest such prefix of a name wins.
std::map<std::string, std::string> AccountsIn(
    const std::set<std::string>& names, const std::function<bool(const std::string&)>& is_known);

}  // namespace grading

#endif  // RAFTLAB_GRADING_STUDENTS_ACCOUNTS_H_
