// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/wrong_result.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"

namespace tests {
namespace {

using kvserver::Error;
using Exchange = CallLog::Exchange;

std::string NameOf(Error error) {
  constexpr const char* kNames[] = {"kOk", "kNoKey", "kVersion", "kMaybe"};
  const auto number = static_cast<size_t>(error);
  return number < std::size(kNames) ? kNames[number] : absl::StrCat("error ", number);
}

// For each call: has the server worked on another Put of the key at the same time? Then their order
// is unknown. A loop without a pause makes so many calls that a look at each pair takes too long.
// REQUIRES: the calls are in the order of their answers.
std::vector<bool> FindOverlaps(const std::vector<Exchange>& all) {
  std::vector<bool> overlaps(all.size());
  std::map<std::string, sim::Nanos> last_answer;  // to an earlier Put, by key
  for (size_t i = 0; i < all.size(); ++i) {
    const auto earlier = last_answer.find(all[i].key);
    overlaps[i] = earlier != last_answer.end() && all[i].arrived_at <= earlier->second;
    if (all[i].is_put) last_answer[all[i].key] = all[i].answered_at;
  }
  std::map<std::string, sim::Nanos> first_arrival;  // of a later Put, by key
  for (size_t i = all.size(); i-- > 0;) {
    sim::Nanos& later = first_arrival.try_emplace(all[i].key, sim::kNever).first->second;
    if (later <= all[i].answered_at) overlaps[i] = true;
    if (all[i].is_put) later = std::min(later, all[i].arrived_at);
  }
  return overlaps;
}

// `written` is the key's last Put with kOk, or null.
std::optional<sim::Diagnosis> CheckAnswer(const Exchange& call, const Exchange* written,
                                          bool is_concurrent) {
  const auto version =
      written != nullptr ? static_cast<int64_t>(static_cast<uint64_t>(written->version) + 1) : 0;
  const Error refusal = written != nullptr ? Error::kVersion : Error::kNoKey;
  sim::Diagnosis diagnosis{
      .seen = {written != nullptr
                   ? absl::StrFormat("The key's last write was %s. So it has version %d.",
                                     written->shown, version)
                   : "No Put has written this key.",
               absl::StrCat("Then the server got ", call.shown, ".")}};
  if (is_concurrent) {
    if (!call.has_written() || written == nullptr || written->version != call.version)
      return std::nullopt;
    diagnosis.seen.emplace_back("The server worked on several Puts of this key at the same time.");
    diagnosis.step =
        "the server's handler of Put: it must compare the version and write under one lock";
  } else if (call.is_put) {
    const Error right = call.version == version ? Error::kOk : refusal;
    if (call.error == right) return std::nullopt;
    diagnosis.seen.push_back(absl::StrCat("The right answer is ", NameOf(right), "."));
    diagnosis.step =
        "the server's handler of Put: its comparison of versions, its answer, and the version that "
        "it stores";
  } else if (written == nullptr) {
    if (call.error == Error::kNoKey) return std::nullopt;
    diagnosis.seen.emplace_back("The right answer is kNoKey.");
    diagnosis.step =
        "the server's handler of Get, or an entry that an earlier request has left in the table";
  } else {
    if (call.error == Error::kOk && call.value == written->value && call.version == version)
      return std::nullopt;
    diagnosis.step =
        "the server's handler of Put, which stores value and version, or else its handler of Get, "
        "which returns them";
  }
  return diagnosis;
}

// The broken duty of a clerk that has returned `result` after these calls, or an empty text.
std::string CheckResult(const CallLog::Operation& operation, const kvserver::OperateReply& result,
                        const std::vector<const Exchange*>& calls) {
  const bool is_put = operation.args.kind == kvserver::OperationKind::kPut;
  const auto any = [&calls](const auto& fits) {
    return std::ranges::any_of(calls, [&](const Exchange* call) { return fits(*call); });
  };
  const auto got = [&any](Error error) {
    return any([error](const Exchange& call) { return call.is_received && call.error == error; });
  };
  if (any([&](const Exchange& call) {
        return call.key != operation.args.key ||
               (is_put &&
                (call.value != operation.args.value || call.version != operation.args.version));
      })) {
    return "each request must have the operation's own arguments";
  }
  if (!any([](const Exchange& call) { return call.is_received; }))
    return "it must call until a reply comes";
  if (!is_put) {
    const bool fits = any([&](const Exchange& call) {
      return call.error == result.error &&
             (result.error != Error::kOk ||
              (call.value == result.value && call.version == result.version));
    });
    return fits ? "" : "it must return the server's reply";
  }
  const bool has_written = any([](const Exchange& call) { return call.has_written(); });
  const bool has_lost = any([](const Exchange& call) { return !call.is_received; });
  if (result.error == Error::kMaybe) {
    if (!has_lost)
      return "without a lost message there is no doubt, so it must return the server's answer";
    return got(Error::kOk) || got(Error::kNoKey) ? "after a retry, only kVersion leaves a doubt"
                                                 : "";
  }
  if (has_written != (result.error == Error::kOk) && has_lost && got(Error::kVersion))
    return "kVersion for a retry leaves a doubt, so the result is kMaybe";
  return got(result.error) || (has_written && result.error == Error::kOk)
             ? ""
             : "it must return the server's answer";
}

}  // namespace

std::optional<sim::Diagnosis> FindMistakeOfServer(const CallLog& log) {
  const std::vector<Exchange> all = log.ReadExchanges().value_or(std::vector<Exchange>());
  std::map<std::string, const Exchange*> written;
  std::map<size_t, const Exchange*> last_put;  // of each operation
  const std::vector<bool> overlaps = FindOverlaps(all);
  for (size_t i = 0; i < all.size(); ++i) {
    const Exchange& call = all[i];
    if (!call.error.has_value()) break;
    const Exchange*& last = written[call.key];
    if (call.is_put) {
      // A server may repeat its first answer to a retry.
      const Exchange* const before = std::exchange(last_put[call.operation], &call);
      if (before != nullptr && before->version == call.version && before->error == call.error)
        continue;
    }
    if (auto diagnosis = CheckAnswer(call, last, overlaps[i])) return diagnosis;
    if (call.has_written() && (last == nullptr || last->version < call.version)) last = &call;
  }
  return std::nullopt;
}

std::optional<sim::Diagnosis> FindMistakeOfClerk(const CallLog& log) {
  constexpr size_t kMostShown = 3;
  const std::optional<std::vector<Exchange>> all = log.ReadExchanges();
  for (size_t number = 0; all.has_value() && number < log.operations().size(); ++number) {
    const CallLog::Operation& operation = log.operations()[number];
    const bool is_put = operation.args.kind == kvserver::OperationKind::kPut;
    if (!operation.result.has_value() ||
        (!is_put && operation.args.kind != kvserver::OperationKind::kGet))
      continue;
    std::vector<const Exchange*> calls;
    for (const Exchange& call : *all) {
      if (call.operation == number && call.is_put == is_put) calls.push_back(&call);
    }
    const std::string duty = CheckResult(operation, *operation.result, calls);
    if (duty.empty()) continue;
    const bool is_retry =
        std::ranges::any_of(calls, [](const Exchange* call) { return !call->is_received; });
    sim::Diagnosis diagnosis{.step =
                                 absl::StrCat("the clerk's ", is_put ? "Put()" : "Get()",
                                              is_retry ? ", after a lost message: " : ": ", duty)};
    diagnosis.seen.push_back(absl::StrFormat(
        "The clerk returned %s for %s. Calls of %s for it: %d.", NameOf(operation.result->error),
        operation.name, is_put ? "Put" : "Get", calls.size()));
    std::ranges::sort(calls, {}, &Exchange::id);
    if (calls.size() > kMostShown) calls.erase(calls.begin() + 1, calls.end() - (kMostShown - 1));
    for (const Exchange* call : calls)
      diagnosis.seen.push_back(absl::StrCat("It sent ", call->shown, "."));
    return diagnosis;
  }
  return std::nullopt;
}

sim::Diagnosis DiagnoseSlowPuts(const CallLog& log, absl::Duration each) {
  const std::optional<std::vector<Exchange>> all = log.ReadExchanges();
  if (!all.has_value()) return {};
  const auto count = static_cast<double>(log.operations().size());
  absl::Duration in_server;
  for (const Exchange& call : *all)
    in_server += absl::Nanoseconds(call.answered_at - call.arrived_at) / count;
  return {.seen = {absl::StrFormat("On average, the clerk makes %.1f calls for a Put, and the "
                                   "server works on them for %.1f ms.",
                                   static_cast<double>(all->size()) / count,
                                   absl::ToDoubleMilliseconds(in_server))},
          .step = 2 * in_server > each ? "the server's handler of Put: it waits"
                                       : "the clerk's Put(): it waits, or makes further calls"};
}

}  // namespace tests
