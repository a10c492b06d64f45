// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/system/generated_files.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "selftest/runner/folder_fixture.h"

namespace runner {
namespace {

class GeneratedFilesTest : public FolderFixture {
 protected:
  void Generate(const std::string& text) {
    EXPECT_EQ(WriteGenerated(table_, text), absl::OkStatus());
  }
  bool HasCopy() const { return std::filesystem::exists(folder_ / "table.kept.csv"); }

  const std::string table_ = folder_ / "table.csv";
};

TEST_F(GeneratedFilesTest, AnUnchangedFileIsReplaced) {
  for (const char* text : {"first", "second", "first", "third"}) Generate(text);
  EXPECT_EQ(TextAt("table.csv"), "third");
  EXPECT_FALSE(HasCopy());
}

TEST_F(GeneratedFilesTest, AForeignFileAndEachEditAreKept) {
  Write("table.csv", "foreign");
  Generate("ours");
  Write("table.csv", "edited");
  Generate("ours");
  EXPECT_EQ(TextAt("table.csv"), "ours");
  EXPECT_EQ(TextAt("table.kept.csv"), "foreign");
  EXPECT_EQ(TextAt("table.kept-2.csv"), "edited");
}

TEST_F(GeneratedFilesTest, AKillBetweenTheRecordAndTheFileChangesNothing) {
  Generate("first");
  for (const char* text : {"second", "third"})
    EXPECT_TRUE(PrepareToReplace(RecordBeside(table_), table_, text).ok());
  Generate("fourth");
  EXPECT_FALSE(HasCopy());
}

TEST_F(GeneratedFilesTest, ADamagedRecordLosesNothing) {
  Generate("first");
  Write(".raftlab-written", "\xff\t\t\n{");
  Generate("second");
  EXPECT_EQ(TextAt("table.kept.csv"), "first");
}

TEST_F(GeneratedFilesTest, OnlyAnUnchangedFileIsRemoved) {
  Generate("ours");
  Write("table.csv", "edited");
  EXPECT_TRUE(RemoveGenerated(table_).ok());
  EXPECT_EQ(TextAt("table.csv"), "edited");
  Generate("ours");
  EXPECT_TRUE(RemoveGenerated(table_).ok());
  EXPECT_FALSE(std::filesystem::exists(table_));
}

}  // namespace
}  // namespace runner
