// Part of Raftlab, under the MIT License (see LICENSE).
//
// The persistent state, and the part of it that is on the disk.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DISK_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DISK_H_

#include <cstdint>

#include "design.h"
#include "journal.h"
#include "raft/persister.h"
#include "sim/mutex.h"

namespace raft {

struct Durable {
  int64_t term = 0;
  int vote = -1;
  int64_t commit = 0;  // no save is made for it
  Journal journal;
};

Durable ReadDurable(const Persister& persister, Members first_members);

// All methods need the mutex.
class Disk {
 public:
  Disk(const Durable& state, const Design& design, Persister& persister, sim::Mutex& mutex);

  void NoteLogChange();
  void NoteBallotChange();  // of the term or the vote

  bool in_background() const { return saves_ == Design::Saves::kInBackground; }
  bool has_ballot() const { return saved_ >= ballot_change_; }
  // The log is on the disk through this index.
  int64_t saved_index() const;

  // Saves the changes and returns true, or leaves them to the background fiber.
  bool Flush();
  // These two return when the earlier changes are saved. They may release the mutex meanwhile.
  void AwaitAll() { Await(changes_); }
  void AwaitBallot() { Await(ballot_change_); }
  // One turn of the background fiber.
  void SaveNextChanges();

 private:
  void Await(int64_t change);
  void Save();

  const Durable& state_;
  const Design& design_;
  const Design::Saves saves_ = design_.saves.Make();  // it decides whether the disk has a fiber
  Persister& persister_;
  sim::Mutex& mutex_;
  sim::CondVar changed_;
  sim::CondVar save_ended_;
  int64_t changes_ = 0;  // changes have the numbers 1, 2, 3 ...
  int64_t ballot_change_ = 0;
  int64_t saved_ = 0;
  Position saved_snapshot_;
  Position saved_end_;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_DISK_H_
