// Part of Raftlab, under the MIT License (see LICENSE).
//
// The disk under a storage::Folder, on the judge's side. This class is the fault model of lab S.
//
// It knows two versions of each file and of the folder: the cache, which reads see, and the durable
// one. Each difference between them is a doubt, and a power cut decides all doubts.

#ifndef RAFTLAB_TESTS_STORAGE_SIMULATED_DISK_H_
#define RAFTLAB_TESTS_STORAGE_SIMULATED_DISK_H_

#include <cstdint>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/choices.h"
#include "storage/operation.h"

namespace tests {

class SimulatedDisk {
 public:
  // An unsynced sector, length or change of a name. Its option 0 is the newest state, and its last
  // option is the synced state.
  struct Doubt {
    int options = 2;
    bool is_sector = false;
  };
  struct Outcome {
    std::vector<int> options;  // one for each doubt
    uint64_t garbage = 0;      // fills the bytes that have not arrived; 0 gives zeros
  };
  // The harm of a power cut.
  struct Loss {
    std::vector<std::string> phrases;  // such as: "log" loses sector 3
    // The number of the oldest operation that was undone, and its kind of change.
    int64_t oldest = std::numeric_limits<int64_t>::max();
    enum class Kind { kBytes, kName, kDropped } oldest_kind = Kind::kBytes;
    bool has_gap = false;
    bool shortens_file = false;
    bool undoes_create = false;
    bool undoes_rename = false;
  };
  // The state of a sector, as reports print it.
  enum Mark : char { kSynced = '#', kWritten = 'w', kKept = '+', kLost = 'x', kDamaged = '!' };
  struct Sector {
    std::string file;
    int64_t number = 0;
    int64_t written_by = 0;  // the number of the last operation
  };
  enum class Damage { kOneBit, kZeros, kGarbage };

  // False if no Folder would send this operation.
  bool IsPossible(const storage::Operation& operation) const;
  // REQUIRES: it is possible. A Write() that fails has only the bytes that were written.
  void Apply(const storage::Operation& operation, bool fails);

  std::vector<Doubt> Doubts() const;
  // REQUIRES: the outcome fits Doubts().
  Loss CutPower(const Outcome& outcome);
  // The sectors whose last write had a lower number than `operation`.
  std::vector<Sector> WrittenBefore(int64_t operation) const;
  // REQUIRES: no doubts.
  void Spoil(const Sector& sector, Damage damage, uint64_t random);

  // The files as reads see them.
  std::map<std::string, std::string> Files() const;
  uint64_t Hash() const;
  // The lengths of all files together.
  int64_t TotalLength() const;
  // 0 for a missing file.
  int64_t LengthOf(const std::string& name) const;
  // A Mark for each sector of each file. Lost sectors may lie behind the end of their file.
  std::map<std::string, std::string> Marks() const;
  bool IsNameDurable(const std::string& name) const;
  // The number of applied operations.
  int64_t operations() const { return operations_; }

 private:
  // The versions of something since its last sync, oldest first.
  template <class Value>
  struct Versions {
    int64_t since = 0;  // the operation that made the first one
    std::vector<Value> values;
  };
  struct File {
    std::string cache;
    std::string durable;
    std::map<int64_t, Versions<std::string>> sectors;  // the unsynced ones
    Versions<int64_t> lengths;
    // A failed sync has made these sectors clean without a write. Each has its operation.
    std::map<int64_t, int64_t> dropped;
    std::vector<int64_t> written_by;  // the last operation, for each sector
    std::string marks;
  };
  // Create() has no `from`, and Remove() has no `to`.
  struct NameChange {
    std::string from;
    std::string to;
    int file = 0;
    int64_t operation = 0;
  };
  using Names = std::map<std::string, int>;
  using Choice = std::vector<int>::const_iterator;

  static int64_t SectorsOf(int64_t bytes);
  // A sector at the end of a file, or behind it, is short or empty.
  static std::string_view BytesOfSector(const std::string& file, int64_t sector);

  void Write(File& file, int64_t offset, const std::string& bytes);
  void Resize(File& file, int64_t length);
  // The cache has changed from the byte `begin` to the byte `end`.
  void Touch(File& file, int64_t begin, int64_t end);
  void NoteLength(File& file, int64_t length);
  static void Sync(File& file);
  static void FailSync(File& file);
  void ChangeName(const NameChange& change);
  static void Rename(const NameChange& change, Names* names);
  void SyncNames();

  // These take one option for each of their doubts.
  void DecideNames(Choice* choice, Loss* loss);
  static void DecideFile(File& file, const std::string& name, uint64_t garbage, Choice* choice,
                         Loss* loss);
  static std::vector<std::string_view> OptionsOf(const File& file, int64_t sector);
  static std::vector<int64_t> LengthsOf(const File& file);

  std::map<int, File> files_;  // a file has a number, and keeps it under each name
  int files_made_ = 0;
  Names names_;
  Names durable_names_;
  std::vector<NameChange> name_changes_;  // the unsynced ones
  int64_t operations_ = 0;
};

// Returns all outcomes of these doubts if there are at most `most`. Otherwise it draws `most` of
// them, and begins with the extreme ones. The seed decides between zeros and garbage.
std::vector<SimulatedDisk::Outcome> OutcomesOf(const std::vector<SimulatedDisk::Doubt>& doubts,
                                               size_t most, sim::Choices& chance);
SimulatedDisk::Outcome RandomOutcome(const std::vector<SimulatedDisk::Doubt>& doubts,
                                     sim::Choices& chance);
// Only synced data survives.
SimulatedDisk::Outcome WorstOutcome(const std::vector<SimulatedDisk::Doubt>& doubts);

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_SIMULATED_DISK_H_
