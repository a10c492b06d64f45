// Part of Raftlab, under the MIT License (see LICENSE).
//
// A request of a client, from its arrival to its end. It ends in one of three ways:
//
//   a reply      the command has been executed
//   an error     nothing has changed
//   a hang-up    nobody knows: the connection is closed without a reply, as after a crash

#ifndef RAFTLAB_SERVE_REDIS_REQUEST_H_
#define RAFTLAB_SERVE_REDIS_REQUEST_H_

#include <any>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "serve/redis/request_reader.h"

namespace serve {

// The state of one connection. Its requests are executed one after the other.
struct Client {
  struct Transaction {
    Words queued;  // at most one command
    bool has_failed = false;
  };

  int64_t id = 0;
  int protocol = 2;
  std::string name;
  std::optional<Transaction> transaction;  // since MULTI
  bool quits = false;                      // the present request is the last one
  std::any of_lab;                         // for the commands of the lab
  std::function<void()> on_leave;          // is called after the last request; may be empty
};

class Request {
 public:
  // Receives the reply, or nothing for a hang-up.
  using Deliver = std::function<void(std::optional<std::string> reply)>;

  Request(Words given, std::shared_ptr<Client> sender, Deliver deliver)
      : words(std::move(given)), client(std::move(sender)), deliver_(std::move(deliver)) {}

  // Only the first end counts. The port hangs up by itself if the client has left.
  void Reply(std::string reply) { End(std::move(reply.insert(0, reply_head))); }
  void HangUp() { End(std::nullopt); }
  bool has_ended() const { return deliver_ == nullptr; }

  Words words;
  const std::shared_ptr<Client> client;
  std::string reply_head;         // goes before the reply
  bool waits_for_others = false;  // then it ends as soon as its client leaves
  std::function<void()> on_end;   // gives back all that the command uses; may be empty

 private:
  void End(std::optional<std::string> reply) {
    if (has_ended()) return;
    const Deliver deliver = std::exchange(deliver_, nullptr);
    if (on_end) std::exchange(on_end, nullptr)();
    deliver(std::move(reply));
  }

  Deliver deliver_;
};

using RequestPtr = std::shared_ptr<Request>;

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_REQUEST_H_
