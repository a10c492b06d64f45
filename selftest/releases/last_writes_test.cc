// Part of Raftlab, under the MIT License (see LICENSE).
//
// Uses last_writes.h as a program for 0.20.0 does.

#include "tests/oracles/diagnosis/last_writes.h"

#include <gtest/gtest.h>

namespace tests::diagnosis::writes {
namespace {

using sim::variables::Detail;

std::string TextOf(const std::optional<ShownWrite>& shown) {
  return shown.has_value() ? shown->what : "none";
}

class LastWritesTest : public testing::Test {
 protected:
  const Binding bound_ = {.term = "term", .log = "log"};
  const std::vector<Detail> term_ = {{"term", "1 -> 2", nullptr, "2"}};
  const std::vector<Detail> log_ = {{"log", std::string(60, 'x'), nullptr}};
  const std::vector<Detail> next_ = {{"next_index_[1]", "3 -> 8", nullptr, "8"}};
  const std::vector<Detail> match_ = {{"match_index_[1]", "0 -> 7", nullptr, "7"}};
  std::vector<Write> writes_ = {
      {.path = "term", .text = "2", .details = term_, .place = "a.cc:1"},
      {.path = "log", .removed = 7, .size = 2, .details = log_, .place = "a.cc:2"},
      {.path = "next_index_", .details = next_, .place = "a.cc:3"},
      {.path = "match_index_", .details = match_, .place = "a.cc:4"}};
};

TEST_F(LastWritesTest, FindsBoundAndNamedVariables) {
  const LastWrites last(0, writes_, bound_);
  EXPECT_EQ(TextOf(last.Of(Variable::kTerm)), "term: 1 -> 2");
  EXPECT_EQ(TextOf(last.Of(Variable::kLog)), "log shrank from size 9 to 2");
  EXPECT_EQ(TextOf(last.Of(Variable::kNext)), "next_index_[1]: 3 -> 8");
  EXPECT_EQ(TextOf(last.Of(Variable::kCommit)), "none");
}

TEST_F(LastWritesTest, FindsTheIndexThatLeadsToAPosition) {
  const LastWrites last(0, writes_, bound_);
  EXPECT_EQ(TextOf(last.OfIndexLeadingTo(7)), "next_index_[1]: 3 -> 8");
  EXPECT_EQ(TextOf(last.OfIndexLeadingTo(3)), "none");
}

TEST_F(LastWritesTest, FindsAMatchWithoutAnAcknowledgement) {
  const Event refusal = {.kind = Event::Kind::kReturned,
                         .request = std::make_shared<Request>(Request{.to = 1, .term = 2})};
  EXPECT_EQ(TextOf(LastWrites(0, writes_, bound_).OfUnbackedMatch({&refusal, 1})),
            "match_index_[1]: 0 -> 7, but the acknowledgements received from n1 in term 2 reach "
            "only index 0");
}

TEST_F(LastWritesTest, APowerCutHidesEarlierWrites) {
  writes_.insert(writes_.begin() + 1, Write{});
  EXPECT_EQ(LastWrites(0, writes_, bound_).latest().size(), 3);
}

}  // namespace
}  // namespace tests::diagnosis::writes
