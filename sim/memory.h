// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SIM_MEMORY_H_
#define RAFTLAB_SIM_MEMORY_H_

#include <cstdint>
#include <string>

namespace sim {

// Makes memory errors visible, in the same way in every run. Fresh and freed memory holds
// a pattern, so a program that reads it goes wrong. Freeing a block twice ends the program.
// Every process that runs a student's code calls this first.
void GuardMemory();

// For a signal handler whose `action` needs the heap. The signal may have interrupted malloc or
// free. Then the action runs at the end of that function, and this call returns.
void RunWhenHeapIsFree(void (*action)());

// Freed memory is filled with this byte, fresh memory with its complement.
inline constexpr uint8_t kFreedByte = 0xa5;
inline constexpr uint8_t kFreshByte = 0x5a;

// If a failure's message has these words, ./lab test repeats the run with AddressSanitizer.
inline constexpr char kMayBeMemoryError[] = "This may be a memory error";

// The heap counts blocks of at least this size, so that a test can see whether they are freed. With
// AddressSanitizer it counts nothing.
inline constexpr size_t kLargeBlockBytes = 8 << 10;
// The bytes in all such blocks of this process, and in the block of one string.
int64_t LargeBytesInUse();
int64_t LargeBytesOf(const std::string& text);

}  // namespace sim

#endif  // RAFTLAB_SIM_MEMORY_H_
