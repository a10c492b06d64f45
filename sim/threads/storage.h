// Part of Raftlab, under the MIT License (see LICENSE).
//
// The thread_local variables, errno, exceptions and pthread keys of a fiber. The process has one real
// thread, so each switch copies them out and in.

#ifndef RAFTLAB_SIM_THREADS_STORAGE_H_
#define RAFTLAB_SIM_THREADS_STORAGE_H_

#include <pthread.h>
#include <string>
#include <utility>
#include <vector>

namespace sim::threads {

using Destructor = void (*)(void*);

class Storage {
 public:
  // All fibers begin with the changes of `set_up`, and share each pointer to its result.
  // REQUIRES: no fiber exists yet.
  static void ShareChangesOf(const void* (*set_up)());
  // From now on, switches also copy the variables of newly loaded modules.
  static void AddModules();
  static void SetKeyDestructor(pthread_key_t key, Destructor destroy);

  // Gives all variables their first values. REQUIRES: the storage is not in use.
  void Reset();

  // These require that the storage is in use.
  bool HasChanged() const;
  void SwitchTo(Storage* next);
  int SetKey(pthread_key_t key, const void* value);
  void AtExit(Destructor destroy, void* object) { destructors_.emplace_back(destroy, object); }
  void RunDestructors();

 private:
  void SwapKeys();

  std::string bytes_;
  int error_ = 0;
  std::vector<std::pair<pthread_key_t, void*>> keys_;  // with the value that is not in use
  std::vector<std::pair<Destructor, void*>> destructors_;
};

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_STORAGE_H_
