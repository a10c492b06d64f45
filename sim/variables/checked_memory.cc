// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/checked_memory.h"

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <malloc.h>
#include <unistd.h>

namespace sim::variables {

CheckedMemory::CheckedMemory(RunFacts& run) : run_(run) {
  if (pipe2(probe_, O_CLOEXEC | O_NONBLOCK) != 0) std::perror("cannot read variables: pipe");
  // A wild pointer may also lead into the plugin's own heap, so that heap must not shrink either.
  mallopt(M_MMAP_MAX, 0);
}

bool CheckedMemory::IsAlive(Address address, size_t bytes) {
  constexpr size_t kPageBytes = 4096;  // larger pages only repeat a question
  constexpr size_t kLargestObject = size_t{256} << 20;
  if (bytes > kLargestObject || address > UINTPTR_MAX - 2 * kLargestObject) return false;
  if (bytes == 0) return true;
  for (Address page = address - address % kPageBytes; page < address + bytes; page += kPageBytes) {
    if (!IsMapped(page)) return false;
  }
  return !run_.IsFreed(address);
}

uint64_t CheckedMemory::Load(Address address, size_t bytes) {
  uint64_t number = 0;  // all supported processors are little-endian
  bytes = std::min(bytes, sizeof(number));
  if (IsAlive(address, bytes)) std::memcpy(&number, View(address, bytes).data(), bytes);
  return number;
}

// The kernel answers a bad address with EFAULT, and not with a signal.
bool CheckedMemory::IsMapped(Address page) {
  if (mapped_pages_.contains(page)) return true;
  char byte = 0;
  if (write(probe_[1], View(page, 1).data(), 1) != 1 || read(probe_[0], &byte, 1) != 1)
    return false;
  mapped_pages_.insert(page);
  return true;
}

}  // namespace sim::variables
