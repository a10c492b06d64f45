// Part of Raftlab, under the MIT License (see LICENSE).
//
// With -fsanitize=thread, the compiler turns each operation of a std::atomic into a call of one of
// these functions. They tell the race detector about the synchronisation, and then do the
// operation. They are really atomic, because the same program may have real threads outside of a
// run.

#include <cstdint>

#include "sim/race_hooks.h"
#include "sim/races/detector.h"
#include "sim/races/lifetimes.h"
#include "sim/races/shared_statics.h"
#include "sim/threads/waits.h"
#include "sim/variable_hooks.h"

namespace sim::races {
namespace {

// Stores `value` if the variable is `wanted`. Returns its old value.
template <class T>
T SwapIf(T* at, T wanted, T value) {
  return __sync_val_compare_and_swap(at, wanted, value);
}

#ifdef __x86_64__
[[gnu::target("cx16"), gnu::noinline]] __uint128_t SwapIf(__uint128_t* at, __uint128_t wanted,
                                                          __uint128_t value) {
  return __sync_val_compare_and_swap(at, wanted, value);
}
#endif

// A 128-bit load would need libatomic. A compare-and-swap that changes nothing reads the value,
// too.
template <class T>
T ValueAt(T* at) {
  if constexpr (sizeof(T) > sizeof(uint64_t)) {
    return SwapIf(at, T{0}, T{0});
  } else {
    return __atomic_load_n(at, __ATOMIC_SEQ_CST);
  }
}

void CheckAtomic(const void* at, bool is_write) {
  if (g_checked == nullptr) return;
  CheckAlive(at, "uses");
  NoteIfStatic(at, is_write);
}

// The detector treats each load as an acquire and each store as a release, whatever memory order
// the program has asked for. So it misses the races that only a relaxed order causes.
template <class T>
T Load(T* at) {
  CheckAtomic(at, /*is_write=*/false);
  if (g_has_history) Acquire(at);
  return ValueAt(at);
}

// Replaces the value by `change(value)`, and returns the old one.
template <class T, class Function>
T Store(T* at, Function change) {
  variables::NoteWrite(at, sizeof(T));
  CheckAtomic(at, /*is_write=*/true);
  if (g_has_history) Release(at);
  while (true) {
    const T old = ValueAt(at);
    if (SwapIf(at, old, static_cast<T>(change(old))) == old) return old;
  }
}

template <class T, class Function>
T LoadAndStore(T* at, Function change) {
  Load(at);
  return Store(at, change);
}

template <class T>
int CompareExchange(T* at, T* wanted, T value) {
  threads::BeforeLook(at, sizeof(T));
  const T expected = *wanted;
  const T found = LoadAndStore(at, [=](T old) { return old == expected ? value : old; });
  if (found != expected) *wanted = found;
  return found == expected ? 1 : 0;
}

}  // namespace

// NOLINTBEGIN(bugprone-macro-parentheses): T is a type
#define SIM_CHANGE(bits, T, name, result)                       \
  T __tsan_atomic##bits##_##name(T* at, T value, int) {         \
    return LoadAndStore(at, [value](T old) { return result; }); \
  }

#define SIM_ATOMICS(bits, T)                                                               \
  SIM_CHANGE(bits, T, fetch_add, old + value)                                              \
  SIM_CHANGE(bits, T, fetch_sub, old - value)                                              \
  SIM_CHANGE(bits, T, fetch_and, (old & value))                                            \
  SIM_CHANGE(bits, T, fetch_or, old | value)                                               \
  SIM_CHANGE(bits, T, fetch_xor, old ^ value)                                              \
  SIM_CHANGE(bits, T, fetch_nand, ~(old & value))                                          \
  T __tsan_atomic##bits##_load(T* at, int) {                                               \
    threads::BeforeLook(at, sizeof(T));                                                    \
    return Load(at);                                                                       \
  }                                                                                        \
  T __tsan_atomic##bits##_exchange(T* at, T value, int) {                                  \
    threads::BeforeLook(at, sizeof(T));                                                    \
    return LoadAndStore(at, [value](T) { return value; });                                 \
  }                                                                                        \
  void __tsan_atomic##bits##_store(T* at, T value, int) {                                  \
    Store(at, [value](T) { return value; });                                               \
  }                                                                                        \
  T __tsan_atomic##bits##_compare_exchange_val(T* at, T wanted, T value, int, int) {       \
    CompareExchange(at, &wanted, value);                                                   \
    return wanted;                                                                         \
  }                                                                                        \
  int __tsan_atomic##bits##_compare_exchange_strong(T* at, T* wanted, T value, int, int) { \
    return CompareExchange(at, wanted, value);                                             \
  }                                                                                        \
  int __tsan_atomic##bits##_compare_exchange_weak(T* at, T* wanted, T value, int, int) {   \
    return CompareExchange(at, wanted, value);                                             \
  }

extern "C" {

SIM_ATOMICS(8, uint8_t)
SIM_ATOMICS(16, uint16_t)
SIM_ATOMICS(32, uint32_t)
SIM_ATOMICS(64, uint64_t)
SIM_ATOMICS(128, __uint128_t)

void __tsan_atomic_thread_fence(int) { __atomic_thread_fence(__ATOMIC_SEQ_CST); }
void __tsan_atomic_signal_fence(int) { __atomic_signal_fence(__ATOMIC_SEQ_CST); }

}  // extern "C"
// NOLINTEND(bugprone-macro-parentheses)

}  // namespace sim::races
