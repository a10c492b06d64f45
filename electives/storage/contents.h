// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_STORAGE_CONTENTS_H_
#define RAFTLAB_STORAGE_CONTENTS_H_

#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include <boost/describe.hpp>

namespace storage {

// Everything that a log keeps. A new log has these initial values. Stage SA uses only the entries.
struct Contents {
  int64_t term = 0;
  int voted_for = -1;          // no vote
  int64_t snapshot_index = 0;  // the snapshot replaces all entries through this index
  std::string snapshot;
  std::vector<std::string> entries;  // the first one has the index snapshot_index + 1

  int64_t last_index() const { return snapshot_index + std::ssize(entries); }
  bool operator==(const Contents&) const = default;
};
BOOST_DESCRIBE_STRUCT(Contents, (), (term, voted_for, snapshot_index, snapshot, entries))

}  // namespace storage

#endif  // RAFTLAB_STORAGE_CONTENTS_H_
