// Part of Raftlab, under the MIT License (see LICENSE).
//
// Writes files in the first format, as the releases up to 0.5.0 did.

#ifndef RAFTLAB_SELFTEST_SERVE_OLD_DISK_H_
#define RAFTLAB_SELFTEST_SERVE_OLD_DISK_H_

#include <string>
#include <vector>
#include <zlib.h>

#include <boost/describe.hpp>

#include "labgob/labgob.h"

namespace serve {

struct OldPatch {
  uint64_t at = 0;
  std::string bytes;
};
BOOST_DESCRIBE_STRUCT(OldPatch, (), (at, bytes))

struct OldSave {
  uint64_t state_size = 0;
  std::vector<OldPatch> patches;
};
BOOST_DESCRIBE_STRUCT(OldSave, (), (state_size, patches))

// Appends a save to a file that is synced.
inline void AppendOldSave(const OldSave& save, std::string* file) {
  const std::string body = labgob::Encode(save);
  const uint64_t sizes[] = {file->size(), body.size()};
  const std::string checked =
      std::string(reinterpret_cast<const char*>(sizes), sizeof(sizes)) + body;
  const auto checksum = static_cast<uint32_t>(
      crc32_z(0, reinterpret_cast<const Bytef*>(checked.data()), checked.size()));
  *file +=
      "RLab" + std::string(reinterpret_cast<const char*>(&checksum), sizeof(checksum)) + checked;
}

inline std::string OldDisk(const std::vector<std::string>& states) {
  std::string file;
  for (const std::string& state : states) AppendOldSave({state.size(), {{0, state}}}, &file);
  return file;
}

}  // namespace serve

#endif  // RAFTLAB_SELFTEST_SERVE_OLD_DISK_H_
