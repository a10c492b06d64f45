// Part of Raftlab, under the MIT License (see LICENSE).
//
// A server's part in deals (transaction_state.h).

#ifndef RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
#define RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_

#include <cstdint>
#include <map>
#include <set>

#include <boost/describe.hpp>

#include "absl/base/thread_annotations.h"
#include "shardkv/replica.h"
#include "shardkv/shard_state.h"
#include "shardkv/transaction_state.h"

namespace shardkv {

struct Answer {
  bool is_known = false;  // otherwise another server may know it
  bool yes = false;       // the deal is accepted, or committed
};
BOOST_DESCRIBE_STRUCT(Answer, (), (is_known, yes))

class Notary {
 public:
  // Both must stay valid.
  Notary(Journal* journal, const Depot* depot);
  Notary(const Notary&) = delete;
  Notary& operator=(const Notary&) = delete;

  Answer Accept(const Deal& deal) { return Enter({.accept = deal}); }
  Answer Close(const Ruling& ruling) { return Enter({.close = ruling}); }

 private:
  Answer Enter(const GroupEntry& entry);
  // The fiber that finds open deals that nobody closes.
  void LookForOldDeals();
  void AskJudge(const Deal& deal);

  Journal* const journal_;
  const Depot* const depot_;
  std::set<uint64_t> asking_ ABSL_GUARDED_BY(journal_->mu);  // clients whose deal is asked about
};

}  // namespace shardkv

#endif  // RAFTLAB_SHARDKV_TRANSACTION_SERVER_H_
