// Part of Raftlab, under the MIT License (see LICENSE).
//
// The disks of one lab on this machine: DATA/lab3/n0/saved, and so on. This class decides whether a
// start fits them. A disk is made only together with all others, never in place of a lost one.

#ifndef RAFTLAB_SERVE_DISK_DATA_FOLDER_H_
#define RAFTLAB_SERVE_DISK_DATA_FOLDER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "serve/disk/disk.h"
#include "serve/disk/files.h"

namespace serve {

// A start, as the user has typed it.
struct StartPlan {
  std::string data;
  int lab = 0;
  int servers = 0;  // --servers
  int members = 0;  // all servers of all groups
  std::vector<std::string> hosts;
  int port = 0;
  std::set<int> here;     // the servers of this machine
  std::set<int> without;  // these servers stay down, so their disks do not matter
  bool fresh = false;
  bool moved = false;  // the hosts have new names
};

// An error has several sentences, with the way out. Its code is FailedPrecondition if the disks are
// whole, but the options do not fit them.
class DataFolder {
 public:
  // `random` never returns 0.
  DataFolder(Files* files, StartPlan plan, std::function<uint64_t()> random);

  // Checks all disks. Makes them for a new cluster, and converts those of the first format. It writes
  // nothing before all checks have passed.
  absl::Status Prepare();
  // Checks one disk again, and records a start of its server. REQUIRES: Prepare() has passed.
  absl::StatusOr<Disk> Open(int server) const;

  std::string FolderOf(int server) const;
  // A new cluster stays new until NoteBegun(), also across starts.
  bool is_new() const;
  absl::Status NoteBegun() const;

 private:
  using Found = std::map<int, absl::StatusOr<Contents>>;  // for each folder of a server

  absl::StatusOr<Found> ReadAll(bool only_identity) const;
  absl::Status CheckUnclaimed(const Found& found) const;
  absl::Status Create(const Found& found);
  absl::Status Resume(const Found& found);
  Identity NewCluster() const;
  Identity ChooseCluster(const Found& found) const;
  absl::Status CheckOptions(const Found& found) const;
  // Returns the disk's contents, with an identity in any case.
  absl::StatusOr<Contents> Check(int server, const Found& found) const;

  Files* const files_;
  const StartPlan plan_;
  const std::function<uint64_t()> random_;
  const std::string folder_;  // of the lab
  Identity cluster_;          // the facts that all disks share
};

// Adds the reason and the ways out to a sentence about the disk of a server.
absl::Status LostDiskError(int server, const std::string& sentence);

}  // namespace serve

#endif  // RAFTLAB_SERVE_DISK_DATA_FOLDER_H_
