// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tables, numbers and times in the forms in which people and spreadsheets save them.

#include <cmath>
#include <cstdlib>
#include <string>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/time/time.h"
#include "grading/tables/numbers.h"
#include "grading/tables/table.h"
#include "grading/tables/times.h"
#include "selftest/damage.h"

namespace grading {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

absl::StatusOr<Table> Parsed(const std::string& bytes) {
  return ParseTable(bytes, "t.csv", {.columns = {{"full name"}, {"id"}}, .wanted = "a name"});
}

// The rows as "name=id", or the error.
std::string RowsOf(const std::string& bytes) {
  const auto table = Parsed(bytes);
  if (!table.ok()) return std::string(table.status().message());
  std::vector<std::string> rows;
  for (const TableRow& row : table->rows) {
    rows.push_back(row[table->Find({"full name"})] + "=" + row[table->Find({"id"})]);
  }
  return absl::StrJoin(rows, "|");
}

std::string Wide(const std::u16string& text, bool big_endian) {
  std::string bytes;
  for (const char16_t c : text) {
    const char high = static_cast<char>(c >> 8), low = static_cast<char>(c & 0xFF);
    bytes += big_endian ? std::string{high, low} : std::string{low, high};
  }
  return bytes;
}

TEST(TableTest, ADigestMayReplaceACommentOfAnyTitle) {
  const TableForm form = {
      .columns = {{"id"}}, .free_text = {"comment", "reason"}, .implied_header = {"id", "comment"}};
  for (const std::string title : {"comment", "reason"}) {
    const Table table = ParseTable("id," + title + "\nada,0123456789ab\n", "t.csv", form).value();
    EXPECT_EQ(table.rows.at(0).digest, "0123456789ab") << title;
    EXPECT_THAT(table.rows.at(0).cells, ElementsAre("ada", "")) << title;
  }
}

TEST(TableTest, EachFormGivesTheSameRows) {
  const std::u16string wide = u"full name\tid\r\nBrück, J\t071\r\n";
  for (const std::string& bytes : std::vector<std::string>{
           "full name,id\n\"Brück, J\",071", "\uFEFFFull Name;ID\r\nBrück, J;071\r\n;\r\n\r\n",
           "FULL_NAME|Id\rBrück, J|071\r", "id , full name\n 071\u00A0, \"Brück, J\" ,,\n",
           "Class, autumn\n\n,full name,id,\n,\"Brück, J\",=\"071\"\n",
           "sep=;\nfull name;id\n# a comment\nBrück, J;'071\nfull name;id\n",
           "full name;id\nBr\374ck, J;071\n\x1A", Wide(u"\uFEFF" + wide, false),
           Wide(u"\uFEFF" + wide, true)}) {
    EXPECT_EQ(RowsOf(bytes), "Brück, J=071") << bytes;
  }
  EXPECT_EQ(RowsOf("full name,id\n\"a \"\"b\"\"\r\nc\",5\" disk\n"), "a \"b\"\nc=5\" disk");
}

// A statistical detector takes many of these tables for Eastern European or Latin-1 text.
TEST(TableTest, OneAccentedNameReadsTheSameInEachOfExcelsEncodings) {
  struct Name {
    std::string utf8, windows;
    std::u16string utf16;
  };
  const Name names[] = {
      {"Peña", "Pe\361a", u"Peña"},          {"Niccolò Rè", "Niccol\362 R\350", u"Niccolò Rè"},
      {"Søren", "S\370ren", u"Søren"},       {"Conceição", "Concei\347\343o", u"Conceição"},
      {"O’Brien", "O\222Brien", u"O’Brien"}, {"Željko", "\216eljko", u"Željko"}};
  for (const int others : {0, 1, 3, 900}) {
    std::string above = "full name;id\r\n";
    for (int i = 0; i < others; ++i) absl::StrAppend(&above, "Student ", i, ";", i, "\r\n");
    const std::u16string wide_above(above.begin(), above.end());
    for (const Name& name : names) {
      for (const std::string& bytes :
           {above + name.utf8 + ";7\r\n", "\uFEFF" + above + name.utf8 + ";7\r\n",
            above + name.windows + ";7\r\n",
            Wide(u"\uFEFF" + wide_above + name.utf16 + u";7\r\n", false)}) {
        EXPECT_THAT(RowsOf(bytes), ::testing::EndsWith(name.utf8 + "=7")) << others;
      }
    }
  }
}

TEST(TableTest, EachRowThatIsLeftOutIsNamed) {
  EXPECT_THAT(TextsOf(Parsed("Autumn\nfull name,id\n#x,1\n\xE9,2\n")->remarks),
              ElementsAre(HasSubstr("was read as windows-1252"),
                          "t.csv, row 1 is not used, because it is above the header: \"Autumn\".",
                          "t.csv, row 3 is not used, because it is a comment: \"#x,1\"."));
}

TEST(TableTest, BrokenTablesAreRefused) {
  EXPECT_EQ(RowsOf("a,b\n1,2\n"), "t.csv begins with \"a,b\"; expected a name.");
  EXPECT_THAT(RowsOf("full name,id\nQuill, Ada,7\n"), HasSubstr("row 2 has 3 cells"));
  EXPECT_THAT(RowsOf("full name,id\n\"Ada,7\nBob,8\n"), HasSubstr("row 2 opens a quote"));
  EXPECT_THAT(RowsOf("PK\x03\x04..."), HasSubstr("save it as CSV"));
  EXPECT_THAT(RowsOf(Wide(u"full name,id\nAda,7\n", false)),
              HasSubstr("UTF-16 without a byte order mark does: save it as UTF-8"));
  EXPECT_THAT(ReadTable("/dev/zero", {}).status().message(), HasSubstr("more than 64 MiB"));
}

TEST(NumberTest, Forms) {
  for (const char* text : {"-2.5", "-2,5", "\u22122,50", "- 2.5", "(2.5)", " -02.500 "}) {
    EXPECT_EQ(ParseNumber(text), -2.5) << text;
  }
  for (const char* text :
       {"1000.5", "1,000.50", "1.000,5", "1\u202F000,5", "+1'000.5", "1.0005E+03"}) {
    EXPECT_EQ(ParseNumber(text), 1000.5) << text;
  }
  for (const char* text : {"", "-", "1,000", "1.000", "1.2.3", "1,000,5", "nan", "1e9", "5 x"}) {
    EXPECT_EQ(ParseNumber(text), std::nullopt) << text;
  }
}

// The span in UTC, or the error.
std::string SpanOf(const std::string& text, DateOrder order = DateOrder::kUnknown) {
  setenv("TZ", "UTC", 1);
  const auto span = ParseTime(text, order);
  if (!span.ok()) return std::string(span.status().message());
  return absl::FormatTime("%m-%d %H:%M:%S+", absl::FromUnixSeconds(span->first_second),
                          absl::UTCTimeZone()) +
         std::to_string(span->last_second - span->first_second);
}

TEST(TimeTest, Forms) {
  for (const char* text : {"2026-10-13 23:59",
                           "2026-10-13T23:59:00Z",
                           "2026/10/13  23:59:00.000",
                           "2026-10-14T01:59+02:00",
                           "2026-10-13 16:59:00 -0700",
                           "2026-10-14 01:59 UTC+2",
                           "2026-10-14 01:59 CEST",
                           "2026-10-13 19:59 America/New_York",
                           "2026-10-13 11:59 AoE",
                           "2026-10-13 11:59 AoE (UTC-12)",
                           "2026-10-13 11:59 Anywhere on Earth",
                           "2026-10-13 11:59 Etc/GMT+12",
                           "Tue Oct 13 16:59:00 2026 -0700",
                           "Date:   Wed Oct 14 05:29:00 2026 +0530",
                           "Tue, 13 Oct 2026 16:59:00 -0700",
                           "13.10.2026 23:59",
                           "13.10.26 23:59",
                           "13.10.2026 23.59",
                           "2026-10-13 18:59 (UTC-05:00)",
                           "13/10/2026 23:59",
                           "10/13/26 11:59 PM",
                           "10/13/2026 11:59\u202Fp.m.",
                           "Oct 13, 2026 at 11:59pm",
                           "13-Oct-26 23:59",
                           "23:59 13-10-2026",
                           "Tuesday, 13 October 2026, 11:59 PM",
                           "Dienstag, 13. Oktober 2026, 23:59",
                           "mardi 13 octobre 2026, 23:59",
                           "martes, 13 de octubre de 2026, 23:59",
                           "terça-feira, 13 out. 2026, 23:59",
                           "dinsdag, 13 oktober 2026, 23:59 PM",
                           "вторник, 13 октября 2026, 23:59",
                           "2026年10月13日 星期二 下午11:59"}) {
    EXPECT_EQ(SpanOf(text), "10-13 23:59:00+59") << text;
  }
  EXPECT_EQ(SpanOf("2026-10-13"), "10-13 00:00:00+86399");
  EXPECT_EQ(SpanOf("2026-10-13 12:05:07 AM"), "10-13 00:05:07+0");
  EXPECT_EQ(SpanOf("2026-10-13 12 pm"), "10-13 12:00:00+59");
  EXPECT_EQ(SpanOf("01.10.2026 24:00"), "10-02 00:00:00+59");
}

TEST(TimeTest, NothingIsGuessed) {
  EXPECT_THAT(SpanOf("01-10-26 23:59"), HasSubstr("it can be 10 January 2026 or 01 October 2026"));
  EXPECT_THAT(SpanOf("10/1/2026"), HasSubstr("ambiguous"));
  EXPECT_THAT(SpanOf("2026-10-13 23:59 IST"), HasSubstr("nor an unambiguous time zone"));
  EXPECT_THAT(SpanOf("2026-10-13 23:59 Mars/Base"), HasSubstr("does not know the time zone"));
  EXPECT_THAT(SpanOf("2026-10-13 25:00"), HasSubstr("the time of day is invalid"));
  for (const char* text : {"", "2026-02-30", "46308.999", "13 October", "23:59"}) {
    EXPECT_THAT(SpanOf(text), HasSubstr("it has no date")) << text;
  }
}

TEST(TimeTest, OtherDatesOfTheColumnProveTheOrder) {
  EXPECT_EQ(SpanOf("10/1/2026", OrderOfDates({"10/1/2026", "10/15/2026", "12.5"})),
            "10-01 00:00:00+86399");
  EXPECT_EQ(OrderOfDates({"10/15/2026", "15/10/2026"}), DateOrder::kUnknown);
  EXPECT_EQ(OrderOfDates({"2026-10-15", "15.10.2026", "3/3/2026"}), DateOrder::kUnknown);
}

TEST(TextTest, NamesKeepTheirScript) {
  EXPECT_EQ(SafeName("Bru\u0308ck, Jürgen/陈大文 अनु"), "Brück__Jürgen_陈大文_अनु");
  EXPECT_EQ(SafeName("-rf \u202E\x1b"), "_-rf___");
  EXPECT_EQ(KeyOf("ÖZ-Ay, Straße"), "özaystrasse");
}

bool IsOneShortLine(absl::string_view sentence) {
  return sentence.size() < 500 && sentence.find_first_of("\r\n") == sentence.npos;
}

TEST(TableTest, ADamagedTableHasWholeRowsOrOneSentence) {
  const TableForm form = {.columns = {{"full name"}, {"id"}},
                          .wanted = "a name",
                          .free_text = {"comment"},
                          .implied_header = {"full name", "id", "comment"}};
  const std::vector<std::string> samples = {
      "Autumn\nfull name,id,comment\n\"Brück, \"\"J\"\"\",=\"071\",late, but ill\n# no\nAda,'8,\n",
      "\uFEFFsep=;\r\nFull Name;ID\r\nAda;7\r\n;\r\n\"B\r\nob\";8\r\n",
      "Ada|7|ill|0123456789ab\rBr\374ck|8\r",
      Wide(u"\uFEFFfull name\tid\r\nBrück\t071\r\n", false)};
  selftest::CheckDamaged(samples, 400, [&](const std::string& bytes) {
    const auto table = ParseTable(bytes, "t.csv", form);
    if (!table.ok()) {
      EXPECT_TRUE(absl::IsInvalidArgument(table.status()));
      EXPECT_TRUE(IsOneShortLine(table.status().message())) << table.status();
      EXPECT_TRUE(absl::StartsWith(table.status().message(), "t.csv")) << table.status();
      return false;
    }
    int line = 0;
    for (const TableRow& row : table->rows) {
      EXPECT_LT(std::exchange(line, row.line), row.line);
      EXPECT_EQ(row.cells.size(), table->titles.size());
      EXPECT_EQ(row.saved.size(), table->titles.size());
      EXPECT_TRUE(DecodeText(absl::StrJoin(row.cells, ",")).is_unicode);
    }
    for (const std::string& remark : TextsOf(table->remarks)) {
      EXPECT_TRUE(IsOneShortLine(remark)) << remark;
    }
    return true;
  });
}

TEST(NumberTest, ADamagedNumberIsFiniteOrNothing) {
  selftest::CheckDamaged({"-2.5", "(1.000,50)", "+1'000.5", "\u22121.0005E+03"}, 1000,
                         [](const std::string& text) {
                           const std::optional<double> number = ParseNumber(text);
                           EXPECT_TRUE(std::isfinite(number.value_or(0)));
                           return number.has_value();
                         });
}

TEST(TimeTest, ADamagedTimeIsAShortSpanOrOneSentence) {
  const std::vector<std::string> samples = {
      "2026-10-13T23:59:30+02:00",  "13.10.2026 23:59 Europe/Berlin",
      "10/13/26 11:59 p.m. AoE",    "Tue Oct 13 16:59:00 2026 -0700",
      "Dienstag, 13. Oktober 2026", "2026年10月13日 下午11:59",
      "@1791935940 +0200"};
  selftest::CheckDamaged(samples, 2000, [](const std::string& text) {
    const auto span = ParseTime(text, OrderOfDates({text}));
    if (!span.ok()) {
      EXPECT_TRUE(IsOneShortLine(span.status().message())) << span.status();
      EXPECT_TRUE(absl::EndsWith(span.status().message(), "as in 2026-10-01 23:59"));
      return false;
    }
    constexpr int64_t kLongestDay = int64_t{25} * 60 * 60;
    EXPECT_LE(span->first_second, span->last_second);
    EXPECT_LT(span->last_second - span->first_second, kLongestDay);
    EXPECT_GT(span->first_second, -kLongestDay);
    return true;
  });
}

}  // namespace
}  // namespace grading
