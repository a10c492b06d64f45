// Part of Raftlab, under the MIT License (see LICENSE).
//
// The messages between clerks and key/value servers. You may change all of them and add your own:
// the tests read only the results that the clerk returns. A struct's description must list every
// field, or the code does not compile.

#ifndef RAFTLAB_KVRAFT_KV_MESSAGES_H_
#define RAFTLAB_KVRAFT_KV_MESSAGES_H_

#include <cstdint>
#include <string>

#include <boost/describe.hpp>

namespace kvraft {

// The result of a request. kWrongLeader does not mean that the operation has failed: the servers
// may still execute it, now or later.
enum class Error : uint8_t {
  kOk,
  kWrongLeader,  // try another server
};

struct GetArgs {
  std::string key;
};
BOOST_DESCRIBE_STRUCT(GetArgs, (), (key))

struct GetReply {
  Error error = Error::kWrongLeader;
  std::string value;  // empty if the key was never written
};
BOOST_DESCRIBE_STRUCT(GetReply, (), (error, value))

enum class WriteKind : uint8_t {
  kPut,     // replaces the value of the key
  kAppend,  // appends to the value of the key
};

struct PutAppendArgs {
  WriteKind kind = WriteKind::kPut;
  std::string key;
  std::string value;
  // The identity of the write, which stays the same in every retry. A clerk numbers its writes 1,
  // 2, 3, ... (dissertation, section 6.3).
  int64_t client_id = 0;
  int64_t sequence = 0;
};
BOOST_DESCRIBE_STRUCT(PutAppendArgs, (), (kind, key, value, client_id, sequence))

struct PutAppendReply {
  Error error = Error::kWrongLeader;
};
BOOST_DESCRIBE_STRUCT(PutAppendReply, (), (error))

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_KV_MESSAGES_H_
