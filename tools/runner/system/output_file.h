// Part of Raftlab, under the MIT License (see LICENSE).
//
// An output file of the tool. It is opened before anything runs, so that a bad path is reported
// at once. It appears under its name only when it is complete.

#ifndef RAFTLAB_RUNNER_SYSTEM_OUTPUT_FILE_H_
#define RAFTLAB_RUNNER_SYSTEM_OUTPUT_FILE_H_

#include <string>
#include <string_view>
#include <sys/types.h>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace runner {

class OutputFile {
 public:
  // A path that the user cannot write is InvalidArgument, and its message names `option`. Any other
  // error, such as a full disk, is a fault of the machine. It calls CheckIsNoInput().
  static absl::StatusOr<OutputFile> Open(const std::string& option, const std::string& path);

  OutputFile(OutputFile&& other) noexcept;
  OutputFile& operator=(OutputFile&&) = delete;
  ~OutputFile();  // leaves no file without a Write

  absl::Status Write(std::string_view text);

 private:
  friend absl::Status WriteReport(const std::string& path, std::string_view text);

  OutputFile(std::string path, std::string temporary, int file)
      : path_(std::move(path)), temporary_(std::move(temporary)), file_(file) {}

  std::string path_;
  std::string temporary_;  // empty for a device or pipe, which is written directly
  int file_;
};

// InvalidArgument if an output at `path` would replace one of the `inputs` or a file below them. A C++
// source and the files that define a course or a student's folder are inputs wherever they are.
absl::Status CheckIsNoInput(const std::string& option, const std::string& path,
                            const std::vector<std::string>& inputs = {});

// While it lives, new files and folders are closed to other users. If `folder` exists and is set up
// for a group, that group gets the access that it has to the folder. It sets the process's umask.
class PrivateOutput {
 public:
  explicit PrivateOutput(const std::string& folder);
  PrivateOutput(const PrivateOutput&) = delete;
  PrivateOutput& operator=(const PrivateOutput&) = delete;
  ~PrivateOutput();

 private:
  mode_t earlier_mask_;
};

// The folder that has or gets this file.
std::string FolderOfFile(const std::string& path);

// FileError() for a path that an option such as --out has chosen. It is InvalidArgument if the user
// cannot write there: scripts rely on exit code 2.
absl::Status OutputError(const char* verb, const std::string& path, int error);

// Writes a file in the folder of --out. Its permissions follow the umask. It replaces the file of
// another user too, so that several users can share the folder.
absl::Status WriteReport(const std::string& path, std::string_view text);

// Makes the folder and all missing folders above it.
absl::Status MakeFolder(const std::string& option, const std::string& path);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SYSTEM_OUTPUT_FILE_H_
