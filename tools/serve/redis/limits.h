// Part of Raftlab, under the MIT License (see LICENSE).
//
// The limits for clients, at each server. handout/pages/serve.md lists them.

#ifndef RAFTLAB_SERVE_REDIS_LIMITS_H_
#define RAFTLAB_SERVE_REDIS_LIMITS_H_

#include <chrono>
#include <cstddef>

namespace serve {

inline constexpr size_t kMostWordBytes = size_t{1} << 20;  // also of a typed line
inline constexpr size_t kMostRequestWords = 1024;
inline constexpr size_t kMostRequestBytes = size_t{4} << 20;
inline constexpr size_t kMostValueBytes = size_t{8} << 20;  // as stored; only APPEND gets there

inline constexpr size_t kMostConnections = 1000;
inline constexpr size_t kMostUnsentBytes = size_t{16} << 20;     // of one connection
inline constexpr size_t kMostBufferedBytes = size_t{256} << 20;  // of all connections together
inline constexpr size_t kMostClerks = 64;                        // for each purpose
// The longest wait for a client that does not read, and for a command of a client that has left.
inline constexpr std::chrono::seconds kClientPatience{5};

}  // namespace serve

#endif  // RAFTLAB_SERVE_REDIS_LIMITS_H_
