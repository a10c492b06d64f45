// Part of Raftlab, under the MIT License (see LICENSE).

#include "serve/disk/data_folder.h"

#include <algorithm>
#include <utility>
#include <zlib.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace serve {
namespace {

constexpr char kNewMark[] = "not-begun";  // an empty file
constexpr char kOrFresh[] =
    "\nFor a new cluster, give another --data, or erase this one with --fresh.";

bool IsForeignName(const std::string& name) {
  return !name.starts_with('.') && !name.ends_with(".new") && name != kNewMark;
}

absl::Status UnknownFormatError(const std::string& sentence) {
  return absl::UnimplementedError(
      sentence +
      " A later release may have written it, or its beginning is damaged. Nothing was changed."
      "\nUse that release, or give another --data. Even --fresh leaves such files alone.");
}

// A disk of the first format gets its number from its contents. So a conversion can go on after a
// crash, and accepts no other file in its place.
uint64_t NumberOfOldDisk(const Contents& contents) {
  const auto crc = [](const std::string& bytes) -> uint64_t {
    return crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
  };
  return crc(contents.state) << 32 | crc(contents.snapshot) | 1;
}

const Identity* IdentityIn(const absl::StatusOr<Contents>& disk) {
  return disk.ok() && disk->identity ? &*disk->identity : nullptr;
}

bool IsUnused(const absl::StatusOr<Contents>& disk) {
  return IdentityIn(disk) != nullptr && disk->identity->starts.empty() && disk->state.empty() &&
         disk->snapshot.empty();
}

std::string HostsOption(const std::vector<std::string>& hosts) {
  return hosts.empty() ? "no --hosts" : "--hosts " + absl::StrJoin(hosts, ",");
}

}  // namespace

absl::Status LostDiskError(int server, const std::string& sentence) {
  const std::string name = ServerName(server);
  return absl::DataLossError(absl::StrCat(
      sentence, "\n", name, " cannot start: it would forget its votes and entries, and the cluster",
      " could lose acknowledged writes. You can\n  put its latest file back, or\n  go on without ",
      name, " (at a start, add --without ", server,
      "), or\n  erase all of the cluster's data with --fresh."));
}

DataFolder::DataFolder(Files* files, StartPlan plan, std::function<uint64_t()> random)
    : files_(files),
      plan_(std::move(plan)),
      random_(std::move(random)),
      folder_(absl::StrCat(plan_.data, "/lab", plan_.lab)) {}

std::string DataFolder::FolderOf(int server) const { return folder_ + "/" + ServerName(server); }

bool DataFolder::is_new() const { return files_->Read(folder_ + "/" + kNewMark).ok(); }

absl::Status DataFolder::NoteBegun() const {
  const absl::Status status = files_->Remove(folder_ + "/" + kNewMark);
  return status.ok() ? files_->SyncFolder(folder_) : status;
}

absl::StatusOr<DataFolder::Found> DataFolder::ReadAll(bool only_identity) const {
  Found found;
  const auto names = files_->List(folder_);
  if (absl::IsNotFound(names.status())) return found;
  if (!names.ok()) return names.status();
  for (const std::string& name : *names) {
    int server = -1;
    if (!absl::SimpleAtoi(name.substr(1), &server) || name != ServerName(server)) continue;
    absl::StatusOr<Contents> disk = ReadDisk(files_, FolderOf(server), only_identity);
    const auto others = files_->List(FolderOf(server));
    if (absl::IsNotFound(disk.status()) && others.ok() &&
        std::ranges::any_of(*others, IsForeignName)) {
      disk = absl::UnimplementedError(
          absl::StrCat(disk.status().message(), " Its folder has unknown files."));
    }
    found.emplace(server, std::move(disk));
  }
  if (found.empty() && std::ranges::any_of(*names, IsForeignName)) {
    return UnknownFormatError(folder_ + " has unknown files, and no disk.");
  }
  return found;
}

absl::Status DataFolder::Prepare() {
  const absl::StatusOr<Found> found = ReadAll(/*only_identity=*/false);
  if (!found.ok()) return found.status();
  // Several machines may share the folder. Then each looks after its own disks.
  Found own;
  for (const auto& [server, disk] : *found) {
    if (plan_.hosts.empty() || plan_.here.contains(server)) own.emplace(server, disk);
  }
  const auto is_unused = [](const auto& entry) { return IsUnused(entry.second); };
  if (plan_.fresh) return Create(own);
  if (!std::ranges::all_of(own, is_unused)) return Resume(*found);
  const absl::Status status = CheckUnclaimed(*found);
  return status.ok() ? Create(own) : status;
}

// This machine has no disk in use. But the disks of other servers may show that it had one.
absl::Status DataFolder::CheckUnclaimed(const Found& found) const {
  for (const auto& [other, disk] : found) {
    if (IsUnused(disk)) continue;
    const Identity* identity = IdentityIn(disk);
    for (const int server : plan_.here) {
      const auto place = static_cast<size_t>(server);
      if (identity != nullptr && place < identity->members.size() &&
          identity->members[place].disk == 0) {
        continue;
      }
      return absl::FailedPreconditionError(absl::StrCat(
          folder_, " has the disk of ", ServerName(other), ", but not that of ", ServerName(server),
          ". Give the --hosts and --self of the last start.", kOrFresh));
    }
  }
  return absl::OkStatus();
}

Identity DataFolder::NewCluster() const {
  // Several machines must find the same name without a message.
  return {.cluster = plan_.hosts.empty()
                         ? absl::StrCat(absl::Hex(random_()))
                         : absl::StrCat(absl::StrJoin(plan_.hosts, ","), ":", plan_.port),
          .lab = plan_.lab,
          .servers = plan_.servers,
          .hosts = plan_.hosts,
          .members = std::vector<Member>(static_cast<size_t>(plan_.members))};
}

absl::Status DataFolder::Create(const Found& found) {
  for (const auto& [server, disk] : found) {
    if (!absl::IsUnimplemented(disk.status())) continue;
    return UnknownFormatError(std::string(disk.status().message()));
  }
  cluster_ = NewCluster();
  for (const int server : plan_.here)
    cluster_.members[static_cast<size_t>(server)].disk = random_();
  absl::Status status = MakeFolders(files_, folder_);
  if (status.ok() && plan_.here.contains(0)) {
    status = files_->Create(folder_ + "/" + kNewMark).status();
  }
  if (status.ok()) status = files_->SyncFolder(folder_);
  for (const int server : plan_.here) {
    Contents empty = {.identity = cluster_};
    empty.identity->self = server;
    // A folder without its file means a lost disk, so a new folder gets its name last.
    const std::string folder = FolderOf(server) + (found.contains(server) ? "" : ".new");
    if (status.ok()) status = files_->MakeFolder(folder);
    if (status.ok()) status = Disk::Write(files_, folder, std::move(empty)).status();
    if (status.ok() && !found.contains(server)) status = files_->Rename(folder, FolderOf(server));
  }
  for (const auto& [server, disk] : found) {  // those of a larger cluster
    if (!status.ok() || plan_.here.contains(server)) continue;
    for (const char* name : {kDiskFile, kNewDiskFile, ""}) {
      files_->Remove(absl::StrCat(FolderOf(server), "/", name)).IgnoreError();
    }
  }
  return status.ok() ? files_->SyncFolder(folder_) : status;
}

absl::Status DataFolder::Resume(const Found& found) {
  cluster_ = ChooseCluster(found);
  if (absl::Status status = CheckOptions(found); !status.ok()) return status;
  std::map<int, Contents> converted;
  for (const int server : plan_.here) {
    if (plan_.without.contains(server)) continue;
    absl::StatusOr<Contents> contents = Check(server, found);
    if (!contents.ok()) return contents.status();
    if (contents->identity != found.at(server)->identity) converted[server] = *std::move(contents);
  }
  for (auto& [server, contents] : converted) {
    const absl::Status status = Disk::Write(files_, FolderOf(server), std::move(contents)).status();
    if (!status.ok()) return status;
  }
  return files_->SyncFolder(folder_);  // the last start may have ended before it did this
}

// Takes the word of most disks, because one of them may be from elsewhere.
Identity DataFolder::ChooseCluster(const Found& found) const {
  Identity chosen = NewCluster();
  std::map<std::string, int> votes;
  int most = 0;
  for (const auto& [server, disk] : found) {
    const Identity* identity = IdentityIn(disk);
    if (identity == nullptr || identity->lab != plan_.lab || !plan_.here.contains(server) ||
        plan_.without.contains(server) || ++votes[identity->cluster] <= most) {
      continue;
    }
    most = votes[identity->cluster];
    chosen = *identity;
  }
  chosen.starts.clear();
  for (size_t i = 0; i < chosen.members.size(); ++i) {
    Member& member = chosen.members[i];
    member.start = 0;
    const auto disk = found.find(static_cast<int>(i));
    const bool is_old = disk != found.end() && disk->second.ok() && !disk->second->identity;
    if (is_old && member.disk == 0) member.disk = NumberOfOldDisk(*disk->second);
  }
  return chosen;
}

absl::Status DataFolder::CheckOptions(const Found& found) const {
  const auto misfit = [this](const auto&... words) {
    return absl::FailedPreconditionError(absl::StrCat(folder_, words..., kOrFresh));
  };
  if (cluster_.servers != plan_.servers || std::ssize(cluster_.members) != plan_.members) {
    return misfit(
        " belongs to a cluster with --servers ", cluster_.servers,
        ". Use that number: with other members, a majority could miss acknowledged writes.");
  }
  if (cluster_.hosts != plan_.hosts && !plan_.moved) {
    return misfit(
        " belongs to a cluster with ", HostsOption(cluster_.hosts),
        ". Start it in the same way. If its disks have moved to other hosts, add --moved.");
  }
  // In the first format, only the folders show the members.
  const auto is_old = [](const auto& entry) {
    return entry.second.ok() && !entry.second->identity;
  };
  const auto is_recorded = [](const auto& entry) { return IdentityIn(entry.second) != nullptr; };
  if (std::ranges::none_of(found, is_old) || std::ranges::any_of(found, is_recorded)) {
    return absl::OkStatus();
  }
  const int last = found.rbegin()->first;
  const auto is_beyond = [&](int server) {
    return server > last && !plan_.without.contains(server);
  };
  if (last < plan_.members && std::ranges::none_of(plan_.here, is_beyond)) return absl::OkStatus();
  return misfit(" has disks up to ", ServerName(last), ", but this start has servers up to ",
                ServerName(plan_.members - 1),
                ". Give the --servers and --hosts of the last start.",
                last < plan_.members ? " If a disk is lost, add --without and its number."
                                     : " Remove the folders that an older cluster has left.");
}

absl::StatusOr<Contents> DataFolder::Check(int server, const Found& found) const {
  const std::string path = absl::StrCat(FolderOf(server), "/", kDiskFile);
  const auto lost = [&](const auto&... words) {
    return LostDiskError(server, absl::StrCat(path, " ", words..., "."));
  };
  if (!found.contains(server)) return lost("is missing");
  absl::StatusOr<Contents> disk = found.at(server);
  const std::string why(disk.status().message());
  if (absl::IsUnimplemented(disk.status())) {
    return UnknownFormatError(
        absl::StrCat(why, " The others can start with --without ", server, "."));
  }
  if (!disk.ok()) return LostDiskError(server, why);
  if (!disk->identity) {
    disk->identity = cluster_;
    disk->identity->self = server;
    disk->identity->members[static_cast<size_t>(server)].disk = NumberOfOldDisk(*disk);
  }
  Identity& own = *disk->identity;
  if (own.lab != plan_.lab) return lost("is a disk of lab ", own.lab);
  if (own.cluster != cluster_.cluster || own.members.size() != cluster_.members.size()) {
    return lost("is a disk of another cluster");
  }
  if (own.self != server) return lost("is the disk of ", ServerName(own.self));
  const uint64_t known = cluster_.members[static_cast<size_t>(server)].disk;
  if (known != 0 && known != own.own().disk) return lost("is not the disk that the cluster knows");
  for (const auto& [other, theirs] : found) {
    const Identity* witness = IdentityIn(theirs);
    if (witness == nullptr || !plan_.here.contains(other)) continue;
    const absl::Status status = CheckFellow(own, *witness);
    if (absl::IsDataLoss(status)) return lost(status.message());
  }
  own.hosts = plan_.hosts;
  return disk;
}

absl::StatusOr<Disk> DataFolder::Open(int server) const {
  absl::StatusOr<Found> found = ReadAll(/*only_identity=*/true);
  if (!found.ok()) return found.status();
  found->insert_or_assign(server, ReadDisk(files_, FolderOf(server)));
  absl::StatusOr<Contents> contents = Check(server, *found);
  if (!contents.ok()) return contents.status();
  Identity& own = *contents->identity;
  own.members[static_cast<size_t>(server)].start = own.starts.emplace_back(random_());
  // The new file has no torn end, and shows at once whether the folder can be written.
  return Disk::Write(files_, FolderOf(server), *std::move(contents));
}

}  // namespace serve
