// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/wal.h"

#include "storage/checksum.h"

namespace storage {

Wal::Wal(Folder* folder) : folder_(folder) {}

absl::StatusOr<Contents> Wal::Open() {
  // Your code here (SA).
  // LAB_GUIDE begin
  // 1. Read your file. If there is none, create it.
  // 2. Take record after record, until one is too short or has a wrong checksum.
  // 3. Cut off the rest of the file.
  // 4. Make the file and its name durable. The last process may have died before its sync.
  // LAB_GUIDE end
  return absl::UnimplementedError("Open() is not written yet");
}

void Wal::Append(std::string entry) {
  // Your code here (SA).
  // LAB_GUIDE begin
  // It is enough to remember the entry until the next Flush().
  // LAB_GUIDE end
}

void Wal::SaveTermAndVote(int64_t term, int voted_for) {  // [SB]
  // Your code here (SB).
}

void Wal::TruncateFrom(int64_t index) {  // [SB]
  // Your code here (SB).
  // LAB_GUIDE begin
  // The file need not get shorter. A new record can say that entries are gone.
  // LAB_GUIDE end
}

void Wal::SaveSnapshot(int64_t index, std::string snapshot) {  // [SB]
  // Your code here (SB).
  // LAB_GUIDE begin
  // Here or in the next Flush(), write a new file. Then let it replace the old file.
  // LAB_GUIDE end
}

absl::Status Wal::Flush() {
  // Your code here (SA).
  // LAB_GUIDE begin
  // Write the changes behind the last record, with their length and a checksum. Then sync the file.
  // LAB_GUIDE end
  return absl::UnimplementedError("Flush() is not written yet");
}

}  // namespace storage
