// Part of Raftlab, under the MIT License (see LICENSE).
//
// One request and one answer for all operations.

#ifndef RAFTLAB_KVRAFT_KV_MESSAGES_H_
#define RAFTLAB_KVRAFT_KV_MESSAGES_H_

#include <cstdint>
#include <string>

#include <boost/describe.hpp>

namespace kvraft {

enum class Verb : uint8_t { kGet, kPut, kAppend, kRegister };

struct Request {
  bool IsCopyOf(const Request& other) const {
    return client == other.client && number == other.number;
  }

  Verb verb = Verb::kGet;
  int64_t client = 0;
  int64_t number = 0;
  std::string key;
  std::string text;
};
BOOST_DESCRIBE_STRUCT(Request, (), (verb, client, number, key, text))

struct Answer {
  bool done = false;
  std::string text;
  int64_t session = 0;  // for kRegister
};
BOOST_DESCRIBE_STRUCT(Answer, (), (done, text, session))

}  // namespace kvraft

#endif  // RAFTLAB_KVRAFT_KV_MESSAGES_H_
