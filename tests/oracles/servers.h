// Part of Raftlab, under the MIT License (see LICENSE).
//
// The servers of one cluster, as the oracles number them. A server has the number of its machine, as
// in messages, log lines and failures. So the servers of a second cluster may be n3 to n5.

#ifndef RAFTLAB_TESTS_ORACLES_SERVERS_H_
#define RAFTLAB_TESTS_ORACLES_SERVERS_H_

#include <cstddef>
#include <vector>

#include "sim/border.h"

namespace tests {

// `count` servers, on the machines from `first` on.
struct Servers {
  sim::NodeId first = 0;
  int count = 0;

  sim::NodeId end() const { return first + count; }
};

// A value for each server.
template <class T>
class PerServer {
 public:
  explicit PerServer(const Servers& servers)
      : first_(servers.first), values_(static_cast<size_t>(servers.count)) {}

  T& operator[](sim::NodeId server) { return values_[static_cast<size_t>(server - first_)]; }
  const T& operator[](sim::NodeId server) const {
    return values_[static_cast<size_t>(server - first_)];
  }

  size_t size() const { return values_.size(); }

 private:
  sim::NodeId first_;
  std::vector<T> values_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_SERVERS_H_
