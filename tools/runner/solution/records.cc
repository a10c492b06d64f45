// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/records.h"

#include <functional>

#include "absl/strings/str_cat.h"
#include "runner/system/output_file.h"

namespace runner {

absl::Status WriteIfChanged(const std::string& path, const std::string& text) {
  const absl::StatusOr<std::string> old = ReadTextFile(path);
  if (old.ok() && *old == text) return absl::OkStatus();
  // WriteReport() is atomic. A failure in the build folder is never a usage error.
  const absl::Status status = WriteReport(path, text);
  return status.ok() ? status : absl::InternalError(status.message());
}

std::string FingerprintOf(const std::string& text) {
  return absl::StrCat(absl::Hex(std::hash<std::string>()(text), absl::kZeroPad16));
}

}  // namespace runner
