// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/value_origin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace sim::variables {
namespace {

// The machine has set `term` to 1 and `offset` to 29, and has read both before its crash.
std::vector<std::string_view> OriginsOfIndex(int64_t index) {
  const std::vector<Detail> term = {
      {.form = Detail::Form::kNumber, .path = "term", .before = "0", .after = "1"}};
  const std::vector<Detail> offset = {
      {.form = Detail::Form::kNumber, .path = "offset", .before = "0", .after = "29"}};
  const Event event;
  std::vector<Write> writes(2);
  for (Write& write : writes) write.event = &event;
  writes[0].path = "term";
  writes[0].details = term;
  writes[1].path = "offset";
  writes[1].details = offset;
  std::vector<std::string_view> paths;
  for (const ValueSource& origin :
       FindOrigins(0, {{"offset", "29"}, {"term", "1"}}, BadIndex{index, 1}, writes))
    paths.push_back(origin.write->path);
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
