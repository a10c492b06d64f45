// Part of Raftlab, under the MIT License (see LICENSE).
//
// A part of the keys, with a mutex of its own.

#ifndef RAFTLAB_KVSERVER_SHELF_H_
#define RAFTLAB_KVSERVER_SHELF_H_

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "kvserver/messages.h"
#include "sim/mutex.h"

namespace kvserver {

class Shelf {
 public:
  GetReply Read(const std::string& key) ABSL_LOCKS_EXCLUDED(mu_);
  // Repeats the first answer if the stamp is known.
  Error Write(const PutArgs& args) ABSL_LOCKS_EXCLUDED(mu_);

 private:
  Error WriteIfCurrent(const PutArgs& args) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  sim::Mutex mu_;
  // All values that a key has had. Their number is the version.
  std::map<std::string, std::vector<std::string>> values_ ABSL_GUARDED_BY(mu_);
  // The number of each clerk's last Put, and the answer to it.
  std::map<int64_t, std::pair<int64_t, Error>> answers_ ABSL_GUARDED_BY(mu_);
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_SHELF_H_
