// Part of Raftlab, under the MIT License (see LICENSE).
//
// Stages 2F and 2G: the members of a cluster, and how log entries and snapshots contain them.

#ifndef RAFTLAB_RAFT_MEMBERS_H_
#define RAFTLAB_RAFT_MEMBERS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "labgob/labgob.h"

namespace raft {

struct Members {
  std::set<int> voters;
  std::set<int> learners;    // receive the log, but count in no majority
  std::set<int> old_voters;  // 2G: in the joint phase, their majority is needed, too

  bool operator==(const Members&) const = default;
};
BOOST_DESCRIBE_STRUCT(Members, (), (voters, learners, old_voters))

// One change of the members. A new server first becomes a learner, and then a voter.
enum class Change : uint8_t { kAddLearner, kPromote, kRemove };

// Stands before and after members among bytes.
inline constexpr std::string_view kMembersMark = "\x01members\x01";

// Returns the members as bytes.
//
//   A members entry is a log entry with these bytes as its command.
//   A snapshot begins with these bytes. The service's own snapshot follows (section 7).
//
// No command or snapshot of a service begins like this.
inline std::string ToBytes(const Members& members);

// The members in such a command or snapshot, or nothing if there are none.
inline std::optional<Members> MembersIn(std::string_view bytes);

// The service's part of a snapshot, which may begin with members.
inline std::string WithoutMembers(std::string_view snapshot);

// For logs and reports: "{0 1 2}", "{0 1 2} + {3}" with a learner, "{0 1 2}->{3 4 5}" in the joint
// phase.
inline std::string ToString(const Members& members);

// The definitions of the four functions above. A friend that is defined in a class template
// is an ordinary function, but it is compiled only in a source that uses it. g++ 12 requires a
// template parameter in each signature.
template <class SameMembers, class String>
struct MembersDefinitions {
  friend std::string ToBytes(const SameMembers& members) {
    return std::string(kMembersMark).append(labgob::Encode(members)).append(kMembersMark);
  }

  friend std::optional<SameMembers> MembersIn(std::string_view bytes) {
    if (!bytes.starts_with(kMembersMark)) return std::nullopt;
    bytes.remove_prefix(kMembersMark.size());
    auto members = labgob::Decode<SameMembers>(bytes.substr(0, bytes.find(kMembersMark)));
    if (!members.ok()) return std::nullopt;
    return *std::move(members);
  }

  friend String WithoutMembers(std::string_view snapshot) {
    if (!MembersIn(snapshot).has_value()) return std::string(snapshot);
    const size_t end = snapshot.find(kMembersMark, kMembersMark.size());
    return std::string(snapshot.substr(end + kMembersMark.size()));
  }

  friend std::string ToString(const SameMembers& members) {
    const auto text = [](const std::set<int>& servers) {
      return absl::StrCat("{", absl::StrJoin(servers, " "), "}");
    };
    return absl::StrCat(members.old_voters.empty() ? "" : text(members.old_voters) + "->",
                        text(members.voters),
                        members.learners.empty() ? "" : " + " + text(members.learners));
  }
};
static_assert(sizeof(MembersDefinitions<Members, std::string>) > 0);  // instantiates the class

}  // namespace raft

#endif  // RAFTLAB_RAFT_MEMBERS_H_
