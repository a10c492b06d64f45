// Part of Raftlab, under the MIT License (see LICENSE).
//
// The application of a test: its input files, its Map and Reduce, and the output of a sequential run.
//
// Each value and each result has a mark from the run's seed, which is in no input file. So only
// the calls of Map and Reduce lead to the output, and each value shows which map task has made it.

#ifndef RAFTLAB_TESTS_MAPREDUCE_WORKLOAD_H_
#define RAFTLAB_TESTS_MAPREDUCE_WORKLOAD_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "mapreduce/job.h"
#include "sim/choices.h"
#include "sim/world/world.h"

namespace tests {

struct Task {
  enum Kind : uint8_t { kMap, kReduce };

  Kind kind = kMap;
  int number = 0;  // of its input file or its partition

  auto operator<=>(const Task&) const = default;
  // "map 3".
  std::string Name() const;
};

class Workload {
 public:
  enum class Application : uint8_t {
    kWordCount,  // a pair for each word of a file, also for a repeated word
    kIndex,      // a pair for each different word, with unusual bytes in keys and values
  };
  struct Shape {
    Application application = Application::kWordCount;
    int maps = 2;
    int reduces = 2;
    int keys = 0;  // if 0, each partition has two keys, and each input has one of them at least
    bool has_empty_input = false;
    // Each task computes for a random time between these.
    absl::Duration shortest = absl::Milliseconds(10);
    absl::Duration longest = absl::Milliseconds(50);
    absl::Duration timeout = absl::Seconds(10);
  };

  struct Input {
    std::string name;
    std::string contents;
    std::vector<mapreduce::KeyValue> pairs;  // the result of Map
  };
  struct Key {
    int partition = 0;
    std::multimap<std::string, int> values;  // each with the number of its map task
    std::string result;                      // of Reduce
  };

  Workload(sim::World& world, const Shape& shape);

  const Shape& shape() const { return shape_; }
  const std::vector<Input>& inputs() const { return inputs_; }
  const std::map<std::string, Key>& keys() const { return keys_; }
  // All maps, and then all reduces.
  std::vector<Task> Tasks() const;
  // The number of the map task for this input file.
  std::optional<int> MapOf(const std::string& name) const;
  // The partition of this final file.
  std::optional<int> PartitionOfFile(const std::string& name) const;
  std::vector<std::string> KeysOf(int partition) const;
  // The right contents of a final file.
  std::string Output(int partition) const;

  // The time of all calls of Map or Reduce in one attempt at the task.
  absl::Duration TimeOf(Task task) const { return times_.at(task); }
  void SetTime(Task task, absl::Duration time) { times_[task] = time; }

 private:
  void MakeKeys(sim::Choices& chance);
  void AddWord(const std::string& word, int map, sim::Choices& chance, sim::Choices& secrets);

  Shape shape_;
  std::vector<Input> inputs_;
  std::map<std::string, Key> keys_;
  std::map<Task, absl::Duration> times_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_MAPREDUCE_WORKLOAD_H_
