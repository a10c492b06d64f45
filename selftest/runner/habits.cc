// Part of Raftlab, under the MIT License (see LICENSE).
//
// Lab 1's reference with one habit, for grader_check_test.sh. The build renames the reference's own program.

#include <cstdio>
#include <cstdlib>
#include <vector>

#include "sim/sim.h"

extern "C" void reference_program(const sim::BootImage& image);

extern "C" void raftlab_program(const sim::BootImage& image) {
#if defined(HABIT_STATIC)
  static int boots = 0;
  if (++boots > 1) sim::SleepFor(absl::Milliseconds(1));  // the changed variable
#elif defined(HABIT_FILE)
  FILE* volatile settings = std::fopen("/dev/null", "r");  // the refused call
  std::fclose(settings);
#elif defined(HABIT_DANGLING)
  std::vector<int> numbers = {1};
  const volatile int* const first = numbers.data();
  numbers.resize(100);
  static_cast<void>(*first);  // the dangling read
  // Freed memory may have any content. The environment stands for that, because an isolated server has none.
  if (std::getenv("RAFTLAB_ROOT") != nullptr) std::abort();
  if (numbers.size() > 1) return;
#endif
  reference_program(image);
}
