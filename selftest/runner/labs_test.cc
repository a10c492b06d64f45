// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/labs.h"

#include <filesystem>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_replace.h"
#include "selftest/runner/folder_fixture.h"

namespace runner {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::StartsWith;

constexpr char kManifest[] =
    R"({"lab": "7", "title": "Letters", "builds_on": [], "optional": ["b.h"],
  "stages": [{"name": "7A", "title": "One", "share": 2, "edited": ["a.cc"]},
             {"name": "7B", "title": "Two", "share": 3, "edited": ["b.h"]}]})";

class LabsTest : public FolderFixture {
 protected:
  // The complaint about the manifest after a change.
  std::string Complaint(const std::string& from, const std::string& to) {
    Write("letters/lab.json", absl::StrReplaceAll(kManifest, {{from, to}}));
    return std::string(LoadLabs(folder_).status().message());
  }
};

TEST_F(LabsTest, AFolderWithAManifestIsALab) {
  Write("letters/lab.json", kManifest);
  Write("letters/a.cc");
  Write("letters/b.h");
  Write("numbers/lab.json", R"({"lab": "1", "title": "Numbers", "builds_on": [], "optional": [],
    "stages": [{"name": "1A", "title": "All", "share": 1, "edited": []}]})");
  Write("other/a.cc");
  const auto labs = LoadLabs(folder_);
  ASSERT_TRUE(labs.ok()) << labs.status();
  ASSERT_EQ(labs->size(), 2u);
  EXPECT_EQ((*labs)[0].folder, "numbers");
  EXPECT_THAT((*labs)[1].EditedPaths(), ElementsAre("letters/a.cc", "letters/b.h"));
  const std::vector<Stage> stages = StagesOf(*labs);
  ASSERT_EQ(stages.size(), 3u);
  EXPECT_EQ(stages[2].name, "7B");
  EXPECT_EQ(stages[2].program, "letters_tests");
  EXPECT_EQ(stages[2].percent, 60);
  EXPECT_EQ(LabOf(*labs, "numbers_tests").manifest.lab, "1");
}

TEST_F(LabsTest, AHandoutMayLackAListedFile) {
  Write("letters/lab.json", kManifest);
  EXPECT_FALSE(LoadLabs(folder_).ok());
  Write("MANIFEST.sha256");
  EXPECT_TRUE(LoadLabs(folder_).ok());
}

TEST_F(LabsTest, AMistakeIsNamedWithItsPlace) {
  Write("letters/a.cc");
  Write("letters/b.h");
  EXPECT_EQ(Complaint("\"share\": 2", "\"chare\": 2"),
            "letters/lab.json: stages[0].share is missing.");
  EXPECT_EQ(Complaint("\"lab\": \"7\"", "\"lab\": \"7\", \"label\": 7"),
            "letters/lab.json: label is unknown.");
  EXPECT_EQ(Complaint("\"title\": \"One\"", "\"title\": 1"),
            "letters/lab.json: stages[0].title is not a string.");
  EXPECT_EQ(Complaint("\"share\": 3", "\"share\": 0"),
            "letters/lab.json: the share of the stage 7B is not positive.");
  EXPECT_EQ(Complaint("a.cc", "c.cc"), "letters/lab.json: there is no file c.cc.");
  EXPECT_EQ(Complaint("7A", "8A"),
            "letters/lab.json: the stage 8A does not begin with the lab's name.");
  EXPECT_EQ(Complaint("[\"b.h\"],", "[\"d.h\"],"),
            "letters/lab.json: the optional file d.h is not edited in any stage.");
  EXPECT_EQ(Complaint("\"lab\"", "lab"), "letters/lab.json: it is not JSON, or only part of it.");
  fs::remove(folder_ / "letters/lab.json");
  EXPECT_THAT(std::string(LoadLabs(folder_).status().message()), StartsWith("no folder in "));
}

}  // namespace
}  // namespace runner
