// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/simulated_disk.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "storage/folder.h"

namespace tests {

using storage::kSectorBytes;
using storage::Operation;

int64_t SimulatedDisk::SectorsOf(int64_t bytes) {
  return (bytes + kSectorBytes - 1) / kSectorBytes;
}

std::string_view SimulatedDisk::BytesOfSector(const std::string& file, int64_t sector) {
  if (sector >= SectorsOf(std::ssize(file))) return "";
  return std::string_view(file).substr(sector * kSectorBytes, kSectorBytes);
}

// ---- Operations. ----

bool SimulatedDisk::IsPossible(const Operation& operation) const {
  using enum Operation::Kind;
  const auto is_name = [](const std::string& name) {
    return !name.empty() && name.size() <= storage::kLongestName;
  };
  if (operation.kind == kSyncFolder) return true;
  if (operation.kind == kCreate) return is_name(operation.name);
  if (operation.kind > kSyncFolder || !names_.contains(operation.name)) return false;
  if (operation.kind == kRename) return is_name(operation.bytes);
  return operation.offset >= 0 &&
         operation.offset <= storage::kLargestFile - std::ssize(operation.bytes);
}

void SimulatedDisk::Apply(const Operation& operation, bool fails) {
  using enum Operation::Kind;
  const auto found = names_.find(operation.name);
  const int id = found != names_.end() ? found->second : -1;
  if (operation.kind == kWrite) {
    Write(files_.at(id), operation.offset, operation.bytes);
  } else if (operation.kind == kSync) {
    fails ? FailSync(files_.at(id)) : Sync(files_.at(id));
  } else if (fails || operation.kind == kRead) {
    // Nothing changes.
  } else if (operation.kind == kSyncFolder) {
    SyncNames();
  } else if (operation.kind == kCreate && id < 0) {
    files_.emplace(files_made_, File());
    ChangeName({.to = operation.name, .file = files_made_++});
  } else if (operation.kind == kCreate || operation.kind == kTruncate) {
    Resize(files_.at(id), operation.kind == kCreate ? 0 : operation.offset);
  } else {
    ChangeName({operation.name, operation.kind == kRename ? operation.bytes : "", id});
  }
  ++operations_;
}

void SimulatedDisk::Write(File& file, int64_t offset, const std::string& bytes) {
  if (bytes.empty()) return;
  const int64_t old_length = std::ssize(file.cache);
  const int64_t end = offset + std::ssize(bytes);
  if (end > old_length) {
    // The length may also stop in the middle of a write. Its last border of sectors stands for that.
    const int64_t border = (end - 1) / kSectorBytes * kSectorBytes;
    if (border > old_length) NoteLength(file, border);
    NoteLength(file, end);
    file.cache.resize(end);
  }
  file.cache.replace(offset, bytes.size(), bytes);
  Touch(file, std::min(offset, old_length), end);
}

void SimulatedDisk::Resize(File& file, int64_t length) {
  const int64_t old_length = std::ssize(file.cache);
  if (length == old_length) return;
  file.cache.resize(length);
  NoteLength(file, length);
  Touch(file, std::min(length, old_length), std::max(length, old_length));
}

void SimulatedDisk::Touch(File& file, int64_t begin, int64_t end) {
  const int64_t sectors = SectorsOf(std::ssize(file.cache));
  file.marks.resize(sectors, kSynced);
  file.written_by.resize(sectors);
  for (int64_t sector = begin / kSectorBytes; sector < SectorsOf(end); ++sector) {
    const std::string_view bytes = BytesOfSector(file.cache, sector);
    if (bytes != BytesOfSector(file.durable, sector) || file.sectors.contains(sector)) {
      Versions<std::string>& versions = file.sectors[sector];
      if (versions.values.empty()) versions.since = operations_;
      versions.values.emplace_back(bytes);
    }
    file.dropped.erase(sector);
    if (sector >= sectors) continue;
    file.marks[sector] = kWritten;
    file.written_by[sector] = operations_;
  }
}

void SimulatedDisk::NoteLength(File& file, int64_t length) {
  if (file.lengths.values.empty()) file.lengths.since = operations_;
  file.lengths.values.push_back(length);
}

void SimulatedDisk::Sync(File& file) {
  file.durable.resize(file.cache.size());
  file.marks.resize(SectorsOf(std::ssize(file.cache)));
  for (const auto& [sector, versions] : file.sectors) {
    const std::string& bytes = versions.values.back();
    if (!bytes.empty()) file.durable.replace(sector * kSectorBytes, bytes.size(), bytes);
  }
  for (char& mark : file.marks) mark = mark == kDamaged ? kDamaged : kSynced;
  for (const auto& [sector, operation] : file.dropped) {
    if (sector < std::ssize(file.marks)) file.marks[sector] = kLost;
  }
  file.sectors.clear();
  file.lengths = {};
}

void SimulatedDisk::FailSync(File& file) {
  for (const auto& [sector, versions] : file.sectors) file.dropped[sector] = versions.since;
  std::ranges::replace(file.marks, kWritten, kLost);
  file.sectors.clear();
}

void SimulatedDisk::ChangeName(const NameChange& change) {
  Rename(change, &names_);
  name_changes_.push_back(change);
  name_changes_.back().operation = operations_;
}

void SimulatedDisk::Rename(const NameChange& change, Names* names) {
  names->erase(change.from);
  if (!change.to.empty()) (*names)[change.to] = change.file;
}

void SimulatedDisk::SyncNames() {
  durable_names_ = names_;
  name_changes_.clear();
  std::set<int> named;
  for (const auto& [name, id] : names_) named.insert(id);
  std::erase_if(files_, [&](const auto& entry) { return !named.contains(entry.first); });
}

// ---- Damage. ----

std::vector<SimulatedDisk::Sector> SimulatedDisk::WrittenBefore(int64_t operation) const {
  std::vector<Sector> sectors;
  for (const auto& [name, id] : names_) {
    const std::vector<int64_t>& written_by = files_.at(id).written_by;
    for (int64_t sector = 0; sector < std::ssize(written_by); ++sector) {
      if (written_by[sector] < operation) sectors.push_back({name, sector, written_by[sector]});
    }
  }
  return sectors;
}

void SimulatedDisk::Spoil(const Sector& sector, Damage damage, uint64_t random) {
  File& file = files_.at(names_.at(sector.file));
  std::string bytes(BytesOfSector(file.cache, sector.number));
  if (damage == Damage::kOneBit) {
    bytes[random / 8 % bytes.size()] ^= static_cast<char>(1 << random % 8);
  } else {
    for (char& byte : bytes) {
      random = sim::Mix(random, 1);
      byte = static_cast<char>(damage == Damage::kZeros ? 0 : random);
    }
  }
  file.durable = file.cache.replace(sector.number * kSectorBytes, bytes.size(), bytes);
  file.marks[sector.number] = kDamaged;
}

// ---- Queries. ----

std::map<std::string, std::string> SimulatedDisk::Files() const {
  std::map<std::string, std::string> files;
  for (const auto& [name, id] : names_) files[name] = files_.at(id).cache;
  return files;
}

uint64_t SimulatedDisk::Hash() const {
  uint64_t hash = 0;
  for (const auto& [name, id] : names_) {
    hash = sim::HashBytes(files_.at(id).cache, sim::HashBytes(name, hash));
  }
  return hash;
}

int64_t SimulatedDisk::TotalLength() const {
  int64_t length = 0;
  for (const auto& [id, file] : files_) length += std::ssize(file.cache);
  return length;
}

int64_t SimulatedDisk::LengthOf(const std::string& name) const {
  const auto found = names_.find(name);
  return found != names_.end() ? std::ssize(files_.at(found->second).cache) : 0;
}

std::map<std::string, std::string> SimulatedDisk::Marks() const {
  std::map<std::string, std::string> marks;
  for (const auto& [name, id] : names_) marks[name] = files_.at(id).marks;
  return marks;
}

bool SimulatedDisk::IsNameDurable(const std::string& name) const {
  return durable_names_.contains(name) && durable_names_.at(name) == names_.at(name);
}

}  // namespace tests
