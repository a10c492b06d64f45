// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/write_path.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

using linearizability::KvHistory;
using linearizability::KvInput;

// The values of an encoded struct, without its texts. The judge does not know the names of the fields.
struct PlainValues {
  std::multiset<int64_t> numbers;
  std::set<std::string> words;  // such as the names of enumerators
};

PlainValues PlainValuesOf(std::string_view bytes) {
  constexpr size_t kMostChars = 1'000'000;  // so that no text is cut, and shown with its length
  std::string fields = labgob::Describe(bytes, kMostChars).value_or("");
  bool is_quoted = false;
  for (size_t i = 0; i < fields.size(); ++i) {
    if (fields[i] == '"') is_quoted = !is_quoted;
    if (is_quoted && fields[i] == '\\' && i + 1 < fields.size()) fields[i++] = ' ';
    if (is_quoted) fields[i] = ' ';
  }
  PlainValues values;
  for (const absl::string_view word : absl::StrSplit(fields, absl::ByAnyChar(" ,{}[]"))) {
    int64_t number = 0;
    if (absl::SimpleAtoi(word, &number)) values.numbers.insert(number);
    values.words.emplace(word);
  }
  return values;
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

bool HasEntryOfGet(const KvTrail& trail, sim::Nanos since, int64_t through) {
  return std::ranges::any_of(trail.log(), [&](const auto& entry) {
    return entry.first <= through && entry.second.applied_at >= since &&
           PlainValuesOf(entry.second.command).words.contains("kGet");
  });
}

std::optional<sim::Diagnosis> FindRequestOfOtherKind(const KvTrail& trail,
                                                     std::span<const LoggedWrite> writes) {
  for (const LoggedWrite& write : writes) {
    const KvTrail::Reply* const reply = trail.LastReplyTo(write.number);
    const KvInput& input = write.operation->input;
    if (reply == nullptr || !SaysOk(reply->bytes) ||
        !absl::StrContains(reply->request, MarkOf(input)) ||
        !HasOtherKind(PlainValuesOf(reply->request), input.kind)) {
      continue;
    }
    return sim::Diagnosis{.seen = {absl::StrCat("The clerk sent ", ShowOperation(*write.operation),
                                                " as ", shown::Fields(reply->request), "."),
                                   "The request does not have the operation's kind."},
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
  if (HasOtherKind(sent, input.kind) || !absl::StrContains(request, key)) {
    return sim::Diagnosis{.seen = {"The request does not have the operation's kind and key."},
                          .step = "the clerk: the arguments that it builds for this write"};
  }
  for (size_t other = 0; other < write && !sent.numbers.empty(); ++other) {
    const std::string& earlier = trail.calls()[other].first_request;
    if (history[other].input.kind == KvInput::Kind::kGet ||
        PlainValuesOf(earlier).numbers != sent.numbers)
      continue;
    return sim::Diagnosis{
        .seen = {absl::StrCat("Earlier, ", ShowOperation(history[other]),
                              " had the same numbers: ", shown::Fields(earlier), ".")},
        .step =
            "the clerk's identity and its numbering of writes: no two writes may have the same "
            "pair"};
  }
  const PlainValues logged = PlainValuesOf(command);
  const bool lacks_numbers =
      !logged.numbers.empty() && !std::ranges::includes(logged.numbers, sent.numbers);
  if (!lacks_numbers && !HasOtherKind(logged, input.kind) && absl::StrContains(command, key))
    return std::nullopt;
  return sim::Diagnosis{
      .seen = {"The command lacks the request's kind, its key, or one of its numbers."},
      .step = "the handler of PutAppend: the command that it builds from the request"};
}

}  // namespace tests
