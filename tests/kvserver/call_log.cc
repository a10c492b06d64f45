// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/call_log.h"

#include <algorithm>
#include <string_view>
#include <tuple>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "labgob/labgob.h"
#include "tests/cluster/shown.h"

namespace tests {
namespace {

// All fields of the given messages. Students may change the structs of kvserver/messages.h.
struct GivenFields {
  kvserver::Error error = kvserver::Error::kOk;
  std::string key;
  std::string value;
  int64_t version = 0;
};
BOOST_DESCRIBE_STRUCT(GivenFields, (), (error, key, value, version))

// Nothing if the message lacks one of the `needed` fields.
std::optional<GivenFields> ReadFields(std::string_view bytes,
                                      const std::vector<std::string>& needed) {
  const auto changes = labgob::CompareFields<GivenFields>(bytes);
  absl::StatusOr<GivenFields> fields = labgob::Decode<GivenFields>(bytes);
  if (!changes.ok() || !fields.ok()) return std::nullopt;
  if (std::ranges::find_first_of(needed, changes->missing) != needed.end()) return std::nullopt;
  return *std::move(fields);
}

}  // namespace

void CallLog::Begins(sim::NodeId node, Operation operation) {
  open_[node] = operations_.size();
  operations_.push_back(std::move(operation));
}

void CallLog::Returns(sim::NodeId node, const kvserver::OperateReply& result) {
  operations_[open_.at(node)].result = result;
}

void CallLog::Observe(const labrpc::Call& call, sim::Nanos now) {
  const auto open = open_.find(call.from);
  if (open == open_.end()) return;
  if (call.state == labrpc::Call::State::kRequestSent)
    calls_[call.id] = {.operation = open->second, .call = call};
  const auto found = calls_.find(call.id);
  if (found == calls_.end()) return;
  Noted& noted = found->second;
  if (call.state == labrpc::Call::State::kReplySent) {
    noted.call.reply = call.reply;
    noted.call.handed_over_at = call.handed_over_at;
    noted.answered_at = now;
  }
  if (call.state == labrpc::Call::State::kReplied)
    noted.is_received = !operations_[noted.operation].result.has_value();
}

std::optional<CallLog::Exchange> CallLog::Read(const Noted& noted) {
  using Names = std::vector<std::string>;
  const labrpc::Call& call = noted.call;
  const bool is_put = absl::EndsWith(call.method, ".Put");
  if (!is_put && !absl::EndsWith(call.method, ".Get")) return std::nullopt;
  const auto args = ReadFields(call.args, is_put ? Names{"key", "value", "version"} : Names{"key"});
  if (!args.has_value()) return std::nullopt;
  Exchange exchange{.id = call.id,
                    .operation = noted.operation,
                    .is_put = is_put,
                    .key = args->key,
                    .value = args->value,
                    .version = args->version,
                    .error = std::nullopt,
                    .is_received = noted.is_received,
                    .shown = shown::Fields(call.args)};
  if (noted.answered_at == sim::kNever) {
    exchange.shown += ", without an answer";
    return exchange;
  }
  const auto reply =
      ReadFields(call.reply, is_put ? Names{"error"} : Names{"error", "value", "version"});
  if (!reply.has_value()) return std::nullopt;
  exchange.error = reply->error;
  if (!is_put) {
    exchange.value = reply->value;
    exchange.version = reply->version;
  }
  exchange.arrived_at = call.handed_over_at;
  exchange.answered_at = noted.answered_at;
  absl::StrAppend(&exchange.shown, ", answered with ", shown::Fields(call.reply),
                  noted.is_received ? "" : " (the clerk did not get this reply)");
  return exchange;
}

std::vector<const CallLog::Noted*> CallLog::WithoutRepeats() const {
  constexpr int kMostCopies = 10;
  std::map<std::tuple<size_t, std::string_view, std::string_view>, int> copies;
  std::vector<const Noted*> kept;
  for (auto call = calls_.rbegin(); call != calls_.rend(); ++call) {
    const Noted& noted = call->second;
    if (operations_[noted.operation].result.has_value() ||
        ++copies[{noted.operation, noted.call.args, noted.call.reply}] <= kMostCopies) {
      kept.push_back(&noted);
    }
  }
  std::ranges::reverse(kept);
  return kept;
}

std::optional<std::vector<CallLog::Exchange>> CallLog::ReadExchanges() const {
  // A slow diagnosis would end the run as a fault of the framework, without its verdict.
  constexpr size_t kMostCalls = 15'000;
  const std::vector<const Noted*> calls = WithoutRepeats();
  if (calls.size() > kMostCalls) return std::nullopt;
  std::vector<Exchange> exchanges;
  for (const Noted* noted : calls) {
    std::optional<Exchange> exchange = Read(*noted);
    if (!exchange.has_value()) return std::nullopt;
    exchanges.push_back(*std::move(exchange));
  }
  std::ranges::stable_sort(exchanges, {}, &Exchange::answered_at);
  return exchanges;
}

}  // namespace tests
