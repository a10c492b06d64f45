// Part of Raftlab, under the MIT License (see LICENSE).
//
// The client library of the service. A clerk stays with one server while that answers, and goes to
// the next one if it does not.
//
// Writes are linearizable, as in lab 3: each takes effect exactly once, at one moment between call
// and return. Reads are weaker. Any server may answer them from its own copy, so they may miss the
// newest changes of other clients. But a client never goes back in time: an answer shows at least
// the changes that an earlier answer has shown. A Sync is a write that changes nothing.
// [5B] Each clerk has a session. It ends when the servers have heard nothing of the clerk for some
// time, or by Close(). The client's ephemeral nodes end with it, and all further answers are
// kSessionEnded.

#ifndef RAFTLAB_COORD_CLERK_H_
#define RAFTLAB_COORD_CLERK_H_

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/time/time.h"
#include "coord/messages.h"
#include "coord/operation.h"
#include "labrpc/labrpc.h"
#include "sim/mutex.h"

namespace coord {

// Only one fiber at a time may use a clerk.
class Clerk {
 public:
  using OnEvent = std::function<void(const Event&)>;

  // Each clerk gets the servers in a different order. `timeout` is the time after which the session
  // of a silent clerk ends (5B). `on_event` is called for each event of a watch, and never waits
  // (5C).
  Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event);
  Clerk(const Clerk&) = delete;
  Clerk& operator=(const Clerk&) = delete;

  // Carries out the operations in this order, and returns an answer for each. Retries until all are
  // done, however long that takes. Operations of other clients may come in between.
  std::vector<Answer> Do(const std::vector<Operation>& operations);
  // Ends the session (5B).
  void Close();
  // [5D] The session certainly does not end before this time, unless the client closes it.
  absl::Time lasts_until() const {
    sim::MutexLock lock(&mu_);
    return is_closed_ ? absl::InfinitePast() : lasts_until_;
  }
  // [5D] True if the clerk knows that its session has ended.
  bool has_ended() const { return is_closed_; }

 private:
  // Gives a request to the log, after all earlier ones.
  std::vector<Answer> Write(Request request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Calls one server after the other until one of them has done the request.
  std::vector<Answer> Call(const Request& request) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Calls the present server once. Returns nothing if the server has not done the request.
  std::optional<Reply> Ask(std::string_view method, const ClerkArgs& args)
      ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Goes to the next server after this number of failed tries.
  void ChangeServer(size_t tries) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void Pause(absl::Duration duration) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  const std::vector<labrpc::ClientEnd> servers_;
  const absl::Duration timeout_;
  const OnEvent on_event_;
  const int64_t session_;
  // Guards all that follows. It is free only during a call or a pause.
  mutable sim::Mutex mu_;
  int64_t last_number_ = 0;                        // of a request for the log
  int64_t seen_ = 0;                               // the largest zxid in an answer
  size_t server_ = 0;                              // the server to ask
  absl::Time lasts_until_ = absl::InfinitePast();  // [5D]

  // ---- [5B] Sessions: sessions.cc. ----

  // Writes a sign of life into the log, again and again. Runs on its own fiber.
  void KeepSession();
  // The client's writes and the signs of life take turns, because the servers remember only the
  // last request of a session. A mutex cannot do this alone: it must be free during a call.
  void BeginTurn() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  void EndTurn() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  std::atomic<bool> is_closed_ = false;  // by the client, or by the servers
  sim::CondVar turn_ended_;
  bool is_writing_ = false;

  // ---- [5C] Watches: watches.cc. ----

  // Sets the watch of a read that has returned this answer.
  void SetWatch(const Operation& read, const Answer& answer) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);
  // Keeps a call open at a server until the watch has ended. Runs on its own fiber.
  void AwaitEvent(const Watch& watch);
  // Tells the client of an event, if it does not know it yet.
  void Tell(const Fired& fired) ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  std::vector<Watch> watches_;  // the watches that have had no event yet
};

}  // namespace coord

#endif  // RAFTLAB_COORD_CLERK_H_
