// Part of Raftlab, under the MIT License (see LICENSE).

#include <algorithm>
#include <charconv>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "labgob/schema.h"

namespace labgob {
namespace {

enum class Style : uint8_t { kWithTypes, kPlain, kBrief };

// Prints values while it reads them. `budget` is the approximate number of characters for a value.
// A string or a container gets half of the budget around it.
class Printer {
 public:
  // Lists the printed integers and strings in `field`, unless that is null.
  Printer(const Schema& schema, Reader& in, Style style, DescribedField* field)
      : schema_(schema), in_(in), style_(style), field_(field) {}

  bool Value(int type, size_t budget, int depth);
  std::string Take(size_t max_chars);

 private:
  bool Elements(const Schema::Node& node, size_t budget, int depth);
  bool Element(const Schema::Node& node, size_t budget, int depth);
  bool SkipElements(const Schema::Node& node, size_t count, int depth);
  bool Struct(const Schema::Node& node, size_t budget, int depth);
  void String(std::string_view bytes, size_t budget);
  void Floating(Kind kind, double value);

  const Schema& schema_;
  Reader& in_;
  const Style style_;
  DescribedField* const field_;
  std::string out_;
};

absl::StatusOr<std::string> Print(std::string_view bytes, size_t max_chars, Style style,
                                  DescribedField* field) {
  Reader in(bytes);
  const absl::StatusOr<Schema> schema = Schema::Parse(in);
  if (!schema.ok()) return schema.status();
  Printer printer(*schema, in, style, field);
  if (!printer.Value(schema->root(), max_chars, 0)) return Malformed(in.why());
  if (in.remaining() != 0) return Malformed("bytes are left behind the value");
  return printer.Take(max_chars);
}

bool Printer::Value(int type, size_t budget, int depth) {
  const Schema::Node& node = schema_.node(type);
  if (node.kind >= Kind::kList && depth >= kMaxDepth) return in_.FailDeep();
  bool flag = false;
  double floating = 0;
  std::string_view bytes;
  Integer integer;
  switch (node.kind) {
    case Kind::kBool:
      if (!in_.Bool(flag)) return false;
      out_ += flag ? "true" : "false";
      return true;
    case Kind::kFloat:
    case Kind::kDouble:
      if (!ReadFloating(node.kind, in_, floating)) return false;
      Floating(node.kind, floating);
      return true;
    case Kind::kString:
      if (!in_.String(bytes)) return false;
      String(bytes, budget);
      return true;
    case Kind::kList:
    case Kind::kSet:
    case Kind::kMap:
      return Elements(node, budget / 2, depth);
    case Kind::kPair:
      out_ += "(";
      if (!Value(node.first, budget, depth + 1)) return false;
      out_ += ", ";
      if (!Value(node.second, budget, depth + 1)) return false;
      out_ += ")";
      return true;
    case Kind::kOptional:
      if (!in_.Bool(flag)) return false;
      if (flag) return Value(node.first, budget, depth + 1);
      out_ += "none";
      return true;
    case Kind::kStruct:
      return Struct(node, budget, depth);
    default:
      if (!ReadInteger(node.kind, in_, integer)) return false;
      if (integer.bits < node.values.size() && !node.values[integer.bits].empty()) {
        out_ += node.values[integer.bits];
      } else {
        out_ += integer.ToString();
        if (field_ != nullptr) field_->integers.push_back(integer.ToString());
      }
      return true;
  }
}

bool Printer::Elements(const Schema::Node& node, size_t budget, int depth) {
  size_t count = 0;
  if (!in_.Count(count)) return false;
  if (style_ == Style::kBrief && count > 0) {
    absl::StrAppend(&out_, "[", count, count == 1 ? " item]" : " items]");
    return SkipElements(node, count, depth);
  }
  const bool list = node.kind == Kind::kList;
  const size_t begin = out_.size();
  out_ += list ? "[" : "{";
  for (size_t i = 0; i < count; ++i) {
    if (i > 0) out_ += ", ";
    if (out_.size() - begin >= budget) {
      absl::StrAppend(&out_, "... ", count - i, " more");
      if (!SkipElements(node, count - i, depth)) return false;
      break;
    }
    if (!Element(node, budget, depth)) return false;
  }
  out_ += list ? "]" : "}";
  return true;
}

bool Printer::Element(const Schema::Node& node, size_t budget, int depth) {
  if (!Value(node.first, budget, depth + 1)) return false;
  if (node.kind != Kind::kMap) return true;
  out_ += ": ";
  return Value(node.second, budget, depth + 1);
}

bool Printer::SkipElements(const Schema::Node& node, size_t count, int depth) {
  for (size_t i = 0; i < count; ++i) {
    if (!schema_.Skip(node.first, in_, depth + 1)) return false;
    if (node.kind == Kind::kMap && !schema_.Skip(node.second, in_, depth + 1)) return false;
  }
  return true;
}

bool Printer::Struct(const Schema::Node& node, size_t budget, int depth) {
  if (style_ == Style::kWithTypes) out_.append(node.name);
  out_ += "{";
  const size_t first_field = out_.size();
  Reader start = in_;
  if (node.fields.empty() && !in_.Prefix({"\0", 1})) return in_.Fail("a struct is broken");
  std::string_view separator = "";
  for (const Schema::Field& field : node.fields) {
    out_.append(separator).append(field.name).append(": ");
    if (!Value(field.type, budget, depth + 1)) return false;
    separator = ", ";
  }
  // Zero, false and each empty value are encoded as zeros.
  const size_t length = start.remaining() - in_.remaining();
  if (style_ == Style::kBrief && start.Prefix(std::string(length, '\0'))) out_.resize(first_field);
  out_ += "}";
  return true;
}

void Printer::String(std::string_view bytes, size_t budget) {
  // An encoded value, such as a command in an entry, gets half of the string's budget.
  constexpr size_t kLeastRoom = 40;
  if (!bytes.empty() && static_cast<uint8_t>(bytes[0]) == kMagic && budget / 2 >= kLeastRoom) {
    if (const auto inner = Print(bytes, budget / 2, style_, field_); inner.ok()) {
      out_ += *inner;
      return;
    }
  }
  if (field_ != nullptr) field_->strings.emplace_back(bytes);
  // With its length, a string that is cut is about as long as the longest one that is not.
  constexpr size_t kLongestBriefString = 28;
  constexpr size_t kBriefBeginning = 11;
  size_t shown = std::min(bytes.size(), std::max<size_t>(budget / 2, 8));
  if (style_ == Style::kBrief && shown > kLongestBriefString) shown = kBriefBeginning;
  absl::StrAppend(&out_, "\"", absl::CHexEscape(absl::string_view(bytes.data(), shown)));
  if (shown == bytes.size()) {
    out_ += "\"";
  } else {
    absl::StrAppend(&out_, "...\" (", bytes.size(), " bytes)");
  }
}

// Prints the fewest digits that give the same value when they are read back.
void Printer::Floating(Kind kind, double value) {
  char text[32];
  const auto end = kind == Kind::kFloat
                       ? std::to_chars(text, text + sizeof(text), static_cast<float>(value)).ptr
                       : std::to_chars(text, text + sizeof(text), value).ptr;
  out_.append(text, end);
}

std::string Printer::Take(size_t max_chars) {
  if (out_.size() > max_chars) {
    out_.resize(max_chars - std::min<size_t>(max_chars, 3));
    out_ += std::string_view("...").substr(0, max_chars);
  }
  return std::move(out_);
}

// Finds the fields that only one of two types has.
class Comparison {
 public:
  Comparison(const Schema& wanted, const Schema& found, FieldChanges& changes)
      : wanted_(wanted), found_(found), changes_(changes) {}

  // Ignores all other differences between the types: Decode reports them.
  void Compare(int wanted, int found, const std::string& path) {
    if (wanted < 0 || found < 0 || !seen_.emplace(wanted, found).second) return;
    const Schema::Node& ours = wanted_.node(wanted);
    const Schema::Node& theirs = found_.node(found);
    if (ours.kind != theirs.kind) return;
    Compare(ours.first, theirs.first, path);
    Compare(ours.second, theirs.second, path);
    for (const Schema::Field& field : ours.fields) {
      const auto same = std::ranges::find(theirs.fields, field.name, &Schema::Field::name);
      if (same == theirs.fields.end()) {
        changes_.missing.push_back(path + std::string(field.name));
      } else {
        Compare(field.type, same->type, path + std::string(field.name) + ".");
      }
    }
    for (const Schema::Field& field : theirs.fields) {
      if (std::ranges::find(ours.fields, field.name, &Schema::Field::name) == ours.fields.end()) {
        changes_.added.push_back(path + std::string(field.name));
      }
    }
  }

 private:
  const Schema& wanted_;
  const Schema& found_;
  FieldChanges& changes_;
  std::set<std::pair<int, int>> seen_;  // a struct may contain itself
};

}  // namespace

absl::StatusOr<std::string> Describe(std::string_view bytes, size_t max_chars) {
  return Print(bytes, max_chars, Style::kWithTypes, nullptr);
}

std::vector<DescribedField> DescribeFields(std::string_view bytes, size_t max_chars) {
  Reader in(bytes);
  const absl::StatusOr<Schema> schema = Schema::Parse(in);
  if (!schema.ok()) return {};
  const Schema::Node& root = schema->node(schema->root());
  std::vector<std::pair<std::string_view, int>> types;
  for (const Schema::Field& field : root.fields) types.emplace_back(field.name, field.type);
  if (root.kind != Kind::kStruct) types = {{"", schema->root()}};

  std::vector<DescribedField> fields;
  for (const auto& [name, type] : types) {
    DescribedField& field = fields.emplace_back(DescribedField{std::string(name)});
    Reader again = in;
    Printer plain(*schema, in, Style::kPlain, &field);
    Printer brief(*schema, again, Style::kBrief, nullptr);
    if (!plain.Value(type, 2 * max_chars, 1) || !brief.Value(type, 2 * max_chars, 1)) return {};
    field.text = plain.Take(max_chars);
    field.brief = brief.Take(max_chars);
  }
  return fields;
}

absl::StatusOr<FieldChanges> CompareFieldsWith(const Type& type, std::string_view bytes) {
  Reader in(bytes);
  const absl::StatusOr<Schema> found = Schema::Parse(in);
  if (!found.ok()) return found.status();
  Reader own(type.header);
  const absl::StatusOr<Schema> wanted = Schema::Parse(own);
  if (!wanted.ok()) return wanted.status();
  FieldChanges changes;
  changes.description = bytes.substr(0, bytes.size() - in.remaining());
  Comparison(*wanted, *found, changes).Compare(wanted->root(), found->root(), "");
  return changes;
}

}  // namespace labgob
