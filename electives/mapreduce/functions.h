// Part of Raftlab, under the MIT License (see LICENSE).
//
// The two functions of the application, such as a word count. They belong to the user of MapReduce,
// so the tests supply them. The same arguments always give the same result.
//
// A call may take seconds, and other fibers run in the meantime. A worker has one processor for
// these calls: a second call waits until the first one has returned.

#ifndef RAFTLAB_MAPREDUCE_FUNCTIONS_H_
#define RAFTLAB_MAPREDUCE_FUNCTIONS_H_

#include <string>
#include <vector>

#include "mapreduce/job.h"

namespace mapreduce {

class Host;

class Functions {
 public:
  explicit Functions(Host* host) : host_(host) {}

  // Takes the name and the whole contents of one input file. The result may have the same pair
  // several times, and may be empty.
  std::vector<KeyValue> Map(const std::string& name, const std::string& contents);

  // Takes a key, and all values that the map tasks have made for it, in any order. A value that
  // Map() has returned twice must be here twice. The result has no line break.
  std::string Reduce(const std::string& key, const std::vector<std::string>& values);

 private:
  Host* const host_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_FUNCTIONS_H_
