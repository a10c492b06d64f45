// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/processor.h"

#include <algorithm>
#include <cerrno>
#include <sched.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"

namespace sim {
namespace {

// With more pinned processes on each processor, the choice hardly matters.
constexpr int kMostClaims = 64;

// An abstract socket's name begins with a null byte (unix(7)). It needs no file or permission, and the
// kernel frees it even if its owner is killed. Nobody can connect, because the socket never listens.
bool BindAbstractName(int descriptor, const std::string& name) {
  sockaddr_un address = {.sun_family = AF_UNIX};
  name.copy(address.sun_path + 1, sizeof(address.sun_path) - 1);
  return bind(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0;
}

}  // namespace

void KeepOnProcessor(int processor) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(static_cast<size_t>(processor), &set);
  sched_setaffinity(0, sizeof(set), &set);
}

std::vector<int> UsableProcessors() {
  std::vector<int> processors;
  cpu_set_t set;
  CPU_ZERO(&set);
  if (sched_getaffinity(0, sizeof(set), &set) != 0) return processors;
  for (int processor = 0; processor < CPU_SETSIZE; ++processor) {
    if (CPU_ISSET(static_cast<size_t>(processor), &set)) processors.push_back(processor);
  }
  return processors;
}

ProcessorClaim ClaimProcessor(const std::string& scope, std::vector<int> processors,
                              int preferred) {
  const int descriptor = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (descriptor < 0) return {.processor = preferred};
  std::rotate(processors.begin(), std::ranges::find(processors, preferred), processors.end());
  for (size_t i = 0; i < kMostClaims * processors.size(); ++i) {
    const int processor = processors[i % processors.size()];
    const std::string name = absl::StrCat(scope, "-", processor, "-", i / processors.size());
    if (BindAbstractName(descriptor, name))
      return {.processor = processor, .descriptor = descriptor};
    if (errno != EADDRINUSE) break;
  }
  close(descriptor);
  return {.processor = preferred};
}

int KeepOnFreeProcessor() {
  // The kernel has started this process on an idle processor if it could. That choice also accounts for
  // load without claims: compilers, other programs and other containers.
  const int processor =
      ClaimProcessor("raftlab-processor", UsableProcessors(), sched_getcpu()).processor;
  KeepOnProcessor(processor);
  return processor;
}

}  // namespace sim
