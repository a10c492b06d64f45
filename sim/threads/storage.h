// Part of Raftlab, under the MIT License (see LICENSE).
//
// Thread-local storage (TLS) for fibers: thread_local variables, exceptions in flight and pthread
// keys. The process has one real thread, and so one real TLS. Each switch saves it in the Storage
// of the old fiber, and loads that of the new fiber. A Storage is "in use" while its values are
// loaded.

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
  // Calls `set_up`, and compares the TLS before and after. Each changed byte becomes the initial
  // value for all fibers. Each word that equals the returned pointer is excluded from switches, so
  // all fibers share it. This is for Boost.Fiber's pointer to the running context: that variable is
  // private, so only a search for its value finds it (README.md). REQUIRES: no fiber exists yet.
  static void ShareChangesOf(const void* (*set_up)());
  // From now on, switches also copy the variables of newly loaded modules.
  static void AddModules();
  // glibc reuses the number of a deleted key. The new key must not get the values of the old one.
  static void NoteNewKey(pthread_key_t key, Destructor destroy);
  static void NoteDeletedKey(pthread_key_t key);

  // Gives all variables their initial values, as in a new thread. REQUIRES: the storage is not in
  // use.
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
    void* value;  // the fiber's value, or the real thread's while this storage is in use
  };

  void DropDeletedKeys();
  void SwapKeys();

  std::string bytes_;
  std::vector<KeyValue> keys_;
  std::vector<std::pair<Destructor, void*>> destructors_;
};

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_STORAGE_H_
