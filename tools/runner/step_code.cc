// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/step_code.h"

#include <algorithm>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "runner/solution/outline.h"
#include "runner/solution/tokens.h"

namespace grading {
namespace {

using TokenSpan = std::span<const NumberedToken>;

// Line numbers begin at 1, and both ends are included.
struct LineRange {
  int first = 0;
  int last = 0;
};

struct FunctionBody {
  LineRange lines;
  // The code between its semicolons and braces, including a constructor's initialisers.
  std::set<std::string> statements;
};

bool NamesFile(const std::string& code) { return absl::StrContains(code, '/'); }

// Returns the tokens after the parameters, if `tokens` begin with this name and a parameter list.
std::optional<TokenSpan> AfterSignature(std::string_view name, TokenSpan tokens) {
  for (; !tokens.empty() && name.starts_with(tokens.front().text); tokens = tokens.subspan(1))
    name.remove_prefix(tokens.front().text.size());
  if (!name.empty() || tokens.empty() || tokens.front().text != "(") return std::nullopt;
  int depth = 0;
  for (size_t at = 0; at < tokens.size(); ++at) {
    depth += (tokens[at].text == "(") - (tokens[at].text == ")");
    if (depth == 0) return tokens.subspan(at + 1);
  }
  return std::nullopt;
}

// Returns nothing after the arguments of a call, or after the parameters of a declaration.
std::optional<FunctionBody> BodyIn(TokenSpan tokens) {
  FunctionBody body;
  std::string statement;
  int braces = 0;
  int parentheses = 0;
  for (const auto& [text, line] : tokens) {
    parentheses += (text == "(") - (text == ")");
    if (braces == 0 && (text == ";" || parentheses < 0)) break;
    braces += (text == "{") - (text == "}");
    if (text != ";" && text != "{" && text != "}") {
      statement += text;
      continue;
    }
    if (!statement.empty()) body.statements.insert(std::exchange(statement, ""));
    if (braces > 0 || parentheses > 0) continue;
    body.lines = {tokens.front().line, line};
    return body;
  }
  return std::nullopt;
}

std::vector<FunctionBody> BodiesOf(std::string_view function, std::string_view text) {
  const std::vector<NumberedToken> tokens = NumberedTokensOf(text);
  std::vector<FunctionBody> bodies;
  for (size_t at = 0; at < tokens.size(); ++at) {
    const std::optional<TokenSpan> rest = AfterSignature(function, TokenSpan(tokens).subspan(at));
    if (!rest.has_value()) continue;
    if (std::optional<FunctionBody> body = BodyIn(*rest)) bodies.push_back(*std::move(body));
  }
  return bodies;
}

// The statements of all definitions of the function, or nothing if there is no definition.
std::optional<std::set<std::string>> StatementsOf(const std::string& function, const Texts& files) {
  std::optional<std::set<std::string>> statements;
  for (const auto& [path, text] : files) {
    for (FunctionBody& body : BodiesOf(function, text)) {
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

// The functions and files of the step that contain this place.
std::vector<std::string> CodeAround(const std::string& place, const PageStep& step,
                                    const Texts& files) {
  const size_t colon = place.rfind(':');
  const auto file = files.find(place.substr(0, colon));
  int line = 0;
  if (file == files.end() || !absl::SimpleAtoi(place.substr(colon + 1), &line)) return {};
  const auto has_line = [line](const FunctionBody& body) {
    return body.lines.first <= line && line <= body.lines.last;
  };
  std::vector<std::string> around = step.introduces;
  around.insert(around.end(), step.changes.begin(), step.changes.end());
  std::erase_if(around, [&](const std::string& code) {
    return code != file->first && std::ranges::none_of(BodiesOf(code, file->second), has_line);
  });
  return around;
}

}  // namespace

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

std::string CodeOfOtherStep(const std::vector<std::string>& places, const PageStep& step,
                            const std::vector<PageStep>& all_steps, const Texts& files) {
  // A course's own table may not say which code its step is about.
  if (step.introduces.empty() && step.changes.empty()) return "";
  for (const std::string& place : places) {
    if (!CodeAround(place, step, files).empty()) return "";
    bool is_in_named_file = false;
    for (const PageStep& other : all_steps) {
      for (const std::string& code : CodeAround(place, other, files)) {
        if (!NamesFile(code)) return code + "()";
        is_in_named_file = true;
      }
    }
    if (is_in_named_file) return place;
  }
  return "";
}

}  // namespace grading
