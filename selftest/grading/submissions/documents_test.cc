// Part of Raftlab, under the MIT License (see LICENSE).
//
// The documents of a course: `./lab submit` packs them, and the grader takes them.

#include "runner/documents/documents.h"

#include "grading/model/runner_names.h"
#include "grading/submissions/crypto.h"
#include "runner/commands/submit_documents.h"
#include "selftest/grading/submissions/intake_fixture.h"

namespace grading {
namespace {

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::Pair;

class DocumentsTest : public IntakeFixture {
 protected:
  DocumentsTest() {
    Write("ada/raft/raft.h", "// header\n");
    Write("ada/raft/raft.cc", "// source\n");
  }

  // The path of the file for DESIGN.md and its remark, or "missing".
  std::string Design(const std::string& path = "ada") {
    const ScratchFolder taken = ScratchFolder::Make().value();
    const Submission submission = TakeSubmission({.name = "ada", .path = folder_ / path}, editable_,
                                                 sandbox_, taken.path(), {}, {Wanted().front()})
                                      .value();
    EXPECT_THAT(Paths(submission), ElementsAre("raft/raft.cc", "raft/raft.h"));
    if (submission.documents.empty()) return "missing";
    const std::string left_out = " " + submission.documents.front().chosen.path + " was left out";
    EXPECT_THAT(Lines(submission), Not(Contains(HasSubstr(left_out))));
    found_ = submission.documents.front();
    const TakenDocument& file = found_.file;
    return file.remark.empty() ? file.path : file.remark;
  }

  WantedDocuments Wanted() const {
    const Stage vote = {.name = "2A", .program = "raft_tests"};
    return DocumentsOf(markings_, {vote}, {{.name = "1A", .program = "kvserver_tests"}, vote});
  }

  // Returns what `submit` prints.
  std::string Submit() {
    ::testing::internal::CaptureStdout();
    const absl::Status status = AddDocuments(Wanted(), folder_ / "ada", &packed_);
    std::string printed = ::testing::internal::GetCapturedStdout();
    EXPECT_TRUE(status.ok()) << status;
    return printed;
  }

  FoundDocument found_;
  std::map<std::string, std::string> packed_;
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
  EXPECT_FALSE(found_.chosen.is_tie);
  Write("ada/raft/design.txt", "Another.\n");
  EXPECT_EQ(Design(), "raft/design.txt was taken, and not design.pdf, old/DESIGN.md.");
  EXPECT_TRUE(found_.chosen.is_tie);
  EXPECT_THAT(Submit(), HasSubstr(found_.file.remark));
  Write("ada/DESIGN.md", "Of lab 1?\n");
  EXPECT_THAT(Design(), testing::StartsWith("DESIGN.md was taken"));
  EXPECT_TRUE(found_.chosen.is_tie) << "a better name against a better place";
}

TEST_F(DocumentsTest, TheDocumentOfAnotherLabIsNeverTaken) {
  Write("ada/kvserver/DESIGN.md", "The server.\n");
  EXPECT_EQ(Design(), "kvserver/DESIGN.md is in the folder of another lab.");
  Write("ada/raft/DESIGN.md", "Elections.\n");
  EXPECT_EQ(Design(), "raft/DESIGN.md");
  Bash("cd ada && rm raft/DESIGN.md && mv raft kvserver");
  EXPECT_EQ(Design(), "kvserver/DESIGN.md") << "now it is the folder around the labs";
}

TEST_F(DocumentsTest, AFolderGuideIsNotTheStudentsWork) {
  markings_[0].documents = {"README.md"};
  Write("ada/raft/README.md", ReadTextFile(RAFTLAB_SOURCE_DIR "/raft/README.md").value());
  Write("ada/README.md", "Mine.\n");
  EXPECT_EQ(Design(), "README.md");
  EXPECT_THAT(Submit(), testing::Not(HasSubstr("raft/README.md")));
}

TEST_F(DocumentsTest, OurUnchangedReadmeIsNotTheStudentsWork) {
  markings_[0].documents = {"README.md"};
  const std::string unchanged = "README.md is unchanged since it was handed out.";
  Write("ada/README.md",
        ReadTextFile(RAFTLAB_SOURCE_DIR "/tools/install/folder/files/README.md").value());
  EXPECT_EQ(Design(), unchanged)
      << "add the new digest to kReadmes in tools/runner/documents/documents.cc";
  EXPECT_THAT(Submit(), HasSubstr(unchanged));
  Write("ada/README.md", "A handout.\n");
  EXPECT_EQ(Design(), "README.md");
  Write("ada/MANIFEST.sha256", Sha256Hex("A handout.\n") + "  README.md\n");
  EXPECT_EQ(Design(), unchanged);
  Write("ada/notes/readme.txt", "Mine.\n");
  EXPECT_EQ(Design(), "notes/readme.txt");
}

TEST_F(DocumentsTest, APictureIsFoundInEachNotation) {
  Write("ada/img/a (1).svg", "<svg/>");
  Write("ada/raft/b.svg", "<svg/>");
  Write("ada/img/a\u0308_&.svg", "<svg/>");
  for (const std::string text :
       {"![[a (1).svg]]", "![](../img/\u00E4\\_&amp;.svg)",
        "~~~\n![](c.png)\n~~~\n<!-- ![](d.png) -->\n\nb.svg", "![x](../img/a%20(1).svg \"Title\")",
        "![x](<../IMG/a (1).svg>)", "![x][1]\r\n[1]: b.svg\r\n", "<img width=9 src='./b.svg'>",
        "[code](raft.cc) ![](lost/b.svg?raw=true)", "![[b.svg|90]]", "<img src=b.svg width=9>",
        "![](ada's/b.svg)", "```\n![](c.png)\n```\nSee b.svg."}) {
    Write("ada/raft/DESIGN.md", text);
    EXPECT_EQ(Design(), "raft/DESIGN.md") << text;
    EXPECT_EQ(found_.chosen.pictures.size(), 1) << text;
  }
  const std::string before = found_.file.sha256;
  Write("ada/raft/b.svg", "<svg></svg>");
  Design();
  EXPECT_NE(found_.file.sha256, before) << "a new picture is a new version";
}

TEST_F(DocumentsTest, EachPictureThatIsLeftOutIsNamed) {
  Write("outside.svg", "<svg/>");
  Write("ada/text.png", "A text.");
  Write("ada/huge.gif", "GIF8" + std::string(kLargestPicture, 'x'));
  std::string text =
      "![](../outside.svg) ![](text.png) ![](huge.gif) ![](a.tiff) ![](https://x.invalid/a.png)";
  for (int i = 1; i <= 22; ++i) {
    const std::string name = std::to_string(i) + ".gif";
    Write("ada/" + name, "GIF8" + std::string(i <= 3 ? kLargestPicture - 4 : 0, 'x'));
    text += "\n" + name;
  }
  Write("ada/DESIGN.md", text);
  Bash("tar cf ada.tar -C ada .");
  for (const std::string& said : {Submit(), Design("ada.tar")}) {
    for (const std::string name : {"../outside.svg", "text.png", "huge.gif", "a.tiff",
                                   "https://x.invalid/a.png", "3.gif", "22.gif"})
      EXPECT_THAT(said, HasSubstr("The picture " + name + " of DESIGN.md is left out"));
  }
  EXPECT_EQ(found_.chosen.pictures.size(), kMostPictures);
  EXPECT_EQ(packed_.size(), 1 + kMostPictures);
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
      {"<html>", "DESIGN.pdf is not a PDF."},
      {"\n", "DESIGN.pdf is empty."},
      {"%PDF-" + std::string(kLargestPdf, 'x'), "DESIGN.pdf has more than 10 MiB."}};
  for (const auto& [content, remark] : pdfs) {
    Write("ada/DESIGN.pdf", content);
    EXPECT_EQ(Design(), remark);
  }
  Write("ada/DESIGN.md", std::string("PK\3\4\0", 5));
  EXPECT_EQ(Design(), "DESIGN.md is not plain text.");
}

TEST_F(DocumentsTest, SubmitPacksThemAndWarnsOfAMissingOne) {
  Write("ada/raft/design.pdf", "%PDF-1.4");
  Write("ada/DESIGN-2.md", "Of the next assignment.\n");
  EXPECT_THAT(Submit(), AllOf(HasSubstr("WARNING"), HasSubstr("notes.txt, which is missing")));
  EXPECT_THAT(packed_, ElementsAre(Pair("raft/design.pdf", "%PDF-1.4")));
}

}  // namespace
}  // namespace grading
