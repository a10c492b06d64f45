// Part of Raftlab, under the MIT License (see LICENSE).
//
// Turns signals, escaped exceptions and endless loops of a run's process into named verdicts.

#ifndef RAFTLAB_SIM_WORLD_SIGNALS_H_
#define RAFTLAB_SIM_WORLD_SIGNALS_H_

namespace sim {

// Installs crash handlers on their own stack, a std::terminate handler, and watchdogs for endless
// loops and blocked processes. Call once in a run's process, before its world begins.
void InstallSignalHandlers();

// Ends the run as a crash if InstallSignalHandlers catches this signal, and otherwise returns. For a
// process that may not really send itself a signal, as abort() does (isolation/lockdown.h).
void FailIfCrashSignal(int number);

// Fails if the process has used up its CPU time. The world calls this between two events.
void CheckCpuLimit();
// Fails the run if it has exceeded the memory of sim/limits.h. CheckCpuLimit calls this now and then.
void CheckMemoryLimit();

// Switches the processor's cycle counter off in a judge's process, as it is off in the nodes'
// processes. Otherwise the kernel switches it twice in each step, and a hypervisor makes that slow.
// The judge's first use switches it on again. Does nothing before InstallSignalHandlers.
// REQUIRES: the process starts no other program afterwards.
void RestCycleCounter();

// Marks this process as a node's, so that every error in it counts as the student's.
// While `*waiting` is true, the process may be blocked.
void SetNodeProcess(const bool* waiting);

}  // namespace sim

#endif  // RAFTLAB_SIM_WORLD_SIGNALS_H_
