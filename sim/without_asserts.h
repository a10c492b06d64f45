// Part of Raftlab, under the MIT License (see LICENSE).
//
// Up to 0.11.0, NDEBUG removed each `assert` of a lab's code before the compiler saw it. So a solution
// that has always built may have an assertion with a stale name. A solution that counts without its assertions
// has this header after cmake/precompiled.h in all sources, as those releases compiled it.
//
// Internal: this header may change in any release.

#ifndef RAFTLAB_SIM_WITHOUT_ASSERTS_H_
#define RAFTLAB_SIM_WITHOUT_ASSERTS_H_

#ifndef NDEBUG
#define NDEBUG
#endif
#include <cassert>  // it defines the macro anew at each #include

#endif  // RAFTLAB_SIM_WITHOUT_ASSERTS_H_
