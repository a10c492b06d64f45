// Part of Raftlab, under the MIT License (see LICENSE).
//
// The given messages, with more fields.

#ifndef RAFTLAB_KVSERVER_MESSAGES_H_
#define RAFTLAB_KVSERVER_MESSAGES_H_

#include <cstdint>
#include <string>

#include <boost/describe.hpp>

namespace kvserver {

enum class Error : uint8_t { kOk, kNoKey, kVersion, kMaybe };

// Names one operation. A server remembers no answer for clerk 0.
struct Stamp {
  int64_t clerk = 0;
  int64_t number = 0;
};
BOOST_DESCRIBE_STRUCT(Stamp, (), (clerk, number))

struct GetArgs {
  std::string key;
};
BOOST_DESCRIBE_STRUCT(GetArgs, (), (key))

struct GetReply {
  Error error = Error::kOk;
  std::string value;
  int64_t version = 0;
};
BOOST_DESCRIBE_STRUCT(GetReply, (), (error, value, version))

struct PutArgs {
  Stamp stamp;
  std::string key;
  std::string value;
  int64_t version = 0;
  int64_t attempt = 0;  // makes the bytes of a retry differ
};
BOOST_DESCRIBE_STRUCT(PutArgs, (), (stamp, key, value, version, attempt))

struct PutReply {
  Error error = Error::kOk;
};
BOOST_DESCRIBE_STRUCT(PutReply, (), (error))

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_MESSAGES_H_
