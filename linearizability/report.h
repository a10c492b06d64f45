// Part of Raftlab, under the MIT License (see LICENSE).
//
// The result of a check of a history, and the limits of a check.

#ifndef RAFTLAB_LINEARIZABILITY_REPORT_H_
#define RAFTLAB_LINEARIZABILITY_REPORT_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace linearizability {

enum class Verdict {
  kLegal,    // some order explains every answer
  kIllegal,  // no order explains every answer
  kUnknown,  // the budget ran out, or the history is malformed; never treat this as legal
};

const char* VerdictName(Verdict verdict);

// Limits for the cost of a check.
struct Limits {
  // The number of calls of a model's Step, over all parts of the history. The search
  // does some millions a second.
  uint64_t max_steps = 50'000'000;
  // Memory for the places already searched. If it is full, the search forgets some of them.
  // Then it may repeat work and run out of steps, but its verdict is never wrong.
  uint64_t max_cache_bytes = uint64_t{256} << 20;
  // Steps for reducing an illegal history to a few operations.
  uint64_t max_explain_steps = 5'000'000;
  // Sets Report's order and culprit even if the verdict does not need them. For drawing.
  bool wants_order = false;
};

// Why a history is illegal, in parts, for a caller that has little room.
struct Finding {
  // All parts as one text.
  std::string Text() const {
    if (listing.empty()) return sentence + (more.empty() ? "." : ". " + more);
    std::string text = sentence + ":\n";
    for (const std::string& line : listing) text += line + '\n';
    return text;
  }

  std::string sentence = {};              // without a final stop
  std::string more = {};                  // whole sentences, unless there is a listing
  std::vector<std::string> listing = {};  // the lines that the sentence introduces
  std::vector<size_t> other_writes = {};  // that the text names, but the witness may lack
};

struct Report {
  Verdict verdict = Verdict::kLegal;
  // Explains why the history is illegal, or why the verdict is unknown. Empty if legal.
  std::string explanation;
  Finding finding = {};  // if illegal: the parts of `explanation`
  // If illegal: the name of the illegal part (the key), if the model splits histories.
  std::string part;
  // Operations that cannot be ordered, regardless of the others. Indices into the history,
  // in order of the calls. None can be left out, unless the budget for explaining ran out.
  std::vector<size_t> witness;
  // The longest linearizable prefix of the part ends right before this operation returned.
  std::optional<size_t> culprit;
  // A legal order of that prefix, or of the whole history if it is legal and `wants_order` is set.
  // Some open operations are not in it. Without `wants_order`, the fast path sets neither culprit
  // nor order. With it, both are missing only if the budget was too small to find them.
  std::vector<size_t> order;
  uint64_t steps = 0;
};

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_REPORT_H_
