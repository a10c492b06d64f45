// Part of Raftlab, under the MIT License (see LICENSE).
//
// The fast path for Get, Put and Append. It takes O(n log n) time plus the bytes of the values,
// and no search.
//
// It requires texts that can be told apart (kv_decode.h). Then the value of a Get names its Put and
// the Appends that followed, in order. A block consists of a Put, the Appends to its value, and all
// Gets that saw the value. The initial value forms a block too, if a Get saw it. An unseen write
// is a block by itself. The order inside a block is known, and no other operation may come between.
// Block X precedes block Y if an operation of X returned before the call of an operation of Y.
// The key is linearizable if and only if both conditions hold:
//   (i)  Inside a block, no operation returned before the call of an earlier member.
//   (ii) No two blocks precede each other. This is the condition on zones of "Testing Shared
//        Memories", Gibbons and Korach, 1997.
// The conditions suffice. By (ii), "precedes" has no cycle: along a chain of blocks,
// the first return of every second block grows. So the blocks can be sorted, for example by
// the later of first return and last call. An unseen Append falls between two blocks, where no Get
// reads the value any more.

#ifndef RAFTLAB_LINEARIZABILITY_KV_KV_FAST_H_
#define RAFTLAB_LINEARIZABILITY_KV_KV_FAST_H_

#include <cstddef>
#include <string>
#include <vector>

#include "linearizability/kv_model.h"
#include "linearizability/report.h"

namespace linearizability {

struct KeyVerdict {
  Verdict verdict = Verdict::kLegal;  // kUnknown: the texts cannot be told apart
  std::vector<size_t> witness;        // 1 to 6 operations, usually 2 to 4
  Finding finding = {};               // if illegal
  std::vector<size_t> order;          // if legal and wanted; leaves out open writes that no Get saw
};

// Decides one key. `part` holds the indices of its operations.
KeyVerdict CheckKeyFast(const KvHistory& history, const std::vector<size_t>& part,
                        bool wants_order = false);

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_KV_KV_FAST_H_
