// Part of Raftlab, under the MIT License (see LICENSE).
//
// Fields are matched by name, so that a message may gain fields. Therefore even a wrong type decodes.

#include <algorithm>

#include "absl/strings/str_format.h"
#include "labgob/schema.h"
#include "labrpc/labrpc.h"
#include "sim/races/misuse.h"

namespace labrpc::internal {
namespace {

using labgob::Schema;

Schema::Node OutermostType(std::string_view bytes) {
  labgob::Reader in(bytes);
  const absl::StatusOr<Schema> schema = Schema::Parse(in);
  return schema.ok() ? schema->node(schema->root()) : Schema::Node{};
}

// Returns a field that only `one` has, or "".
std::string_view OwnField(const Schema::Node& one, const Schema::Node& other) {
  for (const Schema::Field& field : one.fields) {
    if (std::ranges::count(other.fields, field.name, &Schema::Field::name) == 0) return field.name;
  }
  return "";
}

}  // namespace

void CheckType(std::string_view bytes, const labgob::Type& type) {
  if (!sim::races::SeeksMisuse()) return;
  const sim::races::Uninstrumented unwatched;
  if (bytes.starts_with(type.header)) return;
  const Schema::Node sent = OutermostType(bytes);
  const Schema::Node wanted = OutermostType(type.header);
  if (sent.name == wanted.name || OwnField(sent, wanted).empty() || OwnField(wanted, sent).empty())
    return;
  sim::races::TellMisuse(
      absl::StrFormat("expects the type %s, but the other side sends %s. So `%s` is lost, and `%s` "
                      "keeps its initial value",
                      wanted.name, sent.name, OwnField(sent, wanted), OwnField(wanted, sent)));
}

}  // namespace labrpc::internal
