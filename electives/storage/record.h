// Part of Raftlab, under the MIT License (see LICENSE).
//
// A record is a header and a body. The header has the body's length, and a checksum of the body and
// of the record's offset in its file. So a copy of a record at another offset is no record.

#ifndef RAFTLAB_STORAGE_RECORD_H_
#define RAFTLAB_STORAGE_RECORD_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace storage {

struct RecordHeader {
  uint64_t checksum = 0;
  uint64_t body_bytes = 0;
};
inline constexpr int64_t kHeaderBytes = sizeof(RecordHeader);

// Returns the bytes of a record for this offset.
std::string MakeRecord(int64_t offset, std::string_view body);

// Returns the body of the record at this offset. Returns nothing if no whole record begins there.
std::optional<std::string_view> BodyAt(std::string_view file, int64_t offset);

// [SC] True if a whole record begins anywhere behind this offset.
bool HasRecordBehind(std::string_view file, int64_t offset);

}  // namespace storage

#endif  // RAFTLAB_STORAGE_RECORD_H_
