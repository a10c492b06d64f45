// Part of Raftlab, under the MIT License (see LICENSE).

#include "runner/linearize/edn.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "boost/locale/utf.hpp"
#include "runner/linearize/history_file.h"

namespace runner {
namespace {

constexpr int kMostEdnDepth = 200;
constexpr size_t kMostEdnElements = 1'000'000;  // inside one element
constexpr std::string_view kEdnBlanks = " \t\r\n\f,";
constexpr std::string_view kEndsOfAtom = " \t\r\n\f,;\"()[]{}";

// +7 and 7N are 7.
std::string_view PlainInteger(std::string_view atom) {
  std::string_view plain = atom;
  if (plain.starts_with('+')) plain.remove_prefix(1);
  if (plain.ends_with('N')) plain.remove_suffix(1);
  return !plain.empty() && plain.find_first_not_of("-0123456789") == plain.npos ? plain : atom;
}

}  // namespace

std::string Edn::Text() const {
  if (kind == Kind::kAtom) return text;
  if (kind == Kind::kString) return absl::StrCat("\"", absl::Utf8SafeCEscape(text), "\"");
  std::vector<std::string> texts;
  for (size_t i = 0; i < items.size(); ++i) {
    texts.push_back(items[i].Text());
    if (kind == Kind::kMap) absl::StrAppend(&texts.back(), " ", items[++i].Text());
  }
  if (kind == Kind::kList) return absl::StrCat("[", absl::StrJoin(texts, " "), "]");
  std::ranges::sort(texts);
  return absl::StrCat(kind == Kind::kSet ? "#{" : "{", absl::StrJoin(texts, " "), "}");
}

absl::StatusOr<Edn> EdnReader::Read() {
  elements_ = 0;
  Edn element = ReadElement(0);
  if (!status_.ok()) return status_;
  return element;
}

bool EdnReader::Take(char byte) {
  if (AtEnd() || !rest_.starts_with(byte)) return false;
  TakeByte();
  return true;
}

bool EdnReader::AtEnd() {
  SkipBlanks(0);
  return rest_.empty() && status_.ok();
}

void EdnReader::SkipBlanks(int depth) {
  while (!rest_.empty()) {
    if (rest_.starts_with("#_")) {
      rest_.remove_prefix(2);
      ReadElement(depth + 1);
    } else if (rest_.front() == ';') {
      rest_.remove_prefix(std::min(rest_.find('\n'), rest_.size()));
    } else if (kEdnBlanks.find(rest_.front()) != kEdnBlanks.npos) {
      TakeByte();
    } else {
      return;
    }
  }
}

Edn EdnReader::ReadElement(int depth) {
  if (depth > kMostEdnDepth)
    Fail(line_, absl::StrCat("is nested more than ", kMostEdnDepth, " times"));
  if (++elements_ > kMostEdnElements)
    Fail(line_, absl::StrCat("has more than ", kMostEdnElements, " elements in one operation"));
  SkipBlanks(depth);
  if (rest_.empty()) {
    Fail(line_, "ends where a value is expected");
    return {};
  }
  if (rest_.starts_with("#{") || rest_.starts_with("#\"")) {  // a set, or a regular expression
    TakeByte();
    return rest_.front() == '{' ? ReadItems(Edn::Kind::kSet, '}', depth) : ReadString();
  }
  if (rest_.front() == '"') return ReadString();
  if (rest_.front() == '{') return ReadItems(Edn::Kind::kMap, '}', depth);
  if (rest_.front() == '[') return ReadItems(Edn::Kind::kList, ']', depth);
  if (rest_.front() == '(') return ReadItems(Edn::Kind::kList, ')', depth);
  const bool is_tag = rest_.front() == '#' && !rest_.starts_with("##") && !rest_.starts_with("#'");
  Edn atom = ReadAtom();
  return is_tag ? ReadElement(depth + 1) : std::move(atom);
}

Edn EdnReader::ReadItems(Edn::Kind kind, char end, int depth) {
  const int line = line_;
  const char begin = TakeByte();
  Edn all = {.kind = kind, .text = ""};
  for (SkipBlanks(depth); !rest_.empty() && rest_.front() != end; SkipBlanks(depth)) {
    all.items.push_back(ReadElement(depth + 1));
  }
  if (rest_.empty()) {
    Fail(line, absl::StrCat("has a ", std::string(1, begin), " that is never closed"));
    return {};
  }
  TakeByte();
  if (kind == Edn::Kind::kMap && all.items.size() % 2 != 0)
    Fail(line, "has a map with a key that has no value");
  return all;
}

Edn EdnReader::ReadString() {
  const int line = line_;
  TakeByte();
  Edn string = {.kind = Edn::Kind::kString, .text = ""};
  while (!rest_.empty()) {
    const char byte = TakeByte();
    if (byte == '"') return string;
    byte == '\\' && !rest_.empty() ? TakeEscape(&string.text) : string.text.push_back(byte);
  }
  Fail(line, "has an unterminated string");
  return {};
}

void EdnReader::TakeEscape(std::string* text) {
  const char letter = TakeByte();
  uint16_t code = 0;
  if (letter == 'u' && rest_.size() >= 4 &&
      std::from_chars(rest_.data(), rest_.data() + 4, code, 16).ptr == rest_.data() + 4) {
    rest_.remove_prefix(4);
    boost::locale::utf::utf_traits<char>::encode(code, std::back_inserter(*text));
    return;
  }
  const size_t known = std::string_view("nrtbf").find(letter);
  text->push_back(known == std::string_view::npos ? letter : "\n\r\t\b\f"[known]);
}

Edn EdnReader::ReadAtom() {
  const size_t least = rest_.front() == '\\' ? 2 : 0;  // \( is a character
  const std::string_view atom = rest_.substr(0, rest_.find_first_of(kEndsOfAtom, least));
  rest_.remove_prefix(atom.size());
  if (atom.empty())
    Fail(line_, absl::StrCat("has a ", std::string(1, rest_.front()), " that was never opened"));
  return {.text = std::string(PlainInteger(atom))};
}

char EdnReader::TakeByte() {
  const char byte = rest_.front();
  rest_.remove_prefix(1);
  if (byte == '\n') ++line_;
  return byte;
}

void EdnReader::Fail(int line, const std::string& what) {
  status_.Update(WrongLine(line, what));
  rest_ = {};
}

}  // namespace runner
