// Part of Raftlab, under the MIT License (see LICENSE).
//
// The socket between a machine's process and its parent, which passes the calls on. No function
// waits, so a stopped process blocks no other one.

#ifndef RAFTLAB_WORDCOUNT_LINK_H_
#define RAFTLAB_WORDCOUNT_LINK_H_

#include <cstdint>
#include <poll.h>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace wordcount {

struct Letter {
  enum class Kind : uint8_t {
    kRequest,
    kReply,
    kLost,      // the call gets no reply
    kReturned,  // the machine's Run() has returned
  };

  Kind kind = Kind::kRequest;
  uint64_t id = 0;  // of the call
  int to = 0;       // the machine for a request
  std::string method;
  std::string bytes;
};
BOOST_DESCRIBE_STRUCT(Letter, (), (kind, id, to, method, bytes))

class Link {
 public:
  // The link owns the socket.
  explicit Link(int socket) : socket_(socket) {}
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;
  ~Link();

  // False when the other process has ended.
  bool is_open() const { return is_open_; }
  // The events that poll() must wait for.
  pollfd Interest() const;

  void Send(const Letter& letter);
  // Sends the bytes that still wait, and returns the letters that have arrived.
  std::vector<Letter> Exchange();

 private:
  void Flush();

  const int socket_;
  bool is_open_ = true;
  std::string unsent_;
  std::string received_;
};

}  // namespace wordcount

#endif  // RAFTLAB_WORDCOUNT_LINK_H_
