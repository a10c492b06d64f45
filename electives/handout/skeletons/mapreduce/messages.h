// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between the coordinator and the workers. They are all yours: the tests do not know
// their names or their fields.

#ifndef RAFTLAB_MAPREDUCE_MESSAGES_H_
#define RAFTLAB_MAPREDUCE_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace mapreduce {

// Your structs here (MA). Each needs a description with all its fields:
//
//   struct GreetArgs {
//     int worker = 0;
//     std::string text;
//   };
//   BOOST_DESCRIBE_STRUCT(GreetArgs, (), (worker, text))
//
// labgob/labgob.h lists the types that a field may have.

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_MESSAGES_H_
