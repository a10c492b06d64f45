// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests that compile students' files: a folder for the files, and a request to build them.

#ifndef RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_BUILD_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_BUILD_FIXTURE_H_

#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/submissions/compile/student_build.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {

inline SourceSet SourceSetOfLab(const std::string& folder, bool reference_below) {
  const auto labs = LoadLabs(RAFTLAB_SOURCE_DIR);
  EXPECT_TRUE(labs.ok()) << labs.status();
  return SourceSetOf(*labs, LabOf(*labs, folder + "_tests"), reference_below, RAFTLAB_SOURCE_DIR);
}

class BuildFixture : public FolderFixture {
 protected:
  void SetUp() override {
    if (!found_.warning.empty()) GTEST_SKIP() << found_.warning;
    std::filesystem::create_directories(folder_ / "raft");
    request_.files = folder_;
    request_.tree = RAFTLAB_SOURCE_DIR;
    request_.source_set = SourceSetOfLab("raft", /*reference_below=*/false);
    request_.library = folder_ / "libserver.so";
  }

  void Write(const std::string& path, const std::string& text) {
    FolderFixture::Write(path, text);
    request_.taken.push_back(path);
  }
  // Leaves out the given sources, because they take seconds to compile.
  StudentBuild BuildAlone(const std::string& raft_cc) {
    request_.source_set.sources = {};
    Write("raft/raft.cc", raft_cc);
    return Build();
  }
  StudentBuild Build() {
    const absl::StatusOr<StudentBuild> build = BuildStudent(request_, found_.sandbox);
    EXPECT_TRUE(build.ok()) << build.status();
    EXPECT_EQ(std::filesystem::exists(request_.library), build.ok() && build->outcome.ok);
    return build.value_or(StudentBuild());
  }
  static std::vector<std::string> Texts(const StudentBuild& build) {
    std::vector<std::string> texts;
    for (const Finding& finding : build.findings) texts.push_back(finding.text);
    return texts;
  }
  std::string Library() { return TextAt(request_.library); }

  const FoundSandbox found_ = FindSandbox();
  StudentBuildRequest request_;
};

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_BUILD_FIXTURE_H_
