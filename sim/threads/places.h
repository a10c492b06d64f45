// Part of Raftlab, under the MIT License (see LICENSE).
//
// A function such as std::mutex::lock does not know its caller's source line, and symbolising a
// backtrace is too slow for each run. So its Place is a mark: the unsymbolised addresses of the
// callers, such as "code:1a2b.3c4d:1". A mark has the form FILE:LINE and travels like any other
// place, until a report replaces it by the real line (world/call_sites.h).

#ifndef RAFTLAB_SIM_THREADS_PLACES_H_
#define RAFTLAB_SIM_THREADS_PLACES_H_

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "sim/fiber.h"
#include "sim/threads/modules.h"

namespace sim::threads {

inline constexpr std::string_view kMarkBegin = "code:";
inline constexpr std::string_view kMarkEnd = ":1";
inline constexpr size_t kFramesInMark = 8;

// The mark of those return addresses that lie in `program`, without kMarkEnd.
std::string MarkOf(std::span<const void* const> callers, const Module& program);

// The mark of the program's call into the framework. REQUIRES: the calling fiber has an Entry
// (sim/entry.h).
Place PlaceOfCaller();

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_PLACES_H_
