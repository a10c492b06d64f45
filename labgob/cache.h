// Part of Raftlab, under the MIT License (see LICENSE).
//
// A cache for all threads. A thread_local one would be empty for each new fiber. Internal to labgob.

#ifndef RAFTLAB_LABGOB_CACHE_H_
#define RAFTLAB_LABGOB_CACHE_H_

#include <atomic>

namespace labgob {

// Lends the one T of the process while this object lives. If another thread has it, lends a new T.
template <class T>
class Cache {
 public:
  Cache() : value_(idle_.exchange(nullptr)) {
    if (value_ == nullptr) value_ = new T;
  }
  ~Cache() { delete idle_.exchange(value_); }
  Cache(const Cache&) = delete;
  Cache& operator=(const Cache&) = delete;

  T* operator->() const { return value_; }

 private:
  static inline std::atomic<T*> idle_ = nullptr;
  T* value_;
};

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_CACHE_H_
