// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/output_file.h"

#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "selftest/runner/folder_fixture.h"

namespace runner {
namespace {

class OutputFileTest : public FolderFixture {
 protected:
  int FilesInFolder() {
    return static_cast<int>(std::distance(std::filesystem::directory_iterator(folder_), {}));
  }
};

TEST_F(OutputFileTest, AppearsWhenItIsWhole) {
  const std::string path = folder_ / "results.json";
  std::ofstream(path) << "old";
  auto file = OutputFile::Open("--json", path);
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_EQ(TextAt(path), "old");
  EXPECT_TRUE(file->Write("new").ok());
  EXPECT_EQ(TextAt(path), "new");
  EXPECT_EQ(FilesInFolder(), 1);
}

TEST_F(OutputFileTest, LeavesNoTraceWithoutWrite) {
  { EXPECT_TRUE(OutputFile::Open("--json", folder_ / "results.json").ok()); }
  EXPECT_EQ(FilesInFolder(), 0);
}

TEST_F(OutputFileTest, BadPathsAreNamed) {
  EXPECT_EQ(OutputFile::Open("--json", folder_ / "no/results.json").status().message(),
            "cannot write --json " + folder_.string() +
                "/no/results.json: No such file or directory; name a file in a folder that you can "
                "write.");
  EXPECT_TRUE(absl::IsInvalidArgument(OutputFile::Open("--json", folder_).status()));
}

// Scripts rely on exit code 2 for the first kind.
TEST_F(OutputFileTest, APathThatTheUserMayNotWriteIsNoFaultOfTheMachine) {
  EXPECT_TRUE(absl::IsInvalidArgument(OutputFile::Open("--json", "/sys/results.json").status()));
  EXPECT_TRUE(absl::IsInvalidArgument(MakeFolder("--out", "/sys/grades")));
  EXPECT_TRUE(absl::IsInvalidArgument(WriteReport("/sys/grades.csv", "")));
  EXPECT_TRUE(absl::IsUnavailable(OutputError("write", "grades.csv", ENOSPC)));
}

TEST_F(OutputFileTest, DevicesAreNotReplaced) {
  auto file = OutputFile::Open("--json", "/dev/null");
  ASSERT_TRUE(file.ok());
  EXPECT_TRUE(file->Write("text").ok());
  EXPECT_TRUE(std::filesystem::is_character_file("/dev/null"));
}

TEST_F(OutputFileTest, MakesFolders) {
  EXPECT_TRUE(MakeFolder("--out", folder_ / "a/b").ok());
  EXPECT_TRUE(MakeFolder("--out", folder_ / "a/b").ok());
  std::ofstream(folder_ / "file") << "x";
  EXPECT_FALSE(MakeFolder("--out", folder_ / "file").ok());
}

}  // namespace
}  // namespace runner
