// Part of Raftlab, under the MIT License (see LICENSE).
//
// The difference between two saves. Persister::Save hands over the whole state, but one save is
// nearly like the one before. Even a new snapshot is mostly the old one, with some keys in between.

#ifndef RAFTLAB_SERVE_DISK_DELTA_H_
#define RAFTLAB_SERVE_DISK_DELTA_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/describe.hpp>

namespace serve {

// New bytes, and then a part of the old bytes.
struct Piece {
  std::string added;
  uint64_t from = 0;
  uint64_t kept = 0;
};
BOOST_DESCRIBE_STRUCT(Piece, (), (added, from, kept))

// The parts of the old bytes are in order, and do not overlap.
using Delta = std::vector<Piece>;

// One save.
struct DiskChange {
  Delta state;
  std::optional<Delta> snapshot;  // if the save has one
};
BOOST_DESCRIBE_STRUCT(DiskChange, (), (state, snapshot))

// Takes a time that is linear in the sizes.
Delta DeltaOf(std::string_view old, std::string_view now);
// Turns the old bytes into the new ones. Returns false, and changes nothing, if the delta does not
// fit them.
bool ApplyDelta(const Delta& delta, std::string* bytes);

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_DELTA_H_
