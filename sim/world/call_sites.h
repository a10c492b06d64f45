// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns the marks of standard functions (threads/places.h) into the student's lines.

#ifndef RAFTLAB_SIM_WORLD_CALL_SITES_H_
#define RAFTLAB_SIM_WORLD_CALL_SITES_H_

#include <string>
#include <vector>

namespace sim {

// Replaces each mark by a place such as "raft/raft.cc:120". New marks start addr2line, once for all
// texts. Marks come from a server, so a process looks up only a limited number.
void ResolveCallSites(const std::vector<std::string*>& texts);

inline std::string WithResolvedCallSites(std::string text) {
  ResolveCallSites({&text});
  return text;
}

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_CALL_SITES_H_
