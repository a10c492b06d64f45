// Part of Raftlab, under the MIT License (see LICENSE).
//
// The program and the shared libraries of this process.

#ifndef RAFTLAB_SIM_THREADS_MODULES_H_
#define RAFTLAB_SIM_THREADS_MODULES_H_

#include <cstdint>
#include <span>
#include <vector>

namespace sim::threads {

struct Module {
  uintptr_t begin = 0;
  uintptr_t end = 0;
  bool is_runtime = false;  // of C, of C++ or of a sanitizer
  // The module's thread-local storage (TLS) in the real thread. Empty if all fibers share these
  // variables, so that no switch copies them.
  std::span<char> thread_locals = {};
  std::span<const char> first_values = {};  // the initial TLS image; bytes beyond it are 0

  bool Has(const void* address) const {
    return reinterpret_cast<uintptr_t>(address) - begin < end - begin;
  }
};

// Adds the modules that were loaded since the last call, and returns all. The program is the first.
const std::vector<Module>& FindModules();
// Null for an address in the heap or on a stack. REQUIRES: FindModules has been called.
const Module* ModuleOf(const void* address);

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_MODULES_H_
