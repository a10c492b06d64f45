// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/wal.h"

#include <algorithm>
#include <optional>

#include "storage/design_choices.h"

namespace storage {
namespace {

constexpr char kStateFile[] = "state";
constexpr char kSnapshotFile[] = "snapshot";
constexpr size_t kStateBytes = 32;

}  // namespace

absl::StatusOr<Contents> Wal::Open() {
  store_.SyncFolder();
  LoadState();
  Contents contents{.term = term_, .voted_for = vote_};
  if (const std::optional<std::string> file = store_.Read(kSnapshotFile)) {
    if (const std::optional<std::string> text = Store::Unwrap(*file)) {
      contents.snapshot_index = FixedAt(*text, 0);
      contents.snapshot = text->substr(8);
    } else {
      store_.ReportDamage(kSnapshotFile);
    }
  }
  contents.entries = segments_.Load(contents.snapshot_index, mark_);
  for (const std::string& name : store_.List()) {
    if (name.ends_with('~')) store_.Remove(name);
  }
  mark_ = synced_ = contents.last_index();
  SaveState(/*may_overwrite=*/false);
  if (!store_.status().ok()) return store_.status();
  return contents;
}

// The file may have a second copy in its next sector. Such a file is always replaced as a whole.
void Wal::LoadState() {
  const std::optional<std::string> file = store_.Read(kStateFile);
  if (!file.has_value()) return;
  std::optional<std::string> text = Store::Unwrap(file->substr(0, kStateBytes));
  if (!text.has_value() && file->size() > kSectorBytes)
    text = Store::Unwrap(file->substr(kSectorBytes));
  if (!text.has_value()) return store_.ReportDamage(kStateFile);
  term_ = FixedAt(*text, 0);
  vote_ = static_cast<int>(FixedAt(*text, 8));
  mark_ = FixedAt(*text, 16);
}

void Wal::SaveState(bool may_overwrite) {
  std::string bytes = Store::Wrap(Fixed(term_) + Fixed(vote_) + Fixed(mark_));
  if (may_overwrite && kVote.Flag("one sector, in place")) {
    store_.Write(kStateFile, 0, bytes);
    store_.Sync(kStateFile);
    return;
  }
  if (!kVote.Flag("one sector, in place") && kHarmless.Flag("a second copy")) {
    bytes += std::string(kSectorBytes - kStateBytes, '\0') + bytes;
  }
  store_.Replace(kStateFile, bytes);
}

void Wal::Settle() {
  const int64_t before = synced_;
  segments_.Sync();
  synced_ = segments_.next_index() - 1;
  const int64_t mark = kProof.Flag("one Flush() later") ? before : synced_;
  if (mark <= mark_) return;
  mark_ = mark;
  SaveState();
}

void Wal::Append(std::string entry) {
  std::optional<sim::MutexLock> lock;
  if (kTools.Flag("a mutex")) lock.emplace(&mu_);
  segments_.Add(entry);
}

void Wal::SaveTermAndVote(int64_t term, int voted_for) {
  Settle();
  term_ = term;
  vote_ = voted_for;
  SaveState();
}

void Wal::TruncateFrom(int64_t index) {
  Settle();
  synced_ = index - 1;
  mark_ = std::min(mark_, synced_);
  SaveState();
  segments_.DropFrom(index);
}

void Wal::SaveSnapshot(int64_t index, std::string snapshot) {
  Settle();
  store_.Replace(kSnapshotFile, Store::Wrap(Fixed(index) + snapshot));
  segments_.DropThrough(index);
  synced_ = segments_.next_index() - 1;
}

absl::Status Wal::Flush() {
  Settle();
  return store_.status();
}

}  // namespace storage
