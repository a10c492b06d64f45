// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/situations/service_watch.h"

#include <utility>

#include "absl/strings/match.h"
#include "tests/kvserver/situations.h"

namespace tests {
namespace {

namespace rows = kvserver_situations;
using Asked = kvserver::OperationKind;

}  // namespace

// ---- Operations. ----

void ServiceWatch::Begins(int client, const kvserver::OperateArgs& args, sim::Nanos now) {
  for (const Client& other : clients_) SeeRival(args, other.operation);
  ClientOf(client).operation = {.args = args, .began_at = now};
  if (args.kind == Asked::kGet) {
    const auto key = keys_.find(args.key);
    rows::kReadsOther.ReachIf(key != keys_.end() && key->second.client != client);
  } else if (args.kind == Asked::kAcquire) {
    rows::kTakesAgain.ReachIf(ClientOf(client).locks.contains(args.key));
    rows::kLockIsHeld.ReachIf(held_locks_.contains(args.key));
  } else if (args.kind == Asked::kRelease) {
    held_locks_.erase(args.key);
  }
}

void ServiceWatch::SeeRival(const kvserver::OperateArgs& args, const Operation& rival) const {
  rows::kRivalAcquires.ReachIf(args.kind == Asked::kAcquire && rival.Is(Asked::kAcquire, args.key));
  rows::kReadDuringPut.ReachIf((args.kind == Asked::kGet && rival.Is(Asked::kPut, args.key)) ||
                               (args.kind == Asked::kPut && rival.Is(Asked::kGet, args.key)));
  if (args.kind != Asked::kPut || !rival.Is(Asked::kPut, args.key)) return;
  rows::kRivalPuts.ReachIf(args.version == rival.args.version);
  rows::kRivalEqualPuts.ReachIf(args.version == rival.args.version &&
                                args.value == rival.args.value);
}

void ServiceWatch::Returns(int client, kvserver::Error error, sim::Nanos now) {
  Operation& operation = ClientOf(client).operation;
  rows::kMissingKey.ReachIf(operation.args.kind == Asked::kGet && error == kvserver::Error::kNoKey);
  if (operation.args.kind == Asked::kPut) SeePut(client, error);
  if (operation.args.kind == Asked::kAcquire) SeeAcquire(client, now);
  operation.began_at = sim::kNever;
}

void ServiceWatch::SeePut(int client, kvserver::Error error) {
  const Operation& put = ClientOf(client).operation;
  const int64_t version = put.args.version;
  rows::kHugeVersion.ReachIf(version > UINT32_MAX);
  rows::kPutWithoutKey.ReachIf(error == kvserver::Error::kNoKey);
  rows::kRetryWithoutKey.ReachIf(error == kvserver::Error::kNoKey && put.has_lost_put);
  if (error == kvserver::Error::kOk) SeeWrite(client, put.args);
  if (error == kvserver::Error::kVersion) {
    const auto key = keys_.find(put.args.key);
    const int64_t known = key == keys_.end() ? 0 : key->second.version;
    rows::kCreatesAgain.ReachIf(version == 0);
    rows::kOldVersion.ReachIf(version > 0 && version < known);
    // Each other client may have written once, and not have returned yet.
    rows::kFutureVersion.ReachIf(version > known + std::ssize(clients_));
    rows::kRefusalAfterDoubt.ReachIf(!put.has_lost_put && ClientOf(client).has_had_doubt);
  }
  ClientOf(client).has_had_doubt |= put.has_lost_put;
}

void ServiceWatch::SeeWrite(int client, const kvserver::OperateArgs& args) {
  constexpr size_t kManyBytes = 5000;
  Written& key = keys_[args.key];
  rows::kSecondKey.ReachIf(keys_.size() > 1);
  rows::kEmptyValue.ReachIf(args.value.empty());
  rows::kAnyBytes.ReachIf(absl::StrContains(args.value, '\0'));
  rows::kLongValue.ReachIf(args.value.size() >= kManyBytes);
  rows::kSameValue.ReachIf(args.version > 0 && key.version == args.version &&
                           key.value == args.value);
  if (args.version >= key.version) key = {args.value, args.version + 1, client};
  for (const Client& other : clients_) {
    rows::kOvertakenRetry.ReachIf(&other != &ClientOf(client) && other.operation.has_lost_put &&
                                  other.operation.Is(Asked::kPut, args.key));
  }
}

void ServiceWatch::SeeAcquire(int client, sim::Nanos now) {
  constexpr sim::Nanos kLongTime = 5'000'000'000;
  const Operation& acquire = ClientOf(client).operation;
  const std::string& lock = acquire.args.key;
  ClientOf(client).locks.insert(lock);
  held_locks_.insert(lock);
  rows::kTwoLocks.ReachIf(held_locks_.size() > 1);
  rows::kLongWait.ReachIf(now - acquire.began_at >= kLongTime);
  for (const Client& other : clients_) {
    if (&other.operation == &acquire || !other.operation.has_lost_put) continue;
    rows::kAcquireOvertaken.ReachIf(other.operation.Is(Asked::kAcquire, lock));
    rows::kReleaseOvertaken.ReachIf(other.operation.Is(Asked::kRelease, lock));
  }
}

// ---- Messages. ----

void ServiceWatch::Observe(int client, const labrpc::Call& call, bool is_put, sim::Nanos now) {
  using enum labrpc::Call::State;
  Operation& operation = ClientOf(client).operation;
  if (call.state == kHandling) {
    rows::kRequestsTogether.ReachIf(std::exchange(last_arrival_, now) == now);
    rows::kLateCopy.ReachIf(call.duplicate && is_put && call.sent_at < operation.began_at);
  }
  if (call.duplicate) return;
  if (call.state == kRequestSent) {
    if (operation.state != kReplied) SeeLoss(operation);
    operation.call = call.id;
    operation.is_put = is_put;
  }
  if (call.id == operation.call) operation.state = call.state;
}

// The clerk calls again, and its latest call has got no reply.
void ServiceWatch::SeeLoss(Operation& operation) {
  constexpr int kMany = 10;
  const bool has_arrived = operation.state != labrpc::Call::State::kRequestSent;
  rows::kManyLosses.ReachIf(++operation.losses >= kMany);
  rows::kGetRetried.ReachIf(!operation.is_put);
  if (!operation.is_put) return;
  operation.has_lost_put = true;
  (has_arrived ? rows::kLostReply : rows::kLostRequest).Reach();
  rows::kAcquireInDoubt.ReachIf(has_arrived && operation.args.kind == Asked::kAcquire);
  rows::kReleaseInDoubt.ReachIf(has_arrived && operation.args.kind == Asked::kRelease);
}

}  // namespace tests
