// Part of Raftlab, under the MIT License (see LICENSE).
//
// Each fiber is a POSIX thread, and thereby a thread of the C++ library. posix.cc replaces the system's
// functions by those of this folder.
//
// The state of a mutex or condition is not in the program's object, but in a table of its machine,
// keyed by the object's address. So a crash releases all locks, and machines in one process never
// wait for each other, even on a global mutex.

#ifndef RAFTLAB_SIM_THREADS_THREAD_H_
#define RAFTLAB_SIM_THREADS_THREAD_H_

#include <map>
#include <memory>
#include <pthread.h>
#include <unordered_map>
#include <vector>

#include "sim/fiber.h"
#include "sim/machine.h"
#include "sim/mutex.h"
#include "sim/threads/lock.h"
#include "sim/threads/modules.h"
#include "sim/threads/storage.h"
#include "sim/threads/waits.h"

namespace sim::threads {

struct Joinable {
  bool has_ended = false;
  void* result = nullptr;
  WaitQueue ended;
};

// The state that a real process would have, for one incarnation of one machine. Never iterate over
// a table that is keyed by address, because the run would then depend on addresses.
struct Process {
  Module program;            // has the server's code
  uint64_t random_bits = 0;  // from the run's seed, for values that differ between real processes
  Nanos cpu_time = 0;        // what clock() shows: the time of spins, and a little for each read
  pthread_t last_id = 0;
  std::map<pthread_t, Joinable> joinable;
  std::unordered_map<const void*, Lock> locks;
  std::unordered_map<const void*, CondVar> conditions;
  std::unordered_map<const void*, WaitQueue> queues;
  std::unordered_map<const void*, Barrier> barriers;
  std::vector<Sleeper*> sleepers;
  std::vector<std::shared_ptr<Storage>> pool;  // see PooledThread
};

// The part of a Fiber that only this folder needs.
struct Thread {
  pthread_t id = 0;
  // Fibers with one ThreadIdentity share their storage, and the test's fiber shares the real thread's.
  std::shared_ptr<Storage> storage;
  int saved_errno = 0;
  Spinning spinning;
};

// --- For the machine and the scheduler. ---

// `program` is an address in the server's code, or null for the code of this program.
Process* BeginProcess(Machine* machine, const void* program);
// REQUIRES: its fibers are abandoned.
void EndProcess(Process* process);
// The first fiber of the judge runs the test. It continues the real thread, with its id and variables.
void BeginThread(Fiber* fiber);
// Destroys the thread_local variables of the calling fiber, unless another owner still needs them.
void EndThread();
// Gives the calling fiber other thread_local variables, and returns those that it had.
std::shared_ptr<Storage> ExchangeStorage(std::shared_ptr<Storage> next);
// Switches thread-local storage and errno between two fibers. Null stands for the real thread,
// which runs the world's event loop.
void SwitchStorage(Fiber* from, Fiber* to);

// Each RPC handler runs on a new fiber, but a real server would reuse the threads of a pool. While
// this object lives, the fiber has the thread_local variables that an earlier handler has left.
// Otherwise a thread_local random generator would give each request the same numbers.
class PooledThread {
 public:
  PooledThread();
  ~PooledThread();
  PooledThread(const PooledThread&) = delete;
  PooledThread& operator=(const PooledThread&) = delete;

 private:
  std::shared_ptr<Storage> own_;
};

// --- For the replaced functions. They return 0, or the error of POSIX. ---

// The fiber that runs. Null outside of a world, where the real functions apply.
Fiber* Self();
// True on the fiber of a server or of a client, and false on a fiber of the test.
bool IsOnNode();
// The Process of the running fiber. A test's callback runs on no fiber, and gets the judge's
// Process.
Process& OwnProcess();

int Create(pthread_t* id, const pthread_attr_t* attributes, void* (*body)(void*), void* argument);
int Join(pthread_t id, void** result, Nanos deadline);
int Detach(pthread_t id);
[[noreturn]] void Exit(void* result);

// True if the initialiser of a global variable has started a real thread (posix.cc).
bool HasEarlyThread();

}  // namespace sim::threads

#endif  // RAFTLAB_SIM_THREADS_THREAD_H_
