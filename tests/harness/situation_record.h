// Part of Raftlab, under the MIT License (see LICENSE).
//
// Situations (sim/world/situation.h) on their way from a test program to ./lab. Each line is one of
// these structs as JSON.
//
//   --list-situations          prints a ListedSituation for each situation
//   --worker --reached FILE    appends a ReachedSituations to the file for each run

#ifndef RAFTLAB_TESTS_HARNESS_SITUATION_RECORD_H_
#define RAFTLAB_TESTS_HARNESS_SITUATION_RECORD_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace tests {

struct ListedSituation {
  std::string id;
  std::string stage;
  std::string sentence;
  std::vector<std::string> tests;
  bool is_feature = false;
};
BOOST_DESCRIBE_STRUCT(ListedSituation, (), (id, stage, sentence, tests, is_feature))

struct ReachedSituations {
  std::string test;
  uint64_t seed = 0;
  std::vector<std::string> ids;
  std::string step;  // of a failed run's diagnosis
};
BOOST_DESCRIBE_STRUCT(ReachedSituations, (), (test, seed, ids, step))

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_SITUATION_RECORD_H_
