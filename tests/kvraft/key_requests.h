// Part of Raftlab, under the MIT License (see LICENSE).
//
// Get, Append and Put for the situations of similar_requests.h. The history judges their results.

#ifndef RAFTLAB_TESTS_KVRAFT_KEY_REQUESTS_H_
#define RAFTLAB_TESTS_KVRAFT_KEY_REQUESTS_H_

#include <array>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "tests/kvraft/kv_clients.h"
#include "tests/kvraft/rules.h"
#include "tests/kvraft/similar_requests.h"

namespace tests {

class KeyRequests : public ChosenRequests {
 public:
  explicit KeyRequests(KvClients& clients) : clients_(clients) {}

  int kinds() const override { return std::ssize(kKinds); }
  sim::NodeId NodeOf(int client) const override { return clients_.NodeOf(client); }
  void NewClerk(int client) override { clients_.NewClerk(client); }

  // Equal texts make the check of the history search, and its report quotes all operations on their key. So
  // each round has a new key. Its first value lets a Get's result differ from the empty result of a write.
  void BeginRound() override {
    key_ = absl::StrCat("s", ++rounds_);
    clients_.Put(kObserver, key_, clients_.NewText());
  }
  void Choose(int kind) override {
    kind_ = kKinds.at(static_cast<size_t>(kind));
    text_ = kind == kRead ? "" : clients_.NewText();
  }
  void Begin(int client) override { pending_[client] = clients_.Begin(client, kind_, key_, text_); }
  bool HasReturned(int client) const override {
    return !pending_.contains(client) || pending_.at(client)->done;
  }
  void Await(int client, std::string_view because) override {
    if (HasReturned(client)) return;
    clients_.AwaitDone(*pending_.at(client), kvraft_rules::kProgress, because);
  }
  void Undo() override { clients_.Append(kObserver, key_, clients_.NewText()); }
  void Check(int client) override {
    SleepMillis(1);  // operations that meet in one moment count as concurrent
    clients_.Get(client, key_);
    clients_.CheckHistory();
  }

 private:
  static constexpr std::array kKinds = {OperationKind::kGet, OperationKind::kAppend,
                                        OperationKind::kPut};

  KvClients& clients_;
  int rounds_ = 0;
  std::string key_;
  OperationKind kind_ = OperationKind::kGet;
  std::string text_;
  std::map<int, std::shared_ptr<const KvClients::Pending>> pending_;  // by client
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_KEY_REQUESTS_H_
