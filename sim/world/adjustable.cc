// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/adjustable.h"

#include <cstdio>
#include <cstdlib>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/world/excuses.h"

namespace sim {
namespace {

std::set<const Rule*>& BudgetsThatAreOff() {
  static auto* const budgets = new std::set<const Rule*>;
  return *budgets;
}

// Returns "false" or a list such as "2000,1s", or nothing if the course keeps the rule as it is. The
// servers' programs contain this library, which therefore does without a JSON parser.
std::optional<std::string> SettingOfCourse(const Rule& rule) {
  const char* const variable = std::getenv(kLimitsVariable);
  if (variable == nullptr) return std::nullopt;
  const std::string json = absl::StrReplaceAll(variable, {{" ", ""}, {"\n", ""}});
  const std::string key = absl::StrCat("\"", std::string(rule.id), "\":");
  const size_t at = json.find(key);
  if (at == std::string::npos) return std::nullopt;
  const std::string rest = json.substr(at + key.size());
  if (!rest.starts_with('[')) return rest.substr(0, rest.find_first_of(",}"));
  return absl::StrReplaceAll(rest.substr(1, rest.find(']') - 1), {{"\"", ""}});
}

[[noreturn]] void RejectSetting(const Rule& rule) {
  std::fprintf(stderr, "The limits of %s in course.json do not fit this version of Raftlab.\n",
               std::string(rule.id).c_str());
  std::_Exit(2);
}

bool ParseLimit(const std::string& text, Limit* limit) {
  if (limit->kind == Limit::Kind::kTime) return absl::ParseDuration(text, &limit->time);
  return absl::SimpleAtoi(text, &limit->count);
}

// Tests multiply a limit by their numbers of servers, commands or bytes, so it must not overflow then.
Limit UnreachableLimit(Limit::Kind kind) {
  return kind == Limit::Kind::kTime ? Limit(absl::Hours(1)) : Limit(1'000'000'000);
}

}  // namespace

Adjustable::Adjustable(Rule& rule, std::initializer_list<Range> ranges, std::optional<Off> off) {
  const std::optional<std::string> setting = SettingOfCourse(rule);
  if (!setting.has_value()) return;
  const bool turns_off = *setting == "false";
  if (turns_off) {
    if (!off.has_value()) RejectSetting(rule);
    BudgetsThatAreOff().insert(&rule);
    Overlook(rule);  // each run is a fork of this process
  }
  const std::vector<std::string> values = absl::StrSplit(*setting, ',');
  for (size_t i = 0; i < ranges.size(); ++i) {
    if (ranges.begin()[i].least.kind == Limit::Kind::kNone) continue;
    if (turns_off) {
      rule.limits[i] = UnreachableLimit(rule.limits[i].kind);
    } else if (i >= values.size() || !ParseLimit(values[i], &rule.limits[i])) {
      RejectSetting(rule);
    }
  }
}

bool IsOff(const Rule& budget) { return BudgetsThatAreOff().contains(&budget); }

}  // namespace sim
