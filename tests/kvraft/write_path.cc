// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/write_path.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "kvraft/program.h"
#include "labgob/labgob.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

using linearizability::KvHistory;
using linearizability::KvInput;

// The values of an encoded struct. Solutions choose the names of their fields.
struct PlainValues {
  std::multiset<int64_t> numbers;
  std::set<std::string> words;                         // such as the names of enumerators
  std::map<std::string, std::set<std::string>> named;  // numbers and texts, by their field
};

PlainValues PlainValuesOf(std::string_view bytes) {
  constexpr size_t kMostChars = 1'000'000;  // so that no text is cut, and shown with its length
  const std::string shown = labgob::Describe(bytes, kMostChars).value_or("");
  std::string fields = shown;  // with spaces for its texts
  bool is_quoted = false;
  for (size_t i = 0; i < fields.size(); ++i) {
    if (fields[i] == '"') is_quoted = !is_quoted;
    if (is_quoted && fields[i] == '\\' && i + 1 < fields.size()) fields[i++] = ' ';
    if (is_quoted) fields[i] = ' ';
  }
  PlainValues values;
  std::string name;  // of the field, if the previous word was one
  size_t name_end = 0;
  for (const absl::string_view word :
       absl::StrSplit(fields, absl::ByAnyChar(" ,{}[]"), absl::SkipEmpty())) {
    int64_t number = 0;
    const bool is_number = absl::SimpleAtoi(word, &number);
    if (is_number) values.numbers.insert(number);
    values.words.emplace(word);
    const auto end = static_cast<size_t>(word.data() - fields.data()) + word.size();
    if (!name.empty() && (is_number || word == "\""))
      values.named[name].insert(shown.substr(name_end, end - name_end));
    name = absl::EndsWith(word, ":") ? std::string(word.substr(0, word.size() - 1)) : "";
    name_end = end;
  }
  return values;
}

// The name of a field that both structs have, with different values. Empty if there is none.
std::string FindChangedField(const PlainValues& before, const PlainValues& after) {
  for (const auto& [name, values] : before.named) {
    const auto found = after.named.find(name);
    if (found != after.named.end() && !std::ranges::includes(found->second, values)) return name;
  }
  return "";
}

bool HasOtherKind(const PlainValues& values, KvInput::Kind kind) {
  const bool is_put = kind == KvInput::Kind::kPut;
  return !values.words.contains(is_put ? "kPut" : "kAppend") &&
         (values.words.contains(is_put ? "kAppend" : "kPut") || values.words.contains("kGet"));
}

}  // namespace

std::vector<LoggedWrite> WritesOf(const KvTrail& trail, const KvHistory& history,
                                  const std::string& key) {
  constexpr size_t kMostCopies = 20;
  std::vector<LoggedWrite> writes;
  for (size_t i = 0; i < history.size(); ++i) {
    const KvInput& input = history[i].input;
    if (input.key != key || input.kind == KvInput::Kind::kGet) continue;
    if (input.kind == KvInput::Kind::kAppend && input.value.empty()) continue;
    std::vector<int64_t> indices =
        trail.EntriesOf(history[i], input.value.empty() ? 1 : kMostCopies);
    if (!indices.empty()) writes.push_back({&history[i], i, std::move(indices)});
  }
  std::ranges::stable_sort(writes, {}, [&trail](const LoggedWrite& write) {
    return std::pair(write.index(), trail.log().at(write.index()).command.find(write.text()));
  });
  return writes;
}

std::string ValueAfter(std::span<const LoggedWrite> writes) {
  std::string value;
  for (const LoggedWrite& write : writes) {
    if (write.is_put()) value.clear();
    value += write.text();
  }
  return value;
}

bool HasEntryOfGet(const KvTrail& trail, sim::Nanos since, int64_t through,
                   std::string_view request) {
  const PlainValues sent = PlainValuesOf(request);
  return std::ranges::any_of(trail.log(), [&](const auto& entry) {
    if (entry.first > through || entry.second.applied_at < since) return false;
    const PlainValues logged = PlainValuesOf(entry.second.command);
    return logged.words.contains("kGet") && FindChangedField(sent, logged).empty();
  });
}

std::multiset<int64_t> NumbersOf(std::string_view bytes) { return PlainValuesOf(bytes).numbers; }

std::optional<sim::Diagnosis> FindWrongRequest(const KvTrail& trail,
                                               std::span<const LoggedWrite> writes) {
  for (const LoggedWrite& write : writes) {
    const KvTrail::Reply* const reply = trail.LastReplyTo(write.number);
    const KvInput& input = write.operation->input;
    if (reply == nullptr || !SaysOk(reply->bytes) ||
        !absl::StrContains(reply->request, MarkOf(input))) {
      continue;
    }
    const PlainValues sent = PlainValuesOf(reply->request);
    const PlainValues given = PlainValuesOf(labgob::Encode(kvraft::OperateArgs{.key = input.key}));
    const bool has_key = absl::StrContains(reply->request, MarkOf({.key = input.key})) &&
                         FindChangedField(given, sent) != "key";
    if (has_key && !HasOtherKind(sent, input.kind)) continue;
    return sim::Diagnosis{.seen = {absl::StrCat("The clerk sent ", ShowOperation(*write.operation),
                                                " as ", shown::Fields(reply->request), "."),
                                   absl::StrCat("The request does not have the operation's ",
                                                has_key ? "kind." : "key.")},
                          .step = absl::StrCat("the clerk: the arguments that it builds in ",
                                               write.is_put() ? "Put()" : "Append()"),
                          .servers = {reply->server}};
  }
  return std::nullopt;
}

std::optional<sim::Diagnosis> FindChangeOnTheWay(const KvTrail& trail,
                                                 const linearizability::KvHistory& history,
                                                 size_t write, int64_t index) {
  const KvTrail::Reply* const reply = trail.LastReplyTo(write);
  if (reply == nullptr || !SaysOk(reply->bytes)) return std::nullopt;
  const KvInput& input = history[write].input;
  const std::string& request = trail.calls()[write].first_request;
  const std::string& command = trail.log().at(index).command;
  const std::string key = MarkOf({.key = input.key});
  if (!absl::StrContains(request, MarkOf(input)))
    return std::nullopt;  // the first call had another purpose
  const PlainValues sent = PlainValuesOf(request);
  for (size_t other = 0; other < write && !sent.numbers.empty(); ++other) {
    const std::string& earlier = trail.calls()[other].first_request;
    if (history[other].input.kind == KvInput::Kind::kGet || NumbersOf(earlier) != sent.numbers)
      continue;
    return sim::Diagnosis{
        .seen = {absl::StrCat("Earlier, ", ShowOperation(history[other]),
                              " had the same numbers: ", shown::Fields(earlier), ".")},
        .step =
            "the clerk's identity and its numbering of writes: no two writes may have the same "
            "pair"};
  }
  // If the retries differ, it is unknown which request has become the entry.
  if (!trail.calls()[write].changed_request.empty()) return std::nullopt;
  const PlainValues logged = PlainValuesOf(command);
  const std::string changed = FindChangedField(sent, logged);
  const bool lacks_numbers =
      !logged.numbers.empty() && !std::ranges::includes(logged.numbers, sent.numbers);
  if (changed.empty() && !lacks_numbers && !HasOtherKind(logged, input.kind) &&
      absl::StrContains(command, key))
    return std::nullopt;
  return sim::Diagnosis{
      .seen = {changed.empty()
                   ? "The command lacks the request's kind, its key, or one of its numbers."
                   : absl::StrCat("The request and the command differ in the field ", changed,
                                  ".")},
      .step = "the handler of PutAppend: the command that it builds from the request"};
}

}  // namespace tests
