// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/record.h"

#include <cstring>

#include "storage/checksum.h"

namespace storage {

std::string MakeRecord(int64_t offset, std::string_view body) {
  const RecordHeader header{.checksum = Checksum(body, offset), .body_bytes = body.size()};
  std::string record(kHeaderBytes, '\0');
  std::memcpy(record.data(), &header, kHeaderBytes);
  return record.append(body);
}

std::optional<std::string_view> BodyAt(std::string_view file, int64_t offset) {
  std::string_view rest = file.substr(offset);
  if (rest.size() < kHeaderBytes) return std::nullopt;
  RecordHeader header;
  std::memcpy(&header, rest.data(), kHeaderBytes);
  rest.remove_prefix(kHeaderBytes);
  if (header.body_bytes > rest.size()) return std::nullopt;
  const std::string_view body = rest.substr(0, header.body_bytes);
  if (Checksum(body, offset) != header.checksum) return std::nullopt;
  return body;
}

// [SC] The length in a bad header may be wrong too, so the search tries each byte.
bool HasRecordBehind(std::string_view file, int64_t offset) {
  for (int64_t place = offset + 1; place < std::ssize(file); ++place) {
    if (BodyAt(file, place).has_value()) return true;
  }
  return false;
}

}  // namespace storage
