// Part of Raftlab, under the MIT License (see LICENSE).
//
// The thread_local variables, exceptions and pthread keys of a fiber. The process has one real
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
  // All fibers begin with the changes of `set_up`, and share each pointer to its result. This serves
  // Boost.Fiber, whose pointer to the running context is a private thread_local variable: its address
  // can only be found by a search for its value (README.md).
  // REQUIRES: no fiber exists yet.
  static void ShareChangesOf(const void* (*set_up)());
  // From now on, switches also copy the variables of newly loaded modules.
  static void AddModules();
  // glibc reuses the number of a deleted key. The new key must not get the values of the old one.
  static void NoteNewKey(pthread_key_t key, Destructor destroy);
  static void NoteDeletedKey(pthread_key_t key);

  // Gives all variables their first values. REQUIRES: the storage is not in use.
  void Reset();

  // These require that the storage is in use.
  bool HasChanged() const;
  void SwitchTo(Storage* next);
  int SetKey(pthread_key_t key, const void* value);
  void AtExit(Destructor destroy, void* object) { destructors_.emplace_back(destroy, object); }
  void RunDestructors();

 private:
  struct KeyValue {
    pthread_key_t key;
    int generation;
    void* value;  // the one that is not in use
  };

  void DropDeletedKeys();
  void SwapKeys();

  std::string bytes_;
  std::vector<KeyValue> keys_;
  std::vector<std::pair<Destructor, void*>> destructors_;
};

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_STORAGE_H_
