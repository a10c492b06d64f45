// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvserver/lock_mistake.h"

#include <cstddef>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace tests {
namespace {

using kvserver::OperationKind;

class LockStory {
 public:
  using Exchange = CallLog::Exchange;

  explicit LockStory(const CallLog& log)
      : operations_(log.operations()),
        calls_(log.ReadExchanges().value_or(std::vector<Exchange>())) {}

  sim::Diagnosis TwoHolders(const std::string& lock, int holder, int client) {
    const size_t first = LastOperation(holder, lock);
    const size_t second = LastOperation(client, lock);
    for (const size_t acquire : {first, second}) {
      if (LastWriteOf(acquire) == nullptr) return WithoutWrite(acquire);
    }
    const Exchange& taken = *LastWriteOf(first);
    const Exchange& taken_again = *LastWriteOf(second);
    See("The holder has written the key.", taken);
    const Exchange* const between = LastCall([&](const Exchange& call) {
      return call.has_written() && call.key == taken.key && &call < &taken_again;
    });
    const bool is_released = between != nullptr && between > &taken &&
                             OperationOf(*between).args.kind == OperationKind::kRelease;
    if (is_released) See("Another client has overwritten it.", *between);
    See("Then the second client has written.", taken_again);
    if (is_released)
      return Blame("Release(): it must write only while the key has this client's own value");
    if (taken.key != taken_again.key)
      return Blame("the key that Acquire() writes: all clients of a lock must use the same one");
    return Blame(
        "Acquire(): it must write a value that means \"held\", and only over a value that means "
        "\"free\"");
  }

  sim::Diagnosis Endless(int client) {
    const size_t late = LastOperation(client, std::nullopt);
    const CallLog::Operation& operation = operations_[late];
    const Exchange* const look =
        LastCall([&](const Exchange& call) { return call.operation == late && call.is_received; });
    if (look == nullptr) return {};
    See("The client keeps calling.", *look);
    const Exchange* const write =
        LastCall([&](const Exchange& call) { return call.has_written() && call.key == look->key; });
    if (write != nullptr && write != look) See("This is the key's last write.", *write);
    if (operation.args.kind == OperationKind::kRelease)
      return Blame("Release(): the condition that ends its loop, and its Put");
    const Exchange* const put =
        LastCall([&](const Exchange& call) { return call.operation == late && call.is_put; });
    if (put != nullptr && put != look && put != write) See("This is the client's last Put.", *put);
    if (write == nullptr)
      return Blame("Acquire(): nobody has ever held the lock, and it does not take it");
    if (write->operation == late)
      return Blame(
          "Acquire(): its own Put has written, and it does not notice that it holds the lock");
    const CallLog::Operation& writer = OperationOf(*write);
    if (writer.args.key != operation.args.key)
      return Blame("the lock's key: locks with different names need different keys");
    if (writer.args.kind == OperationKind::kRelease)
      return Blame(
          "the value that Release() writes, and the value that Acquire() takes for \"free\"");
    if (const std::optional<size_t> release = ReleaseAfter(write->operation))
      return WithoutRelease(*release);
    return Blame(writer.result.has_value() ? ""
                                           : "Acquire(): that client's Put has written, and it "
                                             "does not notice that it holds the lock");
  }

  sim::Diagnosis MissingPut() {
    const size_t last = operations_.size() - 1;
    const Exchange* const put =
        LastCall([last](const Exchange& call) { return call.operation == last && call.is_put; });
    if (put != nullptr) {
      See("This is the client's last Put.", *put);
      return Blame("the clerk's Put(): it must call until a reply comes");
    }
    if (calls_.empty()) return {};
    if (operations_[last].args.kind == OperationKind::kRelease) return WithoutRelease(last);
    See("This is the last call.", calls_.back());
    return Blame("Acquire(): it must take a free lock with a Put");
  }

 private:
  const CallLog::Operation& OperationOf(const Exchange& call) const {
    return operations_[call.operation];
  }
  // REQUIRES: there is one.
  size_t LastOperation(int client, const std::optional<std::string>& lock) const {
    size_t number = operations_.size() - 1;
    while (operations_[number].client != client ||
           (lock.has_value() && operations_[number].args.key != *lock))
      --number;
    return number;
  }
  std::optional<size_t> ReleaseAfter(size_t acquire) const {
    for (size_t i = acquire; i < operations_.size(); ++i) {
      const CallLog::Operation& later = operations_[i];
      if (later.args.kind == OperationKind::kRelease &&
          later.client == operations_[acquire].client &&
          later.args.key == operations_[acquire].args.key)
        return i;
    }
    return std::nullopt;
  }
  const Exchange* LastCall(const std::function<bool(const Exchange&)>& fits) const {
    for (size_t i = calls_.size(); i > 0; --i) {
      if (fits(calls_[i - 1])) return &calls_[i - 1];
    }
    return nullptr;
  }
  const Exchange* LastWriteOf(size_t operation) const {
    return LastCall([operation](const Exchange& call) {
      return call.operation == operation && call.has_written();
    });
  }
  void See(const char* meaning, const Exchange& call) {
    diagnosis_.seen.push_back(
        absl::StrCat(meaning, " In ", OperationOf(call).name, ": ", call.shown, "."));
  }
  sim::Diagnosis Blame(std::string step) {
    diagnosis_.step = std::move(step);
    return diagnosis_;
  }

  sim::Diagnosis WithoutRelease(size_t release) {
    diagnosis_.seen.push_back(
        absl::StrCat("The key was not written by ", operations_[release].name, "."));
    const Exchange* const last =
        LastCall([release](const Exchange& call) { return call.operation == release; });
    if (last != nullptr) See("Its last call follows.", *last);
    const bool has_seen_holder =
        last != nullptr && !last->is_put && last->error == kvserver::Error::kOk;
    return Blame(absl::StrCat(
        "Release(): it must write the value that means \"free\" before it returns",
        has_seen_holder ? ". Or the value that Acquire() writes: Release() must recognize it"
                        : ""));
  }

  sim::Diagnosis WithoutWrite(size_t acquire) {
    const Exchange* const last = LastCall(
        [&](const Exchange& call) { return call.operation == acquire && call.is_received; });
    if (last == nullptr) return {};
    See("An Acquire has returned, although none of its Puts has written. Its last call follows.",
        *last);
    const Exchange* const own = LastCall([&](const Exchange& call) {
      return call.is_put && call.value == last->value &&
             OperationOf(call).client == operations_[acquire].client;
    });
    const Exchange* const other = LastCall([&](const Exchange& call) {
      return call.is_put && call.value == last->value &&
             OperationOf(call).client != operations_[acquire].client;
    });
    if (own != nullptr && other != nullptr &&
        OperationOf(*other).args.kind == OperationKind::kAcquire) {
      See("Both clients write the same value.", *other);
      return Blame("the name that a lock draws for its client: no other client may have it");
    }
    if (!last->is_put && own != nullptr && own->has_written() && own->operation < acquire &&
        OperationOf(*own).args.kind == OperationKind::kAcquire) {
      See("The value is still there from this client's earlier turn.", *own);
      return Blame("Release(): it must write the value that means \"free\" before it returns");
    }
    if (!last->is_put && other != nullptr) See("The value is from another client.", *other);
    return Blame(last->is_put
                     ? "Acquire(): only kOk from its Put means that the client holds the lock"
                     : "Acquire(): its comparison of the value with the client's own name, and the "
                       "making of that name");
  }

  const std::vector<CallLog::Operation>& operations_;
  const std::vector<Exchange> calls_;
  sim::Diagnosis diagnosis_;
};

}  // namespace

sim::Diagnosis DiagnoseTwoHolders(const CallLog& log, const std::string& lock, int holder,
                                  int client) {
  return LockStory(log).TwoHolders(lock, holder, client);
}

sim::Diagnosis DiagnoseEndlessLock(const CallLog& log, int client) {
  return LockStory(log).Endless(client);
}

sim::Diagnosis DiagnoseMissingPut(const CallLog& log) { return LockStory(log).MissingPut(); }

}  // namespace tests
