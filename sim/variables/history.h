// Part of Raftlab, under the MIT License (see LICENSE).
//
// The changes that a query asks for. The latest ones are kept, because they lead to the failure.
// Older changes are merged into a base state, so a long run needs little memory.

#ifndef RAFTLAB_SIM_VARIABLES_HISTORY_H_
#define RAFTLAB_SIM_VARIABLES_HISTORY_H_

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/variable_recorder.h"
#include "sim/variables/changes.h"
#include "sim/variables/name_filter.h"

namespace sim::variables {

struct Change {
  Context context;
  FieldChange field;
  std::shared_ptr<Event> event;  // keeps that of the context alive
};

// Fields sort by machine, and then in the order of their declarations.
struct FieldKey {
  explicit FieldKey(const Change& change)
      : node(change.context.node), position(change.field.position), path(change.field.path) {}
  auto operator<=>(const FieldKey&) const = default;

  NodeId node;
  std::vector<size_t> position;
  std::string path;
};

class History {
 public:
  explicit History(const Query& query) : query_(query), filter_(query.names) {}

  void Add(Change change);

  // The last merged change of each field, with all items of the field as added ones. A query for the
  // state merges all changes up to its time.
  const std::map<FieldKey, Change>& base() const { return base_; }
  const std::deque<Change>& recent() const { return recent_; }
  std::deque<Change>& recent() { return recent_; }
  // The number of changes before the recent ones.
  size_t merged_count() const { return merged_count_; }

  // These describe the whole run, whatever the query has chosen.
  const std::set<std::string>& paths() const { return paths_; }
  const std::set<NodeId>& nodes() const { return nodes_; }
  std::string UnknownName() const { return filter_.UnknownName(); }

 private:
  bool Select(Change* change);
  void Merge(Change change);

  const Query& query_;
  NameFilter filter_;
  std::map<FieldKey, Change> base_;
  std::deque<Change> recent_;
  size_t recent_bytes_ = 0;
  size_t merged_count_ = 0;
  std::set<std::string> paths_;
  std::set<NodeId> nodes_;
  std::map<NodeId, Nanos> latest_times_;
};

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_HISTORY_H_
