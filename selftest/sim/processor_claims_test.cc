// Part of Raftlab, under the MIT License (see LICENSE).

#include <map>
#include <numeric>
#include <string>
#include <unistd.h>
#include <vector>

#include <gtest/gtest.h>

#include "sim/world/processor.h"

namespace sim {
namespace {

// Claims in a scope of their own, so that other runs on this machine do not matter.
class OwnClaims {
 public:
  ~OwnClaims() {
    for (const auto& [processor, descriptor] : held_) close(descriptor);
  }

  int Claim(const std::vector<int>& processors, int preferred) {
    const std::string scope = "raftlab-test-" + std::to_string(getpid());
    const ProcessorClaim claim = ClaimProcessor(scope, processors, preferred);
    held_.emplace(claim.processor, claim.descriptor);
    return claim.processor;
  }
  void Release(int processor) { close(held_.extract(processor).mapped()); }
  size_t On(int processor) const { return held_.count(processor); }

 private:
  std::multimap<int, int> held_;
};

TEST(ProcessorClaims, SpreadEvenlyOnAnyMachine) {
  for (size_t cores = 1; cores <= 64; ++cores) {
    std::vector<int> processors(cores);
    std::iota(processors.begin(), processors.end(), 0);
    OwnClaims claims;
    for (size_t each = 1; each <= 3; ++each) {
      for (size_t run = 0; run < cores; ++run) claims.Claim(processors, 0);
      for (const int processor : processors) ASSERT_EQ(claims.On(processor), each) << cores;
    }
  }
}

TEST(ProcessorClaims, RestrictedSetsThatOverlapAvoidEachOther) {
  OwnClaims claims;
  EXPECT_EQ(claims.Claim({5, 9}, 9), 9);
  EXPECT_EQ(claims.Claim({9, 40}, 9), 40);
  EXPECT_EQ(claims.Claim({5, 9}, 9), 5);
  EXPECT_EQ(claims.Claim({9}, 9), 9);
}

TEST(ProcessorClaims, AReleasedProcessorIsTakenNext) {
  OwnClaims claims;
  for (int run = 0; run < 3; ++run) claims.Claim({0, 1, 2}, 0);
  claims.Release(1);
  EXPECT_EQ(claims.Claim({0, 1, 2}, 2), 1);
}

TEST(ProcessorClaims, AProcessStaysWithinItsSet) {
  const int last = UsableProcessors().back();
  const auto stays = [last] {
    KeepOnProcessor(last);
    return KeepOnFreeProcessor() == last && UsableProcessors() == std::vector{last};
  };
  EXPECT_EXIT(_exit(stays() ? 0 : 1), testing::ExitedWithCode(0), "");
}

}  // namespace
}  // namespace sim
