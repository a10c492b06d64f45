// Part of Raftlab, under the MIT License (see LICENSE).
//
// The replicated state: the tree and the sessions. The same entries always give the same ledger.

#ifndef RAFTLAB_COORD_LEDGER_H_
#define RAFTLAB_COORD_LEDGER_H_

#include <cstdint>
#include <map>
#include <vector>

#include <boost/describe.hpp>

#include "coord/journal.h"
#include "coord/messages.h"
#include "coord/tree.h"

namespace coord {

struct Session {
  int64_t owner = 0;  // in the Stat of its nodes
  int64_t timeout_millis = 0;
  int64_t last_index = 0;
  int64_t last_beat = 0;
  int64_t last_write = 0;
  std::vector<Answer> answers;  // of the last write
  bool has_ended = false;
};
BOOST_DESCRIBE_STRUCT(Session, (),
                      (owner, timeout_millis, last_index, last_beat, last_write, answers,
                       has_ended))

struct Ledger {
  int64_t index = 0;
  Tree tree;
  std::map<int64_t, Session> sessions;

  // Executes the entry after `index`.
  void Execute(const Batch& batch, Journal* journal);
  // True if the command needs no further entry.
  bool HasSettled(const Command& command) const;
  bool HasEnded(int64_t session) const;
  // REQUIRES: HasSettled(command).
  std::vector<Answer> AnswersTo(const Command& command);

 private:
  void Execute(const Command& command, Journal* journal);
  Answer Change(const Operation& operation, int64_t owner, Journal* journal);
  void End(Session* session, Journal* journal);
};
BOOST_DESCRIBE_STRUCT(Ledger, (), (index, tree, sessions))

}  // namespace coord

#endif  // RAFTLAB_COORD_LEDGER_H_
