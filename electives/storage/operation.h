// Part of Raftlab, under the MIT License (see LICENSE).
//
// The data that a Folder and the judge exchange. A log needs only kSectorBytes of this file.

#ifndef RAFTLAB_STORAGE_OPERATION_H_
#define RAFTLAB_STORAGE_OPERATION_H_

#include <cstdint>
#include <map>
#include <string>

#include <boost/describe.hpp>

namespace storage {

// A disk writes a sector completely or not at all. Real sectors have 512 or 4,096 bytes. These are
// smaller, so that short records tear, too. Sector 0 of a file begins at its first byte.
inline constexpr int64_t kSectorBytes = 64;

// One call of a Folder.
struct Operation {
  enum class Kind : uint8_t {
    kRead,
    kCreate,
    kWrite,
    kTruncate,
    kSync,
    kRename,
    kRemove,
    kSyncFolder
  };
  Kind kind = Kind::kRead;
  std::string name;
  int64_t offset = 0;  // or the new length, for kTruncate
  std::string bytes;   // the written ones; or the new name, for kRename
};
BOOST_DESCRIBE_STRUCT(Operation, (), (kind, name, offset, bytes))

// The disk's answer to an operation.
struct Receipt {
  bool fails = false;
  bool is_full = false;  // the cause of the failure
  int64_t arrived = 0;   // the bytes of a failed write that have reached the file
};
BOOST_DESCRIBE_STRUCT(Receipt, (), (fails, is_full, arrived))

// The errors of a disk between two starts.
struct ErrorPlan {
  int64_t first = -1;    // the number of the operation that fails, from 0 on; -1: none
  bool is_full = false;  // each later write fails, too

  bool Fails(int64_t number, Operation::Kind kind) const {
    return number == first || (is_full && number > first && kind == Operation::Kind::kWrite);
  }
  // A failed write stops at a border of sectors, so no sector has only a part of its new bytes.
  Receipt ReceiptFor(int64_t number, const Operation& operation) const {
    if (!Fails(number, operation.kind)) return {};
    const int64_t last = operation.offset + std::ssize(operation.bytes) - 1;
    const int64_t arrived = last / kSectorBytes * kSectorBytes - operation.offset;
    return {true, is_full, number == first && arrived > 0 ? arrived : 0};
  }
};
BOOST_DESCRIBE_STRUCT(ErrorPlan, (), (first, is_full))

// A folder at the start of a process.
struct FolderImage {
  std::map<std::string, std::string> files;
  ErrorPlan errors;  // only for a Folder without a judge; the judge keeps its own plan secret
};
BOOST_DESCRIBE_STRUCT(FolderImage, (), (files, errors))

}  // namespace storage

#endif  // RAFTLAB_STORAGE_OPERATION_H_
