// Part of Raftlab, under the MIT License (see LICENSE).
//
// A page permits a choice, and does not say that a solution makes it only once. So the draw also
// decides how long each choice lasts, which exposes a test that concludes from one occasion what
// will happen at the next.

#ifndef RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHOICE_H_
#define RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHOICE_H_

#include <cstdint>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include "sim/sim.h"

namespace raft {

// How long a choice lasts.
enum class Scope : uint8_t {
  kDraw,      // all servers make the same choice in all runs
  kServer,    // until the server restarts
  kTerm,      // until the server's term changes
  kOccasion,  // a single message, election, save or read
};

template <typename T>
class Choice {
 public:
  Choice() : Choice(T{}) {}
  explicit Choice(T only) : options_{only}, chosen_(only) {}
  // `term` points to the server's current term. REQUIRES: `scope` is not kDraw.
  Choice(std::vector<T> options, Scope scope, const int64_t* term)
      : options_(std::move(options)), scope_(scope), term_(term) {}

  // Returns the option for one occasion. REQUIRES: the server's mutex is held.
  T Make() const {
    const bool is_new_term = scope_ == Scope::kTerm && std::exchange(made_in_, *term_) != *term_;
    if (!chosen_.has_value() || is_new_term || scope_ == Scope::kOccasion) {
      chosen_ = options_[sim::Random::Int(0, std::ssize(options_) - 1)];
    }
    return *chosen_;
  }

  // All that Make() may return on any server.
  const std::vector<T>& options() const { return options_; }

 private:
  std::vector<T> options_;
  Scope scope_ = Scope::kDraw;
  const int64_t* term_ = nullptr;
  mutable std::optional<T> chosen_;
  mutable int64_t made_in_ = -1;
};

}  // namespace raft

#endif  // RAFTLAB_TESTS_RAFT_VARIANTS_SEEDED_RAFT_CHOICE_H_
