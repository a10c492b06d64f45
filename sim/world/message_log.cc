// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/message_log.h"

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "sim/choices.h"

namespace sim::variables {
namespace {

// Splits the text between the outer brackets at its own commas.
std::vector<std::string> PartsInBrackets(std::string_view text) {
  std::vector<std::string> parts(1);
  int depth = 0;
  bool is_quoted = false;
  for (size_t i = text.find_first_of("{[") + 1; i < text.size(); ++i) {
    const char c = text[i];
    if (is_quoted && c == '\\') {
      parts.back() += text.substr(i++, 2);
      continue;
    }
    if (c == '"') is_quoted = !is_quoted;
    const char syntax = is_quoted ? '"' : c;
    if (syntax == '{' || syntax == '[') ++depth;
    if (syntax == '}' || syntax == ']') --depth;
    if (depth < 0) break;
    if (depth == 0 && syntax == ',') {
      parts.emplace_back();
    } else if (c != ' ' || !parts.back().empty()) {
      parts.back() += c;
    }
  }
  return parts;
}

// labgob ends a long list with "... 7 more".
size_t LengthOfList(std::string_view list) {
  const std::vector<std::string> items = PartsInBrackets(list);
  const std::string& last = items.back();
  const size_t more = last.starts_with("... ") ? std::strtoull(&last[3], nullptr, 10) : 1;
  return items.size() - 1 + more;
}

// Replaces a long list by its length, and cuts any other long value.
void Shorten(std::string* field, size_t excess) {
  constexpr size_t kShortestValue = 12;
  const size_t value = field->find('=') + 1;
  if (field->size() <= value + kShortestValue) return;
  if ((*field)[value] == '[') {
    const size_t items = LengthOfList(std::string_view(*field).substr(value));
    field->replace(value, field->npos, absl::StrCat("[", items, items == 1 ? " item]" : " items]"));
    return;
  }
  const size_t fitting = field->size() - std::min(excess, field->size());
  field->replace(std::max(value + kShortestValue, fitting) - 3, field->npos, "...");
}

}  // namespace

LoggedCall& MessageLog::Add(uint64_t number, NodeId from, NodeId to, std::string_view method,
                            std::string_view request) {
  const auto [call, is_new] = calls_.try_emplace(number);
  if (is_new)
    call->second = {from, to, std::string(method.substr(method.find('.') + 1)), TextOf(request)};
  return call->second;
}

const std::string* MessageLog::TextOf(std::string_view bytes) {
  constexpr size_t kMostChars = 2000;
  const auto [text, is_new] = texts_.try_emplace(HashBytes(bytes));
  if (is_new) text->second = labgob::Describe(bytes, kMostChars).value_or("");
  return &text->second;
}

const LoggedCall* MessageLog::Find(uint64_t number) const {
  const auto call = calls_.find(number);
  return call != calls_.end() ? &call->second : nullptr;
}

std::vector<std::string> FieldsOf(std::string_view description) {
  std::vector<std::string> fields = description.find('{') != description.npos
                                        ? PartsInBrackets(description)
                                        : std::vector{std::string(description)};
  for (std::string& field : fields) {
    if (const size_t colon = field.find(": "); colon != field.npos) field.replace(colon, 2, "=");
  }
  return fields;
}

std::string FieldsWithin(std::string_view description, size_t width) {
  std::vector<std::string> fields = FieldsOf(description);
  std::vector<std::string*> longest_first;
  longest_first.reserve(fields.size());
  for (std::string& field : fields) longest_first.push_back(&field);
  std::ranges::stable_sort(longest_first, std::greater(), &std::string::size);
  std::string text = absl::StrJoin(fields, " ");
  for (std::string* field : longest_first) {
    if (text.size() <= width) break;
    Shorten(field, text.size() - width);
    text = absl::StrJoin(fields, " ");
  }
  return text.size() > width ? text.substr(0, width - 3) + "..." : text;
}

}  // namespace sim::variables
