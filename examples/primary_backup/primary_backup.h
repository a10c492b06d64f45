// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_EXAMPLES_PRIMARY_BACKUP_PRIMARY_BACKUP_H_
#define RAFTLAB_EXAMPLES_PRIMARY_BACKUP_PRIMARY_BACKUP_H_

#include <cstdint>
#include <optional>

#include <boost/describe.hpp>

// The three machines.
inline constexpr int kPrimary = 0;
inline constexpr int kBackup = 1;
inline constexpr int kArbiter = 2;

// With this configuration, a server that misses the other one goes on without a question.
inline constexpr char kWithoutArbiter[] = "without arbiter";

// A client calls "Store.Execute".
struct Request {
  std::optional<int64_t> write;  // the new value; none for a read
};
BOOST_DESCRIBE_STRUCT(Request, (), (write))

struct Answer {
  bool is_primary = false;  // false: this server has done nothing
  int64_t value = 0;
};
BOOST_DESCRIBE_STRUCT(Answer, (), (is_primary, value))

#endif  // RAFTLAB_EXAMPLES_PRIMARY_BACKUP_PRIMARY_BACKUP_H_
