// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/disk.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/check.h"

namespace serve {
namespace {

// The file is written anew when it is longer than this.
constexpr uint64_t kLeastRewrite = 1 << 20;
constexpr uint64_t kMostGrowth = 4;  // times the size of its contents
// Or when a reader would need this many times the work of a file at that limit.
constexpr uint64_t kMostMoves = 256;
// A long file grows by this many zeros at once. A sync is much faster if the length stays the same,
// because the file system then has no records of its own to save.
constexpr uint64_t kPaddingBytes = 1 << 20;

}  // namespace

absl::StatusOr<Contents> ReadDisk(Files* files, const std::string& folder, bool only_identity) {
  const std::string path = absl::StrCat(folder, "/", kDiskFile);
  const absl::StatusOr<std::string> file = files->Read(path);
  if (absl::IsNotFound(file.status())) return absl::NotFoundError(path + " is missing.");
  if (!file.ok()) return file.status();
  absl::StatusOr<Contents> contents = ParseDisk(*file, only_identity);
  if (contents.ok()) return contents;
  return absl::Status(contents.status().code(),
                      absl::StrCat(path, " ", contents.status().message(), "."));
}

Disk::Disk(Files* files, std::string folder, Contents contents)
    : files_(files), folder_(std::move(folder)), contents_(std::move(contents)) {}

absl::StatusOr<Disk> Disk::Write(Files* files, std::string folder, Contents contents) {
  Disk disk(files, std::move(folder), std::move(contents));
  if (absl::Status status = disk.WriteAnew(); !status.ok()) return status;
  return disk;
}

void Disk::Save(const DiskChange& change) {
  const bool fits = ApplyDelta(change.state, &contents_.state) &&
                    (!change.snapshot || ApplyDelta(*change.snapshot, &contents_.snapshot));
  SIM_CHECK(fits, "a change does not fit the save before it");
  moved_ += state().size() + (change.snapshot ? snapshot().size() : 0);
  writer_.Add(change);
}

void Disk::SetIdentity(Identity identity) {
  if (identity == contents_.identity) return;
  writer_.Add(identity);
  contents_.identity = std::move(identity);
}

absl::Status Disk::Sync() {
  if (!status_.ok() || !writer_.has_bytes()) return status_;
  const uint64_t most = kLeastRewrite + kMostGrowth * (state().size() + snapshot().size());
  status_ = size_ > most || moved_ > kMostMoves * most ? WriteAnew() : Append();
  return status_;
}

absl::Status Disk::Append() {
  std::string bytes = writer_.Take();
  const uint64_t at = size_;
  size_ += bytes.size();
  if (size_ > padded_size_ && size_ >= kPaddingBytes) {
    padded_size_ = size_ + kPaddingBytes;
    bytes.resize(padded_size_ - at);
  }
  absl::Status status = file_->Write(at, bytes);
  if (status.ok()) status = file_->Sync();
  return status.ok() ? Seal() : status;  // the seal is safe with the next sync
}

absl::Status Disk::WriteAnew() {
  const std::string path = absl::StrCat(folder_, "/", kNewDiskFile);
  absl::StatusOr<std::unique_ptr<File>> file = files_->Create(path);
  if (!file.ok()) return file.status();
  file_ = *std::move(file);
  writer_ = DiskWriter();
  writer_.Add(identity());
  DiskChange all = {.snapshot = Delta(1)};
  all.state.emplace_back().added.swap(contents_.state);  // lent, because a copy would be large
  all.snapshot->front().added.swap(contents_.snapshot);
  writer_.Add(all);
  contents_.state.swap(all.state.front().added);
  contents_.snapshot.swap(all.snapshot->front().added);
  const std::string bytes = writer_.Take();
  size_ = padded_size_ = bytes.size();
  moved_ = 0;
  absl::Status status = file_->Write(0, bytes);
  if (status.ok()) status = Seal();
  if (status.ok()) status = Seal();
  if (status.ok()) status = file_->Sync();
  if (status.ok()) status = files_->Rename(path, absl::StrCat(folder_, "/", kDiskFile));
  return status.ok() ? files_->SyncFolder(folder_) : status;
}

absl::Status Disk::Seal() {
  const DiskWriter::Seal seal = writer_.NextSeal(size_);
  return file_->Write(seal.at, seal.bytes);
}

}  // namespace serve
