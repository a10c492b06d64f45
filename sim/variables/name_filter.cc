// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/name_filter.h"

#include <algorithm>

namespace sim::variables {
namespace {

std::string LowerCase(std::string text) {
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c += 'a' - 'A';
  }
  return text;
}

// "followers_[].next_index" for "followers_[2].next_index". Keys before `from` stay.
std::string WithoutKeys(std::string path, size_t from = 0) {
  for (size_t open = path.find('[', from); open != path.npos; open = path.find('[', open + 1))
    path.erase(open + 1, path.find(']', open) - open - 1);
  return path;
}

// `levels` ends the descent into a type that contains itself.
void AddInnerPaths(const Type& type, const std::string& path, int levels,
                   std::vector<std::string>* paths) {
  paths->push_back(path);
  // A plain pointer often leads back to the whole server, and would then match every name.
  const bool is_borrowed = type.kind == Kind::kPointer && !type.is_owner;
  if (levels == 0 || is_borrowed) return;
  for (const Member& member : type.members) {
    const std::string inner = member.name.empty() ? path : path + '.' + LowerCase(member.name);
    AddInnerPaths(*member.type, inner, levels - 1, paths);
  }
  if (type.item == nullptr) return;
  const Type& item = type.is_map ? *type.item->members.back().type : *type.item;
  AddInnerPaths(item, type.is_container() ? path + "[]" : path, levels - 1, paths);
}

bool Contains(const std::string& text, const std::string& part) {
  return text.find(part) != text.npos;
}

// A key of the name must equal the key of the path, unless the path ends before that key.
bool IsMatch(const std::string& name, const std::string& path, const std::string& inner_path) {
  const std::string whole = path + inner_path;
  if (Contains(whole, name)) return true;
  for (size_t open = name.find('['); open != name.npos; open = name.find('[', open + 1)) {
    if (Contains(whole, WithoutKeys(name, open))) return true;
  }
  return Contains(name, "[]") && Contains(WithoutKeys(whole), name);
}

}  // namespace

NameFilter::NameFilter(const std::vector<std::string>& names) {
  for (const std::string& name : names) names_.push_back({name, LowerCase(name)});
}

bool NameFilter::Matches(const std::string& path, const Type& type) {
  constexpr int kLevels = 6;
  if (names_.empty()) return true;
  std::vector<std::string>& inner_paths = inner_paths_[&type];
  if (inner_paths.empty()) AddInnerPaths(type, "", kLevels, &inner_paths);
  const std::string lower_case = LowerCase(path);
  bool is_any_match = false;
  for (Name& name : names_) {
    const auto matches = [&](const std::string& inner) {
      return IsMatch(name.lower_case, lower_case, inner);
    };
    if (std::ranges::any_of(inner_paths, matches)) is_any_match = name.has_matched = true;
  }
  return is_any_match;
}

std::string NameFilter::UnknownName() const {
  const auto unknown = std::ranges::find(names_, false, &Name::has_matched);
  return unknown != names_.end() ? unknown->typed : "";
}

}  // namespace sim::variables
