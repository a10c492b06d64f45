// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/wal.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include <boost/describe.hpp>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "storage/record.h"

namespace storage {
namespace {

constexpr char kLogFile[] = "log";
constexpr char kNextFile[] = "log.next";  // [SB] Open() ignores it

// The body of a record: the changes of one Flush().
struct Changes {
  int64_t term = 0;                     // [SB]
  int vote = -1;                        // [SB]
  std::optional<std::string> snapshot;  // [SB] it ends right before `first`
  // These entries replace all entries from the index `first` on.
  int64_t first = 1;
  std::vector<std::string> entries;
};
BOOST_DESCRIBE_STRUCT(Changes, (), (term, vote, snapshot, first, entries))

}  // namespace

Wal::Wal(Folder* folder) : folder_(folder) {}

// ---- Recovery. ----

absl::StatusOr<Contents> Wal::Open() {
  absl::StatusOr<std::string> file = folder_->Read(kLogFile);
  if (absl::IsNotFound(file.status())) {
    if (absl::Status made = folder_->Create(kLogFile); !made.ok()) return made;
    file = std::string();
  }
  if (!file.ok()) return file.status();

  int64_t last_begin = 0;  // [SB]
  while (const std::optional<std::string_view> body = BodyAt(*file, end_)) {
    if (absl::Status replayed = Replay(*body); !replayed.ok()) return replayed;
    last_begin = end_;  // [SB]
    end_ += kHeaderBytes + std::ssize(*body);
  }
  // [SC] A record is written only after the sync of all earlier ones. So no power cut has torn a
  // record that has another one behind it.
  if (HasRecordBehind(*file, end_)) {
    return absl::DataLossError(absl::StrCat("the record at byte ", end_, " is damaged"));
  }
  // [SB] The sync of the last record may have failed. Then only the cache has the record, and no
  // later sync would write it.
  if (absl::Status written =
          folder_->Write(kLogFile, last_begin, file->substr(last_begin, end_ - last_begin));
      !written.ok()) {
    return written;
  }
  if (absl::Status repaired = Repair(); !repaired.ok()) return repaired;
  first_changed_ = contents_.last_index() + 1;
  return contents_;
}

absl::Status Wal::Replay(std::string_view body) {
  absl::StatusOr<Changes> changes = labgob::Decode<Changes>(body);
  if (!changes.ok()) return changes.status();
  contents_.term = changes->term;       // [SB]
  contents_.voted_for = changes->vote;  // [SB]
  // [SB] Only the first record of a file can have a snapshot.
  if (changes->snapshot.has_value()) {
    contents_.snapshot_index = changes->first - 1;
    contents_.snapshot = *std::move(changes->snapshot);
  }
  contents_.entries.resize(changes->first - 1 - contents_.snapshot_index);  // [SB]
  for (std::string& entry : changes->entries) contents_.entries.push_back(std::move(entry));
  return absl::OkStatus();
}

// The rest of a torn record must go: together with a later torn record, it could become whole. The
// syncs are needed even without a torn record, because the last process may have died before them.
absl::Status Wal::Repair() {
  if (absl::Status cut = folder_->Truncate(kLogFile, end_); !cut.ok()) return cut;
  if (absl::Status synced = folder_->Sync(kLogFile); !synced.ok()) return synced;
  return folder_->SyncFolder();
}

// ---- Changes. They stay in memory until the next Flush(). ----

void Wal::Append(std::string entry) { contents_.entries.push_back(std::move(entry)); }

void Wal::SaveTermAndVote(int64_t term, int voted_for) {  // [SB]
  contents_.term = term;
  contents_.voted_for = voted_for;
}

void Wal::TruncateFrom(int64_t index) {  // [SB]
  contents_.entries.resize(index - 1 - contents_.snapshot_index);
  first_changed_ = std::min(first_changed_, index);
}

void Wal::SaveSnapshot(int64_t index, std::string snapshot) {  // [SB]
  const int64_t replaced = std::min(index, contents_.last_index()) - contents_.snapshot_index;
  contents_.entries.erase(contents_.entries.begin(), contents_.entries.begin() + replaced);
  contents_.snapshot_index = index;
  contents_.snapshot = std::move(snapshot);
  has_new_snapshot_ = true;
  first_changed_ = index + 1;  // the new file needs all entries
}

// ---- Writing. ----

absl::Status Wal::Flush() {
  // [SB] After an error, nobody knows which bytes the disk has. Only Open() can go on from there.
  if (!error_.ok()) return error_;
  if (has_new_snapshot_) return error_ = ReplaceFile();  // [SB]
  return error_ = WriteRecord(kLogFile);
}

std::string Wal::EncodeChanges() const {
  Changes changes{.first = first_changed_};
  changes.term = contents_.term;                                 // [SB]
  changes.vote = contents_.voted_for;                            // [SB]
  if (has_new_snapshot_) changes.snapshot = contents_.snapshot;  // [SB]
  const int64_t unchanged = first_changed_ - 1 - contents_.snapshot_index;
  changes.entries.assign(contents_.entries.begin() + unchanged, contents_.entries.end());
  return labgob::Encode(changes);
}

absl::Status Wal::WriteRecord(const std::string& name) {
  const std::string record = MakeRecord(end_, EncodeChanges());
  if (absl::Status written = folder_->Write(name, end_, record); !written.ok()) return written;
  end_ += std::ssize(record);
  first_changed_ = contents_.last_index() + 1;
  return folder_->Sync(name);
}

// [SB] The new file is durable before it gets the name of the log. So after a power cut, this name
// belongs to the whole old file or to the whole new file.
absl::Status Wal::ReplaceFile() {
  if (absl::Status made = folder_->Create(kNextFile); !made.ok()) return made;
  end_ = 0;
  if (absl::Status written = WriteRecord(kNextFile); !written.ok()) return written;
  has_new_snapshot_ = false;
  if (absl::Status moved = folder_->Rename(kNextFile, kLogFile); !moved.ok()) return moved;
  return folder_->SyncFolder();
}

}  // namespace storage
