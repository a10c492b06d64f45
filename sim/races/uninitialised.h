// Part of Raftlab, under the MIT License (see LICENSE).
//
// The server's side of the search for uninitialised values.
//
// New memory holds a fill pattern: our heap writes one, and the compiler writes another into local
// variables (labgob/unset.h). A read of a pattern is only a suspect, because correct code makes such reads,
// too: it copies a struct with an unused field, sets one bit of a std::vector<bool>, or has a constant
// with the same bits. The judge decides by a refill: a repeat of the run in which uninitialised memory
// holds other bytes (report/findings.h).

#ifndef RAFTLAB_SIM_RACES_UNINITIALISED_H_
#define RAFTLAB_SIM_RACES_UNINITIALISED_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/border.h"

namespace sim::races {

// An instruction that has read a fill pattern. The server sends it to the judge as an Output of the
// kind kMisuse (sim/border.h), with one origin, and with the suspect's Kind in the field `id`.
struct Suspect {
  enum class Kind : uint8_t {
    kRead,
    kField,       // labgob has encoded the value, for a message or for the disk
    kLocalField,  // the same, and the pattern is that of local variables
    kBoolRegister,  // a bool is neither true nor false, but no hook has seen its load, so no refill can reach it
  };
  Kind kind = Kind::kRead;
  Origin origin;  // has at least one frame, and the first one is the instruction

  uint64_t instruction() const { return origin.frames.front().offset; }
  bool is_field() const { return kind == Kind::kField || kind == Kind::kLocalField; }
};

// The suspects of this process, in the order of their first reads.
const std::vector<Suspect>& Suspects();
// Keeps one suspect for each instruction, up to a limit. Returns true if the list has changed.
bool AddSuspect(Suspect suspect);

// How a repeat changes uninitialised memory. The compiler's pattern is part of the machine code, so the
// read hook replaces it in memory, just before the load.
struct Refill {
  // The replacement of the pattern. kOtherSign exists because kZero alone would miss a test such as
  // `count > 0`, which is false both for zero and for a negative pattern.
  enum class Bytes : uint8_t { kUnchanged, kZero, kOtherSign };
  Bytes bytes = Bytes::kUnchanged;
  // If true, new heap blocks get the other bytes. Otherwise the heap's pattern is replaced at reads, too.
  bool fills_heap = false;
  // These instructions read the other bytes, unless the pattern is also a constant of the program.
  std::vector<uint64_t> unless_assigned = {};
  // These read them even then.
  std::vector<uint64_t> always = {};
};

// REQUIRES: no machine of this process has booted yet.
void SetRefill(Refill refill);
const Refill& CurrentRefill();
// SetRefill derives these two, because the access hooks and malloc have no time for a call.
extern bool g_refills;
extern uint8_t g_heap_fill;

// --- For the access hooks. Each runs before its access. REQUIRES: g_checked. ---

// The instruction before the return address `code` loads a fill pattern of 1, 4 or 8 bytes.
void NotePatternRead(void* at, size_t bytes, const void* code);
// True from that call until the hook of the next load clears it.
extern bool g_has_just_read_pattern;

}  // namespace sim::races

#endif  // RAFTLAB_SIM_RACES_UNINITIALISED_H_
