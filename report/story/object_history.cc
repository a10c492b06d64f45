// Part of Raftlab, under the MIT License (see LICENSE).

#include "report/story/object_history.h"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <set>

#include "absl/strings/match.h"

namespace sim::variables {
namespace {

// Decides which changes belong to the object.
class ObjectFinder {
 public:
  ObjectFinder(const StateObject& object, std::span<const Write> writes)
      : subscript_('[' + object.subscript + ']'),
        is_number_(!object.subscript.starts_with('"')),
        number_(std::strtoull(object.subscript.c_str(), nullptr, 10)) {
    if (is_number_) containers_ = LikeliestContainers(writes);
  }

  bool Contains(const Write& write, const Detail& detail) const {
    if (!is_number_) return absl::StrContains(detail.path, subscript_);
    return containers_.contains(write.path) && HasNumber(write, detail);
  }

 private:
  bool HasNumber(const Write& write, const Detail& detail) const {
    if (detail.path != write.path)
      return detail.path.compare(write.path.size(), subscript_.size(), subscript_) == 0;
    const size_t end = write.begin + std::max(write.removed, write.added.size());
    return write.shape == Shape::kSequence && write.begin <= number_ && number_ < end;
  }

  // A small number may also be the subscript of a peer, or of a request that waits for its entry. Those
  // containers are smaller. Among equally large ones, that of the objects has the most writers. Other
  // containers that grow along with it hold further parts of the same objects.
  std::set<std::string_view> LikeliestContainers(std::span<const Write> writes) const {
    struct Container {
      size_t first_size = 0;
      size_t largest_size = 0;
      std::set<Site> statements = {};
    };
    std::map<std::string_view, Container> containers;
    for (const Write& write : writes) {
      if (!write.is_container() || write.is_initial) continue;
      Container& container =
          containers.try_emplace(write.path, Container{write.size}).first->second;
      container.largest_size = std::max(container.largest_size, write.size);
      for (const Detail& detail : write.details) {
        if (HasNumber(write, detail)) container.statements.insert(write.site);
      }
    }
    std::erase_if(containers, [](const auto& it) { return it.second.statements.empty(); });
    const auto rank = [](const auto& it) {
      return std::pair(it.second.largest_size, it.second.statements.size());
    };
    if (containers.empty()) return {};
    const auto& [likeliest, largest] = *std::ranges::max_element(containers, {}, rank);
    std::set<std::string_view> chosen = {likeliest};
    for (const auto& [path, container] : containers) {
      if (2 * (container.largest_size - container.first_size) > largest.largest_size)
        chosen.insert(path);
    }
    return chosen;
  }

  const std::string subscript_;
  const bool is_number_;
  const size_t number_;
  std::set<std::string_view> containers_;
};

}  // namespace

std::vector<SelectedEvent> HistoryOf(const StateObject& object, const Stream& stream, Nanos until,
                                     size_t most) {
  if (object.subscript.empty()) return {};
  const ObjectFinder finder(object, stream.writes);
  return LatestDistinct(stream, until, most, [&finder](const Write& write, const Detail& detail) {
    return detail.form != Detail::Form::kTime && finder.Contains(write, detail);
  });
}

}  // namespace sim::variables
