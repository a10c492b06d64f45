// Part of Raftlab, under the MIT License (see LICENSE).
//
// For the tests of intake: a folder for submissions, and the result of the last intake.

#ifndef RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_INTAKE_FIXTURE_H_
#define RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_INTAKE_FIXTURE_H_

#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "grading/submissions/intake.h"
#include "selftest/runner/folder_fixture.h"

namespace grading {

class IntakeFixture : public FolderFixture {
 protected:
  // Runs `script` in the folder.
  void Bash(const std::string& script) {
    const std::string command =
        absl::StrCat("cd '", folder_.string(), "' && exec bash -euc '", script, "'");
    ASSERT_EQ(std::system(command.c_str()), 0) << script;
  }

  // Takes the submission at the path. Checks that only editable files were written.
  Submission Take(const std::string& path, const GitChoice& git = {}) {
    const std::filesystem::path out = folder_ / "out";
    std::filesystem::remove_all(out);
    std::filesystem::create_directories(out / "taken");
    const std::string before = Listing();
    const absl::StatusOr<Submission> taken = TakeSubmission(
        {.name = "alice", .path = folder_ / path, .git = git}, editable_, sandbox_, out / "taken");
    EXPECT_TRUE(taken.ok()) << taken.status();
    if (!taken.ok()) return {};
    EXPECT_EQ(Listing(), before);
    for (const auto& entry : std::filesystem::recursive_directory_iterator(out / "taken")) {
      EXPECT_FALSE(entry.is_symlink()) << entry.path();
    }
    contents_.clear();
    for (const TakenFile& file : taken->files) contents_.push_back(Content(file.path));
    return *taken;
  }
  // One string per finding: "error symlink: sentence".
  static std::vector<std::string> Lines(const Submission& submission) {
    std::vector<std::string> lines;
    for (const Finding& finding : submission.findings) {
      const char* const severities[] = {"note", "warning", "error"};
      lines.push_back(absl::StrCat(severities[static_cast<int>(finding.severity)], " ",
                                   finding.kind, ": ", finding.text));
    }
    return lines;
  }
  static std::vector<std::string> Paths(const Submission& submission) {
    std::vector<std::string> paths;
    for (const TakenFile& file : submission.files) paths.push_back(file.path);
    return paths;
  }
  std::string Content(const std::string& path) { return TextAt("out/taken/" + path); }

  std::vector<EditableFile> editable_ = {
      {.path = "raft/raft.h", .given = {"program.cc", "persister.h"}},
      {.path = "raft/raft.cc"},
      {.path = "raft/messages.h", .required = false, .is_optional = true}};
  const FoundSandbox found_ = FindSandbox();
  Sandbox sandbox_ = found_.sandbox;
  std::vector<std::string> contents_;  // of the files from the last Take()

 private:
  // All paths below the test's folder, except the taken files.
  std::string Listing() const {
    std::string all;
    for (auto at = std::filesystem::recursive_directory_iterator(folder_);
         at != std::filesystem::recursive_directory_iterator(); ++at) {
      if (at->path() == folder_ / "out/taken") at.disable_recursion_pending();
      absl::StrAppend(&all, at->path().string(), "\n");
    }
    return all;
  }
};

}  // namespace grading

#endif  // RAFTLAB_SELFTEST_GRADING_SUBMISSIONS_INTAKE_FIXTURE_H_
