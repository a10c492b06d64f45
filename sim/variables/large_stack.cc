// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/large_stack.h"

#include <ucontext.h>

namespace sim::variables {

void RunOnLargeStack(const std::function<void()>& work) {
  static char stack[8 << 20];
  static ucontext_t caller;
  static ucontext_t worker;
  static const std::function<void()>* current_work;  // makecontext passes only integers
  current_work = &work;
  getcontext(&worker);
  worker.uc_stack.ss_sp = stack;
  worker.uc_stack.ss_size = sizeof(stack);
  worker.uc_link = &caller;
  void (*const start)() = [] { (*current_work)(); };
  makecontext(&worker, start, 0);
  swapcontext(&caller, &worker);
  current_work = nullptr;
}

}  // namespace sim::variables
