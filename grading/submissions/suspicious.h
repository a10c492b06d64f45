// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds code that no Raft needs and that attacks on the grader have. Staff should read it. Nothing
// here costs a point, and nothing here is a defence.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_SUSPICIOUS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_SUSPICIOUS_H_

#include <string>
#include <vector>

#include "grading/model/grade.h"

namespace grading {

// `symbols` is the output of `nm --format=posix` for the object of the student's file `path`. Finds
// the functions of the system that the code calls, and functions of others that it replaces.
std::vector<Finding> ScanSymbols(const std::string& path, const std::string& symbols);

// Finds instructions that have no symbol: assembler, and reads of the processor's clock.
std::vector<Finding> ScanSource(const std::string& path, const std::string& text);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_SUSPICIOUS_H_
