// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the events of watches. A journal has the newest changes that one server has executed. For
// older watches it compares the node's Stat with the watch.

#ifndef RAFTLAB_COORD_JOURNAL_H_
#define RAFTLAB_COORD_JOURNAL_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "coord/messages.h"
#include "coord/tree.h"

namespace coord {

class Journal {
 public:
  void Note(int64_t zxid, Event event);
  // Call it when the tree has jumped to `zxid`.
  void Restart(int64_t zxid);
  // Fills in the events and the remaining watches. REQUIRES: `reply` has its answers.
  void Look(const Tree& tree, const Request& request, Reply* reply) const;

 private:
  struct Change {
    int64_t zxid = 0;
    Event event;
  };
  std::optional<Change> FirstChange(const Watch& watch) const;
  static std::optional<Change> LastChange(const Watch& watch, const Tree& tree);

  std::deque<Change> changes_;
  int64_t complete_after_ = 0;  // a zxid
};

}  // namespace coord

#endif  // RAFTLAB_COORD_JOURNAL_H_
