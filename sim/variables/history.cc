// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/history.h"

#include <algorithm>
#include <iterator>

namespace sim::variables {
namespace {

// About 30,000 usual changes. A browser reads them in a moment.
constexpr size_t kMostRecentBytes = 6 << 20;

size_t BytesOfText(const Change& change) {
  constexpr size_t kContext = 160;  // its numbers, place and cause
  size_t bytes = kContext + change.field.text.size();
  for (const std::string& item : change.field.added) bytes += item.size();
  for (const Detail& detail : change.field.details)
    bytes += detail.path.size() + detail.before.size() + detail.after.size();
  return bytes;
}

}  // namespace

void History::Add(Change change) {
  paths_.insert(change.field.path);
  nodes_.insert(change.context.node);
  // A machine's clock runs ahead during a step, so a power cut may seem to come before the last write.
  // But each splice builds on the one before, so a limit in time must not leave a gap.
  Nanos& latest = latest_times_[change.context.node];
  latest = std::max(latest, change.context.moment.at);
  change.context.moment.at = latest;
  if (!Select(&change)) return;
  if (query_.kind == Query::Kind::kState) return Merge(std::move(change));
  // For an inspector the first changes matter too, and its run is short.
  if (query_.kind == Query::Kind::kEvents) return recent_.push_back(std::move(change));
  recent_bytes_ += BytesOfText(change);
  recent_.push_back(std::move(change));
  while (recent_bytes_ > kMostRecentBytes && recent_.size() > 1) {
    recent_bytes_ -= BytesOfText(recent_.front());
    Merge(std::move(recent_.front()));
    recent_.pop_front();
  }
}

// Removes what the query does not need, and returns false if that is all. The names come first, because
// a name is known even if it matches only on another machine or at another time.
bool History::Select(Change* change) {
  FieldChange& field = change->field;
  if (query_.kind == Query::Kind::kChanges) {
    std::erase_if(field.details, [this](const Detail& detail) {
      return !filter_.Matches(detail.path, *detail.type);
    });
    if (field.details.empty()) return false;
    field.added = {};
  } else if (!filter_.Matches(field.path, *field.type)) {
    return false;
  }
  const Context& context = change->context;
  if (!query_.nodes.empty() && !query_.nodes.contains(context.node)) return false;
  return context.moment.at >= query_.from && context.moment.at <= query_.until;
}

void History::Merge(Change change) {
  ++merged_count_;
  Change& merged = base_[FieldKey(change)];
  std::vector<std::string> items = std::move(merged.field.added);
  FieldChange& field = change.field;
  const auto begin = items.begin() + static_cast<ptrdiff_t>(std::exchange(field.begin, 0));
  const auto gap =
      items.erase(begin, begin + static_cast<ptrdiff_t>(std::exchange(field.removed, 0)));
  items.insert(gap, std::make_move_iterator(field.added.begin()),
               std::make_move_iterator(field.added.end()));
  field.added = std::move(items);
  merged = std::move(change);
}

}  // namespace sim::variables
