// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/world/write_evidence.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace sim::variables {
namespace {

size_t SizeBefore(const Write& write) { return write.size + write.removed - write.added.size(); }

// Assigning to a single item is neither.
bool ShrinksOrReplaces(const Write& write) {
  return write.removed > write.added.size() || write.removed > 1;
}

// The latest write of the only field that fits the access, or null.
const Write* OnlyFieldAt(const BadIndex& access, const std::vector<const Write*>& latest) {
  const auto address = reinterpret_cast<uintptr_t>(access.container);
  std::set<std::string_view> seen;
  std::vector<const Write*> fitting;
  for (const Write* write : latest) {
    if (!seen.insert(write->path).second || !write->is_sequence) continue;
    const bool is_elsewhere = address != 0 && address != write->container;
    if (write->size == access.size && !is_elsewhere) fitting.push_back(write);
  }
  // Several fields are often empty. One that has just become so is the likeliest.
  if (fitting.size() > 1)
    std::erase_if(fitting, [](const Write* write) { return write->size >= SizeBefore(*write); });
  return fitting.size() == 1 ? fitting.front() : nullptr;
}

}  // namespace

std::vector<const Write*> LatestWritesOf(NodeId node, std::span<const Write> writes) {
  std::vector<const Write*> latest;
  for (auto write = writes.rbegin(); write != writes.rend(); ++write) {
    if (write->node != node) continue;
    if (write->place.empty()) break;  // a power cut
    latest.push_back(&*write);
  }
  return latest;
}

std::string ChangeText(const Write& write) {
  constexpr size_t kShortDetail = 48;  // a longer one lists whole items
  const bool has_short_detail =
      write.details.size() == 1 && write.details.front().words.size() <= kShortDetail;
  const bool is_resized = write.removed != write.added.size();
  if (is_resized && !has_short_detail) {
    return absl::StrFormat("%s %s from size %d to %d", write.path,
                           write.size < SizeBefore(write) ? "shrank" : "grew", SizeBefore(write),
                           write.size);
  }
  if (write.details.empty()) return absl::StrFormat("%s changed", write.path);
  const Detail& first = write.details.front();
  return absl::StrFormat("%s: %s%s", first.path, first.words,
                         write.details.size() > 1 ? ", and more" : "");
}

std::vector<std::string> WriteLines(const Write& write, const std::string& what) {
  return {absl::StrFormat("n%d at %.3f s, %s: %s", write.node,
                          static_cast<double>(write.moment.at) / 1e9, write.cause, what),
          absl::StrFormat("  %s", write.place)};
}

std::string TraceOptions(const std::vector<std::string_view>& paths, NodeId node) {
  std::vector<std::string> names;
  for (const std::string_view path : paths) {
    if (std::ranges::count(names, path) == 0) names.emplace_back(path);
  }
  return names.empty() ? ""
                       : absl::StrFormat("--var %s --node %d", absl::StrJoin(names, ","), node);
}

std::optional<IndexedContainer> FindContainer(const BadIndex& access,
                                              const std::vector<const Write*>& latest) {
  const Write* const field = OnlyFieldAt(access, latest);
  if (field == nullptr) return std::nullopt;
  // Without an address, the container may also be a local variable or a part of a message.
  const std::string which =
      access.container != nullptr
          ? absl::StrFormat("The container is %s.", field->path)
          : absl::StrFormat("The container may be %s, which has that size.", field->path);
  const auto last = std::ranges::find_if(latest, [field](const Write* write) {
    return write->path == field->path && ShrinksOrReplaces(*write);
  });
  if (last == latest.end()) {
    return IndexedContainer{
        field->path,
        {absl::StrFormat("%s It has %s since n%d started.", which,
                         access.size == 0 ? "been empty" : "not shrunk", field->node)}};
  }
  const Write& write = **last;
  IndexedContainer found{field->path, WriteLines(write, ChangeText(write))};
  found.lines.insert(found.lines.begin(), which + " This write last shrank or replaced it:");
  if (static_cast<size_t>(access.index) < SizeBefore(write)) found.removal = &write;
  return found;
}

}  // namespace sim::variables
