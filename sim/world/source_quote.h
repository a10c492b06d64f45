// Part of Raftlab, under the MIT License (see LICENSE).
//
// Quotes the decisive line of a report from the student's file.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_
#define RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_

#include <string>
#include <vector>

#include "sim/report_section.h"

namespace sim {

// Returns "raft/log.cc:12" and "raft/raft.cc:7" for "Cut (raft/log.cc:12), called from Raft (raft/raft.cc:7)".
std::vector<std::string> PlacesIn(const std::string& statement);

// Adds the source text of the evidence's first place, below the first line that names it. Does nothing
// if the file is missing, or is newer than the program.
void QuoteSource(VariableEvidence* evidence);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_
