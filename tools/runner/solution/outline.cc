// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/solution/outline.h"

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "runner/solution/tokens.h"

namespace runner {
namespace {

using Tokens = std::vector<std::string>;

bool IsIdentifier(const std::string& token) {
  return IsWordLetter(token[0]) && !absl::ascii_isdigit(token[0]) && IsWordLetter(token.back());
}

bool IsOneOf(const std::string& token, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, token) != words.end();
}

// A declaration, up to its first brace or its semicolon.
struct Head {
  Tokens tokens;
  std::string name;
  std::string scope;  // "Raft" for Raft::Start
  bool is_function = false;

  bool Has(std::initializer_list<std::string_view> words) const {
    return std::ranges::any_of(tokens, [&](const std::string& it) { return IsOneOf(it, words); });
  }
};

class OutlineReader {
 public:
  explicit OutlineReader(std::string_view text) {
    for (std::string& token : TokensOf(text)) {
      if (token[0] == '#') {
        ReadDirective(token);
        continue;
      }
      if (IsIdentifier(token)) outline_.words.insert(token);
      outline_.has_effects |= IsOneOf(token, {"\\", "_Pragma", "asm", "__asm__", "__COUNTER__"});
      tokens_.push_back(std::move(token));
    }
  }

  Outline Read() {
    while (at_ < tokens_.size()) {
      if (Peek() == "namespace") {
        OpenNamespace();
      } else if (Peek() == "}" || Peek() == ";") {
        if (Peek() == "}" && !unnamed_.empty()) unnamed_.pop_back();
        ++at_;
      } else {
        ReadDeclaration();
      }
    }
    return std::move(outline_);
  }

 private:
  std::string Peek() const { return at_ < tokens_.size() ? tokens_[at_] : ";"; }

  void ReadDirective(const std::string& line) {
    const size_t begin = line.find_first_of("\"<");
    const bool reads_file = line.starts_with("#include") || line.starts_with("#import");
    const bool is_computed = begin == line.npos || line.find('(') < begin;
    const bool is_include = reads_file && !is_computed;
    if (is_include) outline_.includes.push_back(PathAt(line, begin));
    outline_.has_computed_include |= reads_file && is_computed;
    outline_.has_effects |= !is_include || !tokens_.empty();
    const bool is_guard = line.starts_with("#ifndef") && tokens_.empty();
    outline_.has_guard |= is_guard || line == "#pragmaonce";

    constexpr std::string_view kProbe = "__has_include(";
    for (size_t at = line.find(kProbe); at != line.npos; at = line.find(kProbe, at + 1)) {
      outline_.probes.push_back(PathAt(line, at + kProbe.size()));
    }
  }

  // `begin` is the position of the opening quote or angle bracket.
  static std::string PathAt(const std::string& line, size_t begin) {
    if (begin >= line.size()) return "";
    const size_t end = line.find_first_of("\">", begin + 1);
    return line.substr(begin + 1, end - begin - 1);
  }

  void OpenNamespace() {
    const size_t begin = at_;
    while (!IsOneOf(Peek(), {"{", ";"})) ++at_;
    if (Peek() == "{") {
      unnamed_.push_back(at_ == begin + 1 || (!unnamed_.empty() && unnamed_.back()));
    } else {
      outline_.has_effects = true;  // an alias
    }
    ++at_;
  }

  // Moves behind the token, or behind the bracket that closes it.
  void Skip(Tokens* skipped) {
    int depth = 0;
    do {
      depth += IsOneOf(Peek(), {"(", "[", "{"}) - IsOneOf(Peek(), {")", "]", "}"});
      skipped->push_back(Peek());
    } while (++at_ < tokens_.size() && depth > 0);
  }

  Head ReadHead() {
    Head head;
    int angles = 0;
    while (!IsOneOf(Peek(), {";", "{"}) && (angles > 0 || !IsOneOf(Peek(), {"(", "=", ":"}))) {
      if (Peek() == "operator") angles = -1000;  // its symbol may be an angle bracket
      angles += (Peek() == "<") - (Peek() == ">");
      if (angles == 0 && IsIdentifier(Peek()) && Peek() != "final") head.name = Peek();
      if (Peek() == "operator" || (angles == 0 && head.name == Peek())) head.scope = ScopeOf(head);
      outline_.has_effects |= angles == 0 && Peek() == ",";
      Skip(&head.tokens);
    }
    head.is_function = Peek() == "(";
    if (head.is_function) Skip(&head.tokens);
    return head;
  }

  // The word before the "::" at the end of the head.
  static std::string ScopeOf(const Head& head) {
    const size_t size = head.tokens.size() - (!head.tokens.empty() && head.tokens.back() == "~");
    return size >= 2 && head.tokens[size - 1] == "::" ? head.tokens[size - 2] : "";
  }

  // Reads the rest of a declaration. Returns true if it has braces.
  bool ReadRest(const Head& head, Tokens* rest) {
    bool has_braces = false, has_initialisers = false;
    while (Peek() != ";") {
      has_initialisers |= Peek() == ":";
      outline_.has_effects |= Peek() == "," && !has_initialisers;
      const bool is_body = Peek() == "{" && !(has_initialisers && IsIdentifier(rest->back()));
      has_braces |= Peek() == "{";
      Skip(rest);
      if (is_body && head.is_function) break;
      // A variable may follow the braces of a type.
      outline_.has_effects |= is_body && IsIdentifier(Peek());
    }
    return has_braces;
  }

  void ReadDeclaration() {
    const Head head = ReadHead();
    Tokens rest;
    const bool has_braces = ReadRest(head, &rest);
    if (head.name == "static_assert" || head.name.starts_with("BOOST_DESCRIBE_")) return;
    const bool is_type = !head.is_function && head.Has({"class", "struct", "union", "enum"});
    const bool is_local = (!unnamed_.empty() && unnamed_.back()) || head.Has({"static"});
    const bool is_constant = head.Has({"constexpr"}) || (!head.is_function && head.Has({"const"}));
    const bool may_repeat = is_constant || head.Has({"inline", "template", "using", "typedef"});
    if (has_braces && (is_type || head.is_function) && !is_local && !may_repeat) {
      outline_.definitions.insert(absl::StrJoin(head.tokens, ""));
    }
    const bool is_object = !is_type && (head.is_function ? has_braces : !head.Has({"extern"}));
    outline_.has_copies |= is_local ? !is_constant : is_object && !may_repeat;
    if (head.is_function && has_braces && absl::ascii_isupper(head.scope.c_str()[0])) {
      outline_.defines_members = true;
      outline_.has_effects |= head.Has({"template", "inline"});
      outline_.has_inline_members |= head.Has({"auto", "constexpr", "consteval"});
      return;
    }
    const bool may_be_variable = head.is_function ? !has_braces : !is_type;  // as in `Timer t(1);`
    outline_.has_globals |= may_be_variable && !head.Has({"constexpr", "using"});
    outline_.names.insert(head.name);
    if (head.Has({"enum"}) && !head.Has({"class"})) outline_.names.insert(rest.begin(), rest.end());
    const bool is_macro = head.is_function && head.name == absl::AsciiStrToUpper(head.name);
    outline_.has_effects |= is_macro || (!head.scope.empty() && !head.Has({"using"})) ||
                            head.Has({"namespace", "operator", "extern", "typedef", "decltype",
                                      "alignas", "__attribute__"}) ||
                            (head.Has({"using"}) && head.Has({"enum"}));
  }

  Tokens tokens_;  // without directives
  size_t at_ = 0;
  std::vector<bool> unnamed_;  // for each open namespace: it is unnamed, or inside an unnamed one
  Outline outline_;
};

// The code between the punctuation marks at which a stage's part can begin or end.
std::multiset<std::string> PiecesOf(std::string_view text) {
  std::multiset<std::string> pieces;
  std::string piece;
  for (const std::string& token : TokensOf(text)) {
    const bool is_mark = IsOneOf(token, {";", "{", "}", "(", ")", ",", ":"});
    if (!is_mark) piece += token;
    if ((is_mark || token[0] == '#') && !piece.empty()) pieces.insert(std::exchange(piece, ""));
  }
  if (!piece.empty()) pieces.insert(piece);
  return pieces;
}

}  // namespace

Outline OutlineOf(std::string_view text) { return OutlineReader(text).Read(); }

bool HaveCommonWord(const std::set<std::string>& some, const std::set<std::string>& others) {
  return std::ranges::any_of(some, [&](const std::string& it) { return others.contains(it); });
}

bool IsPartOf(std::string_view text, std::string_view whole) {
  const std::multiset<std::string> pieces = PiecesOf(text);
  return !pieces.empty() && std::ranges::includes(PiecesOf(whole), pieces);
}

}  // namespace runner
