// Part of Raftlab, under the MIT License (see LICENSE).
//
// The declarations in the namespaces of a C++ file. The reader is no compiler, and expands no
// macro. It accepts any text, and says when it has met something that it does not understand.

#ifndef RAFTLAB_RUNNER_SOLUTION_OUTLINE_H_
#define RAFTLAB_RUNNER_SOLUTION_OUTLINE_H_

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace runner {

struct Outline {
  std::vector<std::string> includes;  // the paths, without quotes or angle brackets
  std::vector<std::string> probes;    // the same for __has_include
  bool has_computed_include = false;  // a macro gives the path, as in `#include CONFIG`
  // The heads of the functions and types that only one file may define: "voidRaft::Persist()".
  std::set<std::string> definitions;
  std::set<std::string> names;  // that it introduces; a member's definition introduces none
  std::set<std::string> words;  // all identifiers
  bool defines_members = false;
  // It may change the meaning of code after it by more than `names`: by a macro, for example.
  bool has_effects = false;
  // As a header, it would give each source a variable or a function of its own.
  bool has_copies = false;
  bool has_guard = false;           // against a second #include
  bool has_globals = false;         // it may run initialisers before main()
  bool has_inline_members = false;  // constexpr or auto: a caller must see their definitions
};

Outline OutlineOf(std::string_view text);

using Outlines = std::map<std::string, Outline>;  // by path

bool HaveCommonWord(const std::set<std::string>& some, const std::set<std::string>& others);

// Is the code a part of the code of `whole`? The skeleton of one stage is a part of the skeleton of
// all stages. Comments, white space and the order of declarations make no difference.
bool IsPartOf(std::string_view text, std::string_view whole);

}  // namespace runner

#endif  // RAFTLAB_RUNNER_SOLUTION_OUTLINE_H_
