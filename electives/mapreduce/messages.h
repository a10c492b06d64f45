// Part of Raftlab, under the MIT License (see LICENSE).
//
// The calls of a worker to the coordinator: it asks for a task, and later reports the task's end.

#ifndef RAFTLAB_MAPREDUCE_MESSAGES_H_
#define RAFTLAB_MAPREDUCE_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>

#include <boost/describe.hpp>

namespace mapreduce {

enum class Phase : uint8_t { kMap, kReduce, kOver };

struct Assignment {
  Phase phase = Phase::kMap;
  int number = 0;     // the index of the input file, or the partition
  std::string input;  // only a map task has one
  int maps = 0;
  int reduces = 0;
};
BOOST_DESCRIBE_STRUCT(Assignment, (), (phase, number, input, maps, reduces))

struct AskArgs {};
BOOST_DESCRIBE_STRUCT(AskArgs, (), ())

struct AskReply {
  bool is_over = false;
  std::optional<Assignment> task;  // none while other workers have all open tasks
};
BOOST_DESCRIBE_STRUCT(AskReply, (), (is_over, task))

struct ReportArgs {
  Phase phase = Phase::kMap;
  int number = 0;
};
BOOST_DESCRIBE_STRUCT(ReportArgs, (), (phase, number))

struct ReportReply {};
BOOST_DESCRIBE_STRUCT(ReportReply, (), ())

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_MESSAGES_H_
