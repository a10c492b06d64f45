// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each member of a team has a folder of their own in submissions/. Up to 0.13.1, one member's folder had
// the name of the team's submission, and scripts still open that path. So it is a link to that folder.

#ifndef RAFTLAB_GRADING_GRADEBOOK_TEAM_LINKS_H_
#define RAFTLAB_GRADING_GRADEBOOK_TEAM_LINKS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "grading/gradebook/names.h"
#include "grading/students/people.h"

namespace grading {

using TeamLinks = std::map<std::string, std::string>;  // the member's name, by the team's

TeamLinks LinksOfTeams(const People& people, const std::vector<NamedPerson>& named);

// Call it before a student's folder is written, which may take the name of an old link.
absl::Status RemoveOldLinks(const TeamLinks& present, const TeamLinks& wanted,
                            const std::string& out_dir);
absl::Status MakeNewLinks(const TeamLinks& present, const TeamLinks& wanted,
                          const std::string& out_dir);

}  // namespace grading

#endif  // RAFTLAB_GRADING_GRADEBOOK_TEAM_LINKS_H_
