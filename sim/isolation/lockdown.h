// Part of Raftlab, under the MIT License (see LICENSE).
//
// Restricts a node's process to its memory and its frames. A seccomp filter refuses all other
// system calls, and cannot be removed. Refused calls are noted for the report. Only the node host's
// programs use this.
//
// A server may keep a debug log. So a file that it opens for writing is /dev/null, nearly all paths seem
// not to exist, and changes of folders seem to succeed. None of these calls reaches a file system.
//
// A hostile server can still
//
// - use the time and memory that it is allowed (memory_watch.h, RunOptions);
// - signal to another server by its speed, where the machine cannot switch the cycle counter off.
//   Some hypervisors and all Arm processors cannot. A use of the counter is a finding in the grade.

#ifndef RAFTLAB_SIM_ISOLATION_LOCKDOWN_H_
#define RAFTLAB_SIM_ISOLATION_LOCKDOWN_H_

#include <linux/filter.h>
#include <string>
#include <vector>

#include "sim/warning.h"

namespace sim {

// The filters. The node host makes them once, because that takes longer than a fork.
struct Lockdown {
  // In force while the student's program is loaded. Files can be read, but not written.
  std::vector<sock_filter> loading;
  // In force after the program is loaded, together with the first filter.
  std::vector<sock_filter> running;
};
Lockdown MakeLockdown();

inline constexpr int kMostFiles = 16;  // the loader opens one at a time

// The descriptor of all files that a server writes. The limit of descriptors lies below it, so a server
// that has closed it cannot put another file in its place.
inline constexpr int kDiscardedFile = kMostFiles;

// Limits time, memory and files, and forbids new privileges. Makes refused calls fail with EPERM
// and leave a note. REQUIRES: a node's process, before any of the student's code.
void LimitProcess();
// Puts one of the filters above in force. It stays until the process ends.
void PutInForce(const std::vector<sock_filter>& filter);

// Locks a child process down, without any student's code. Returns false if this machine cannot do
// that. Standard error then has the cause, as a sentence without its end.
bool TryLockdown(const Lockdown& lockdown);

// Returns a warning for each newly refused system call, once per call and process. It has the
// place of the call as a mark (threads/places.h).
std::vector<Warning> TakeRefusalWarnings();

}  // namespace sim

#endif  // RAFTLAB_SIM_ISOLATION_LOCKDOWN_H_
