// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/labs/kv_commands.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "kvraft/program.h"
#include "serve/labs/clerks.h"
#include "serve/labs/stored_value.h"
#include "serve/redis/limits.h"
#include "serve/redis/reply.h"

namespace serve {
namespace {

using kvraft::OperationKind;
using Clock = std::chrono::steady_clock;

// A DEL waits so long for an earlier DEL of the same key, whose server may have crashed.
// It is below kClientPatience, so that the DEL of a client that has left gets its turn, too.
constexpr std::chrono::seconds kLongestClaim{3};
constexpr int kMostClaims = 3;  // of one DEL, while SETs remove them

// A request for the key in its second word, and its clerk.
struct KeyRequest {
  RequestPtr request;
  ClerkPtr clerk;

  void Operate(OperationKind kind, std::string value,
               std::function<void(const std::string&)> then) const {
    clerk->Call<kvraft::OperateReply>(
        request, "Judge.Operate",
        kvraft::OperateArgs{.kind = kind, .key = request->words[1], .value = std::move(value)},
        [then = std::move(then)](const kvraft::OperateReply& reply) { then(reply.value); });
  }
  void Get(std::function<void(const std::string& stored)> then) const {
    Operate(OperationKind::kGet, "", std::move(then));
  }
  void PutAndReply(std::string stored, std::string reply) const {
    Operate(
        OperationKind::kPut, std::move(stored),
        [asked = request, reply = std::move(reply)](const std::string&) { asked->Reply(reply); });
  }
  void ReplyNumber(size_t number) const {
    request->Reply(NumberReply(static_cast<int64_t>(number)));
  }
};

uint64_t NewRecordId() {
  std::random_device random;
  return uint64_t{random()} << 32 | random();
}

void Get(const KeyRequest& key) {
  key.Get([key](const std::string& stored) {
    const StoredValue value = ReadStored(stored);
    key.request->Reply(value.text.has_value() ? TextReply(*value.text)
                                              : NothingReply(key.request->client->protocol));
  });
}

void Exists(const KeyRequest& key) {
  key.Get([key](const std::string& stored) {
    key.ReplyNumber(ReadStored(stored).text.has_value() ? 1 : 0);
  });
}

void Strlen(const KeyRequest& key) {
  key.Get([key](const std::string& stored) {
    key.ReplyNumber(ReadStored(stored).text.value_or("").size());
  });
}

void Set(const KeyRequest& key) {
  key.PutAndReply(StoredText(key.request->words[2]), SimpleReply("OK"));
}

void Append(const KeyRequest& key) {
  key.Get([key](const std::string& before) {
    const uint64_t id = NewRecordId();
    const std::string& text = key.request->words[2];
    std::string record = TextRecord(id, text);
    if (before.size() + record.size() > kMostValueBytes) {
      return key.request->Reply(ErrorReply(
          absl::StrCat("string exceeds maximum allowed size (", kMostValueBytes, " bytes)")));
    }
    const size_t expected = ReadStored(before).text.value_or("").size() + text.size();
    key.Operate(OperationKind::kAppend, std::move(record), [key, id, expected](const std::string&) {
      key.Get([key, id, expected](const std::string& after) {
        key.ReplyNumber(ReadStored(after, id).length_at_own.value_or(expected));
      });
    });
  });
}

// Of several DELs at one time, the one with the first claim deletes the key. The others wait for that.
struct Deletion {
  KeyRequest key;
  uint64_t id = NewRecordId();
  int claims = 0;
  Clock::time_point deadline = Clock::time_point::max();
};

void GoOnDeleting(const Deletion& before) {
  before.key.Get([deletion = before](const std::string& stored) mutable {
    const StoredValue value = ReadStored(stored, deletion.id);
    const bool was_missing = value.has_own && !value.length_at_own.has_value();
    if (!value.text.has_value() || was_missing) return deletion.key.ReplyNumber(0);
    if (!value.has_own && deletion.claims++ < kMostClaims) {
      deletion.deadline = Clock::time_point::max();
      return deletion.key.Operate(OperationKind::kAppend, ClaimRecord(deletion.id),
                                  [deletion](const std::string&) { GoOnDeleting(deletion); });
    }
    deletion.deadline = std::min(deletion.deadline, Clock::now() + kLongestClaim);
    const bool waits =
        value.has_own && value.first_claim != deletion.id && Clock::now() < deletion.deadline;
    if (waits) return GoOnDeleting(deletion);
    deletion.key.PutAndReply("", NumberReply(1));
  });
}

void Del(const KeyRequest& key) { GoOnDeleting({.key = key}); }

}  // namespace

void AddKvCommands(Server* server, const std::string& clerk_config, Commands* commands) {
  const auto pool = std::make_shared<ClerkPool>(server, clerk_config);
  const auto with_clerk = [pool](void (*execute)(const KeyRequest&)) {
    return [pool, execute](const RequestPtr& request) {
      pool->Borrow(request, [request, execute](const ClerkPtr& clerk) {
        execute({request, clerk});
      });
    };
  };
  const std::string one_key = "this command takes only one key here";
  commands->Add({"GET key", "the value, or nil", with_clerk(Get)});
  commands->Add({"EXISTS key", "1 if the key has a value, or 0", with_clerk(Exists), one_key});
  commands->Add({"STRLEN key", "the length of the value", with_clerk(Strlen)});
  commands->Add({"SET key value", "replaces the value", with_clerk(Set),
                 "syntax error: SET takes no options here"});
  commands->Add({"APPEND key value", "appends, and returns the new length", with_clerk(Append)});
  commands->Add(
      {"DEL key", "deletes the key; 1 if it had a value, or 0", with_clerk(Del), one_key});
}

}  // namespace serve
