// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/first_format.h"

#include <cstring>
#include <utility>
#include <vector>
#include <zlib.h>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"

namespace serve {
namespace first_format {

constexpr std::string_view kMark = "RLab";

// Before each save in the file.
struct Head {
  char mark[4] = {};
  uint32_t checksum = 0;  // of the rest of the head, and the save
  uint64_t synced = 0;    // the size of the file at the last sync before
  uint64_t bytes = 0;     // of the save
};
constexpr size_t kUnchecked = 8;  // the bytes of `mark` and `checksum`

// Bytes that replace others in the state.
struct Patch {
  uint64_t at = 0;
  std::string bytes;
};
BOOST_DESCRIBE_STRUCT(Patch, (), (at, bytes))

struct Save {
  uint64_t state_size = 0;
  std::vector<Patch> patches;
  std::optional<std::string> snapshot;  // if it is a new one
};
BOOST_DESCRIBE_STRUCT(Save, (), (state_size, patches, snapshot))

// The save at this place of the file. Nothing if there is no whole one.
std::optional<Save> SaveAt(std::string_view file, size_t at, Head* head) {
  const std::string_view rest = file.substr(at);
  if (rest.size() < sizeof(Head) || !rest.starts_with(kMark)) return std::nullopt;
  std::memcpy(head, rest.data(), sizeof(Head));
  if (head->bytes > rest.size() - sizeof(Head)) return std::nullopt;
  const auto* checked = reinterpret_cast<const Bytef*>(&rest[kUnchecked]);
  if (head->checksum != crc32_z(0, checked, sizeof(Head) - kUnchecked + head->bytes)) {
    return std::nullopt;
  }
  auto save = labgob::Decode<Save>(rest.substr(sizeof(Head), head->bytes));
  return save.ok() ? std::optional(*std::move(save)) : std::nullopt;
}

// True if a later save says that this place of the file was safe on the disk.
bool WasSynced(std::string_view file, size_t place) {
  for (size_t at = file.find(kMark, place); at != file.npos; at = file.find(kMark, at + 1)) {
    Head head;
    if (SaveAt(file, at, &head) && head.synced > place) return true;
  }
  return false;
}

bool Apply(Save save, size_t most_bytes, Contents* contents) {
  if (save.state_size > most_bytes) return false;
  contents->state.resize(save.state_size);
  for (const Patch& patch : save.patches) {
    if (patch.at > save.state_size || patch.bytes.size() > save.state_size - patch.at) return false;
    contents->state.replace(patch.at, patch.bytes.size(), patch.bytes);
  }
  if (save.snapshot) contents->snapshot = *std::move(save.snapshot);
  return true;
}

}  // namespace first_format

bool HasFirstFormat(std::string_view file) { return file.starts_with(first_format::kMark); }

absl::StatusOr<Contents> ParseFirstFormat(std::string_view file) {
  Contents contents;
  size_t at = 0;
  for (first_format::Head head; at < file.size(); at += sizeof(head) + head.bytes) {
    std::optional<first_format::Save> save = first_format::SaveAt(file, at, &head);
    if (!save && at > 0 && !first_format::WasSynced(file, at)) break;  // a torn end
    if (!save || !first_format::Apply(*std::move(save), file.size(), &contents)) {
      return absl::DataLossError(absl::StrCat("is damaged at byte ", at));
    }
  }
  return contents;
}

}  // namespace serve
