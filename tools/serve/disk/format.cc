// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/format.h"

#include <algorithm>
#include <cstring>
#include <utility>
#include <zlib.h>

#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "serve/disk/first_format.h"

namespace serve {
namespace {

constexpr std::string_view kFormatName = "raftlab-disk-2\n";
constexpr uint32_t kIdentityRecord = 1;
constexpr uint32_t kChangeRecord = 2;

struct SealFields {
  uint64_t safe_bytes = 0;
  uint64_t checksum = 0;
};
constexpr size_t kFirstRecord = kFormatName.size() + 2 * sizeof(SealFields);

struct RecordHead {
  uint32_t checksum = 0;  // of the rest of the head, and the body
  uint32_t kind = 0;
  uint64_t bytes = 0;  // of the body
};

template <class Fields>
std::string_view BytesOf(const Fields& fields) {
  return {reinterpret_cast<const char*>(&fields), sizeof(fields)};
}

uint32_t Crc(uint32_t before, std::string_view bytes) {
  return static_cast<uint32_t>(
      crc32_z(before, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

uint32_t RecordChecksum(uint32_t before, const RecordHead& head, std::string_view body) {
  return Crc(Crc(before, BytesOf(head).substr(sizeof(head.checksum))), body);
}

// 0 if neither seal is whole.
uint64_t SealedBytes(std::string_view file) {
  uint64_t sealed = 0;
  for (size_t at = kFormatName.size(); at < kFirstRecord; at += sizeof(SealFields)) {
    SealFields seal;
    std::memcpy(&seal, &file[at], sizeof(seal));
    if (seal.checksum == Crc(0, BytesOf(seal.safe_bytes)))
      sealed = std::max(sealed, seal.safe_bytes);
  }
  return sealed;
}

bool TakeRecord(uint32_t kind, std::string_view body, Contents* contents) {
  if (kind == kIdentityRecord) {
    auto identity = labgob::Decode<Identity>(body);
    if (!identity.ok() || !identity->is_whole()) return false;
    contents->identity = *std::move(identity);
    return true;
  }
  const auto change = labgob::Decode<DiskChange>(body);
  return kind == kChangeRecord && change.ok() && ApplyDelta(change->state, &contents->state) &&
         (!change->snapshot || ApplyDelta(*change->snapshot, &contents->snapshot));
}

absl::Status DamagedAt(size_t at) {
  return absl::DataLossError(absl::StrCat("is damaged at byte ", at));
}

}  // namespace

absl::StatusOr<Contents> ParseDisk(std::string_view file, bool only_identity) {
  if (file.empty()) return absl::DataLossError("is empty");
  if (HasFirstFormat(file)) return ParseFirstFormat(file);
  if (!file.starts_with(kFormatName) && !kFormatName.starts_with(file)) {
    return absl::UnimplementedError("has an unknown format");
  }
  const uint64_t sealed = file.size() < kFirstRecord ? kFirstRecord : SealedBytes(file);
  if (sealed == 0) return DamagedAt(kFormatName.size());
  if (file.size() < sealed) {
    return absl::DataLossError(
        absl::StrCat("is cut short: it has ", file.size(), " of at least ", sealed, " bytes"));
  }
  Contents contents;
  size_t at = kFirstRecord;
  for (uint32_t checksum = 0; file.size() - at >= sizeof(RecordHead);) {
    RecordHead head;
    std::memcpy(&head, &file[at], sizeof(head));
    const std::string_view body = file.substr(at + sizeof(head), head.bytes);
    if (head.kind == 0) break;  // the zeros at the end
    if (body.size() != head.bytes || head.checksum != RecordChecksum(checksum, head, body)) break;
    const bool is_skipped = only_identity && head.kind == kChangeRecord;
    if (!is_skipped && !TakeRecord(head.kind, body, &contents)) return DamagedAt(at);
    checksum = head.checksum;
    at += sizeof(head) + body.size();
  }
  if (at < sealed || !contents.identity) return DamagedAt(at);
  return contents;
}

DiskWriter::DiskWriter() : bytes_(kFormatName) { bytes_.resize(kFirstRecord); }

void DiskWriter::Add(const Identity& identity) {
  AddRecord(kIdentityRecord, labgob::Encode(identity));
}

void DiskWriter::Add(const DiskChange& change) { AddRecord(kChangeRecord, labgob::Encode(change)); }

void DiskWriter::AddRecord(uint32_t kind, std::string_view body) {
  RecordHead head{.kind = kind, .bytes = body.size()};
  checksum_ = head.checksum = RecordChecksum(checksum_, head, body);
  bytes_ += BytesOf(head);
  bytes_ += body;
}

std::string DiskWriter::Take() { return std::exchange(bytes_, {}); }

DiskWriter::Seal DiskWriter::NextSeal(uint64_t safe_bytes) {
  const SealFields seal{.safe_bytes = safe_bytes, .checksum = Crc(0, BytesOf(safe_bytes))};
  return {.at = kFormatName.size() + seals_++ % 2 * sizeof(seal),
          .bytes = std::string(BytesOf(seal))};
}

}  // namespace serve
