// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/labs/stored_value.h"

#include <algorithm>

namespace serve {
namespace {

// A record is the mark, its kind, its id, the length of its text, and this text. No UTF-8 has the mark.
// Its first byte is unique, so a plain text and the mark behind it cannot form an earlier mark.
constexpr std::string_view kRecordMark = "\xF5\xC0rlab\xC1\x01";
constexpr char kTextKind = 't';
constexpr char kClaimKind = 'c';
constexpr size_t kIdBytes = 8;
constexpr size_t kLengthBytes = 4;
constexpr size_t kIdAt = kRecordMark.size() + 1;
constexpr size_t kLengthAt = kIdAt + kIdBytes;
constexpr size_t kTextAt = kLengthAt + kLengthBytes;

std::string MakeRecord(char kind, uint64_t id, std::string_view text) {
  std::string record = std::string(kRecordMark) + kind;
  for (size_t i = 0; i < kIdBytes; ++i) record += static_cast<char>(id >> 8 * i);
  for (size_t i = 0; i < kLengthBytes; ++i) record += static_cast<char>(text.size() >> 8 * i);
  return record.append(text);
}

uint64_t LittleEndian(std::string_view bytes) {
  uint64_t number = 0;
  for (size_t i = 0; i < bytes.size(); ++i)
    number |= uint64_t{static_cast<uint8_t>(bytes[i])} << 8 * i;
  return number;
}

// The size of the record at the beginning, or 0 if there is none.
size_t RecordSize(std::string_view rest) {
  if (rest.size() < kTextAt || !rest.starts_with(kRecordMark)) return 0;
  const char kind = rest[kRecordMark.size()];
  const size_t size = kTextAt + LittleEndian(rest.substr(kLengthAt, kLengthBytes));
  return (kind == kTextKind || kind == kClaimKind) && size <= rest.size() ? size : 0;
}

void Extend(std::string_view text, StoredValue* value) {
  if (!value->text.has_value()) value->text.emplace();
  value->text->append(text);
}

void TakeRecord(std::string_view record, std::optional<uint64_t> own_id, StoredValue* value) {
  const uint64_t id = LittleEndian(record.substr(kIdAt, kIdBytes));
  if (record[kRecordMark.size()] == kTextKind) {
    Extend(record.substr(kTextAt), value);
  } else if (value->text.has_value() && !value->first_claim.has_value()) {
    value->first_claim = id;
  }
  if (id != own_id) return;
  value->has_own = true;
  if (value->text.has_value()) value->length_at_own = value->text->size();
}

}  // namespace

std::string StoredText(const std::string& text) {
  const bool is_plain = !text.empty() && text.find(kRecordMark) == std::string::npos;
  return is_plain ? text : TextRecord(0, text);
}

std::string TextRecord(uint64_t id, std::string_view text) {
  return MakeRecord(kTextKind, id, text);
}

std::string ClaimRecord(uint64_t id) { return MakeRecord(kClaimKind, id, ""); }

StoredValue ReadStored(std::string_view stored, std::optional<uint64_t> own_id) {
  StoredValue value;
  while (!stored.empty()) {
    size_t size = RecordSize(stored);
    if (size > 0) {
      TakeRecord(stored.substr(0, size), own_id, &value);
    } else {
      size = std::min(stored.find(kRecordMark, 1), stored.size());
      Extend(stored.substr(0, size), &value);
    }
    stored.remove_prefix(size);
  }
  return value;
}

}  // namespace serve
