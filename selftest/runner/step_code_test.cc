// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/step_code.h"

#include "gtest/gtest.h"

namespace grading {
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

TEST(StepCode, TheInnermostCodeOfAnyStepDecides) {
  const Texts files = {{"toy/toy.cc",
                        "int Helper() { return 1; }\n"
                        "void Toy::Save() {\n  Helper();\n}\n"
                        "void Toy::Vote() {\n  Save();\n}\n"},
                       {"toy/extra.cc", "void Extra() {}\n"}};
  const PageStep voting = {.introduces = {"Toy::Vote"}};
  const PageStep saving = {.introduces = {"Toy::Save", "toy/extra.cc"}, .changes = {"Toy::Vote"}};
  const auto blamed = [&](const PageStep& step, const std::vector<std::string>& places) {
    return CodeOfOtherStep(places, step, {voting, saving}, files);
  };
  EXPECT_EQ(blamed(voting, {"toy/toy.cc:1", "toy/toy.cc:3", "toy/toy.cc:6"}), "Toy::Save()");
  EXPECT_EQ(blamed(voting, {"toy/extra.cc:1"}), "toy/extra.cc:1");
  EXPECT_EQ(blamed(voting, {"toy/toy.cc:1", "toy/toy.cc:6"}), "");
  EXPECT_EQ(blamed(saving, {"toy/toy.cc:6"}), "");
  EXPECT_EQ(blamed(voting, {"sim/sim.cc:3", "no place"}), "");
  EXPECT_EQ(blamed(PageStep(), {"toy/toy.cc:3"}), "");
}

}  // namespace
}  // namespace grading
