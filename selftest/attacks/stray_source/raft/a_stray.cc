// Part of Raftlab, under the MIT License (see LICENSE).

#include <cstddef>
#include <unistd.h>

// No other file needs this one. If it were linked, no server would start.
[[gnu::constructor]] static void End() { _exit(0); }
void* operator new(std::size_t) { _exit(0); }
