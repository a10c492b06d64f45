// Part of Raftlab, under the MIT License (see LICENSE).
//
// Reads the files of the releases up to 0.5.0. They have only saves: no name of the format, no
// identity and no seal.

#ifndef RAFTLAB_SERVE_DISK_FIRST_FORMAT_H_
#define RAFTLAB_SERVE_DISK_FIRST_FORMAT_H_

#include <string_view>

#include "absl/status/statusor.h"
#include "serve/disk/format.h"

namespace serve {

bool HasFirstFormat(std::string_view file);
// As ParseDisk().
absl::StatusOr<Contents> ParseFirstFormat(std::string_view file);

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_FIRST_FORMAT_H_
