// Part of Raftlab, under the MIT License (see LICENSE).
//
// The place of a disk in its cluster. Raft is safe only if each server keeps its own disk for ever,
// and if the members stay the same. So each disk records them, and servers compare their records
// before they exchange a message.

#ifndef RAFTLAB_SERVE_DISK_IDENTITY_H_
#define RAFTLAB_SERVE_DISK_IDENTITY_H_

#include <cstdint>
#include <string>
#include <vector>

#include <boost/describe.hpp>

#include "absl/status/status.h"

namespace serve {

// The facts that a server knows about one member. 0 means that it does not know yet.
struct Member {
  uint64_t disk = 0;   // a random number, from the day on which its disk was made
  uint64_t start = 0;  // a random number, from its last start
  bool operator==(const Member&) const = default;
};
BOOST_DESCRIBE_STRUCT(Member, (), (disk, start))

struct Identity {
  std::string cluster;  // its name
  int lab = 0;
  int servers = 0;                 // --servers
  std::vector<std::string> hosts;  // --hosts
  int self = 0;
  std::vector<Member> members;
  std::vector<uint64_t> starts;  // all starts of this server; an old copy of a disk lacks some

  bool is_whole() const { return self >= 0 && self < std::ssize(members); }
  const Member& own() const { return members[static_cast<size_t>(self)]; }
  bool operator==(const Identity&) const = default;
};
BOOST_DESCRIBE_STRUCT(Identity, (), (cluster, lab, servers, hosts, self, members, starts))

// "n1"
std::string ServerName(int server);

// Checks that two servers belong together. An error ends a sentence about the server of `own`:
//   DataLoss          its disk is not the disk that the other server knows, or an old copy of it
//   PermissionDenied  the other server is a stranger
absl::Status CheckFellow(const Identity& own, const Identity& other);
// Adds the other server's knowledge. REQUIRES: CheckFellow() has passed.
void LearnFrom(const Identity& other, Identity* own);

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_IDENTITY_H_
