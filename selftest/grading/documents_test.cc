// Part of Raftlab, under the MIT License (see LICENSE).
//
// The documents of a course: `./lab submit` packs them, and the grader takes them.

#include "runner/documents.h"

#include "labgob/json.h"
#include "selftest/grading/intake_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class DocumentsTest : public IntakeFixture {
 protected:
  DocumentsTest() {
    Write("ada/raft/raft.h", "// header\n");
    Write("ada/raft/raft.cc", "// source\n");
  }

  // The path of the file for DESIGN.md and its remark, or "missing".
  std::string Design(const std::string& path = "ada") {
    const ScratchFolder taken = ScratchFolder::Make().value();
    const Submission submission =
        TakeSubmission({.name = "ada", .path = folder_ / path}, editable_, sandbox_, taken.path(),
                       {}, {{"DESIGN.md"}, markings_})
            .value();
    EXPECT_THAT(Paths(submission), ElementsAre("raft/raft.cc", "raft/raft.h"));
    if (submission.documents.empty()) return "missing";
    const std::string left_out = submission.documents.front().entry + " was left out";
    EXPECT_THAT(Lines(submission), Not(Contains(HasSubstr(left_out))));
    const TakenDocument& file = submission.documents.front().file;
    return file.remark.empty() ? file.path : file.remark;
  }

  std::vector<Marking> markings_ = {{"Vote", {"2A"}, {"DESIGN.md", "notes.txt"}},
                                    {"Log", {"2B"}, {"DESIGN-2.md"}}};
};

TEST_F(DocumentsTest, StudentsNameThemInManyWays) {
  for (const std::string name : {"DESIGN.md", "raft/design.MD", "DESIGN.md.txt", "DESIGN (1).md",
                                 "DESIGN-1.md", "ada_design_final.txt"}) {
    Write("ada/" + name, "A text.\n");
    EXPECT_EQ(Design(), name);
    std::filesystem::remove(folder_ / "ada" / name);
  }
  for (const std::string name :
       {"DESIGN-2.md", "._DESIGN.md", "redesign.md", "DESIGN.docx", "build/DESIGN.md"}) {
    Write("ada/" + name, "A text.\n");
    EXPECT_EQ(Design(), "missing") << name;
  }
}

TEST_F(DocumentsTest, AChoiceIsNamed) {
  Write("ada/old/DESIGN.md", "Old.\n");
  Write("ada/design.pdf", "%PDF-1.4");
  EXPECT_EQ(Design(), "design.pdf was taken, and not old/DESIGN.md.");
}

TEST_F(DocumentsTest, APdfMayBeLargerThanASourceInEachKindOfSubmission) {
  Write("ada/DESIGN.pdf", "%PDF-" + std::string(2 << 20, 'x'));
  Bash(
      "tar czf ada.tar.gz -C ada . && cp -r ada git && cd git && git init -q && git add . && "
      "git -c user.name=a -c user.email=a@x.edu commit -qm done");
  for (const char* path : {"ada", "ada.tar.gz", "git"})
    EXPECT_EQ(Design(path), "DESIGN.pdf") << path;
}

TEST_F(DocumentsTest, AnUnusableFileIsNamed) {
  const std::pair<std::string, const char*> pdfs[] = {
      {"<html>", "DESIGN.pdf is no PDF."},
      {"\n", "DESIGN.pdf is empty."},
      {"%PDF-" + std::string(kLargestPdf, 'x'), "DESIGN.pdf has more than 10 MiB."}};
  for (const auto& [content, remark] : pdfs) {
    Write("ada/DESIGN.pdf", content);
    EXPECT_EQ(Design(), remark);
  }
  Write("ada/DESIGN.md", std::string("PK\3\4\0", 5));
  EXPECT_EQ(Design(), "DESIGN.md is no plain text.");
}

TEST_F(DocumentsTest, SubmitPacksThemAndWarnsOfAMissingOne) {
  Write("ada/course.json",
        labgob::WriteDocument("raftlab-course-1", Course{.markings = markings_}));
  Write("ada/raft/design.pdf", "%PDF-1.4");
  Write("ada/DESIGN-2.md", "Of the next assignment.\n");
  std::filesystem::create_directory(folder_ / "copy");
  std::vector<std::string> packed;
  ::testing::internal::CaptureStdout();
  const absl::Status status = AddDocuments({{.name = "2A", .program = "raft_tests"}},
                                           {.root = folder_ / "ada"}, folder_ / "copy", &packed);
  EXPECT_THAT(::testing::internal::GetCapturedStdout(),
              AllOf(HasSubstr("WARNING"), HasSubstr("notes.txt, which is missing")));
  EXPECT_TRUE(status.ok()) << status;
  EXPECT_THAT(packed, ElementsAre("raft/design.pdf"));
  EXPECT_EQ(TextAt("copy/raft/design.pdf"), "%PDF-1.4");
}

}  // namespace
}  // namespace grading
