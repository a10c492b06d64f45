// Part of Raftlab, under the MIT License (see LICENSE).

#include "disk.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace raft {

struct DiskImage {
  int64_t term = 0;
  int vote = -1;
  int64_t commit = 0;
  Position base;
  Position covered;
  std::vector<LogEntry> entries;
};
BOOST_DESCRIBE_STRUCT(DiskImage, (), (term, vote, commit, base, covered, entries))

Durable ReadDurable(const Persister& persister, Members first_members) {
  DiskImage image;
  if (!persister.booted_state().empty()) {
    SIM_REQUIRE(labgob::Fill(persister.booted_state(), image).ok(),
                "the saved state is unreadable");
  }
  return {.term = image.term,
          .vote = image.vote,
          .commit = std::max(image.commit, image.covered.index),
          .journal = {image.base, image.covered, persister.snapshot(), std::move(image.entries),
                      std::move(first_members)}};
}

Disk::Disk(const Durable& state, const Design& design, Persister& persister, sim::Mutex& mutex)
    : state_(state),
      design_(design),
      persister_(persister),
      mutex_(mutex),
      saved_snapshot_(state.journal.covered()),
      saved_end_(state.journal.end()) {}

void Disk::NoteLogChange() { ++changes_; }

void Disk::NoteBallotChange() {
  ballot_change_ = ++changes_;
  if (saves_ == Design::Saves::kEachChange) Save();
}

int64_t Disk::saved_index() const {
  return state_.journal.Agrees(saved_end_) ? saved_end_.index : 0;
}

bool Disk::Flush() {
  if (saved_ == changes_) return false;
  if (in_background()) {
    changed_.WakeAll();
    return false;
  }
  Save();
  return true;
}

void Disk::Await(int64_t change) {
  mutex_.AssertHeld();
  if (saved_ < change) Flush();
  while (saved_ < change) save_ended_.Wait(&mutex_);
}

void Disk::SaveNextChanges() {
  mutex_.AssertHeld();
  while (saved_ == changes_) changed_.Wait(&mutex_);
  Save();
  save_ended_.WakeAll();
}

void Disk::Save() ABSL_NO_THREAD_SAFETY_ANALYSIS {
  const Journal& journal = state_.journal;
  const int64_t changes = changes_;
  const Position end = journal.end();
  std::string bytes =
      labgob::Encode(DiskImage{.term = state_.term,
                               .vote = state_.vote,
                               .commit = design_.saves_commit_index.Make() ? state_.commit : 0,
                               .base = journal.base(),
                               .covered = journal.covered(),
                               .entries = journal.entries()});
  std::optional<std::string> snapshot;
  if (std::exchange(saved_snapshot_, journal.covered()) != journal.covered()) {
    snapshot = journal.snapshot();
  }
  if (in_background()) mutex_.Unlock();
  if (snapshot.has_value()) {
    persister_.Save(std::move(bytes), *std::move(snapshot));
  } else {
    persister_.Save(std::move(bytes));
  }
  if (in_background()) mutex_.Lock();
  saved_ = changes;
  saved_end_ = end;
}

}  // namespace raft
