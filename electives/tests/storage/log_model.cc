// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/storage/log_model.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "tests/storage/diagnosis/words.h"

namespace tests {
namespace {

using storage::Contents;
using storage::LogCall;

void Perform(const LogCall& call, Contents* log) {
  using enum LogCall::Kind;
  if (call.kind == kAppend) log->entries.push_back(call.bytes);
  if (call.kind == kSaveTermAndVote) {
    log->term = call.number;
    log->voted_for = call.voted_for;
  }
  while (call.kind == kTruncateFrom && log->last_index() >= call.number) log->entries.pop_back();
  if (call.kind == kSaveSnapshot) {
    const int64_t later = std::max<int64_t>(0, log->last_index() - call.number);
    log->entries.erase(log->entries.begin(), log->entries.end() - later);
    log->snapshot_index = call.number;
    log->snapshot = call.bytes;
  }
}

// True if the contents have the values that this SaveTermAndVote() or SaveSnapshot() sets.
bool HasValuesOf(const LogCall& call, const Contents& contents) {
  return call.kind == LogCall::Kind::kSaveSnapshot
             ? contents.snapshot_index == call.number && contents.snapshot == call.bytes
             : contents.term == call.number && contents.voted_for == call.voted_for;
}

}  // namespace

void LogModel::Add(const LogCall& call) {
  Perform(call, &newest_);
  changes_.push_back({.call = call, .index = newest_.last_index()});
}

void LogModel::Keep(const Promise& promise) {
  for (; promised_changes_ < changes_.size(); ++promised_changes_) {
    changes_[promised_changes_].promise = promise;
    Perform(changes_[promised_changes_].call, &promised_);
  }
}

bool LogModel::GoBackTo(const Contents& contents) {
  Contents state = promised_;
  size_t done = promised_changes_;
  for (; state != contents; ++done) {
    if (done == changes_.size()) return false;
    LogCall& call = changes_[done].call;
    // A truncation may have removed only its last few entries.
    if (call.kind == LogCall::Kind::kTruncateFrom &&
        contents.entries.size() < state.entries.size()) {
      Contents partly = state;
      partly.entries.resize(contents.entries.size());
      if (partly == contents && partly.last_index() >= call.number) {
        call.number = partly.last_index() + 1;
      }
    }
    Perform(call, &state);
  }
  abandoned_.insert(abandoned_.end(), changes_.begin() + done, changes_.end());
  changes_.resize(done);
  newest_ = contents;
  return true;
}

// ---- Mistakes. ----

LogModel::Mistake LogModel::FindMistake(const Contents& contents) const {
  std::optional<Mistake> mistake = FindOlderState(contents);
  if (!mistake) mistake = FindWrongField(contents, LogCall::Kind::kSaveTermAndVote);
  if (!mistake) mistake = FindWrongField(contents, LogCall::Kind::kSaveSnapshot);
  for (size_t i = 0; !mistake && i < contents.entries.size(); ++i) {
    mistake = FindWrongEntry(contents.snapshot_index + 1 + i, contents.entries[i]);
  }
  if (mistake) return *mistake;
  // The first missing entry is lost, unless a later call has removed it.
  const int64_t missing = contents.last_index() + 1;
  for (size_t i = changes_.size(); i-- > 0;) {
    const LogCall& call = changes_[i].call;
    if (call.kind == LogCall::Kind::kTruncateFrom && call.number <= missing) break;
    const bool made_it = call.kind == LogCall::Kind::kAppend && changes_[i].index == missing;
    if (made_it && i < promised_changes_) return Lost(changes_[i]);
  }
  return {.words = "returned the effect of a later call without that of an earlier call"};
}

std::optional<LogModel::Mistake> LogModel::FindOlderState(const Contents& contents) const {
  std::optional<Mistake> mistake;
  Contents state;
  for (size_t i = 0; i < promised_changes_; ++i) {
    if (state == contents) mistake = Lost(changes_[i]);
    Perform(changes_[i].call, &state);
  }
  return mistake;
}

std::optional<LogModel::Mistake> LogModel::FindWrongField(const Contents& contents,
                                                          LogCall::Kind kind) const {
  const Change* replaced_by = nullptr;  // the last promised change behind these values
  bool were_saved = HasValuesOf({.kind = kind}, contents);  // a new log has them
  for (size_t i = 0; i < changes_.size(); ++i) {
    if (changes_[i].call.kind != kind) continue;
    if (HasValuesOf(changes_[i].call, contents)) {
      were_saved = true;
      replaced_by = nullptr;
    } else if (i < promised_changes_) {
      replaced_by = &changes_[i];
    }
  }
  if (were_saved) return replaced_by != nullptr ? std::optional(Lost(*replaced_by)) : std::nullopt;
  const std::string values =
      kind == LogCall::Kind::kSaveSnapshot
          ? absl::StrFormat("the snapshot %s with the index %d", Quoted(contents.snapshot),
                            contents.snapshot_index)
          : absl::StrFormat("term %d with vote %d", contents.term, contents.voted_for);
  return Mistake{Mistake::Kind::kApart, "returned " + values + ", but no call has saved this pair"};
}

std::optional<LogModel::Mistake> LogModel::FindWrongEntry(int64_t index,
                                                          const std::string& entry) const {
  const auto appends = [&entry](const Change& change) {
    return change.call.kind == LogCall::Kind::kAppend && change.call.bytes == entry;
  };
  const Change* removed_by = nullptr;
  std::optional<int64_t> its_index;
  for (size_t i = 0; i < changes_.size(); ++i) {
    const Change& change = changes_[i];
    if (appends(change) && (its_index != index || change.index == index)) {
      its_index = change.index;
      removed_by = nullptr;
    }
    const bool removes =
        change.call.kind == LogCall::Kind::kTruncateFrom && change.call.number <= index;
    if (removes && i < promised_changes_ && removed_by == nullptr) removed_by = &change;
  }
  if (its_index == index) {
    return removed_by != nullptr ? std::optional(Lost(*removed_by)) : std::nullopt;
  }
  const std::string what = absl::StrFormat("returned %s as entry %d", Quoted(entry), index);
  if (its_index.has_value()) {
    return Mistake{newest_.snapshot_index > 0 ? Mistake::Kind::kApart : Mistake::Kind::kInvented,
                   absl::StrFormat("%s, but that was entry %d", what, *its_index)};
  }
  if (std::ranges::any_of(abandoned_, appends)) {
    return Mistake{Mistake::Kind::kReturned, what + ", but an earlier Open() had dropped it"};
  }
  return Mistake{Mistake::Kind::kInvented, what + ", but no call has appended these bytes"};
}

LogModel::Mistake LogModel::Lost(const Change& change) {
  const std::string what = change.call.kind == LogCall::Kind::kAppend
                               ? absl::StrFormat("entry %d", change.index)
                               : "the effect of " + InWords(change.call);
  const char* const why = change.promise.function == LogCall::Kind::kOpen
                              ? "an earlier Open() had returned it"
                              : "a Flush() had succeeded after it";
  return {Mistake::Kind::kLost, absl::StrFormat("lost %s, though %s", what, why), &change};
}

}  // namespace tests
