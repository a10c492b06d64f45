// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds sources that can be compiled as one unit. The compiler then reads their headers only once,
// which halves the cost of a Raft in many files.
//
// A source must mean the same in a unit as alone. So the sources of a unit include the same headers
// of the labs, have no macros, and do not use each other's local names. In doubt, a source stays alone.

#ifndef RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_
#define RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_

#include <map>
#include <string>
#include <vector>

#include "grading/submissions/outline.h"

namespace grading {

using Unit = std::vector<std::string>;

// Returns the units of two or more `sources`. `outlines` has these sources and all headers that are
// not given, by their paths in the tree.
std::vector<Unit> FindUnits(const std::vector<std::string>& sources,
                            const std::map<std::string, Outline>& outlines);

}  // namespace grading

#endif  // RAFTLAB_GRADING_SUBMISSIONS_UNITS_H_
