// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds sources that can be compiled as one unit. The compiler then reads their headers only once,
// which halves the cost of a Raft in many files.
//
// A source must mean the same in a unit as alone. So the sources of a unit include the same headers
// of the labs, have no macros, and do not use each other's local names. In doubt, a source stays alone.

#ifndef RAFTLAB_RUNNER_SOLUTION_UNITS_H_
#define RAFTLAB_RUNNER_SOLUTION_UNITS_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "runner/solution/outline.h"

namespace runner {

// The sources of one run of the compiler. Most units have a single source.
using Unit = std::vector<std::string>;

// Returns the units of two or more `sources`. `outlines` has these sources and all headers that are
// not given, by their paths in the tree.
std::vector<Unit> FindUnits(const std::vector<std::string>& sources, const Outlines& outlines);

// The files of `outlines` that the source includes, directly or not.
std::set<std::string> HeadersOf(const std::string& source, const Outlines& outlines);

// Some sources of a unit, each with the headers that it borrows: those that only the sources before it
// include. With them, a source that lacks `#include <queue>` means the same in any part as in the whole unit.
using Part = std::map<std::string, std::vector<std::string>>;

// Returns the part with all sources. No source needs to borrow one of the `precompiled` headers.
Part PartOf(const Unit& unit, const Outlines& outlines,
            const std::vector<std::string>& precompiled);

// Do the parts of the unit compile exactly if the whole unit does?
bool IsDivisible(const Unit& unit, const Outlines& outlines);

// The text of a file that includes the sources.
std::string TextOfUnit(const Unit& unit);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_UNITS_H_
