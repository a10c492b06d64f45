// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/system_random.h"
#include "sim/world/symbolize.h"
#include "tests/harness/runner.h"

namespace {

// This runs before the initialisers of all global variables. No run's seed is known yet.
[[gnu::constructor(101)]] void BeginProgram() { sim::BeginLoading({}); }

}  // namespace

int main(int argc, char** argv) {
  sim::EndLoading();
  sim::SetGivenFiles(RAFTLAB_GIVEN_FILES);
  return tests::Main(argc, argv);
}
