// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/ctrl_clerk.h"

namespace shardkv {

CtrlClerk::CtrlClerk(const std::vector<labrpc::ClientEnd>& servers) {
  for (const labrpc::ClientEnd& end : servers) servers_.push_back(end.server());
}

void CtrlClerk::Make(const std::string& name, const Change& change) {
  Ask(name, {.client = id_, .serial = ++serial_, .change = change});
}

Config CtrlClerk::Ask(const std::string& name, const Wish& wish) {
  const std::string method = "Controller." + (design::kOneControlRpc ? "Wish" : name);
  while (true) {
    if (const auto reply = caller_.Round<WishReply>(servers_, method, wish)) return reply->config;
    sim::SleepFor(design::kRoundPause);
  }
}

}  // namespace shardkv
