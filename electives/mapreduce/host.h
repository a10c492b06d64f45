// Part of Raftlab, under the MIT License (see LICENSE).
//
// The line from a machine to its host, which has the files and runs Map and Reduce. The host is the
// judge in a test, and a real process in `./lab wordcount`. Your code does not need this header.
//
// A request leaves the machine as an event (sim/border.h). Its answer arrives as a remote call.

#ifndef RAFTLAB_MAPREDUCE_HOST_H_
#define RAFTLAB_MAPREDUCE_HOST_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "mapreduce/job.h"

namespace mapreduce {

inline constexpr char kRequestEvent[] = "Request";
inline constexpr char kAnswerMethod[] = "Judge.Answer";

enum class Action : uint8_t {
  kRead,
  kList,
  kCreate,  // the beginning of a Write
  kAppend,  // the first piece of an Append
  kExtend,  // any other piece
  kRename,
  kRemove,
  kMap,
  kReduce,
  kReturn,  // Run() has returned
};

struct Request {
  uint64_t id = 0;
  Action action = Action::kRead;
  std::string name;  // of a file; or a prefix, or a key
  std::string text;  // bytes, or the new name
  std::vector<std::string> values;
  bool has_more = false;  // another piece follows
};
BOOST_DESCRIBE_STRUCT(Request, (), (id, action, name, text, values, has_more))

struct Answer {
  uint64_t id = 0;
  bool is_found = false;
  std::string text;
  std::vector<std::string> names;
  std::vector<KeyValue> pairs;
};
BOOST_DESCRIBE_STRUCT(Answer, (), (id, is_found, text, names, pairs))

class Host {
 public:
  // REQUIRES: the object lives until its machine loses power.
  Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // Sends the request, and waits for its answer.
  Answer Ask(Request request);

 private:
  struct Waiter;

  uint64_t last_id_ = 0;
  std::map<uint64_t, Waiter*> waiters_;
};

}  // namespace mapreduce

#endif  // RAFTLAB_MAPREDUCE_HOST_H_
