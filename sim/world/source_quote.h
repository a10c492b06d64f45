// Part of Raftlab, under the MIT License (see LICENSE).
//
// Quotes the decisive line of a report from the student's file.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_
#define RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_

#include <string>

#include "sim/report_section.h"

namespace sim {

// Adds the source text below the first line of the evidence that names the statement. `place` begins
// as in "Put (kvserver/server.cc:12)". Does nothing if the file is missing, or is newer than the program.
void QuoteSource(const std::string& place, VariableEvidence* evidence);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SOURCE_QUOTE_H_
