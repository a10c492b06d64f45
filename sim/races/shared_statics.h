// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the global and static variables that several servers use, or several incarnations of one server.
// In one process they share such a variable. At the grader, each has its own.

#ifndef RAFTLAB_SIM_RACES_SHARED_STATICS_H_
#define RAFTLAB_SIM_RACES_SHARED_STATICS_H_

#include <array>
#include <span>

namespace sim::races {

// One word of such a variable.
struct SharedWord {
  const void* address;
  bool is_written;                // after its initialisation
  std::array<void*, 32> callers;  // of its first write, or else of a read; unused places are null
};

// From now on, child processes record their shared words. REQUIRES: their runs have a log and the race
// detector, because only those see each access.
void RecordSharedWords();
// The records, also of a child that has crashed.
std::span<const SharedWord> SharedWords();

// Called for each instrumented access. Records the address if it is in a static variable that
// another server or incarnation has used, too.
void NoteIfStatic(const void* address, bool is_write);

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_SHARED_STATICS_H_
