// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/value_origin.h"

#include <algorithm>
#include <cstdlib>
#include <set>

#include "absl/strings/numbers.h"

namespace sim::variables {
namespace {

// Latest first. The constructor's writes count only after a restart, where they may come from the disk.
std::vector<const Write*> WritesSinceBoot(NodeId node, std::span<const Write> writes) {
  std::vector<const Write*> latest;
  for (auto write = writes.rbegin(); write != writes.rend(); ++write) {
    if (write->node != node) continue;
    if (write->event->trigger.kind == Trigger::Kind::kPowerCut) return latest;
    latest.push_back(&*write);
  }
  std::erase_if(latest, [](const Write* write) { return write->is_initial; });
  return latest;
}

// True if the change has written the field, or the struct or item that contains it.
bool HasWritten(const Write& write, const Detail& detail, std::string_view path) {
  if (!path.starts_with(detail.path)) return false;
  const std::string_view rest = path.substr(detail.path.size());
  if (rest.empty() || rest.starts_with('.')) return true;
  if (!rest.starts_with('[')) return false;
  if (detail.kind != Detail::Kind::kResized || detail.path != write.path) return true;
  const size_t position = std::strtoull(&rest[1], nullptr, 10);
  return position >= write.begin && position < write.begin + write.added.size();
}

std::optional<ValueSource> LastWriteOf(std::string_view path,
                                       const std::vector<const Write*>& latest) {
  for (const Write* write : latest) {
    for (const Detail& detail : write->details) {
      if (HasWritten(*write, detail, path)) return ValueSource{write, &detail};
    }
  }
  return std::nullopt;
}

std::optional<int64_t> NumberIn(const ReadField& field) {
  int32_t number = 0;  // so that differences cannot overflow
  return absl::SimpleAtoi(field.text, &number) ? std::optional<int64_t>(number) : std::nullopt;
}

// Code often subtracts 1 or 2 from a field. It may also subtract another field, such as the index of a
// snapshot. Many fields fit in that way by chance, so they count only if none fits directly. If such
// a difference is negative, the subtracted field is a source too: the other number may be from a message.
std::vector<ReadField> PossibleSources(int64_t index, const std::vector<ReadField>& reads) {
  const auto fits = [index](const ReadField& field, int64_t offset) {
    const std::optional<int64_t> value = NumberIn(field);
    return value.has_value() && *value - offset >= index - 1 && *value - offset - 2 <= index;
  };
  std::vector<ReadField> direct;
  std::vector<ReadField> with_offset;
  for (const ReadField& field : reads) {
    const auto is_offset = [&](const ReadField& other) {
      return &other != &field && fits(field, NumberIn(other).value_or(0));
    };
    if (fits(field, 0)) {
      direct.push_back(field);
    } else if (const auto offset = std::ranges::find_if(reads, is_offset); offset != reads.end()) {
      const bool may_be_chance = index < 0 && !with_offset.empty();
      if (may_be_chance) continue;
      if (index < 0) with_offset.push_back(*offset);
      with_offset.push_back(field);
    }
  }
  return direct.empty() ? with_offset : direct;
}

// Empty if it is no field. Without its address, the container must be the only one of its size.
std::string_view ContainerOf(const BadIndex& access, const std::vector<const Write*>& latest) {
  const auto address = reinterpret_cast<uintptr_t>(access.container);
  std::set<std::string_view> seen;
  std::vector<std::string_view> fitting;
  for (const Write* write : latest) {
    const bool is_elsewhere = address != 0 && address != write->address;
    if (!seen.insert(write->path).second || write->shape != Shape::kSequence || is_elsewhere)
      continue;
    if (write->size == access.size) fitting.push_back(write->path);
  }
  return fitting.size() == 1 ? fitting.front() : "";
}

// The last write that shrank the container, if the index was valid before it.
std::optional<ValueSource> FindRemoval(const BadIndex& access,
                                       const std::vector<const Write*>& latest) {
  const std::string_view container = ContainerOf(access, latest);
  for (const Write* write : latest) {
    if (write->path != container || write->size >= write->size_before()) continue;
    if (static_cast<size_t>(access.index) >= write->size_before() || write->details.empty()) break;
    return ValueSource{write, &write->details.front()};
  }
  return std::nullopt;
}

}  // namespace

std::vector<ValueSource> FindOrigins(NodeId node, const std::vector<ReadField>& reads,
                                     const std::optional<BadIndex>& access,
                                     std::span<const Write> writes) {
  constexpr size_t kMostFields = 2;
  const std::vector<const Write*> latest = WritesSinceBoot(node, writes);
  std::vector<ValueSource> origins;
  // A field that only the first constructor has written has no origin to show.
  std::vector<ReadField> written = reads;
  std::erase_if(written, [&latest](const ReadField& it) {
    return !LastWriteOf(it.path, latest).has_value();
  });
  for (const ReadField& field :
       access.has_value() ? PossibleSources(access->index, written) : written) {
    const std::optional<ValueSource> origin = LastWriteOf(field.path, latest);
    const bool is_new =
        origin.has_value() && std::ranges::count(origins, origin->write, &ValueSource::write) == 0;
    if (is_new && origins.size() < kMostFields) origins.push_back(*origin);
  }
  if (access.has_value()) {
    if (const std::optional<ValueSource> removal = FindRemoval(*access, latest))
      origins.push_back(*removal);
  }
  // The code has worked with the older values before, so the newest one is the likeliest culprit.
  std::ranges::sort(origins, std::greater(), &ValueSource::write);
  return origins;
}

}  // namespace sim::variables
