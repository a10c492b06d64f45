// Part of Raftlab, under the MIT License (see LICENSE).
//
// The report about a single known bug: its mistake, and the failure as a student would read it.

#ifndef RAFTLAB_GRADING_KNOWN_BUGS_BUG_REPORT_H_
#define RAFTLAB_GRADING_KNOWN_BUGS_BUG_REPORT_H_

#include <string>

#include "grading/known_bugs/kill_matrix.h"

namespace grading {

// Where the programs and sources of a built bug are.
struct BugPaths {
  std::string tests;    // the program that loads the servers
  std::string library;  // the servers. The changed sources are in the same folder
};

// `changed_lines` are those of its MutantBuild. The report of a control has only its failure.
std::string BugReport(const ZooEntry& entry, const std::string& changed_lines,
                      const BugPaths& paths);

}  // namespace grading

#endif  // RAFTLAB_GRADING_KNOWN_BUGS_BUG_REPORT_H_
