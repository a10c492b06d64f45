// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/gradebook/team_links.h"

#include <algorithm>
#include <cerrno>
#include <set>
#include <unistd.h>

#include "grading/reports/export.h"
#include "grading/tables/folders.h"
#include "runner/system/output_file.h"
#include "runner/system/status_macros.h"

namespace grading {

TeamLinks LinksOfTeams(const People& people, const std::vector<NamedPerson>& named) {
  std::set<std::string> taken;
  for (const NamedPerson& person : named) taken.insert(Folded(person.name));
  TeamLinks links;
  for (size_t i = 0; i < named.size(); ++i) {
    const std::string& team = named[i].former_name;
    const bool is_submission = std::ranges::count(people.all()[i].submissions, team) > 0;
    const bool is_of_member = named[i].name.starts_with(team + "-");
    if (is_submission && is_of_member && !taken.contains(Folded(team))) links[team] = named[i].name;
  }
  return links;
}

absl::Status RemoveOldLinks(const TeamLinks& present, const TeamLinks& wanted,
                            const std::string& out_dir) {
  for (const auto& link : present) {
    if (std::ranges::count(wanted, link) > 0) continue;
    const auto& [team, member] = link;
    const std::string path = FolderOf(out_dir, team);
    if (member.empty()) {
      RETURN_IF_ERROR(RemoveGrade(path));
    } else if (member.starts_with(team + "-")) {  // any other link is a person's
      RETURN_IF_ERROR(RemoveTree(path));
    }
  }
  return absl::OkStatus();
}

absl::Status MakeNewLinks(const TeamLinks& present, const TeamLinks& wanted,
                          const std::string& out_dir) {
  for (const auto& link : wanted) {
    const std::string path = FolderOf(out_dir, link.first);
    if (std::ranges::count(present, link) > 0) continue;
    if (symlink(link.second.c_str(), path.c_str()) == 0) continue;
    // A folder with a person's files may be in the way, and some disks have no links.
    const bool is_harmless =
        errno == EEXIST || errno == EPERM || errno == EOPNOTSUPP || errno == ENOSYS;
    if (!is_harmless) return OutputError("write", path, errno);
  }
  return absl::OkStatus();
}

}  // namespace grading
