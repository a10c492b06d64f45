// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages of the controller.

#ifndef RAFTLAB_SHARDKV_CTRL_MESSAGES_H_
#define RAFTLAB_SHARDKV_CTRL_MESSAGES_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "shardkv/config.h"

namespace shardkv {

struct Change {
  Groups joining;
  std::vector<Gid> leaving;
  std::optional<std::pair<int64_t, Gid>> move;
};
BOOST_DESCRIBE_STRUCT(Change, (), (joining, leaving, move))

struct Wish {
  uint64_t client = 0;
  int64_t serial = 0;
  std::optional<Change> change;  // a Query has none
  int64_t number = -1;
};
BOOST_DESCRIBE_STRUCT(Wish, (), (client, serial, change, number))

struct WishReply {
  bool answered = false;
  Config config;
};
BOOST_DESCRIBE_STRUCT(WishReply, (), (answered, config))

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_CTRL_MESSAGES_H_
