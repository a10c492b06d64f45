// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/store.h"

#include "storage/checksum.h"
#include "storage/design_choices.h"

namespace storage {

std::string Fixed(uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

int64_t FixedAt(std::string_view bytes, size_t place) {
  uint64_t number = 0;
  for (const char byte : bytes.substr(place, 8)) number = number << 8 | static_cast<uint8_t>(byte);
  return static_cast<int64_t>(number);
}

void Store::ReportDamage(const std::string& name) {
  status_.Update(absl::DataLossError(name + " is damaged"));
}

void Store::Try(const std::function<absl::Status()>& operation) {
  if (!status_.ok()) return;
  status_ = operation();
  if (!status_.ok() && kErrors.Flag("tries again")) status_ = operation();
}

std::optional<std::string> Store::Read(const std::string& name) {
  std::optional<std::string> bytes;
  Try([&] {
    const absl::StatusOr<std::string> read = folder_->Read(name);
    if (read.ok()) bytes = *read;
    return absl::IsNotFound(read.status()) ? absl::OkStatus() : read.status();
  });
  return bytes;
}

void Store::Create(const std::string& name) {
  Try([&] { return folder_->Create(name); });
}

void Store::Write(const std::string& name, int64_t offset, std::string_view bytes) {
  Try([&] { return folder_->Write(name, offset, bytes); });
}

void Store::Truncate(const std::string& name, int64_t length) {
  Try([&] { return folder_->Truncate(name, length); });
}

void Store::Sync(const std::string& name) {
  if (status_.ok()) status_ = folder_->Sync(name);
}

void Store::Remove(const std::string& name) {
  Try([&] { return folder_->Remove(name); });
}

void Store::SyncFolder() {
  Try([&] { return folder_->SyncFolder(); });
}

std::string Store::Wrap(const std::string& text) { return Fixed(Checksum(text)) + text; }

std::optional<std::string> Store::Unwrap(std::string_view bytes) {
  if (bytes.size() < 8 || bytes.substr(0, 8) != Fixed(Checksum(bytes.substr(8)))) return {};
  return std::string(bytes.substr(8));
}

void Store::Replace(const std::string& name, const std::string& bytes) {
  const std::string draft = name + "~";
  // A failed Sync() has dropped the bytes, so a second try writes them again.
  Try([&] {
    absl::Status status = folder_->Create(draft);
    if (status.ok()) status = folder_->Write(draft, 0, bytes);
    return status.ok() ? folder_->Sync(draft) : status;
  });
  Try([&] { return folder_->Rename(draft, name); });
  SyncFolder();
}

}  // namespace storage
