// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tests the formatted view of a student's document.

#include "grading/reports/html/markdown.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_split.h"
#include "runner/documents/document_pictures.h"
#include "selftest/damage.h"

namespace grading {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string Formatted(const std::string& text) {
  ShownFile file = {.path = "DESIGN.md"};
  for (const absl::string_view line : absl::StrSplit(text, '\n'))
    file.lines.push_back({.text = std::string(line)});
  return MarkdownHtml(file);
}

std::string Repeated(const std::string& text, int times) {
  std::string all;
  for (int i = 0; i < times; ++i) all += text;
  return all;
}

TEST(MarkdownTest, RawHtmlIsText) {
  const std::string html = Formatted(
      "# Log\n\nA std::vector<Entry>.\n\n<details>\nOne mutex.\n</details>\n\n"
      "| a |\n|---|\n| map<Key, Value> <T> |\n\n> <!-- hidden -->\n\n<script>alert(1)</script>");
  for (const char* part :
       {"<h1>Log</h1>", "vector&lt;Entry&gt;", "&lt;details&gt;\nOne mutex.",
        "<td>map&lt;Key, Value&gt; &lt;T&gt;</td>", "&lt;!-- hidden --&gt;", "&lt;script&gt;"}) {
    EXPECT_THAT(html, HasSubstr(part));
  }
  EXPECT_THAT(html, Not(HasSubstr("<script")));
}

TEST(MarkdownTest, AFootnoteIsText) {
  EXPECT_THAT(Formatted("Locks.[^1]\n\n[^1]: mutex"), HasSubstr("[^1]: mutex"));
}

TEST(MarkdownTest, CodeThatLooksLikeAFootnoteIsUnchanged) {
  EXPECT_THAT(Formatted("```\n[^a-z]+\n\\[^b]\n```"), HasSubstr(">[^a-z]+\n\\[^b]\n"));
  EXPECT_THAT(Formatted("<details>\n[^a]\n</details>"), HasSubstr("&gt;\n[^a]\n"));
  EXPECT_THAT(Formatted("[^1]: first"), HasSubstr(">[^1]: first"));
}

TEST(MarkdownTest, ThePicturesOfADocumentThatWouldExplodeAreStillFound) {
  const std::string text =
      "[a]: /" + Repeated("x", 20'000) + "\n\n" + Repeated("[a] ", 20'000) + "\n![](a.png)";
  const std::vector<PictureReference> found = FindPictureReferences(text, 5);
  ASSERT_EQ(found.size(), 1);
  EXPECT_EQ(found[0].target, "a.png");
  EXPECT_EQ(found[0].line, 4);
}

TEST(MarkdownTest, ADocumentThatWouldExplodeIsPlainText) {
  const std::string wide_table =
      Repeated("|x", 5000) + "|\n" + Repeated("|-", 5000) + "|\n" + Repeated("a\n", 5000);
  const std::string repeated_link =
      "[a]: /" + Repeated("\"", 20'000) + "\n\n" + Repeated("[a] ", 10'000);
  for (const std::string& text :
       {wide_table, repeated_link, Repeated(">", 99'000), Repeated("word ", 30'000)}) {
    const std::string html = Formatted(text + "\n\nThe end.");
    EXPECT_LT(html.size(), size_t{2} << 20);
    EXPECT_THAT(html, HasSubstr("The end."));
  }
  EXPECT_THAT(Formatted(wide_table), HasSubstr("shown as plain text"));
}

TEST(MarkdownTest, ALongOrdinaryDocumentIsFormatted) {
  EXPECT_THAT(
      Formatted(Repeated("Some *words* and `code`.\n\n| a | b |\n|---|---|\n| 1 | 2 |\n\n", 1500)),
      HasSubstr("<em>words</em>"));
}

TEST(MarkdownTest, ADamagedDocumentHasFewAndShortReferences) {
  const std::string document =
      "![a](<my%20a.png> \"A\")\n\n> <img src='b(1).svg?x'>\n\nSee c.gif.\n";
  selftest::CheckDamaged({document}, 200, [](const std::string& text) {
    const std::vector<PictureReference> found = FindPictureReferences(text, 3);
    EXPECT_LE(found.size(), 3u);
    for (const PictureReference& it : found) {
      EXPECT_TRUE(!it.target.empty() && it.target.size() <= 300) << it.target;
      EXPECT_EQ(it.target.find('\0'), it.target.npos);
      EXPECT_GE(it.line, 1);
    }
    return found.size() == 3;
  });
}

}  // namespace
}  // namespace grading
