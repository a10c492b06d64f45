// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/system_random.h"
#include "sim/world/symbolize.h"
#include "tests/harness/runner.h"

namespace {

// This runs before the initialisers of all global variables. No run's seed is known yet.
[[gnu::constructor(101)]] void BeginProgram() { sim::BeginLoading({}); }

}  // namespace

namespace tests {

// The programs of a lab that is built later have a definition of their own (cmake/lab_targets.cmake).
[[gnu::weak]] const char* GivenFiles() { return RAFTLAB_GIVEN_FILES; }

}  // namespace tests

int main(int argc, char** argv) {
  sim::EndLoading();
  sim::SetGivenFiles(tests::GivenFiles());
  return tests::Main(argc, argv);
}
