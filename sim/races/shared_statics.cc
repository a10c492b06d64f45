// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/races/shared_statics.h"

#include <cstdint>
#include <execinfo.h>
#include <sys/mman.h>
#include <unordered_map>

#include "sim/check.h"
#include "sim/race_hooks.h"
#include "sim/threads/thread.h"

// The linker's bounds of the program's writable variables. Constants and virtual tables lie before them.
extern "C" [[gnu::weak]] char data_start[];
extern "C" [[gnu::weak]] char end_of_data[] asm("_end");

namespace sim::races {
namespace {

// These records are in a shared mapping, so that the parent process can read them even after the
// run's process has crashed.
struct SharedRecords {
  size_t count;
  std::array<SharedWord, 8192> words;
};
SharedRecords* g_shared_records = nullptr;

// The run's private state for a word of a static variable. The word moves to the SharedRecords when
// a second incarnation uses it.
struct WordUse {
  uint64_t first_user = 0;
  bool is_recorded = false;
  SharedWord unrecorded = {};
  SharedWord* word = &unrecorded;
};

}  // namespace

void RecordSharedWords() {
  void* const memory = mmap(nullptr, sizeof(SharedRecords), PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  SIM_CHECK(memory != MAP_FAILED, "no memory for the records of shared variables");
  g_shared_records = static_cast<SharedRecords*>(memory);
}

std::span<const SharedWord> SharedWords() {
  return std::span(g_shared_records->words).first(g_shared_records->count);
}

void NoteIfStatic(const void* address, bool is_write) {
  if (g_shared_records == nullptr) return;
  if (address < data_start || address >= end_of_data) return;
  const Uninstrumented unwatched;
  static auto* const uses = new std::unordered_map<const void*, WordUse>;
  const uint64_t user = threads::OwnProcess().random_bits;  // differs in each incarnation
  const auto [entry, is_new] = uses->try_emplace(address);
  WordUse& use = entry->second;
  if (is_new) use.first_user = user;
  const bool is_first_write = is_write && !use.word->is_written;
  if (is_new || is_first_write) {
    *use.word = {.address = address, .is_written = is_write, .callers = {}};
    backtrace(use.word->callers.data(), static_cast<int>(use.word->callers.size()));
  }
  const bool has_room = g_shared_records->count < g_shared_records->words.size();
  const bool is_newly_shared = user != use.first_user && !use.is_recorded;
  if (!is_newly_shared || !has_room) return;
  use.is_recorded = true;
  use.word = &g_shared_records->words[g_shared_records->count++];
  *use.word = use.unrecorded;
}

}  // namespace sim::races
