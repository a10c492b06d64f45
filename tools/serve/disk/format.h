// Part of Raftlab, under the MIT License (see LICENSE).
//
// The bytes of a server's file, in the format raftlab-disk-2:
//
//   the name of the format, as a line of text
//   two seals, each with a length of the file that was safe on the disk
//   records: an Identity or a DiskChange, each with a checksum that continues the one before
//   perhaps zeros, which later records overwrite
//
// A power cut can tear the records behind the sealed length. No message depends on them, so they are
// dropped. Before this length, a missing or wrong byte is an error. The seals are written in turns,
// so one of them survives a power cut.

#ifndef RAFTLAB_SERVE_DISK_FORMAT_H_
#define RAFTLAB_SERVE_DISK_FORMAT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "serve/disk/delta.h"
#include "serve/disk/identity.h"

namespace serve {

struct Contents {
  std::optional<Identity> identity;  // the first format has none
  std::string state;
  std::string snapshot;
};

// Reads a file of either format. With `only_identity`, it skips the saves of today's format. An
// error ends a sentence about the file. Its code is Unimplemented for an unknown format.
absl::StatusOr<Contents> ParseDisk(std::string_view file, bool only_identity = false);

// Makes the bytes of a file, part by part.
class DiskWriter {
 public:
  // Begins a new file. It is valid when its first Take() is sealed.
  DiskWriter();

  void Add(const Identity& identity);
  void Add(const DiskChange& change);
  // Returns the bytes since the last call. They go to the end of the file.
  std::string Take();
  bool has_bytes() const { return !bytes_.empty(); }

  struct Seal {
    uint64_t at = 0;  // its place in the file
    std::string bytes;
  };
  Seal NextSeal(uint64_t safe_bytes);

 private:
  void AddRecord(uint32_t kind, std::string_view body);

  std::string bytes_;
  uint32_t checksum_ = 0;  // of the last record
  uint64_t seals_ = 0;
};

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_FORMAT_H_
