// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server may keep a clerk's list of watches. Then a digest names the list.

#ifndef RAFTLAB_COORD_WATCH_LIST_H_
#define RAFTLAB_COORD_WATCH_LIST_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "coord/design_choices.h"
#include "coord/messages.h"
#include "labgob/labgob.h"

namespace coord {

inline bool ServersKeepWatches() { return kWatchPlace.Flag("at the server"); }

inline uint64_t DigestOf(const std::vector<Watch>& watches) {
  return std::hash<std::string>()(labgob::Encode(watches));
}

}  // namespace coord

#endif  // RAFTLAB_COORD_WATCH_LIST_H_
