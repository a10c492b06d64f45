// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/shardkv/diagnosis/shard_fields.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <set>

#include "absl/strings/str_format.h"

namespace tests::service {
namespace {

// The last subscript of a field, such as the second one of `outbox_[][].is_sent`.
struct Dimension {
  Form form = Form::kOther;
  std::unordered_map<const char*, size_t>
      numbers;  // by the address of the path; SIZE_MAX for any other key
  std::set<size_t> all;
  bool is_applied = false;
};

std::map<std::string, Dimension> InnermostDimensions(const FieldHistory& history) {
  std::map<std::string, Dimension> dimensions;
  std::unordered_map<const char*, Dimension*> known;
  for (const Change* change : history.changes()) {
    if (!history.GroupOf(change->node()).starts_with("group")) continue;
    Dimension*& dimension = known[change->path.data()];
    if (dimension == nullptr) {
      const std::vector<std::string_view> subscripts = SubscriptsOf(change->path);
      size_t number = SIZE_MAX;
      if (!subscripts.empty())
        std::from_chars(subscripts.back().begin(), subscripts.back().end(), number);
      dimension = &dimensions[FieldOf(change->path)];
      dimension->form = change->detail->form;
      dimension->numbers[change->path.data()] = number;
      dimension->all.insert(number);
    }
    if (change->is_applied) dimension->is_applied = true;
  }
  return dimensions;
}

bool IsLowered(const Change* change) { return change->text().empty() || change->text() == "false"; }

}  // namespace

ShardFields::ShardFields(const FieldHistory& history, size_t shards) {
  const std::map<std::string, Dimension> dimensions = InnermostDimensions(history);
  bool has_replicated_state = false;
  for (const auto form : {Form::kFlag, Form::kItem, Form::kNumber}) {
    for (const auto& [field, dimension] : dimensions) {
      if (dimension.form != form || *dimension.all.rbegin() >= shards) continue;
      // A short list of numbers may be anything, such as a group's servers.
      const size_t needed = form == Form::kNumber ? shards : 1;
      if (dimension.all.size() < needed) continue;
      shards_.insert(dimension.numbers.begin(), dimension.numbers.end());
      if (dimension.is_applied) has_replicated_state = true;
    }
    if (has_replicated_state && form == Form::kItem) break;
  }
}

std::optional<size_t> ShardFields::ShardOf(const Change& change) const {
  const auto shard = shards_.find(change.path.data());
  return shard != shards_.end() ? std::optional(shard->second) : std::nullopt;
}

std::vector<const Change*> ShardFields::Of(const State& state, size_t shard) const {
  std::vector<const Change*> leaves;
  for (const auto& [path, change] : state) {
    if (ShardOf(*change) == shard) leaves.push_back(change);
  }
  if (!std::ranges::all_of(leaves, IsLowered)) std::erase_if(leaves, IsLowered);
  std::stable_partition(leaves.begin(), leaves.end(), [](const Change* it) {
    return it->detail->form == Form::kFlag && it->text() != "true";
  });
  return leaves;
}

std::string ShardFields::SignatureOf(const State& state, size_t shard) const {
  std::string signature;
  for (const Change* change : Of(state, shard)) {
    if (!IsLowered(change))
      absl::StrAppendFormat(&signature, "%s=%s;", FieldOf(change->path), change->text());
  }
  return signature;
}

}  // namespace tests::service
