// Part of Raftlab, under the MIT License (see LICENSE).
//
// The part of SimulatedDisk that decides the doubts, and the choice of outcomes.

#include <algorithm>
#include <iterator>
#include <set>

#include "absl/strings/str_cat.h"
#include "storage/folder.h"
#include "tests/storage/diagnosis/words.h"
#include "tests/storage/simulated_disk.h"

namespace tests {
namespace {

using storage::kSectorBytes;
using storage::Operation;
using DoubtList = std::vector<SimulatedDisk::Doubt>;
using Outcome = SimulatedDisk::Outcome;

// Each value once: the newest first, and the durable one last.
template <class Value, class Version>
std::vector<Value> NewestFirst(const std::vector<Version>& versions, Value durable) {
  std::vector<Value> options;
  for (auto it = versions.rbegin(); it != versions.rend(); ++it) {
    const bool is_known = std::ranges::count(options, *it) > 0;
    if (options.empty() || (!is_known && *it != durable)) options.push_back(*it);
  }
  if (options.empty() || options.back() != durable) options.push_back(durable);
  return options;
}

void NoteLoss(int64_t operation, SimulatedDisk::Loss::Kind kind, SimulatedDisk::Loss* loss) {
  if (operation >= loss->oldest) return;
  loss->oldest = operation;
  loss->oldest_kind = kind;
}

uint64_t DrawGarbage(sim::Choices& chance) {
  return chance.Chance(1, 2, "garbage") ? 1 + chance.Choose(1 << 30, "garbage-bytes") : 0;
}

// Counts like an odometer. Returns false after the last outcome.
bool Advance(const DoubtList& doubts, std::vector<int>* options) {
  for (size_t i = 0; i < doubts.size(); ++i) {
    if (++(*options)[i] < doubts[i].options) return true;
    (*options)[i] = 0;
  }
  return false;
}

// One doubt is lost and all others arrive; or one sector arrives and all other sectors are lost.
Outcome LonelyOutcome(const DoubtList& doubts, size_t lonely, bool is_lost) {
  Outcome outcome;
  for (size_t i = 0; i < doubts.size(); ++i) {
    const bool loses = is_lost ? i == lonely : i != lonely && doubts[i].is_sector;
    outcome.options.push_back(loses ? doubts[i].options - 1 : 0);
  }
  return outcome;
}

}  // namespace

std::vector<std::string_view> SimulatedDisk::OptionsOf(const File& file, int64_t sector) {
  return NewestFirst(file.sectors.at(sector).values, BytesOfSector(file.durable, sector));
}

std::vector<int64_t> SimulatedDisk::LengthsOf(const File& file) {
  return NewestFirst<int64_t>(file.lengths.values, std::ssize(file.durable));
}

std::vector<SimulatedDisk::Doubt> SimulatedDisk::Doubts() const {
  std::vector<Doubt> doubts(name_changes_.size());
  const auto add = [&doubts](size_t options, bool is_sector) {
    if (options > 1) doubts.push_back({static_cast<int>(options), is_sector});
  };
  for (const auto& [id, file] : files_) {
    add(LengthsOf(file).size(), false);
    for (const auto& [sector, versions] : file.sectors) add(OptionsOf(file, sector).size(), true);
  }
  return doubts;
}

SimulatedDisk::Loss SimulatedDisk::CutPower(const Outcome& outcome) {
  Loss loss;
  auto choice = outcome.options.begin();
  DecideNames(&choice, &loss);
  for (auto& [id, file] : files_) {
    const auto named = std::ranges::find(names_, id, &Names::value_type::second);
    Loss unseen;  // of a file without a name
    const bool has_name = named != names_.end();
    DecideFile(file, has_name ? named->first : "", outcome.garbage, &choice,
               has_name ? &loss : &unseen);
  }
  SyncNames();
  return loss;
}

void SimulatedDisk::DecideNames(Choice* choice, Loss* loss) {
  names_ = durable_names_;
  std::set<std::string> stuck;  // a name changes in order, so nothing survives behind a lost change
  for (const NameChange& change : name_changes_) {
    const bool is_lost = *(*choice)++ != 0;
    if (!is_lost && !stuck.contains(change.from) && !stuck.contains(change.to)) {
      Rename(change, &names_);
      continue;
    }
    stuck.insert({change.from, change.to});
    stuck.erase("");
    using enum Operation::Kind;
    const Operation undone = change.from.empty() ? Operation{kCreate, change.to}
                                                 : Operation{change.to.empty() ? kRemove : kRename,
                                                             change.from, 0, change.to};
    loss->phrases.push_back(InWords(undone) + " is undone");
    loss->undoes_create |= undone.kind == kCreate;
    loss->undoes_rename |= undone.kind == kRename;
    NoteLoss(change.operation, Loss::Kind::kName, loss);
  }
}

void SimulatedDisk::DecideFile(File& file, const std::string& name, uint64_t garbage,
                               Choice* choice, Loss* loss) {
  if (file.sectors.empty() && file.dropped.empty() && file.lengths.values.empty()) {
    std::ranges::replace(file.marks, kWritten, kKept);
    return;
  }
  const auto choose = [choice](const auto& options) {
    return options[options.size() > 1 ? *(*choice)++ : 0];
  };
  const int64_t length = choose(LengthsOf(file));
  std::map<int64_t, std::string_view> chosen;
  for (const auto& [sector, versions] : file.sectors) {
    chosen[sector] = choose(OptionsOf(file, sector));
  }
  std::string left;
  for (int64_t sector = 0; sector < SectorsOf(length); ++sector) {
    left += chosen.contains(sector) ? chosen[sector] : BytesOfSector(file.durable, sector);
    while (std::ssize(left) < std::min(length, (sector + 1) * kSectorBytes)) {
      left += static_cast<char>(garbage == 0 ? 0 : sim::Mix(garbage, left.size()));
      loss->has_gap = true;
    }
  }
  left.resize(length);

  std::vector<int64_t> lost;
  file.marks.resize(SectorsOf(std::max(length, std::ssize(file.cache))), kLost);
  for (int64_t sector = 0; sector < SectorsOf(std::ssize(file.cache)); ++sector) {
    if (BytesOfSector(left, sector).starts_with(BytesOfSector(file.cache, sector))) {
      if (file.marks[sector] == kWritten) file.marks[sector] = kKept;
      continue;
    }
    file.marks[sector] = kLost;
    lost.push_back(sector);
    if (chosen.contains(sector)) NoteLoss(file.sectors[sector].since, Loss::Kind::kBytes, loss);
    if (file.dropped.contains(sector)) NoteLoss(file.dropped[sector], Loss::Kind::kDropped, loss);
  }
  if (!lost.empty()) loss->phrases.push_back(QuotedName(name) + " loses " + SectorsInWords(lost));
  if (length != std::ssize(file.cache)) {
    loss->phrases.push_back(
        absl::StrCat(QuotedName(name), " has ", length, " bytes, not ", file.cache.size()));
    loss->shortens_file |= length < std::ssize(file.cache);
    NoteLoss(file.lengths.since, Loss::Kind::kBytes, loss);
  }
  const int64_t last = file.written_by.empty() ? file.lengths.since : file.written_by.back();
  file.written_by.resize(SectorsOf(length), last);
  file = {.cache = left, .durable = left, .written_by = file.written_by, .marks = file.marks};
}

// ---- Outcomes. ----

Outcome WorstOutcome(const DoubtList& doubts) {
  Outcome outcome;
  for (const SimulatedDisk::Doubt& doubt : doubts) outcome.options.push_back(doubt.options - 1);
  return outcome;
}

Outcome RandomOutcome(const DoubtList& doubts, sim::Choices& chance) {
  Outcome outcome{.garbage = DrawGarbage(chance)};
  for (const SimulatedDisk::Doubt& doubt : doubts) {
    // A lost length or name hides many sectors, so it is rarer.
    const bool is_open = doubt.is_sector || chance.Chance(1, 2, "in-doubt");
    outcome.options.push_back(is_open ? static_cast<int>(chance.Choose(doubt.options, "lost")) : 0);
  }
  return outcome;
}

std::vector<Outcome> OutcomesOf(const DoubtList& doubts, size_t most, sim::Choices& chance) {
  size_t count = 1;
  for (const SimulatedDisk::Doubt& doubt : doubts)
    count = std::min(count * doubt.options, most + 1);
  std::vector<int> options(doubts.size());
  std::vector<Outcome> outcomes = {{options}};
  if (count <= most) {
    while (Advance(doubts, &options)) outcomes.push_back({options, DrawGarbage(chance)});
    return outcomes;
  }
  outcomes.push_back(WorstOutcome(doubts));
  const size_t first = chance.Choose(doubts.size(), "first-lonely");
  for (size_t i = 0; i < 2 * doubts.size() && 4 * outcomes.size() < 3 * most; ++i) {
    outcomes.push_back(LonelyOutcome(doubts, (first + i) % doubts.size(), i < doubts.size()));
    outcomes.back().garbage = DrawGarbage(chance);
  }
  while (outcomes.size() < most) outcomes.push_back(RandomOutcome(doubts, chance));
  return outcomes;
}

}  // namespace tests
