// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/guide/defined_functions.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "absl/strings/ascii.h"
#include "runner/solution/tokens.h"

namespace runner {
namespace {

using TokenSpan = std::span<const NumberedToken>;

// Positions in the tokens of a declaration.
struct Signature {
  size_t name = 0;        // with its class
  size_t parameters = 0;  // the opening parenthesis
  size_t end = 0;         // after the closing one
};

std::string JoinTokens(TokenSpan tokens) {
  std::string code;
  for (const NumberedToken& token : tokens) code += token.text;
  return code;
}

// The position after the bracket that closes the parenthesis or brace at `from`.
size_t PastBrackets(TokenSpan tokens, size_t from) {
  const std::string_view opening = tokens[from].text;
  const std::string_view closing = opening == "(" ? ")" : "}";
  int depth = 0;
  for (size_t at = from; at < tokens.size(); ++at) {
    depth += (tokens[at].text == opening) - (tokens[at].text == closing);
    if (depth == 0) return at + 1;
  }
  return tokens.size();
}

// A word in capitals is taken for a macro, such as BOOST_DESCRIBE_STRUCT.
bool MayNameFunction(std::string_view word) {
  static const std::set<std::string_view> kKeywords = {
      "__attribute__", "alignas",  "catch",  "decltype", "for", "if",
      "noexcept",      "requires", "switch", "while"};
  return IsWordLetter(word.front()) && std::ranges::any_of(word, absl::ascii_islower) &&
         !kKeywords.contains(word);
}

// Goes back from the last part of a name, such as "Lead" in "Raft::Lead", to its first part.
size_t StartOfName(TokenSpan tokens, size_t at) {
  if (at >= 1 && tokens[at - 1].text == "~") --at;
  while (at >= 2 && tokens[at - 1].text == "::" && IsWordLetter(tokens[at - 2].text.front()))
    at -= 2;
  return at;
}

// `head` is what stands before an opening brace. Returns nothing unless that is a function's head.
std::optional<Signature> SignatureIn(TokenSpan head) {
  int angles = 0;  // a type may have parentheses, too: std::function<void(int)>
  for (size_t at = 0; at + 1 < head.size(); ++at) {
    const std::string_view text = head[at].text;
    angles += (text == "<") - (text == ">");
    if (angles > 0) continue;
    if (text == "=") break;  // the initial value of a variable
    size_t parameters = at + 1;
    if (text == "operator") {
      ++parameters;  // its symbol may begin with a parenthesis
      while (parameters < head.size() && head[parameters].text != "(") ++parameters;
    }
    if (parameters == head.size() || head[parameters].text != "(") continue;
    const size_t end = PastBrackets(head, parameters);
    if (MayNameFunction(text)) return Signature{StartOfName(head, at), parameters, end};
    at = end - 1;
  }
  return std::nullopt;
}

// True if a brace after these tokens initialises a member, as in `Raft(int me) : me_{me}`.
bool EndsWithMember(TokenSpan after_parameters) {
  return std::ranges::count(after_parameters, ":", &NumberedToken::text) > 0 &&
         IsWordLetter(after_parameters.back().text.front());
}

// "Raft::" for the head of that class, and "" for that of a namespace or anything else.
std::string ScopeOpenedBy(TokenSpan head) {
  std::string scope;
  for (size_t at = 0; at + 1 < head.size(); ++at) {
    if (head[at].text == "class" || head[at].text == "struct")
      scope = std::string(head[at + 1].text) + "::";
  }
  return scope;
}

DefinedFunction ReadFunction(TokenSpan definition, const Signature& signature,
                             const std::vector<std::string>& scopes) {
  DefinedFunction function;
  for (const std::string& scope : scopes) function.name += scope;
  function.name +=
      JoinTokens(definition.subspan(signature.name, signature.parameters - signature.name));
  function.first_line = definition[signature.name].line;
  function.last_line = definition.back().line;
  function.code = JoinTokens(definition);
  std::string statement;
  for (const NumberedToken& token : definition.subspan(signature.end)) {
    if (token.text != ";" && token.text != "{" && token.text != "}") {
      statement += token.text;
    } else if (!statement.empty()) {
      function.statements.insert(std::exchange(statement, ""));
    }
  }
  return function;
}

// Appends the preprocessor's lines to `directives`, and returns all other tokens.
std::vector<NumberedToken> TakeDirectives(std::string_view text, std::string* directives) {
  std::vector<NumberedToken> tokens;
  int directive_line = 0;
  for (const NumberedToken& token : NumberedTokensOf(text)) {
    if (token.text == "#") directive_line = token.line;
    if (token.line != directive_line) {
      tokens.push_back(token);
      continue;
    }
    *directives += token.text;
    if (token.text == "\\") ++directive_line;
  }
  return tokens;
}

}  // namespace

FileCode SplitIntoFunctions(std::string_view text) {
  FileCode file;
  const std::vector<NumberedToken> code = TakeDirectives(text, &file.rest);
  const TokenSpan tokens = code;
  std::vector<std::string> scopes;
  size_t begin = 0;  // of the current declaration
  for (size_t at = 0; at < tokens.size();) {
    const std::string_view token = tokens[at].text;
    const TokenSpan head = tokens.subspan(begin, at - begin);
    const std::optional<Signature> signature = token == "{" ? SignatureIn(head) : std::nullopt;
    at = token == "(" || signature.has_value() ? PastBrackets(tokens, at) : at + 1;
    const TokenSpan declaration = tokens.subspan(begin, at - begin);
    if (signature.has_value()) {
      if (EndsWithMember(head.subspan(signature->end))) continue;
      file.functions.push_back(ReadFunction(declaration, *signature, scopes));
      begin = at;
    } else if (token == "{" || token == "}" || token == ";") {
      if (token == "{") scopes.push_back(ScopeOpenedBy(head));
      if (token == "}" && !scopes.empty()) scopes.pop_back();
      file.rest += JoinTokens(declaration);
      begin = at;
    }
  }
  file.rest += JoinTokens(tokens.subspan(begin));
  return file;
}

}  // namespace runner
