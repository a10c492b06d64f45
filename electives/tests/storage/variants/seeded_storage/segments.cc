// Part of Raftlab, under the MIT License (see LICENSE).

#include "storage/segments.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "sim/sim.h"
#include "storage/checksum.h"
#include "storage/design_choices.h"

namespace storage {
namespace {

constexpr int64_t kHead = 24;  // checksum, length, and a random number or zero

int64_t Padded(int64_t bytes) {
  static const int64_t unit = kFormat.OneOf<int64_t>("padding", {1, 1, 8, kSectorBytes, 256});
  return (bytes + unit - 1) / unit * unit;
}

}  // namespace

std::string Segments::NameOf(int64_t first) { return absl::StrCat("from-", first); }

std::string Segments::RecordOf(int64_t index, const std::string& entry) {
  const uint64_t noise = kTools.Flag("random bytes") ? sim::Random()() : 0;
  std::string rest = Fixed(entry.size()) + Fixed(noise) + entry;
  rest.resize(Padded(kHead + std::ssize(entry)) - 8);
  return Fixed(Checksum(rest, index)) + rest;
}

std::vector<std::string> Segments::Parse(int64_t first, Segment* segment) {
  const std::string& bytes = segment->bytes;
  std::vector<std::string> entries;
  int64_t place = 0;
  while (place + kHead <= std::ssize(bytes)) {
    const int64_t length = FixedAt(bytes, place + 8);
    if (length < 0 || length > std::ssize(bytes)) break;
    const int64_t size = Padded(kHead + length);
    const std::string rest = bytes.substr(place + 8, size - 8);
    if (bytes.substr(place, 8) != Fixed(Checksum(rest, first + std::ssize(entries)))) break;
    entries.push_back(rest.substr(kHead - 8, length));
    segment->begins.push_back(place);
    place += size;
  }
  segment->bytes.resize(place);
  return entries;
}

std::vector<std::string> Segments::Load(int64_t snapshot_index, int64_t mark) {
  for (const std::string& name : store_->List()) {
    int64_t first = 0;
    if (name.starts_with("from-") && absl::SimpleAtoi(name.substr(5), &first)) {
      segments_[first].bytes = store_->Read(name).value_or("");
    }
  }
  std::vector<std::string> entries;
  next_ = snapshot_index + 1;
  for (auto& [first, segment] : segments_) {
    if (first > next_) store_->ReportDamage(NameOf(first));  // a hole
    // Zeros at the end are reserved room. If damage has made them, then a later entry is missing.
    const size_t size = segment.bytes.find_last_not_of('\0') + 1;
    int64_t index = first;
    for (std::string& entry : Parse(first, &segment)) {
      if (index++ == next_) {
        entries.push_back(std::move(entry));
        ++next_;
      }
    }
    if (segment.bytes.size() < size && index <= mark) store_->ReportDamage(NameOf(first));
  }
  if (next_ <= mark) store_->ReportDamage("the last segment");
  Repair();
  DropThrough(snapshot_index);
  return entries;
}

void Segments::Repair() {
  const int64_t room = kFiles.OneOf<int64_t>("reserved bytes", {0, 0, 2048});
  for (const auto& [first, segment] : segments_) {
    if (kRecovery.Flag("writes new files")) {
      store_->Replace(NameOf(first), segment.bytes);
    } else if (first == segments_.rbegin()->first) {
      store_->Truncate(NameOf(first), std::ssize(segment.bytes));
      store_->Write(NameOf(first), 0, segment.bytes);
      if (room > 0) store_->Truncate(NameOf(first), std::ssize(segment.bytes) + room);
      store_->Sync(NameOf(first));
    }
    written_ = std::ssize(segment.bytes);
  }
}

void Segments::Add(const std::string& entry) {
  static const int64_t full = kFiles.OneOf<int64_t>("segment bytes", {1, 200, 1000, 4096});
  if (segments_.empty() || (is_synced_ && written_ >= full)) {
    segments_[next_] = {};
    store_->Create(NameOf(next_));
    written_ = 0;
    has_new_name_ = true;
  }
  Segment& last = segments_.rbegin()->second;
  last.begins.push_back(std::ssize(last.bytes));
  last.bytes += RecordOf(next_++, entry);
  is_synced_ = false;
  if (kEarlyWrites.Flag("each entry")) WriteRest();
}

void Segments::WriteRest() {
  const auto& [first, last] = *segments_.rbegin();
  const int64_t step = kEarlyWrites.OneOf<int64_t>("bytes at once", {24, 100, 1 << 20, 1 << 20});
  for (; written_ < std::ssize(last.bytes); written_ += step) {
    store_->Write(NameOf(first), written_, std::string_view(last.bytes).substr(written_, step));
  }
  written_ = std::ssize(last.bytes);
}

void Segments::Sync() {
  if (std::exchange(is_synced_, true)) return;
  WriteRest();
  store_->Sync(NameOf(segments_.rbegin()->first));
  if (std::exchange(has_new_name_, false)) store_->SyncFolder();
}

void Segments::DropFrom(int64_t index) {
  // From back to front, so that a crash leaves no hole.
  while (segments_.rbegin()->first > index) {
    store_->Remove(NameOf(segments_.rbegin()->first));
    store_->SyncFolder();
    segments_.erase(std::prev(segments_.end()));
  }
  auto& [first, last] = *segments_.rbegin();
  written_ = last.begins[index - first];
  last.bytes.resize(written_);
  last.begins.resize(index - first);
  next_ = index;
  if (kTruncation.Flag("writes a new file") && written_ < 100) {
    store_->Replace(NameOf(first), last.bytes);
  } else {
    store_->Truncate(NameOf(first), written_);
    store_->Sync(NameOf(first));
  }
}

void Segments::DropThrough(int64_t index) {
  while (!segments_.empty()) {
    const auto& [first, segment] = *segments_.begin();
    if (first + std::ssize(segment.begins) > index + 1) break;
    store_->Remove(NameOf(first));
    segments_.erase(segments_.begin());
  }
  store_->SyncFolder();
  next_ = std::max(next_, index + 1);
}

}  // namespace storage
