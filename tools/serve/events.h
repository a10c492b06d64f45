// Part of Raftlab, under the MIT License (see LICENSE).
//
// Events for the live page (live_page.h). Each server sends them as datagrams to the page's process.
// If the page cannot keep up, events are lost. They never hold a server up.

#ifndef RAFTLAB_SERVE_EVENTS_H_
#define RAFTLAB_SERVE_EVENTS_H_

#include <cstdint>
#include <string>

#include <boost/describe.hpp>

namespace serve {

struct Event {
  enum class Kind : uint8_t {
    kBoots,     // `call` is the number of its process
    kSent,      // a call leaves for `peer`: `call`, `method`, `bytes` = arguments
    kArrived,   // the call of `peer` arrives
    kAnswered,  // the reply to the call of `peer` leaves: `bytes`
    kReplied,   // the reply to the own call arrives
    kLost,      // the own call gets no reply
    kSaved,     // the state is on the disk
    kApplied,   // the service receives a step: `bytes` is a raft::ApplyMsg
    kCut,       // from now on, no message passes between this server and `peer`
    kHealed,    // all messages pass again
    kEnded,     // its process has ended
    kStopped,   // its process is paused by the page
    kGoesOn,
  };
  Kind kind = Kind::kBoots;
  int server = 0;
  int64_t at = 0;  // SteadyNow()
  int peer = -1;
  uint64_t call = 0;  // its caller has given it this number
  std::string method;
  std::string bytes;
};
BOOST_DESCRIBE_STRUCT(Event, (), (kind, server, at, peer, call, method, bytes))

// Nanoseconds of the machine's steady clock.
int64_t SteadyNow();

// The server's end. Does nothing without a page.
class EventLog {
 public:
  EventLog(int server, int socket) : server_(server), socket_(socket) {}

  bool is_read() const { return socket_ >= 0; }
  // Fills in the server and the time.
  void Tell(Event event) const;

 private:
  const int server_;
  const int socket_;  // -1: there is no page
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_EVENTS_H_
