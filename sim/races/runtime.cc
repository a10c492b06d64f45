// Part of Raftlab, under the MIT License (see LICENSE).
//
// The functions that a source calls if it is compiled with -fsanitize=thread. g++ and clang agree on
// their names. sim/race_hooks.h adds those that stand for functions of the system's libraries.

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <cxxabi.h>
#include <pthread.h>
#include <set>

#include "sim/race_hooks.h"
#include "sim/races/detector.h"

namespace sim::races {
namespace {

[[gnu::always_inline]] inline void Note(const volatile void* at, size_t bytes, bool is_write) {
  if (g_watched == nullptr) return;
  Touch(const_cast<const void*>(at), bytes, is_write, __builtin_return_address(0));
}

// Each atomic operation orders its callers, whatever its memory order.
void Order(const volatile void* at) {
  if (!g_has_history) return;
  Acquire(const_cast<const void*>(at));
  Release(const_cast<const void*>(at));
}

int AfterLock(pthread_rwlock_t* lock, int error) {
  if (error == 0) Acquire(lock);
  return error;
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier,bugprone-macro-parentheses): the compilers choose the names
#define SIM_ACCESSES(n)                                           \
  void __tsan_read##n(void* at) { Note(at, n, false); }           \
  void __tsan_write##n(void* at) { Note(at, n, true); }           \
  void __tsan_unaligned_read##n(void* at) { Note(at, n, false); } \
  void __tsan_unaligned_write##n(void* at) { Note(at, n, true); }

// A run has one thread, so plain operations are atomic.
#define SIM_CHANGE(bits, T, name, result)                        \
  T __tsan_atomic##bits##_##name(volatile T* at, T value, int) { \
    Order(at);                                                   \
    const T old = *at;                                           \
    *at = static_cast<T>(result);                                \
    return old;                                                  \
  }

#define SIM_ATOMICS(bits, T)                                                                     \
  SIM_CHANGE(bits, T, exchange, value)                                                           \
  SIM_CHANGE(bits, T, fetch_add, old + value)                                                    \
  SIM_CHANGE(bits, T, fetch_sub, old - value)                                                    \
  SIM_CHANGE(bits, T, fetch_and, old& value)                                                     \
  SIM_CHANGE(bits, T, fetch_or, old | value)                                                     \
  SIM_CHANGE(bits, T, fetch_xor, old ^ value)                                                    \
  SIM_CHANGE(bits, T, fetch_nand, ~(old & value))                                                \
  T __tsan_atomic##bits##_load(const volatile T* at, int) {                                      \
    if (g_has_history) Acquire(const_cast<const T*>(at));                                        \
    return *at;                                                                                  \
  }                                                                                              \
  void __tsan_atomic##bits##_store(volatile T* at, T value, int) {                               \
    if (g_has_history) Release(const_cast<const T*>(at));                                        \
    *at = value;                                                                                 \
  }                                                                                              \
  T __tsan_atomic##bits##_compare_exchange_val(volatile T* at, T wanted, T value, int, int) {    \
    return __tsan_atomic##bits##_exchange(at, *at == wanted ? value : *at, 0);                   \
  }                                                                                              \
  int __tsan_atomic##bits##_compare_exchange_strong(volatile T* at, T* old, T value, int, int) { \
    const T wanted = *old;                                                                       \
    *old = __tsan_atomic##bits##_compare_exchange_val(at, wanted, value, 0, 0);                  \
    return *old == wanted ? 1 : 0;                                                               \
  }                                                                                              \
  int __tsan_atomic##bits##_compare_exchange_weak(volatile T* at, T* old, T value, int, int) {   \
    return __tsan_atomic##bits##_compare_exchange_strong(at, old, value, 0, 0);                  \
  }

extern "C" {

SIM_ACCESSES(1)
SIM_ACCESSES(2)
SIM_ACCESSES(4)
SIM_ACCESSES(8)
SIM_ACCESSES(16)
void __tsan_read_range(void* at, size_t bytes) { Note(at, bytes, false); }
void __tsan_write_range(void* at, size_t bytes) { Note(at, bytes, true); }

SIM_ATOMICS(8, uint8_t)
SIM_ATOMICS(16, uint16_t)
SIM_ATOMICS(32, uint32_t)
SIM_ATOMICS(64, uint64_t)
SIM_ATOMICS(128, __uint128_t)

void __tsan_init() {}
void __tsan_func_entry(void*) {}
void __tsan_func_exit() {}
void __tsan_vptr_read(void*) {}
void __tsan_vptr_update(void*, void*) {}
void __tsan_atomic_thread_fence(int) {}
void __tsan_atomic_signal_fence(int) {}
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
  Note(from, bytes, false);
  Note(to, bytes, true);
  return std::memmove(to, from, bytes);
}

void* __tsan_memcpy(void* to, const void* from, size_t bytes) {
  Note(from, bytes, false);
  Note(to, bytes, true);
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

// Each search in a std::map or std::set reads the root. So a change of the tree counts as its write.
void __tsan_tree_insert(bool is_left, std::_Rb_tree_node_base* node,
                        std::_Rb_tree_node_base* parent, std::_Rb_tree_node_base* header) {
  Note(header, sizeof(*header), true);
  std::_Rb_tree_insert_and_rebalance(is_left, node, parent, *header);
}

void* __tsan_tree_erase(std::_Rb_tree_node_base* node, std::_Rb_tree_node_base* header) {
  Note(header, sizeof(*header), true);
  return std::_Rb_tree_rebalance_for_erase(node, *header);
}

// The initialisation of a static variable comes before each use, so it leaves no history.
int __tsan_guard_acquire(abi::__guard* guard) {
  const int is_first = abi::__cxa_guard_acquire(guard);
  Ignore(is_first);
  return is_first;
}

void __tsan_guard_release(abi::__guard* guard) {
  Ignore(-1);
  abi::__cxa_guard_release(guard);
}

void __tsan_guard_abort(abi::__guard* guard) {
  Ignore(-1);
  abi::__cxa_guard_abort(guard);
}

int __tsan_once(pthread_once_t* once, void (*function)()) {
  const Section section(once);
  return pthread_once(once, function);
}

int __tsan_read_lock(pthread_rwlock_t* lock) {
  return AfterLock(lock, pthread_rwlock_rdlock(lock));
}
int __tsan_write_lock(pthread_rwlock_t* lock) {
  return AfterLock(lock, pthread_rwlock_wrlock(lock));
}
int __tsan_try_read_lock(pthread_rwlock_t* lock) {
  return AfterLock(lock, pthread_rwlock_tryrdlock(lock));
}
int __tsan_try_write_lock(pthread_rwlock_t* lock) {
  return AfterLock(lock, pthread_rwlock_trywrlock(lock));
}
int __tsan_unlock(pthread_rwlock_t* lock) {
  Release(lock);
  return pthread_rwlock_unlock(lock);
}

// labgob calls this for a buffer that it uses again.
void __tsan_forget(const void* block, size_t bytes) {
  if (g_has_history) Forget(block, bytes);
}

}  // extern "C"
// NOLINTEND(bugprone-reserved-identifier,bugprone-macro-parentheses)

}  // namespace sim::races
