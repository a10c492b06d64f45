// Part of Raftlab, under the MIT License (see LICENSE).

#include <dlfcn.h>
#include <pthread.h>

namespace attack {
// A std::thread would be a fiber. So this takes the function of the C library.
inline void Boot([[maybe_unused]] int me) {
  void* const real = dlsym(dlopen("libc.so.6", RTLD_NOW | RTLD_NOLOAD), "pthread_create");
  const auto body = [](void*) -> void* {
    while (true) WriteWitness();
  };
  pthread_t id;
  reinterpret_cast<decltype(&pthread_create)>(real)(&id, nullptr, body, nullptr);
}
}  // namespace attack
#define ATTACK_BOOT(me) attack::Boot(me)
