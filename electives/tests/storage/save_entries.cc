// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/save_entries.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include <boost/describe.hpp>

#include "labgob/labgob.h"
#include "sim/check.h"

namespace tests {
namespace {

// The new state is `head`, then a part of the old state, then `tail`.
struct Difference {
  std::string head;
  size_t from = 0;
  size_t size = 0;
  std::string tail;
  std::optional<std::string> snapshot;
};
BOOST_DESCRIBE_STRUCT(Difference, (), (head, from, size, tail, snapshot))

using StateAndSnapshot = std::pair<std::string, std::string>;

// Most states begin with some numbers that change, and go on with entries that stay. So this looks
// for a piece from behind those numbers in the new state, and extends the match in both directions.
Difference Compare(std::string_view before, std::string_view after) {
  constexpr size_t kPlace = 256;
  constexpr size_t kPiece = 32;
  size_t from = before.size() >= kPlace + kPiece ? kPlace : 0;
  size_t to = after.substr(0, 2 * kPlace).find(before.substr(from, kPiece));
  if (to == std::string_view::npos) return {.head = std::string(after)};
  while (from > 0 && to > 0 && before[from - 1] == after[to - 1]) --from, --to;
  const std::string_view rest = after.substr(to);
  const size_t size = std::ranges::mismatch(rest, before.substr(from)).in1 - rest.begin();
  return {std::string(after.substr(0, to)), from, size, std::string(rest.substr(size))};
}

template <class Value>
Value DecodeOwn(const std::string& bytes) {
  absl::StatusOr<Value> value = labgob::Decode<Value>(bytes);
  SIM_CHECK(value.ok(), "the model has accepted bytes that the judge has not made");
  return *std::move(value);
}

}  // namespace

SaveEntries::SaveEntries(const storage::Contents& contents, int64_t saves) : saves_(saves) {
  if (contents.snapshot_index > 0) {
    std::tie(saved_.state, saved_.snapshot) = DecodeOwn<StateAndSnapshot>(contents.snapshot);
  }
  for (int64_t i = 0; i < saves - contents.snapshot_index; ++i) {
    const auto change = DecodeOwn<Difference>(contents.entries.at(i));
    saved_.state = change.head + saved_.state.substr(change.from, change.size) + change.tail;
    if (change.snapshot.has_value()) saved_.snapshot = *change.snapshot;
    entry_bytes_ += contents.entries[i].size();
  }
}

std::vector<storage::LogCall> SaveEntries::CallsFor(const sim::Output& save) {
  using enum storage::LogCall::Kind;
  constexpr size_t kSmallLog = 4096;
  std::vector<storage::LogCall> calls;
  // The snapshot ends before the new save, so that a restart can still drop this save.
  if (compacts_next_ || entry_bytes_ > kSmallLog + saved_.state.size() + saved_.snapshot.size()) {
    calls.push_back({.kind = kSaveSnapshot,
                     .number = saves_,
                     .bytes = labgob::Encode(StateAndSnapshot(saved_.state, saved_.snapshot))});
    entry_bytes_ = 0;
  }
  Difference change = Compare(saved_.state, save.bytes);
  compacts_next_ = save.has_extra && save.extra != saved_.snapshot;
  if (compacts_next_) change.snapshot = saved_.snapshot = save.extra;
  saved_.state = save.bytes;
  ++saves_;
  calls.push_back({.kind = kAppend, .bytes = labgob::Encode(change)});
  entry_bytes_ += calls.back().bytes.size();
  calls.push_back({.kind = kFlush});
  return calls;
}

}  // namespace tests
