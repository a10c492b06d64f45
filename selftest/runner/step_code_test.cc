// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/step_code.h"

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"
#include "runner/feedback/story_warnings.h"
#include "runner/guide/defined_functions.h"
#include "runner/solution/tokens.h"
#include "selftest/damage.h"

namespace runner {
namespace {

const Texts kStubs = {{"toy/toy.cc", R"(namespace toy {
Toy::Toy(int me) : me_(me) {
  // Your code here.
  Serve("Vote");
  Serve("Save");  // of a later stage
}
Reply Toy::Vote(const Args& args) { return {.term = args.term}; }
void Toy::Save() const {}
})"},
                      {"toy/extra.cc", "namespace toy {\n// Your code here.\n}\n"}};

bool IsUntouchedIn(const std::string& code, const Texts& files) {
  return IsUntouched({.introduces = {code}}, files, kStubs);
}

TEST(StepCode, CommentsLayoutAndLaterStagesAreNoBeginning) {
  const Texts files = {{"toy/moved.cpp",
                        "\xEF\xBB\xBFToy::Toy(int id)\r\n: me_(me)\r\n{ Serve(\"Vote\"); }\r\n"
                        "Reply Toy :: Vote(const Args&) { /* soon */ return {}; }\r\n"
                        "void Other() { if (Toy::Vote(args)) { Work(); } Toy::Vote(args); }"},
                       {"toy/extra.cc", "\xEF\xBB\xBFnamespace toy {}  // Mine.\n"}};
  for (const char* const code : {"Toy::Toy", "Toy::Vote", "toy/extra.cc"})
    EXPECT_TRUE(IsUntouchedIn(code, files)) << code;
}

TEST(StepCode, AnyCodeOfTheStudentIsABeginning) {
  EXPECT_FALSE(IsUntouchedIn("Toy::Save", {{"toy/toy.cc", "void Toy::Save() const { Log(); }"}}));
  EXPECT_FALSE(IsUntouchedIn("Toy::Toy", {{"toy/toy.cc", "Toy::Toy(int me) : me_(me), n_(1) {}"}}));
  EXPECT_FALSE(IsUntouchedIn("Toy::Save", {{"toy/toy.cc", "void Toy::Store() const {}"}}));
  EXPECT_FALSE(IsUntouchedIn("toy/extra.cc", {{"toy/extra.cc", "namespace toy { int n; }"}}));
  Texts with_own_file = kStubs;
  with_own_file["toy/own.cc"] = "void Toy::Save() const { Log(); }";
  EXPECT_FALSE(IsUntouchedIn("Toy::Save", with_own_file));
  EXPECT_FALSE(IsUntouched({.changes = {"Toy::Save"}}, kStubs, kStubs));
}

TEST(StepCode, AHeaderIsUntouchedUntilItDeclaresSomething) {
  EXPECT_TRUE(
      IsUntouchedIn("toy/extra.h", {{"toy/extra.h", "#include <map>\nnamespace toy {}  // a; b"}}));
  EXPECT_FALSE(IsUntouchedIn("toy/extra.h", {{"toy/extra.h", "namespace toy { int Extra(); }"}}));
}

TEST(StepCode, AStepWithoutStubsIsUntouchedUntilItsOwnCodeChanges) {
  const std::string vote = "void Toy::Vote() { Grant(); }";
  const std::string save = "void Toy::Save() { Write(kState); }";
  const Texts at_start = {{"toy/toy.cc", vote + save}};
  const PageStep earlier = {.changes = {"Toy::Vote"}};
  const auto is_untouched = [&](const PageStep& step, const std::string& text) {
    return IsUntouchedSince(at_start, {{"toy/toy.cc", text}}, step, {earlier});
  };
  const PageStep saving = {.changes = {"Toy::Vote", "Toy::Save"}};
  EXPECT_TRUE(is_untouched(saving, save + "// Done:\nvoid Toy::Vote() { Refuse(); }"));
  EXPECT_FALSE(is_untouched(saving, vote + "void Toy::Save() { Write(kLog); }"));
  EXPECT_FALSE(is_untouched(saving, vote));
  EXPECT_FALSE(IsUntouchedSince({}, at_start, saving, {earlier}));

  // If an earlier step changes the same code, only a word can tell.
  EXPECT_FALSE(is_untouched(earlier, vote + save));
  const PageStep with_word = {.changes = {"Toy::Vote"}, .uses = {"kState"}};
  EXPECT_TRUE(is_untouched(with_word, save + "void Toy::Vote() { /* kState */ }"));
  EXPECT_FALSE(is_untouched(with_word, save + "void Toy::Vote() { Read(kState); }"));
}

TEST(DefinedFunctions, EachKindOfDefinitionHasItsNameAndItsLines) {
  const FileCode file = SplitIntoFunctions(R"(#define TWICE(x) \
  { x; x; }
namespace toy {
BOOST_DESCRIBE_STRUCT(Args, (), (term))
class Toy : public Base {
 public:
  int Last() const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_) { return 1; }
  bool operator()(int) { return true; }
  void Declared(Args args = {});
  std::vector<int> log_ ABSL_GUARDED_BY(mu_){0};
};
auto kHook = [](int) { Work(); };
Toy::Toy(int me) : me_{me}, n_(1) {
  Go([this] { if (me_) { Run(); } });
}
Toy::~Toy() {}
template <class T = int>
std::function<void(int)> Make() { return {}; }
bool operator<(Args a, Args b) { return false; }
void Unfinished() { if ()");
  std::vector<std::string> found;
  for (const DefinedFunction& it : file.functions)
    found.push_back(absl::StrCat(it.name, " ", it.first_line, "-", it.last_line));
  EXPECT_EQ(found, (std::vector<std::string>{"Toy::Last 7-7", "Toy::operator() 8-8",
                                             "Toy::Toy 13-15", "Toy::~Toy 16-16", "Make 18-18",
                                             "operator< 19-19", "Unfinished 20-20"}));
  EXPECT_NE(file.rest.find("kHook"), file.rest.npos);
}

TEST(DefinedFunctions, EachTokenOfADamagedFileIsInOnePlace) {
  const std::string code =
      "#define A(x) \\\n {x}\nstruct B { bool operator()(int) { return '}'; } };\n" +
      kStubs.at("toy/toy.cc");
  selftest::CheckDamaged({code}, 1000, [](const std::string& text) {
    const FileCode file = SplitIntoFunctions(text);
    size_t bytes = file.rest.size();
    int line = 1;
    for (const DefinedFunction& function : file.functions) {
      EXPECT_FALSE(function.name.empty());
      EXPECT_LE(line, function.first_line);
      EXPECT_LE(function.first_line, function.last_line);
      line = function.last_line;
      bytes += function.code.size();
    }
    EXPECT_LE(line, selftest::LinesIn(text));
    EXPECT_EQ(bytes, BareCode(text).size());
    return file.functions.size() == 4;
  });
}

TEST(StoryWarnings, OnlyThoseInAFunctionOfTheStoryArePrinted) {
  const Texts files = {{"toy/toy.cc",
                        "void Toy::Vote() {\n  int n;\n  if (a || b && c) Grant();\n}\n"
                        "void Toy::Save() {\n  if (a = b) Write();\n}\n"}};
  const std::vector<std::string> warnings = {"toy/toy.cc:2: unused n [-Wunused-variable]",
                                             "toy/toy.cc:3: parentheses",
                                             "toy/toy.cc:6: assignment"};
  const std::string in_vote =
      "toy/toy.cc:3: warning: parentheses\ntoy/toy.cc:2: warning: unused n [-Wunused-variable]\n";
  const auto rows_for = [&](const runner::Run& run, const sim::StoryEvent& event) {
    return WarningRowsFor(run, {event}, warnings, files);
  };
  EXPECT_EQ(rows_for({}, {.handler = "Vote"}), in_vote);
  EXPECT_EQ(rows_for({.places = {"toy/toy.cc:4"}}, {}), in_vote);
  EXPECT_EQ(rows_for({}, {.rows = {{.code = {"Save", "toy/toy.cc:5"}}}}),
            "toy/toy.cc:6: warning: assignment\n");
  EXPECT_EQ(rows_for({}, {.rows = {{.caller = {"Vote", "toy/toy.cc:3"}, .is_quoted = true}}}),
            in_vote);
  EXPECT_EQ(rows_for({.places = {"toy/toy.cc:40"}},
                     {.heading = "n1 gets PreVote: key=\"Vote\"", .handler = "PreVote"}),
            "");
}

}  // namespace
}  // namespace runner
