// Part of Raftlab, under the MIT License (see LICENSE).
//
// Sources are compiled as one unit only if each of them keeps its meaning.

#include "runner/solution/units.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "grading/model/runner_names.h"
#include "grading/submissions/source_text.h"
#include "runner/labs.h"
#include "runner/solution/tokens.h"
#include "runner/system/files.h"
#include "selftest/damage.h"

namespace grading {
namespace {

bool AreJoined(const std::string& first, const std::string& second,
               const std::string& header = "") {
  const std::string include = "#include \"raft/raft.h\"\n";
  return !FindUnits({"raft/a.cc", "raft/b.cc"},
                    {{"raft/a.cc", OutlineOf(include + first + "\nvoid Raft::A() {}")},
                     {"raft/b.cc", OutlineOf(include + second + "\nvoid Raft::B() { Wait(1); }")},
                     {"raft/raft.h", OutlineOf(header)},
                     {"raft/other.h", OutlineOf("")}})
              .empty();
}

TEST(UnitsTest, PlainSourcesAreJoined) {
  for (const char* code :
       {"", "namespace raft { namespace { constexpr int kMost = 1'000; } }",
        "Raft::Raft(int a) : a_{a}, b_(2) { Go(\"}\", '{', R\"x(})\")x\"); }\nRaft::~Raft() {}",
        "struct Own { int Wait(); };\nBOOST_DESCRIBE_STRUCT(Own, (), (a, b))",
        "// #define Wait\r\nstatic std::map<int, int> Count() { return {}; }"}) {
    EXPECT_TRUE(AreJoined(code, "")) << code;
  }
  EXPECT_TRUE(AreJoined("", "", "#pragma once\nconstexpr int k = 1; inline int F() {} int G();"));
}

TEST(UnitsTest, ASourceThatCouldChangeAnotherStaysAlone) {
  for (const char* code :
       {"namespace { void Wait(int) {} }", "static std::function<void(int)> Wait;",
        "[[maybe_unused]] static void Wait(long) {}", "enum { kNow, Wait };", "int a, Wait;",
        "int a = 0, Wait;", "struct {} Wait;", "using sim::Wait;", "void (*Wait)(int);",
        "#define Wait(x)", "#pragma pack(1)", "using namespace sim;", "DECLARE(x);",
        "bool operator<(Entry, Entry) { return true; }", "template <> struct std::hash<Entry> {};",
        "#include \"other.h\"", "void Raft::B() {}"}) {
    EXPECT_FALSE(AreJoined(code, "")) << code;
  }
  EXPECT_FALSE(AreJoined("namespace { int Limit(int) {} }", "namespace { int Limit(long) {} }"));
}

TEST(UnitsTest, EachSourceKeepsItsOwnCopyOfAHeadersVariable) {
  for (const char* header : {"static int count = 0;", "namespace { int count; }", "int count;",
                             "int F() { return 1; }", "static inline int F() { static int n; }"}) {
    EXPECT_FALSE(AreJoined("", "", header)) << header;
  }
}

TEST(UnitsTest, AUnitIsDividedOnlyIfItsPartsCompileLikeTheWhole) {
  const auto is_divisible = [](const std::string& header, const std::string& code) {
    return IsDivisible({"a.cc", "b.cc"}, {{"a.cc", OutlineOf("#include \"a.h\"\n" + code)},
                                          {"b.cc", OutlineOf("#include \"a.h\"")},
                                          {"a.h", OutlineOf(header)}});
  };
  EXPECT_TRUE(is_divisible("#pragma once", "int A::F() { return 1; }"));
  EXPECT_TRUE(is_divisible("// A.\n#ifndef A_H\n#define A_H\n#endif", ""));
  EXPECT_FALSE(is_divisible("struct A {};", ""));
  EXPECT_FALSE(is_divisible("#pragma once", "auto A::F() { return 1; }"));
}

TEST(UnitsTest, AnIncludedPathKeepsItsSpaces) {
  EXPECT_THAT(OutlineOf("#include \"my a.h\"\n# include <my b/c (1).h>  // why\n").includes,
              testing::ElementsAre("my a.h", "my b/c (1).h"));
  EXPECT_THAT(OutlineOf("#include_next <my a.h>\n#import <my b.h>\n").includes,
              testing::ElementsAre("my a.h", "my b.h"));
  EXPECT_THAT(OutlineOf("#if 1 < 2 && __has_include (<my a.h>) && __has_include(<b c>)\n").probes,
              testing::ElementsAre("my a.h", "b c"));
}

TEST(UnitsTest, AnyTextHasAnOutline) {
  const std::string text = "#include <a\nnamespace a{ X::X():b{1}{ '\\\n R\"( /* \" operator< ::~";
  for (size_t begin = 0; begin < text.size(); ++begin) {
    for (size_t size = 0; begin + size <= text.size(); ++size) {
      EXPECT_LE(OutlineOf(text.substr(begin, size)).words.size(), size);
    }
  }
}

constexpr char kToDamage[] = R"cc(#include "raft/a.h"  // why
#if __has_include(<b c.h>)
#define TWICE(x) \
                                    x;             \
                                    x
#endif
                                  namespace raft {
                                  namespace {
                                  enum E { kA = 1'000, kB };
                                  }
                                  template <class T = std::map<int, int>>
                                  struct Box final : Base<T> {
                                    bool operator<(Box) const;
                                  };
                                  /* { */ auto kText = R"x(")x"
                                                       "\"{";
                                  Raft::Raft(int me) : me_{me}, c_('}') {
                                    Go([&] { ++n_; });
                                  }
                                  Raft::~Raft() {}
                                  }  // namespace raft
)cc";

TEST(UnitsTest, TheOutlineOfADamagedFileHasOnlyItsWords) {
  selftest::CheckDamaged({kToDamage}, 300, [](const std::string& text) {
    for (const std::string& token : runner::TokensOf(text)) EXPECT_FALSE(token.empty());
    const Outline outline = OutlineOf(text);
    for (const std::string& word : outline.words) EXPECT_NE(text.find(word), text.npos) << word;
    EXPECT_LE(std::ssize(outline.includes), std::ranges::count(text, '#'));
    EXPECT_TRUE(outline.words.empty() || runner::IsPartOf(text, text));
    return outline.defines_members;
  });
}

TEST(UnitsTest, OnlyTheIncludedPathsOfADamagedFileAreReplaced) {
  const std::string includes = "namespace a {\n # include \"b/c.h\"  // \"d\"\n#include <e>\n";
  selftest::CheckDamaged({includes}, 600, [](const std::string& text) {
    size_t paths = 0;
    const auto longer = [&](const std::string& path) {
      ++paths;
      return "@@" + path;
    };
    const auto shorter = [](const std::string& path) { return path.substr(2); };
    const std::string changed = WithIncludes(text, longer);
    EXPECT_EQ(changed.size(), text.size() + 2 * paths);
    EXPECT_TRUE(WithIncludes(changed, shorter) == text);
    EXPECT_EQ(CodeOf("// A comment.\n;" + text), CodeOf(";" + text));
    EXPECT_FALSE(IsOfOtherNamespace(text + "\nnamespace mine {", "mine"));
    return paths > 0;
  });
}

// Otherwise a class that follows the skeleton is twice as expensive to compile.
TEST(UnitsTest, MostOfTheReferencesRaftIsOneUnit) {
  const auto labs = LoadLabs(RAFTLAB_SOURCE_DIR);
  ASSERT_TRUE(labs.ok()) << labs.status();
  std::map<std::string, Outline> outlines;
  std::vector<std::string> sources;
  for (const std::string& path : LabOf(*labs, "raft_tests").SolutionPaths(RAFTLAB_SOURCE_DIR)) {
    outlines[path] = OutlineOf(ReadFileBelow(RAFTLAB_SOURCE_DIR, path, 1 << 20).value_or(""));
    if (IsSource(path)) sources.push_back(path);
  }
  size_t compilations = sources.size();
  for (const Unit& unit : FindUnits(sources, outlines)) compilations -= unit.size() - 1;
  EXPECT_LE(compilations, 4u);  // log.cc and membership.cc have other headers, and stay alone
}

}  // namespace
}  // namespace grading
