// Part of Raftlab, under the MIT License (see LICENSE).

#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "labgob/labgob.h"

namespace describe_test {

using labgob::Encode;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

struct LogEntry {
  int64_t term = 0;
  std::string command;
};
BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command))

struct AppendEntriesArgs {
  int64_t term = 3;
  int64_t leader_id = 1;
  std::vector<LogEntry> entries;
  int64_t leader_commit = -1;
};
BOOST_DESCRIBE_STRUCT(AppendEntriesArgs, (), (term, leader_id, entries, leader_commit))

enum class Error : uint8_t { kOk, kWrongLeader, kTooLate = 4 };

struct Nothing {};
BOOST_DESCRIBE_STRUCT(Nothing, (), ())

template <class Command>
struct Op {
  Command command;
};
BOOST_DESCRIBE_STRUCT(Op<int>, (), (command))

template <class T>
std::string Text(const T& value, size_t max_chars = 400) {
  return labgob::Describe(Encode(value), max_chars).value();
}

TEST(Describe, EnumsByName) {
  EXPECT_EQ(Text(Error::kWrongLeader), "kWrongLeader");
  EXPECT_EQ(Text(std::vector<Error>{Error::kTooLate, Error{3}, Error{200}}), "[kTooLate, 3, 200]");
}

TEST(Describe, PlainValues) {
  EXPECT_EQ(Text(true), "true");
  EXPECT_EQ(Text(std::numeric_limits<int64_t>::min()), "-9223372036854775808");
  EXPECT_EQ(Text(std::numeric_limits<uint64_t>::max()), "18446744073709551615");
  EXPECT_EQ(Text(int8_t{-1}), "-1");
  EXPECT_EQ(Text(0.1), "0.1");
  EXPECT_EQ(Text(0.1f), "0.1");
  EXPECT_EQ(Text(std::string("a\"b\n\0\xff", 6)), R"("a\"b\n\x00\xff")");
}

TEST(Describe, Containers) {
  EXPECT_EQ(Text(std::vector<int>{1, 2}), "[1, 2]");
  EXPECT_EQ(Text(std::array<bool, 2>{true, false}), "[true, false]");
  EXPECT_EQ(Text(std::set<std::string>{"b", "a"}), R"({"a", "b"})");
  EXPECT_EQ(Text(std::map<std::string, int>{{"x", 1}, {"y", 2}}), R"({"x": 1, "y": 2})");
  EXPECT_EQ(Text(std::pair<int, std::string>{1, "x"}), R"((1, "x"))");
  EXPECT_EQ(Text(std::optional<int>()), "none");
  EXPECT_EQ(Text(std::optional<int>(3)), "3");
}

TEST(Describe, Structs) {
  EXPECT_EQ(Text(Nothing{}), "Nothing{}");
  EXPECT_EQ(Text(Op<int>{4}), "Op{command: 4}");
  EXPECT_EQ(
      Text(AppendEntriesArgs{.entries = {{1, "x"}, {2, "y"}}}),
      R"(AppendEntriesArgs{term: 3, leader_id: 1, entries: [LogEntry{term: 1, command: "x"}, )"
      R"(LogEntry{term: 2, command: "y"}], leader_commit: -1})");
}

// The fields after a long list must stay visible.
TEST(Describe, LongValuesAreCut) {
  const std::string text = Text(AppendEntriesArgs{.entries = std::vector<LogEntry>(1000)});
  EXPECT_LE(text.size(), 400u);
  EXPECT_THAT(text, HasSubstr(" more], leader_commit: -1}"));
  EXPECT_EQ(Text(std::string(5000, 'x'), 20), R"("xxxxxxxxxx..." (...)");
  EXPECT_EQ(Text(std::string(5000, 'x'), 40), R"("xxxxxxxxxxxxxxxxxxxx..." (5000 bytes))");
  EXPECT_EQ(Text(std::vector<int>(1000), 20), "[0, 0, 0, ... 997...");
  EXPECT_EQ(Text(std::vector<int>(1000), 0), "");
  EXPECT_EQ(Text(std::vector<int>(1000), 2), "..");
  EXPECT_GT(Text(std::vector<int>(1000), 1'000'000).size(), 2999u);
}

TEST(Describe, AValueInAString) {
  const std::string entry = Encode(LogEntry{.term = 7, .command = Encode(std::vector<int>{1, 2})});
  EXPECT_EQ(*labgob::Describe(entry), "LogEntry{term: 7, command: [1, 2]}");
  // Text that only begins like an encoded value is shown as text.
  EXPECT_EQ(Text(std::string("\xE1nothing")), R"("\xe1nothing")");
  std::string deep;
  for (int i = 0; i < 10'000; ++i) deep = Encode(deep);
  EXPECT_LE(Text(deep).size(), 400u);
}

TEST(Describe, FieldsHaveABriefFormAndListTheirValues) {
  const std::string command = Encode(AppendEntriesArgs{.entries = {{7, "a\nName{"}}});
  const auto fields = labgob::DescribeFields(Encode(LogEntry{1, command}), 600);
  ASSERT_EQ(fields.size(), 2U);
  EXPECT_EQ(fields[1].name, "command");
  EXPECT_EQ(
      fields[1].text,
      R"({term: 3, leader_id: 1, entries: [{term: 7, command: "a\nName{"}], leader_commit: -1})");
  EXPECT_EQ(fields[1].brief, "{term: 3, leader_id: 1, entries: [1 item], leader_commit: -1}");
  EXPECT_THAT(fields[1].integers, ElementsAre("3", "1", "7", "-1"));
  EXPECT_THAT(fields[1].strings, ElementsAre("a\nName{"));
  EXPECT_EQ(labgob::DescribeFields(Encode(std::string(40, 'x')), 600).at(0).brief,
            R"("xxxxxxxxxxx..." (40 bytes))");
  const auto brief_of = [](const LogEntry& entry) {
    return labgob::DescribeFields(Encode(LogEntry{1, Encode(entry)}), 600).at(1).brief;
  };
  EXPECT_EQ(brief_of({0, ""}), "{}");
  EXPECT_EQ(brief_of({0, "a"}), R"({term: 0, command: "a"})");
}

struct Stamped {
  int64_t term = 0;
  std::vector<std::pair<int, std::optional<LogEntry>>> entries;
  std::vector<Stamped> older;
};
BOOST_DESCRIBE_STRUCT(Stamped, (), (term, entries, older))

struct OtherEntry {
  std::string command;
  bool is_noop = false;
};
BOOST_DESCRIBE_STRUCT(OtherEntry, (), (command, is_noop))

struct OtherStamped {
  std::vector<std::pair<int, std::optional<OtherEntry>>> entries;
  std::vector<OtherStamped> older;
};
BOOST_DESCRIBE_STRUCT(OtherStamped, (), (entries, older))

TEST(Describe, CompareFields) {
  const std::string bytes = Encode(OtherStamped{});
  const auto changes = labgob::CompareFields<Stamped>(bytes);
  ASSERT_TRUE(changes.ok());
  EXPECT_THAT(changes->missing, ElementsAre("term", "entries.term"));
  EXPECT_THAT(changes->added, ElementsAre("entries.is_noop"));
  EXPECT_TRUE(Encode(OtherStamped{.entries = {{1, OtherEntry{}}}, .older = {}})
                  .starts_with(changes->description));
  EXPECT_FALSE(Encode(Stamped{}).starts_with(changes->description));

  const auto same = labgob::CompareFields<Stamped>(Encode(Stamped{}));
  EXPECT_THAT(same->missing, IsEmpty());
  EXPECT_THAT(same->added, IsEmpty());
  EXPECT_THAT(labgob::CompareFields<Stamped>(Encode(1))->missing, IsEmpty());
}

TEST(Describe, Errors) {
  EXPECT_THAT(std::string(labgob::Describe("").status().message()),
              HasSubstr("no bytes: nothing was ever saved or sent"));
  EXPECT_THAT(std::string(labgob::CompareFields<LogEntry>("").status().message()),
              HasSubstr("no bytes"));
  EXPECT_THAT(std::string(labgob::Describe("hello").status().message()),
              HasSubstr("not made by labgob::Encode"));
  EXPECT_FALSE(labgob::Describe(Encode(1) + "x").ok());
}

}  // namespace describe_test
