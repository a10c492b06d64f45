// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lets several fibers act as one thread: they have its id and its thread_local variables. A library with
// callbacks needs this, because its users expect one thread for all callbacks (labrpc/event_loop.h).

#ifndef RAFTLAB_SIM_THREAD_IDENTITY_H_
#define RAFTLAB_SIM_THREAD_IDENTITY_H_

#include <memory>
#include <pthread.h>

namespace sim {

namespace threads {
class Storage;
}

class ThreadIdentity {
 public:
  // The identity of the calling fiber, which outlives that fiber. Outside of a fiber, it is the identity
  // of the fiber that opens the first Scope.
  ThreadIdentity();
  ~ThreadIdentity();
  ThreadIdentity(const ThreadIdentity&) = delete;
  ThreadIdentity& operator=(const ThreadIdentity&) = delete;

  // While this object lives, the calling fiber has the identity. REQUIRES: a fiber of the same machine.
  class Scope {
   public:
    explicit Scope(ThreadIdentity* identity);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    pthread_t own_id_ = 0;
    std::shared_ptr<threads::Storage> own_storage_;
  };

 private:
  void CopyFromCaller();

  pthread_t id_ = 0;
  std::shared_ptr<threads::Storage> storage_;
};

}  // namespace sim

#endif  // RAFTLAB_SIM_THREAD_IDENTITY_H_
