// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/added_fields.h"

#include <map>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "labgob/labgob.h"
#include "tests/oracles/rules.h"

namespace tests {
namespace {

bool IsPreVoteName(std::string name) {
  std::erase(name, '_');
  absl::AsciiStrToLower(&name);
  return name == "prevote" || name == "isprevote";
}

// The first unknown field of each struct. Each run is a process of its own.
std::map<std::string, std::string>& UnknownFields() {
  static auto* const fields = new std::map<std::string, std::string>;
  return *fields;
}

}  // namespace

std::string_view LabelOfRaftCall(std::string_view method, std::string_view args) {
  if (method != "Raft.RequestVote") return "";
  // The bytes contain the names of their fields, so most solutions need no decoding.
  if (absl::AsciiStrToLower(std::string(args)).find("pre") == std::string::npos) return "";
  const std::vector<std::string> words = absl::StrSplit(
      labgob::Describe(args).value_or(""), absl::ByAnyChar("{}:, "), absl::SkipEmpty());
  for (size_t i = 0; i + 1 < words.size(); ++i) {
    if (IsPreVoteName(words[i]) && (words[i + 1] == "true" || words[i + 1] == "1"))
      return "[pre-vote]";
  }
  return "";
}

void NoteAddedField(std::string_view message, const std::string& field) {
  const bool is_of_entry = field.find('.') != field.npos;
  if (!is_of_entry && !IsPreVoteName(field))
    UnknownFields().try_emplace(std::string(message), field);
}

std::string CaveatOnAddedField(const sim::Rule& rule) {
  const bool is_about_votes =
      rule.stage == "2A" || &rule == &raft_rules::kSaveTerm || &rule == &raft_rules::kSaveVote;
  const auto found = UnknownFields().find(is_about_votes ? "RequestVoteArgs" : "AppendEntriesArgs");
  if (found == UnknownFields().end() || !(is_about_votes || rule.stage == "2B")) return "";
  return absl::StrFormat("The tests ignore your field `%s` of %s, which could explain this. %s.",
                         found->second, found->first,
                         is_about_votes ? "If it marks a pre-vote, make it `bool pre_vote`"
                                        : "Figure 2 applies to every such request");
}

}  // namespace tests
