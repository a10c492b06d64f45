// Part of Raftlab, under the MIT License (see LICENSE).
//
// All that the judge sees of a run whose variables are recorded. diagnosis/wrong_write.h compares the variables with it.
// Unlike the recent history, this list is whole. It stays empty in all other runs.

#ifndef RAFTLAB_TESTS_ORACLES_RUN_EVENTS_H_
#define RAFTLAB_TESTS_ORACLES_RUN_EVENTS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "labrpc/network.h"
#include "tests/oracles/log_oracle.h"
#include "tests/oracles/seen_messages.h"

namespace tests::diagnosis::writes {

using sim::NodeId;

// A request of Figure 2 or Figure 13.
struct Request {
  enum Kind : uint8_t { kVote, kAppend, kSnapshot };  // kVote also stands for RequestVoteNow
  Kind rpc = kAppend;
  NodeId from = 0;
  NodeId to = 0;
  int64_t term = 0;
  Position previous = {};           // the entry before its entries, or the last one of its snapshot
  std::vector<int64_t> terms = {};  // of its entries

  int64_t through() const { return previous.index + std::ssize(terms); }
  // REQUIRES: previous.index <= index <= through().
  int64_t TermAt(int64_t index) const {
    return index == previous.index ? previous.term
                                   : terms[static_cast<size_t>(index - previous.index - 1)];
  }
};

struct Event {
  enum class Kind : uint8_t {
    kEmptyDisk,  // the server begins anew, in a cluster of `index` servers
    kBoot,
    kSave,
    kSnapshot,  // the test has made a snapshot through `index`, and gives it to the server
    kTook,      // Start() has put a command of `term` at `index`
    kApplied,   // through `index`
    kSent,
    kArrived,
    kAnswered,
    kReturned,  // the reply has reached the caller
  };
  Kind kind = Kind::kBoot;
  NodeId node = 0;
  int64_t index = 0;
  int64_t term = 0;
  int64_t line = 0;  // of the run's log
  sim::Nanos at = 0;

  // Of a message.
  uint64_t id = 0;
  std::shared_ptr<const Request> request = nullptr;
  SeenReply reply = {};

  // Of a boot or a save.
  bool has_snapshot = false;
};

// Both fill in the line, the time, and what the disk holds.
void Note(sim::World& world, Event event);
void NoteMessage(sim::World& world, const labrpc::Call& call, MessageReader& reader);

const std::vector<Event>& EventsOfRun();

}  // namespace tests::diagnosis::writes

#endif  // RAFTLAB_TESTS_ORACLES_RUN_EVENTS_H_
