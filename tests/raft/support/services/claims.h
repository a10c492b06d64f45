// Part of Raftlab, under the MIT License (see LICENSE).
//
// The writes that a service has answered. Each must be in a committed entry, or a crash could lose it.
// Tests write only texts that nobody writes twice. So an entry with the text belongs to that write,
// whatever the entry's format.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLAIMS_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLAIMS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "tests/raft/cluster.h"

namespace tests {

class Claims {
 public:
  // A write of `text` has returned now. One of the clusters must have committed it; the likeliest is
  // the first. If none has, calls `blame`, which fails the run.
  void Add(const std::vector<const Cluster*>& clusters, const std::string& text,
           std::function<void()> blame);
  // Looks again for the writes whose entries were committed, but not applied yet.
  void Check() const;

 private:
  // The entry must be at `through` or before.
  struct Place {
    const Cluster* servers;
    int64_t through;
  };
  struct Claim {
    std::string text;
    std::vector<Place> places;
    std::function<void()> blame;
  };
  static void Check(const Claim& claim);

  std::vector<Claim> claims_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_SERVICES_CLAIMS_H_
