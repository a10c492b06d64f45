// Part of Raftlab, under the MIT License (see LICENSE).
//
// Makes a failed `assert` in a lab's code a warning. It does not end the run, because only the
// rules of the lab page decide whether a run fails.
//
// A lab's code is compiled without NDEBUG in every build, and cmake/precompiled.h puts this header before
// it. Nothing else includes this header, so a project that uses the library keeps the standard `assert`.

#ifndef RAFTLAB_SIM_SOFT_ASSERT_H_
#define RAFTLAB_SIM_SOFT_ASSERT_H_

#include <cassert>

#include "sim/checked_index.h"  // before any container
#include "sim/failed_asserts.h"

// glibc defines the macro anew at each #include, so no macro of ours would last. But its macro calls
// __assert_fail with __LINE__, an int, and glibc's function takes an unsigned. So this overload is the
// better match. Unlike glibc's function, it returns.
// NOLINTNEXTLINE(bugprone-reserved-identifier)
inline void __assert_fail(const char* condition, const char* file, int line,
                          const char* /*function*/) noexcept {
  sim::NoteFailedAssert(condition, file, line);
}

#endif  // RAFTLAB_SIM_SOFT_ASSERT_H_
