// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/step_code.h"

#include <algorithm>
#include <optional>
#include <set>

#include "absl/strings/match.h"
#include "runner/guide/defined_functions.h"
#include "runner/solution/outline.h"
#include "runner/solution/tokens.h"
#include "runner/system/files.h"
#include "runner/system/tree.h"

namespace runner {
namespace {

bool NamesFile(const std::string& code) { return absl::StrContains(code, '/'); }

// A definition may name its namespace, too.
std::vector<DefinedFunction> BodiesOf(const std::string& function, std::string_view text) {
  std::vector<DefinedFunction> bodies = SplitIntoFunctions(text).functions;
  std::erase_if(bodies, [&function](const DefinedFunction& it) {
    return it.name != function && !it.name.ends_with("::" + function);
  });
  return bodies;
}

// The code of a file, or of all definitions of a function.
std::string CodeCalled(const std::string& name, const Texts& files) {
  if (NamesFile(name)) return files.contains(name) ? BareCode(files.at(name)) : "";
  std::string code;
  for (const auto& [path, text] : files) {
    for (const DefinedFunction& body : BodiesOf(name, text)) code += body.code;
  }
  return code;
}

int64_t CountUses(const std::string& word, const Texts& files) {
  int64_t uses = 0;
  for (const auto& [path, text] : files)
    uses += std::ranges::count(NumberedTokensOf(text), word, &NumberedToken::text);
  return uses;
}

// The statements of all definitions of the function, or nothing if there is no definition.
std::optional<std::set<std::string>> StatementsOf(const std::string& function, const Texts& files) {
  std::optional<std::set<std::string>> statements;
  for (const auto& [path, text] : files) {
    for (DefinedFunction& body : BodiesOf(function, text)) {
      if (!statements.has_value()) statements.emplace();
      statements->merge(body.statements);
    }
  }
  return statements;
}

// The skeleton may be that of all stages, so the student's code need only be a part of it.
bool IsSkeletons(const std::string& code, const Texts& files, const Texts& skeleton) {
  if (NamesFile(code)) {
    if (!files.contains(code)) return false;
    if (skeleton.contains(code)) return IsPartOf(files.at(code), skeleton.at(code));
    // A tree keeps only the skeleton's sources. A header that a step introduces declares nothing at first.
    return code.ends_with(".h") &&
           std::ranges::count(NumberedTokensOf(files.at(code)), ";", &NumberedToken::text) == 0;
  }
  const auto written = StatementsOf(code, files);
  const auto given = StatementsOf(code, skeleton);
  return written.has_value() && given.has_value() && std::ranges::includes(*given, *written);
}

}  // namespace

Texts FilesOfLab(const std::string& root, const std::vector<Lab>& labs,
                 const std::string& program) {
  const Lab& top = LabOf(labs, program);
  Texts files;
  for (const Lab& lab : labs) {
    const bool is_below = std::ranges::count(top.manifest.builds_on, lab.folder) > 0;
    if (lab.folder != top.folder && !is_below) continue;
    for (const std::string& path : lab.SolutionPaths(root))
      files[path] = ReadTextFile(InTree(root, path)).value_or("");
  }
  return files;
}

bool IsUntouched(const PageStep& step, const Texts& files, const Texts& skeleton) {
  const auto is_skeletons = [&](const std::string& code) {
    return IsSkeletons(code, files, skeleton);
  };
  return !step.introduces.empty() && std::ranges::all_of(step.introduces, is_skeletons);
}

bool HasNoStubLeft(const PageStep& step, const Texts& files, const Texts& skeleton) {
  const auto is_skeletons = [&](const std::string& code) {
    return IsSkeletons(code, files, skeleton);
  };
  return !step.introduces.empty() && std::ranges::none_of(step.introduces, is_skeletons);
}

bool IsUntouchedSince(const Texts& at_start, const Texts& files, const PageStep& step,
                      const std::vector<PageStep>& earlier_steps) {
  std::vector<std::string> own_code = step.changes;
  for (const PageStep& earlier : earlier_steps) {
    for (const std::string& code : earlier.introduces) std::erase(own_code, code);
    for (const std::string& code : earlier.changes) std::erase(own_code, code);
  }
  if (at_start.empty() || (own_code.empty() && step.uses.empty())) return false;
  const auto is_same = [&](const std::string& name) {
    const std::string code = CodeCalled(name, files);
    return !code.empty() && code == CodeCalled(name, at_start);
  };
  const auto has_new_use = [&](const std::string& word) {
    return CountUses(word, files) > CountUses(word, at_start);
  };
  return std::ranges::all_of(own_code, is_same) && std::ranges::none_of(step.uses, has_new_use);
}

}  // namespace runner
