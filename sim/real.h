// Part of Raftlab, under the MIT License (see LICENSE).
//
// The way from a replaced function of the system to the real one.

#ifndef RAFTLAB_SIM_REAL_H_
#define RAFTLAB_SIM_REAL_H_

#include <atomic>
#include <dlfcn.h>

namespace sim {

// Needs no lock and no guard of a static variable, because these are replaced, too.
inline void* FindReal(const char* name, std::atomic<void*>* known) {
  if (void* const real = known->load(std::memory_order_relaxed)) return real;
  // On x86-64, dlsym may find a pthread_cond function from before 2003.
  const bool has_versions = __builtin_strncmp(name, "pthread_cond_", 13) == 0;
  void* const versioned = has_versions ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : nullptr;
  return *known = versioned != nullptr ? versioned : dlsym(RTLD_NEXT, name);
}

}  // namespace sim

// The real function with this name. `like` is a function of the same type.
#define SIM_REAL_LIKE(like, name)                        \
  reinterpret_cast<decltype(&(like))>([] {               \
    static constinit std::atomic<void*> known = nullptr; \
    return ::sim::FindReal(#name, &known);               \
  }())
#define SIM_REAL(name) SIM_REAL_LIKE(name, name)

#endif  // RAFTLAB_SIM_REAL_H_
