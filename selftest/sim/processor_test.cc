// Part of Raftlab, under the MIT License (see LICENSE).
//
// Arithmetic in which x86-64 and Arm differ by default. selftest/tree/arm_test.sh runs this on Arm.

#include <limits>

#include <gtest/gtest.h>

namespace {

TEST(Processor, CharHasASign) { EXPECT_TRUE(std::numeric_limits<char>::is_signed); }

// A fused multiply-add would give 5.6e-17.
TEST(Processor, AProductIsRoundedBeforeASum) {
  const volatile double tenth = 0.1;
  EXPECT_EQ(tenth * 10 - 1, 0.0);
}

}  // namespace
