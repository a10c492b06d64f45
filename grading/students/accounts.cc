// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/students/accounts.h"

#include <algorithm>

namespace grading {

std::map<std::string, std::string> AccountsIn(
    const std::set<std::string>& names, const std::function<bool(const std::string&)>& is_known) {
  std::map<std::string, size_t> votes;  // by prefix
  for (const std::string& name : names) {
    for (size_t at = name.find('-'); at != name.npos; at = name.find('-', at + 1)) {
      if (is_known(name.substr(at + 1))) ++votes[name.substr(0, at + 1)];
    }
  }
  std::map<std::string, std::string> accounts;
  for (const auto& [prefix, count] : votes) {
    if (count < std::min<size_t>(2, names.size())) continue;
    for (const std::string& name : names) {
      if (!name.starts_with(prefix) || !is_known(name.substr(prefix.size()))) continue;
      accounts.emplace(name, name.substr(prefix.size()));
    }
  }
  return accounts;
}

}  // namespace grading
