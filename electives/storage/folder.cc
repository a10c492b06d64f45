// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/folder.h"

#include "absl/strings/str_cat.h"
#include "sim/check.h"

namespace storage {
namespace {

using Kind = Operation::Kind;

void RequireName(const std::string& name) {
  SIM_REQUIRE(!name.empty() && name.size() <= kLongestName,
              absl::StrCat("the name of a file has 1 to ", kLongestName, " bytes"));
}

void RequirePlace(int64_t offset, int64_t size) {
  SIM_REQUIRE(offset >= 0 && offset <= kLargestFile - size,
              absl::StrCat("a file has the bytes 0 to ", kLargestFile, ", so ", size,
                           " bytes do not fit at ", offset));
}

}  // namespace

std::vector<std::string> Folder::List() const {
  std::vector<std::string> names;
  for (const auto& [name, bytes] : image_.files) names.push_back(name);
  return names;
}

absl::StatusOr<std::string> Folder::Read(const std::string& name) {
  const absl::Status status = Begin({.kind = Kind::kRead, .name = name});
  if (!status.ok()) return status;
  return image_.files[name];
}

absl::Status Folder::Create(const std::string& name) {
  RequireName(name);
  absl::Status status = Begin({.kind = Kind::kCreate, .name = name});
  if (status.ok()) image_.files[name].clear();
  return status;
}

absl::Status Folder::Write(const std::string& name, int64_t offset, std::string_view bytes) {
  RequirePlace(offset, std::ssize(bytes));
  absl::Status status = Begin(
      {.kind = Kind::kWrite, .name = name, .offset = offset, .bytes = std::string(bytes)}, &bytes);
  if (absl::IsNotFound(status) || bytes.empty()) return status;
  std::string& file = image_.files[name];
  if (std::ssize(file) < offset) file.resize(offset);
  file.replace(offset, bytes.size(), bytes);
  return status;
}

absl::Status Folder::Truncate(const std::string& name, int64_t length) {
  RequirePlace(length, 0);
  absl::Status status = Begin({.kind = Kind::kTruncate, .name = name, .offset = length});
  if (status.ok()) image_.files[name].resize(length);
  return status;
}

absl::Status Folder::Sync(const std::string& name) {
  return Begin({.kind = Kind::kSync, .name = name});
}

absl::Status Folder::Rename(const std::string& from, const std::string& to) {
  RequireName(to);
  absl::Status status = Begin({.kind = Kind::kRename, .name = from, .bytes = to});
  if (status.ok()) {
    std::string bytes = std::move(image_.files.extract(from).mapped());
    image_.files[to] = std::move(bytes);
  }
  return status;
}

absl::Status Folder::Remove(const std::string& name) {
  absl::Status status = Begin({.kind = Kind::kRemove, .name = name});
  if (status.ok()) image_.files.erase(name);
  return status;
}

absl::Status Folder::SyncFolder() { return Begin({.kind = Kind::kSyncFolder}); }

absl::Status Folder::Begin(Operation operation, std::string_view* written) {
  const Kind kind = operation.kind;
  if (kind != Kind::kCreate && kind != Kind::kSyncFolder &&
      !image_.files.contains(operation.name)) {
    return absl::NotFoundError(absl::StrCat("there is no file \"", operation.name, "\""));
  }
  const Receipt receipt = disk_ ? disk_(operation) : image_.errors.ReceiptFor(begun_, operation);
  ++begun_;
  if (receipt.fails && written != nullptr) {
    *written = written->substr(0, receipt.arrived);
    operation.bytes = *written;
  }
  if (!disk_) operations_.push_back(std::move(operation));
  if (!receipt.fails) return absl::OkStatus();
  return receipt.is_full ? absl::ResourceExhaustedError("the disk is full")
                         : absl::UnavailableError("the disk reports an error");
}

}  // namespace storage
