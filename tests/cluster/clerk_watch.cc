// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/clerk_watch.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

// A step is missing if it has not happened for this long. No usual timeout or pause is longer.
constexpr sim::Nanos kMissingAfter = 2'000'000'000;
// Lost replies explain a few equal answers.
constexpr int64_t kManyRepeats = 5;

bool IsRecent(sim::Nanos event, sim::Nanos now) {
  return event != sim::kNever && now - event < kMissingAfter;
}

bool IsOld(sim::Nanos event, sim::Nanos now) {
  return event != sim::kNever && now - event >= kMissingAfter;
}

// The name of the value in the field `error`, or nothing. Only labgob's text has such names.
std::string ErrorOf(std::string_view reply) {
  constexpr std::string_view kField = "error: ";
  const std::string fields = labgob::Describe(reply).value_or("");
  const size_t field = fields.find(kField);
  if (field == std::string::npos || field > fields.find('"')) return "";
  const size_t begin = field + kField.size();
  return fields.substr(begin, fields.find_first_of(",}", begin) - begin);
}

}  // namespace

bool SaysOk(std::string_view reply) { return ErrorOf(reply) == "kOk"; }

bool SaysNotOk(std::string_view reply) {
  const std::string error = ErrorOf(reply);
  return error.starts_with('k') && error != "kOk";
}

void ClerkWatch::Begin(sim::NodeId client, sim::Nanos now) {
  operations_[client] = {.began_at = now, .calls = {}};
}

void ClerkWatch::Observe(const labrpc::Call& call, sim::Nanos now) {
  const auto operation = operations_.find(call.from);
  if (operation == operations_.end() || call.duplicate) return;
  if (call.sent_at < operation->second.began_at) return;
  Calls& calls = operation->second.calls[call.to];
  switch (call.state) {
    case labrpc::Call::State::kRequestSent:
      ++calls.sent;
      calls.sent_at = now;
      calls.method = call.method;
      break;
    case labrpc::Call::State::kHandling:
      if (calls.server_life != call.to_incarnation) calls.unanswered_since = sim::kNever;
      calls.server_life = call.to_incarnation;
      calls.unanswered_since = std::min(calls.unanswered_since, now);
      break;
    case labrpc::Call::State::kReplySent:
      ++calls.answered;
      calls.unanswered_since = sim::kNever;
      calls.repeats = call.reply == calls.answer ? calls.repeats + 1 : 0;
      calls.answer = call.reply;
      calls.answered_method = call.method;
      calls.asked_at = call.handed_over_at;
      calls.answered_at = now;
      break;
    case labrpc::Call::State::kReplied:
      ++calls.received;
      calls.received_at = now;
      break;
  }
}

ClerkBlock ClerkWatch::FindBlock(sim::NodeId client, const std::vector<sim::NodeId>& helpers,
                                 sim::Nanos now) const {
  const auto found = operations_.find(client);
  if (found == operations_.end()) return {};
  const Operation& operation = found->second;
  if (operation.calls.empty()) {
    return {.step = ClerkBlock::Step::kNoCall,
            .sentence = "The clerk has not called any server for this operation"};
  }
  std::vector<std::string> called;
  for (const auto& [server, calls] : operation.calls) {
    if (IsRecent(calls.sent_at, now)) called.push_back(absl::StrCat("n", server));
  }
  if (called.empty()) return FindInSilence(operation, now);
  for (const sim::NodeId helper : helpers) {
    const auto calls = operation.calls.find(helper);
    if (calls == operation.calls.end()) continue;
    // A clerk that waits long at each server needs as long for a round through all of them.
    if (IsRecent(calls->second.sent_at, now - kMissingAfter * std::ssize(called) / 2)) {
      return FindAtHelper(helper, calls->second, now);
    }
  }
  const std::string still = "The clerk is still calling " + absl::StrJoin(called, " ");
  if (helpers.empty()) return {.sentence = still};
  const auto calls = operation.calls.find(helpers.front());
  const std::string when = calls == operation.calls.end()
                               ? "in this operation"
                               : "since " + shown::Time(calls->second.sent_at);
  return {.step = ClerkBlock::Step::kSkipsServer,
          .server = helpers.front(),
          .sentence =
              absl::StrFormat("%s, but it has not called n%d %s", still, helpers.front(), when)};
}

// The clerk keeps calling this server.
ClerkBlock ClerkWatch::FindAtHelper(sim::NodeId server, const Calls& calls, sim::Nanos now) {
  if (IsOld(calls.unanswered_since, now)) {
    return {.step = ClerkBlock::Step::kNoAnswer,
            .server = server,
            .since = calls.unanswered_since,
            .sentence =
                absl::StrFormat("The clerk is still calling n%d, but n%d has not replied since %s",
                                server, server, shown::Time(calls.unanswered_since))};
  }
  if (calls.received == 0) {
    return {.sentence =
                absl::StrFormat("The clerk is calling n%d, but no reply has arrived", server)};
  }
  const std::string answer =
      absl::StrFormat("n%d replied to %s with %s", server, shown::Name(calls.answered_method),
                      shown::Fields(calls.answer));
  if (SaysNotOk(calls.answer)) {
    return {.step = ClerkBlock::Step::kRefusal,
            .server = server,
            .since = calls.asked_at,
            .sentence = absl::StrFormat("The clerk keeps calling. At %s, %s",
                                        shown::Time(calls.answered_at), answer)};
  }
  if (!SaysOk(calls.answer) || calls.repeats < kManyRepeats) {
    return {.server = SaysOk(calls.answer) ? sim::kJudge : server,
            .sentence = "The operation is still in progress: " + answer};
  }
  return {
      .step = ClerkBlock::Step::kIgnoresAnswer,
      .server = server,
      .sentence = absl::StrFormat("The clerk retries instead of returning, although %s", answer)};
}

// The clerk has made no call for a long time.
ClerkBlock ClerkWatch::FindInSilence(const Operation& operation, sim::Nanos now) {
  const auto& [server, calls] = *std::ranges::max_element(
      operation.calls, {}, [](const auto& entry) { return entry.second.sent_at; });
  const std::string method = shown::Name(calls.method);
  if (IsOld(calls.unanswered_since, now)) {
    return {
        .step = ClerkBlock::Step::kNoAnswer,
        .server = server,
        .since = calls.unanswered_since,
        .sentence = absl::StrFormat("The clerk's %s reached n%d at %s, and n%d has not replied",
                                    method, server, shown::Time(calls.unanswered_since), server)};
  }
  if (calls.received_at == sim::kNever || calls.received_at < calls.sent_at) {
    return {.step = ClerkBlock::Step::kStopsCalling,
            .server = server,
            .sentence = absl::StrFormat(
                "The clerk's %s to n%d at %s got no reply, and the clerk has not called again",
                method, server, shown::Time(calls.sent_at))};
  }
  return {.step = SaysOk(calls.answer) ? ClerkBlock::Step::kIgnoresAnswer
                                       : ClerkBlock::Step::kStopsCalling,
          .server = server,
          .sentence = absl::StrFormat(
              "The clerk received %s from n%d at %s. It has neither returned nor called again",
              shown::Fields(calls.answer), server, shown::Time(calls.received_at))};
}

std::vector<std::string> ClerkWatch::DescribeCalls(sim::NodeId client) const {
  std::vector<std::string> lines;
  const auto operation = operations_.find(client);
  if (operation == operations_.end()) return lines;
  for (const auto& [server, calls] : operation->second.calls) {
    std::string line = absl::StrFormat("calls to n%d: %d, the last at %s; replies: %d", server,
                                       calls.sent, shown::Time(calls.sent_at), calls.answered);
    if (calls.answered > 0) absl::StrAppend(&line, ", the last ", shown::Fields(calls.answer));
    lines.push_back(std::move(line));
  }
  return lines;
}

bool ClerkWatch::IsSilent(sim::NodeId client, sim::Nanos now) const {
  const auto operation = operations_.find(client);
  return operation == operations_.end() ||
         std::ranges::none_of(operation->second.calls, [now](const auto& entry) {
           return IsRecent(entry.second.sent_at, now);
         });
}

bool ClerkWatch::IsRestless(sim::NodeId client, sim::Nanos now) const {
  constexpr int64_t kManyCalls = 300;
  constexpr sim::Nanos kShortTime = 250'000'000;
  return CountCalls(client) == kManyCalls && now - operations_.at(client).began_at < kShortTime;
}

int64_t ClerkWatch::CountCalls(sim::NodeId client) const {
  const auto operation = operations_.find(client);
  if (operation == operations_.end()) return 0;
  int64_t sent = 0;
  for (const auto& [server, calls] : operation->second.calls) sent += calls.sent;
  return sent;
}

}  // namespace tests
