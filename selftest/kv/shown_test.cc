// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/shown.h"

#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "gtest/gtest.h"
#include "labgob/labgob.h"

namespace tests::shown {

struct Wide {
  bool is_done = false;
  std::string note;
  std::vector<int> numbers;
  int count = 0;
};
BOOST_DESCRIBE_STRUCT(Wide, (), (is_done, note, numbers, count))

namespace {

TEST(ShownTest, AShortMessageHasAllItsFields) {
  EXPECT_EQ(Fields(labgob::Encode(Wide{})),
            R"(Wide{is_done: false, note: "", numbers: [], count: 0})");
}

TEST(ShownTest, ALongMessageLosesItsEmptyFieldsButNoText) {
  const std::vector<Wide> list = {
      {.note = R"(a: 0, "b: 0})"}, {.count = 10}, {}, {.is_done = true}};
  EXPECT_EQ(
      Fields(labgob::Encode(list)),
      R"([Wide{note: "a: 0, \"b: 0}"}, Wide{count: 10}, Wide{}, Wide{is_done: true}] (without empty fields))");
}

}  // namespace
}  // namespace tests::shown
