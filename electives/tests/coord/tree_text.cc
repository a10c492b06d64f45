// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/tree_text.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "linearizability/kv_model.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Code;
using coord::Operation;
using coord::Stat;
using Kind = Operation::Kind;
using linearizability::Quoted;

constexpr const char* kKindNames[] = {"Create", "Delete",   "Set", "Get",
                                      "Exists", "Children", "Sync"};
constexpr const char* kCodeNames[] = {
    "kOk",         "kSessionEnded", "kBadPath",  "kNoNode",
    "kNodeExists", "kBadVersion",   "kNotEmpty", "kNoChildrenForEphemerals"};

struct Field {
  const char* name;
  int64_t Stat::*value;
};
constexpr Field kFields[] = {{"czxid", &Stat::czxid},
                             {"mzxid", &Stat::mzxid},
                             {"pzxid", &Stat::pzxid},
                             {"version", &Stat::version},
                             {"cversion", &Stat::cversion},
                             {"data_length", &Stat::data_length},
                             {"num_children", &Stat::num_children}};

std::string CodeName(Code code) {
  const auto number = static_cast<size_t>(code);
  return number < std::size(kCodeNames) ? kCodeNames[number] : absl::StrCat("code ", number);
}

std::string ListOf(std::vector<std::string> names) {
  std::ranges::sort(names);
  return absl::StrCat("[", absl::StrJoin(names, ", "), "]");
}

}  // namespace

std::string CallText(const Operation& operation) {
  std::vector<std::string> words;
  if (operation.kind != Kind::kSync) words.push_back(Quoted(operation.path));
  if (operation.kind == Kind::kCreate || operation.kind == Kind::kSet) {
    words.push_back(Quoted(operation.data));
  }
  if (operation.version != coord::kAnyVersion) {
    words.push_back(absl::StrCat("version ", operation.version));
  }
  if (operation.sequential) words.push_back("numbered");
  if (operation.watch) words.push_back("watched");
  if (operation.ephemeral) words.push_back("ephemeral");
  return absl::StrCat(kKindNames[static_cast<size_t>(operation.kind)], "(",
                      absl::StrJoin(words, ", "), ")");
}

std::string CallsText(const std::vector<Operation>& operations) {
  return absl::StrJoin(operations, ", ", [](std::string* out, const Operation& operation) {
    absl::StrAppend(out, CallText(operation));
  });
}

std::string EventName(const coord::Event& event) {
  constexpr const char* kNames[] = {"kCreated", "kDeleted", "kDataChanged", "kChildrenChanged"};
  const auto kind = static_cast<size_t>(event.kind);
  return absl::StrCat(kind < std::size(kNames) ? kNames[kind] : "an unknown event", " of ",
                      Quoted(event.path));
}

std::string AnswerText(const Operation& operation, const Answer& answer) {
  if (answer.code != Code::kOk) return CodeName(answer.code);
  switch (operation.kind) {
    case Kind::kCreate:
      return Quoted(answer.path);
    case Kind::kGet:
      return absl::StrCat(Quoted(answer.data), ", version ", answer.stat.version);
    case Kind::kSet:
    case Kind::kExists:
      return absl::StrCat("version ", answer.stat.version);
    case Kind::kChildren:
      return ListOf(answer.children);
    case Kind::kDelete:
    case Kind::kSync:
      break;
  }
  return "done";
}

std::string Difference(const Operation& operation, const Answer& given, const Answer& right) {
  const auto differ = [](const std::string& is, const std::string& should_be) {
    return absl::StrCat(is, ", and not ", should_be);
  };
  if (given.code != right.code)
    return differ("the code " + CodeName(given.code), CodeName(right.code));
  if (given.code != Code::kOk) return "";
  if (operation.kind == Kind::kCreate && given.path != right.path) {
    return differ("the path " + Quoted(given.path), Quoted(right.path));
  }
  if (operation.kind == Kind::kGet && given.data != right.data) {
    return differ("the data " + Quoted(given.data), Quoted(right.data));
  }
  if (operation.kind == Kind::kChildren && ListOf(given.children) != ListOf(right.children)) {
    return differ("the children " + ListOf(given.children), ListOf(right.children));
  }
  for (const Field& field : kFields) {
    if (given.stat.*field.value == right.stat.*field.value) continue;
    return differ(absl::StrCat("stat.", field.name, " ", given.stat.*field.value),
                  absl::StrCat(right.stat.*field.value));
  }
  // The number of a session is the service's choice.
  if ((given.stat.ephemeral_owner != 0) != (right.stat.ephemeral_owner != 0)) {
    return given.stat.ephemeral_owner != 0 ? "a stat.ephemeral_owner, and not 0"
                                           : "no stat.ephemeral_owner";
  }
  return "";
}

}  // namespace tests
