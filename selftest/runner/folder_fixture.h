// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests that work with files: each test has an empty folder.

#ifndef RAFTLAB_SELFTEST_RUNNER_FOLDER_FIXTURE_H_
#define RAFTLAB_SELFTEST_RUNNER_FOLDER_FIXTURE_H_

#include <filesystem>
#include <fstream>
#include <string>
#include <unistd.h>

#include <gtest/gtest.h>

#include "runner/system/files.h"

namespace runner {

class FolderFixture : public ::testing::Test {
 protected:
  FolderFixture() { std::filesystem::create_directories(folder_); }
  ~FolderFixture() override { std::filesystem::remove_all(folder_); }

  // Writes a file below the folder, and makes the folders between them.
  void Write(const std::string& path, const std::string& text = "") const {
    std::filesystem::create_directories((folder_ / path).parent_path());
    std::ofstream(folder_ / path, std::ios::binary) << text;
  }

  // Returns an empty text for a missing file.
  std::string TextAt(const std::string& path) const {
    return ReadTextFile(folder_ / path).value_or("");
  }

  const std::filesystem::path folder_ =
      std::filesystem::canonical(std::filesystem::temp_directory_path()) /
      ("raftlab-test." + std::to_string(getpid()));
};

}  // namespace runner

#endif  // RAFTLAB_SELFTEST_RUNNER_FOLDER_FIXTURE_H_
