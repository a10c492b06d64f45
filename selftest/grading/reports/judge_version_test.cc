// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/judge_version.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "runner/system/files.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {
namespace {

namespace fs = std::filesystem;

// This program stands for a judge.
[[gnu::section("lab_worth"), gnu::used]] const char kTitle[] = "the title of a test";
[[gnu::used]] const char kRule[] = "a rule that the judge knows";

class JudgeVersionTest : public FolderFixture {
 protected:
  JudgeVersionTest() {
    fs::create_directories(site_.build + "/tests");
    program_ = *ReadTextFile("/proc/self/exe");
    std::ofstream(site_.NodeHostPath(), std::ios::binary) << program_;
  }

  // The version of this program with another text in a place.
  std::string VersionWith(const std::string& old, const std::string& text) {
    std::string changed = program_;
    changed.replace(changed.find(old), text.size(), text);
    std::ofstream(site_.JudgePath("raft_tests"), std::ios::binary) << changed;
    const auto version = JudgeVersion(site_, "raft_tests", {});
    return version.ok() ? *version : std::string(version.status().message());
  }

  const Site site_ = {.root = "", .build = folder_};
  std::string program_;
};

TEST_F(JudgeVersionTest, OnlyWhatJudgesCounts) {
  const std::string version = VersionWith(kTitle, kTitle);
  EXPECT_EQ(version.size(), 16u) << version;
  EXPECT_EQ(VersionWith(kTitle, "The title of a test"), version);
  EXPECT_NE(VersionWith(kRule, "A rule that the judge knows"), version);
}

TEST_F(JudgeVersionTest, GivenFilesCount) {
  std::ofstream(site_.build + "/sim.h") << "one";
  std::ofstream(site_.JudgePath("raft_tests"), std::ios::binary) << program_;
  const Site site{.root = site_.build, .build = site_.build};
  const SourceSet source_set{.files = {"sim.h"}};
  const std::string version = *JudgeVersion(site, "raft_tests", source_set);
  std::ofstream(site_.build + "/sim.h") << "two";
  EXPECT_NE(*JudgeVersion(site, "raft_tests", source_set), version);
}

TEST_F(JudgeVersionTest, AnotherFileIsNoJudge) {
  program_ = "#!/bin/sh\n" + std::string(kRule);
  EXPECT_TRUE(VersionWith(kRule, kRule).ends_with("is not a Linux executable."));
}

}  // namespace
}  // namespace grading
