// Part of Raftlab, under the MIT License (see LICENSE).
//
// The one way to match a document, a column, a student or a version: collect all candidates, rank
// them by facts, and name the rivals if several share the best rank.

#ifndef RAFTLAB_RUNNER_BEST_MATCH_H_
#define RAFTLAB_RUNNER_BEST_MATCH_H_

#include <algorithm>
#include <vector>

namespace runner {

// Returns the candidates with the lowest rank, in their given order. `rank_of` returns an ordered
// value, usually a tuple of facts. A hash or a position in the alphabet is not a fact.
//
// More than one result is a tie. The caller must then name them all to the user, even if it goes on
// with one of them.
template <typename Candidate, typename RankOf>
std::vector<Candidate> BestMatches(std::vector<Candidate> candidates, const RankOf& rank_of) {
  if (candidates.empty()) return candidates;
  const auto best = rank_of(*std::ranges::min_element(candidates, {}, rank_of));
  std::erase_if(candidates, [&](const Candidate& it) { return best < rank_of(it); });
  return candidates;
}

}  // namespace runner

#endif  // RAFTLAB_RUNNER_BEST_MATCH_H_
