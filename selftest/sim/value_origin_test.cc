// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/value_origin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sim::variables {
namespace {

// The machine has set `term` to 1 and `offset` to 29, and has read both before its crash.
std::vector<std::string_view> OriginsOfIndex(int64_t index) {
  const std::vector<Detail> term = {{.path = "term", .words = "0 -> 1", .type = nullptr}};
  const std::vector<Detail> offset = {{.path = "offset", .words = "0 -> 29", .type = nullptr}};
  const std::vector<Write> writes = {{.path = "term", .details = term, .place = "a.cc:1"},
                                     {.path = "offset", .details = offset, .place = "a.cc:2"}};
  std::vector<std::string_view> paths;
  for (const Step& origin :
       FindOrigins(0, {{"offset", "29"}, {"term", "1"}}, BadIndex{index, 1}, writes))
    paths.push_back(origin.first->path);
  return paths;
}

TEST(ValueOrigin, AFieldThatFitsDirectlyIsTheOnlySource) {
  EXPECT_THAT(OriginsOfIndex(28), testing::ElementsAre("offset"));
}

// The index may be 2 - 29 - 1, with the 2 from a message. A single origin would count as the culprit.
TEST(ValueOrigin, ANegativeDifferenceAlsoNamesTheSubtractedField) {
  EXPECT_THAT(OriginsOfIndex(-28), testing::ElementsAre("offset", "term"));
}

}  // namespace
}  // namespace sim::variables
