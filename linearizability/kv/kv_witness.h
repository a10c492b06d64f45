// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains the violations that the fast path finds: a few operations and a sentence for each.
// Operations are indices into the history.

#ifndef RAFTLAB_LINEARIZABILITY_KV_KV_WITNESS_H_
#define RAFTLAB_LINEARIZABILITY_KV_KV_WITNESS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "linearizability/kv/kv_fast.h"
#include "linearizability/kv_model.h"

namespace linearizability {

// The facts about a block for condition (ii) and for explanations. The first return and the last
// call bound its zone. Only the initial value, which precedes all operations, has no first return.
struct Block {
  int64_t first_return_ns = 0;
  int64_t last_call_ns = 0;
  std::optional<size_t> first_return;
  size_t last_call = 0;
  std::optional<size_t> put;      // the Put of its value; none: the initial value
  std::optional<size_t> longest;  // the Get with the longest value; none: no Get saw it
  bool is_unseen_append = false;

  bool is_single() const { return first_return == last_call; }
  bool is_forward() const { return first_return_ns < last_call_ns; }
};

class KvWitness {
 public:
  explicit KvWitness(const KvHistory& history) : history_(history) {}

  // No write of the key explains the bytes of the value from `place` on.
  KeyVerdict UnknownText(size_t get, size_t place) const;
  KeyVerdict PutIsNotFirst(size_t get, size_t put) const;
  KeyVerdict AppendedTwice(size_t get, size_t append) const;
  KeyVerdict AppendedToTwoValues(size_t get, size_t other_get, size_t append) const;
  // Both values come from the same Put, or the initial value, but neither is a prefix of the other.
  KeyVerdict Disagree(size_t get, size_t other_get) const;
  // The same, because `lacks` has skipped the text of `append`, which `has` shows.
  KeyVerdict Skipped(size_t lacks, size_t has, size_t append) const;
  // `earlier` comes before `later` in the block, as `longest` shows. But `earlier` was called
  // after `later` had returned.
  KeyVerdict WrongOrder(size_t earlier, size_t later, size_t longest) const;
  // Each block has an operation that returned before the call of an operation of the other block.
  KeyVerdict Crossed(const Block& x, const Block& y) const;

 private:
  std::string Call(size_t i) const;
  std::string Answer(size_t i) const;
  std::string Life(const Block& block) const;
  // Adds the Get that shows an Append in the block, unless the witness has it already.
  void ShowMembers(const Block& block, size_t member, std::vector<size_t>* witness,
                   std::string* text) const;
  KeyVerdict InTheMiddle(size_t inner, const Block& around) const;
  bool IsGet(size_t i) const { return history_[i].input.kind == KvInput::Kind::kGet; }

  const KvHistory& history_;
};

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_KV_KV_WITNESS_H_
