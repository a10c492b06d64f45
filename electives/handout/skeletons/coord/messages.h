// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks and servers. You may change all of them and add your own: the tests
// read only the answers that the clerk returns.

#ifndef RAFTLAB_COORD_MESSAGES_H_
#define RAFTLAB_COORD_MESSAGES_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "coord/operation.h"
#include "raft/apply.h"

namespace coord {

struct Request {
  std::vector<Operation> operations;
};
BOOST_DESCRIBE_STRUCT(Request, (), (operations))

struct Reply {
  bool done = false;  // if false, try another server
  std::vector<Answer> answers;
};
BOOST_DESCRIBE_STRUCT(Reply, (), (done, answers))

}  // namespace coord

#endif  // RAFTLAB_COORD_MESSAGES_H_
