// Part of Raftlab, under the MIT License (see LICENSE).
//
// The clerk sends each attempt from one or two fibers.

#ifndef RAFTLAB_KVSERVER_CLERK_H_
#define RAFTLAB_KVSERVER_CLERK_H_

#include <cstdint>
#include <string>

#include "absl/time/time.h"
#include "kvserver/messages.h"
#include "labrpc/labrpc.h"

namespace kvserver {

class Clerk {
 public:
  explicit Clerk(labrpc::ClientEnd server);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  GetReply Get(const std::string& key);
  Error Put(const std::string& key, const std::string& value, int64_t version);

 private:
  // The result of a Put that got kVersion after a lost call.
  Error SettleDoubt(const PutArgs& args);
  void PauseAfterLoss(int64_t attempt) const;

  const labrpc::ClientEnd server_;
  const int copies_;
  const absl::Duration longest_pause_;
  Stamp stamp_;
};

}  // namespace kvserver

#endif  // RAFTLAB_KVSERVER_CLERK_H_
