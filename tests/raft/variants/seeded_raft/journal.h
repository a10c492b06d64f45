// Part of Raftlab, under the MIT License (see LICENSE).
//
// The log with its snapshot, and the members that both contain.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_JOURNAL_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_JOURNAL_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "design_choices.h"
#include "messages.h"
#include "raft/members.h"

namespace raft {

// The command of a no-op.
inline const std::string_view kNothing = kNoop.Flag("empty") ? "" : "\x01nothing";

struct Position {
  int64_t term = 0;
  int64_t index = 0;

  auto operator<=>(const Position&) const = default;  // section 5.4.1
};
BOOST_DESCRIBE_STRUCT(Position, (), (term, index))

class Journal {
 public:
  // `first_members` count unless the snapshot has members.
  Journal(Position base, Position covered, std::string snapshot, std::vector<LogEntry> entries,
          Members first_members);

  Position base() const { return base_; }  // the last entry that the log has dropped
  Position covered() const {
    return covered_;
  }  // the snapshot's last entry; the log may still have it
  Position end() const { return PositionAt(base_.index + std::ssize(entries_)); }
  const std::string& snapshot() const { return snapshot_; }
  const std::vector<LogEntry>& entries() const { return entries_; }
  const LogEntry& At(int64_t index) const { return entries_.at(index - base_.index - 1); }
  Position PositionAt(int64_t index) const;
  // Compacted entries are committed, so they agree with every leader's log.
  bool Agrees(Position position) const;
  // The first index after the base with this term or a later one.
  int64_t FirstIndexFrom(int64_t term) const;

  const Members& members() const { return members_.rbegin()->second; }
  int64_t members_index() const { return members_.rbegin()->first; }
  const Members& MembersAt(int64_t index) const;

  // True if the entries after `after`, through `last`, are small enough to stay in the log beside a snapshot.
  bool AreSmall(int64_t after, int64_t last) const;

  void Append(LogEntry entry);
  void RemoveFrom(int64_t index);
  // If the log agrees with `covered`, it keeps the later entries, and up to `old_entries` earlier ones.
  void Rebase(Position covered, std::string snapshot, int64_t old_entries);

 private:
  Position base_;
  Position covered_;
  std::string snapshot_;
  std::vector<LogEntry> entries_;
  std::map<int64_t, Members> members_;  // by index; the first item belongs to the snapshot
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_JOURNAL_H_
