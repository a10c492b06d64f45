// Part of Raftlab, under the MIT License (see LICENSE).

#include "shardkv/transaction_server.h"

#include <optional>
#include <string>
#include <utility>

#include "labgob/labgob.h"
#include "labrpc/labrpc.h"
#include "sim/check.h"
#include "sim/sim.h"

namespace shardkv {
namespace {

// A deal is old if it is still open after this time.
constexpr absl::Duration kBetweenChecks = absl::Milliseconds(250);

}  // namespace

Notary::Notary(Journal* journal, const Depot* depot) : journal_(journal), depot_(depot) {
  labrpc::Service service("Deals");
  service.Handle("Accept", this, &Notary::Accept);
  service.Handle("Close", this, &Notary::Close);
  labrpc::Serve(service);
  sim::Go("old deals", [this] { LookForOldDeals(); });
}

Answer Notary::Enter(const GroupEntry& entry) {
  const std::optional<std::string> result = journal_->Enter(labgob::Encode(entry));
  if (!result.has_value()) return {};
  const absl::StatusOr<bool> yes = labgob::Decode<bool>(*result);
  SIM_REQUIRE(yes.ok(), "the depot has not said yes or no");
  return {.is_known = true, .yes = *yes};
}

void Notary::LookForOldDeals() {
  std::map<uint64_t, int64_t> before;  // numbers by client
  for (;; sim::SleepFor(kBetweenChecks)) {
    if (!journal_->IsInOffice()) continue;
    sim::MutexLock lock(&journal_->mu);
    std::map<uint64_t, int64_t> now;
    for (const auto& [client, deal] : depot_->ledger().open) {
      now[client] = deal.number;
      const auto known = before.find(client);
      if (known == before.end() || known->second != deal.number) continue;
      if (!asking_.insert(client).second) continue;
      sim::Go("ask the judge", [this, deal = deal] {
        AskJudge(deal);
        sim::MutexLock done(&journal_->mu);
        asking_.erase(deal.client);
      });
    }
    before = std::move(now);
  }
}

void Notary::AskJudge(const Deal& deal) {
  Ruling ruling{.client = deal.client, .number = deal.number};
  for (const int server : deal.judge) {
    const auto answer = labrpc::ClientEnd(server).Call<Answer>("Deals.Close", ruling);
    if (!answer.has_value() || !answer->is_known) continue;
    ruling.commit = answer->yes;
    Close(ruling);
    return;
  }
}

}  // namespace shardkv
