// Part of Raftlab, under the MIT License (see LICENSE).
//
// Our replacement for ThreadSanitizer's runtime. With -fsanitize=thread, g++ and clang call one of
// these hooks before each memory access. The system's libraries are not instrumented, so
// sim/race_hooks.h also redirects calls such as memcpy to this file.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <set>

#include "labgob/unset.h"
#include "sim/memory.h"
#include "sim/race_hooks.h"
#include "sim/races/detector.h"
#include "sim/races/lifetimes.h"
#include "sim/races/uninitialised.h"
#include "sim/variable_hooks.h"

namespace sim::races {
namespace {

// Out of line, so that the hook needs no stack frame in a run that records no variables.
[[gnu::noinline]] void RecordAndTouch(const void* at, size_t bytes, const void* code) {
  variables::NoteWrite(at, bytes);
  if (g_checked != nullptr) Touch(at, bytes, /*is_write=*/true, code);
}

[[gnu::always_inline]] inline void Note(const void* at, size_t bytes, bool is_write) {
  if (is_write && variables::g_recorder != nullptr)
    return RecordAndTouch(at, bytes, __builtin_return_address(0));
  if (g_checked != nullptr) Touch(at, bytes, is_write, __builtin_return_address(0));
}

template <size_t kBytes>
bool HoldsFillPattern(const void* at) {
  if constexpr (kBytes == 1) {
    const uint8_t byte = *static_cast<const uint8_t*>(at);
    return byte == kFreshByte || byte == labgob::kFillOfLocals;
  }
  if constexpr (kBytes == 4) return labgob::IsUnset(*static_cast<const uint32_t*>(at));
  if constexpr (kBytes == 8) return labgob::IsUnset(*static_cast<const uint64_t*>(at));
  return false;
}

// Out of line, so that the hook needs no stack frame in a run without the detector.
[[gnu::noinline]] void TouchPattern(void* at, size_t bytes, const void* code) {
  Touch(at, bytes, /*is_write=*/false, code);
  NotePatternRead(at, bytes, code);
}

template <size_t kBytes>
[[gnu::always_inline]] inline void NoteRead(void* at) {
  if (g_checked == nullptr) return;
  variables::NoteRead(at);
  g_has_just_read_pattern = false;
  if (HoldsFillPattern<kBytes>(at)) return TouchPattern(at, kBytes, __builtin_return_address(0));
  Note(at, kBytes, /*is_write=*/false);
}

}  // namespace

void Read(const volatile void* object, size_t bytes) {
  Note(const_cast<const void*>(object), bytes, /*is_write=*/false);
}

// NOLINTBEGIN(bugprone-reserved-identifier,bugprone-macro-parentheses): the compilers choose the names
#define SIM_ACCESSES(n)                                           \
  void __tsan_read##n(void* at) { NoteRead<n>(at); }              \
  void __tsan_write##n(void* at) { Note(at, n, true); }           \
  void __tsan_unaligned_read##n(void* at) { Note(at, n, false); } \
  void __tsan_unaligned_write##n(void* at) { Note(at, n, true); }

extern "C" {

SIM_ACCESSES(1)
SIM_ACCESSES(2)
SIM_ACCESSES(4)
SIM_ACCESSES(8)
SIM_ACCESSES(16)
void __tsan_read_range(void* at, size_t bytes) { Note(at, bytes, false); }
void __tsan_write_range(void* at, size_t bytes) { Note(at, bytes, true); }

void __tsan_init() {}
void __tsan_func_entry(void*) {}
void __tsan_func_exit() {}
void __tsan_vptr_read(void*) {}
void __tsan_vptr_update(void*, void*) {}
void __tsan_ignore_thread_begin() { Ignore(+1); }
void __tsan_ignore_thread_end() { Ignore(-1); }

// Inline code of Abseil and of libstdc++ calls these around its own atomics.
void __tsan_mutex_create(void*, unsigned) {}
void __tsan_mutex_destroy(void*, unsigned) {}
void __tsan_mutex_pre_lock(void*, unsigned) {}
void __tsan_mutex_post_lock(void*, unsigned, int) {}
int __tsan_mutex_pre_unlock(void*, unsigned) { return 0; }
void __tsan_mutex_post_unlock(void*, unsigned) {}
void __tsan_mutex_pre_signal(void*, unsigned) {}
void __tsan_mutex_post_signal(void*, unsigned) {}

void* __tsan_memmove(void* to, const void* from, size_t bytes) {
  Note(to, bytes, true);
  Note(from, bytes, false);
  return std::memmove(to, from, bytes);
}

void* __tsan_memcpy(void* to, const void* from, size_t bytes) {
  Note(to, bytes, true);
  Note(from, bytes, false);
  return std::memmove(to, from, bytes);
}

void* __tsan_memset(void* to, int value, size_t bytes) {
  Note(to, bytes, true);
  return std::memset(to, value, bytes);
}

int __tsan_memcmp(const void* one, const void* other, size_t bytes) {
  Note(one, bytes, false);
  Note(other, bytes, false);
  return std::memcmp(one, other, bytes);
}

// libstdc++ rebalances a std::map or std::set in code that is not instrumented. Each lookup reads
// the tree's header, so treating a change as a write of the header makes it race with any unordered
// lookup.
void __tsan_tree_insert(bool is_left, std::_Rb_tree_node_base* node,
                        std::_Rb_tree_node_base* parent, std::_Rb_tree_node_base* header) {
  Note(header, sizeof(*header), true);
  std::_Rb_tree_insert_and_rebalance(is_left, node, parent, *header);
}

void* __tsan_tree_erase(std::_Rb_tree_node_base* node, std::_Rb_tree_node_base* header) {
  Note(header, sizeof(*header), true);
  return std::_Rb_tree_rebalance_for_erase(node, *header);
}

void* __tsan_tree_next(std::_Rb_tree_node_base* node) {
  if (g_checked != nullptr) CheckAlive(node, "moves an iterator in");
  return std::_Rb_tree_increment(node);
}

void* __tsan_tree_previous(std::_Rb_tree_node_base* node) {
  if (g_checked != nullptr) CheckAlive(node, "moves an iterator in");
  return std::_Rb_tree_decrement(node);
}

// labgob calls this when it reuses a buffer, so that the buffer's users do not seem to race.
void __tsan_forget(const void* block, size_t bytes) {
  if (g_has_history) Forget(block, bytes);
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,bugprone-macro-parentheses)

}  // namespace sim::races
