// Part of Raftlab, under the MIT License (see LICENSE).
//
// Finds the writes of lab 3 in the committed log. A write has three forms on its way there: the
// operation, the clerk's request and the command.

#ifndef RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_
#define RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "linearizability/kv_model.h"
#include "sim/failure.h"
#include "tests/kvraft/kv_trail.h"

namespace tests {

struct LoggedWrite {
  const linearizability::KvOperation* operation;
  size_t number;                 // in the history
  std::vector<int64_t> indices;  // of its first entry, and of the entries of its retries

  const std::string& text() const { return operation->input.value; }
  bool is_put() const { return operation->input.kind == linearizability::KvInput::Kind::kPut; }
  int64_t index() const { return indices.front(); }
};

// The committed writes of a key, in the order of the log.
std::vector<LoggedWrite> WritesOf(const KvTrail& trail, const linearizability::KvHistory& history,
                                  const std::string& key);
std::string ValueAfter(std::span<const LoggedWrite> writes);
// True if a command through this index has a field kGet, and was first applied at `since` or later.
// Its fields must not contradict those of the `request`.
bool HasEntryOfGet(const KvTrail& trail, sim::Nanos since, int64_t through,
                   std::string_view request = "");
// The numbers in an encoded struct, such as a clerk's identity and its number for a write.
std::multiset<int64_t> NumbersOf(std::string_view bytes);

// Finds a write that the clerk has sent with another kind or key, such as an Append as a Put.
std::optional<sim::Diagnosis> FindWrongRequest(const KvTrail& trail,
                                               std::span<const LoggedWrite> writes);

// The step that has changed or dropped a part of the write on its way to the entry at `index`.
// Nothing if there is none, or if the solution has messages of its own design.
std::optional<sim::Diagnosis> FindChangeOnTheWay(const KvTrail& trail,
                                                 const linearizability::KvHistory& history,
                                                 size_t write, int64_t index);

}  // namespace tests

#endif  // RAFTLAB_TESTS_KVRAFT_WRITE_PATH_H_
