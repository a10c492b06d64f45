// Part of Raftlab, under the MIT License (see LICENSE).
//
// A sandboxed program must not make user namespaces, because they open much of the kernel to it.
// Bubblewrap's --disable-userns forbids them by writing to /proc/sys, which Docker mounts read-only.
// There, a seccomp filter refuses the system calls instead.

#ifndef RAFTLAB_RUNNER_SYSTEM_NAMESPACE_FILTER_H_
#define RAFTLAB_RUNNER_SYSTEM_NAMESPACE_FILTER_H_

#include <string>
#include <vector>

namespace runner {

// Returns the beginning of a command that starts bubblewrap and forbids user namespaces inside it.
// Further options of bubblewrap may follow, and they must include --unshare-user.
std::vector<std::string> BubblewrapWithoutUserNamespaces();

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_NAMESPACE_FILTER_H_
