// Part of Raftlab, under the MIT License (see LICENSE).
//
// The commands that pages and notices advise the staff to run. They have the words of the running command,
// so they work in the folder in which it was typed.

#ifndef RAFTLAB_GRADING_REPORTS_STAFF_COMMANDS_H_
#define RAFTLAB_GRADING_REPORTS_STAFF_COMMANDS_H_

#include <string>
#include <vector>

namespace grading {

struct StaffCommands {
  std::string Export(const std::string& format) const;
  std::string Regrade(const std::vector<std::string>& stages) const;
  // Turns a student's replay command into one that builds the stored files.
  std::string Replay(const std::string& line, const std::string& submission) const;

  std::string folder = "grades";
  std::string course;     // empty if the folder remembers it
  std::string roster;     // empty for roster.csv
  bool has_names = true;  // anonymous pages cannot name a student's files
};

}  // namespace grading

#endif  // RAFTLAB_GRADING_REPORTS_STAFF_COMMANDS_H_
