// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/lost_state.h"

#include <algorithm>
#include <vector>

#include "absl/strings/str_format.h"

namespace tests::diagnosis::writes {
namespace {

void AddDifference(Path path, std::string_view name, std::string_view before,
                   std::string_view after, WrongWrite* loss) {
  if (before == after || std::ranges::count(loss->paths, path) > 0) return;
  loss->sentence += loss->paths.empty()
                        ? absl::StrFormat("%s was %s before the crash, and is %s after the restart",
                                          name, before, after)
                        : absl::StrFormat("; %s was %s, and is %s", name, before, after);
  loss->paths.push_back(path);
}

}  // namespace

void RestartWatch::OnEvent(const Event& event) {
  if (event.kind == Event::Kind::kBoot) boot_ = &event;
  if (event.kind == Event::Kind::kSave) step_before_save_ = last_step_;
  const bool sends = event.kind == Event::Kind::kSent;
  if (!sends && event.kind != Event::Kind::kAnswered) return;
  const Request& request = *event.request;
  const int64_t term = sends ? request.term : event.reply.term;
  if (!Has(bound_.term, term)) return;
  shown_term_ = term;
  const bool shows_vote = request.rpc == Request::kVote && (sends || event.reply.yes);
  if (shows_vote && Has(bound_.vote, request.from)) shown_votes_[term] = request.from;
}

void RestartWatch::OnStep(const Step& step) {
  last_step_ = step.writes.front().moment.line;
  if (step.is_boot) boot_step_ = last_step_;
  for (const Write& write : step.writes) last_writes_[write.path] = &write;
}

std::optional<WrongWrite> RestartWatch::FindLoss(const Step& boot, const Fields& after,
                                                 const std::optional<LostEntry>& entry,
                                                 bool has_wrong_base_term) {
  Path lost = BrokenPromise(after);
  if (lost.empty() && has_wrong_base_term) lost = bound_.base_term;
  if (lost.empty() && !entry.has_value()) return std::nullopt;
  WrongWrite loss{.kind = WrongWrite::Kind::kRestart, .where = boot.writes.front()};
  const auto compare = [&](Path path) {
    const Write* const before = LastWrite(path);
    if (before != nullptr && after.contains(path))
      AddDifference(path, path, before->text, after.at(path).text, &loss);
  };
  compare(lost);
  // With another base, the entries only seem to have moved.
  if (entry.has_value() && !HasLostBase(after)) {
    AddDifference(bound_.log, absl::StrFormat("index %d of %s", entry->index, bound_.log),
                  EntryText(entry->before),
                  entry->after != nullptr ? EntryText(entry->after) : "missing", &loss);
  }
  if (loss.paths.empty()) return std::nullopt;
  loss.write = lost.empty() ? entry->write : LastWrite(lost);
  loss.context = lost.empty() ? FateOf(*entry) : FateOf(LastWrite(lost));
  for (const Path path : {bound_.term, bound_.vote, bound_.base, bound_.base_term}) compare(path);
  for (const Path path : bound_.with_base) compare(path);
  shown_term_ = 0;
  shown_votes_.clear();
  return loss;
}

const Write* RestartWatch::LastWrite(Path path) const {
  return last_writes_.contains(path) ? last_writes_.at(path) : nullptr;
}

bool RestartWatch::Has(Path path, int64_t value) const {
  const Write* const write = LastWrite(path);
  return write != nullptr && write->text == std::to_string(value);
}

// The disk has a snapshot, but the log begins as if it had none.
bool RestartWatch::HasLostBase(const Fields& after) const {
  if (boot_ == nullptr || !boot_->has_snapshot) return false;
  return NumberIn(after, bound_.base) == bound_.empty_base && !Has(bound_.base, bound_.empty_base);
}

// Empty if the restart has kept all that others count on, apart from entries.
Path RestartWatch::BrokenPromise(const Fields& after) const {
  if (HasLostBase(after)) return bound_.base;
  const std::optional<int64_t> term = NumberIn(after, bound_.term);
  if (!term.has_value()) return {};
  if (*term < shown_term_) return bound_.term;
  const auto vote = shown_votes_.find(*term);
  const bool had_vote = vote != shown_votes_.end() && Has(bound_.vote, vote->second);
  return had_vote && NumberIn(after, bound_.vote) != vote->second ? bound_.vote : Path();
}

// The order of a write and a save within one step is unknown.
std::string RestartWatch::FateOf(const Write* write) const {
  const bool may_be_unsaved = write != nullptr && write->moment.line > boot_step_ &&
                              write->moment.line >= step_before_save_;
  if (!may_be_unsaved) return "";
  if (write->moment.line > step_before_save_)
    return absl::StrFormat("No save followed the write in %s.", write->site.ToString());
  return absl::StrFormat("The last save came in the same event as the write in %s.",
                         write->site.ToString());
}

std::string RestartWatch::FateOf(const LostEntry& entry) const {
  // Only a command without escapes has the same bytes in the recorder's text and on the disk.
  const std::string_view quoted = entry.before->command;
  const bool is_plain = quoted.size() > 2 && quoted.find_first_of("\\\"", 1) == quoted.size() - 1;
  const bool is_unsaved = entry.write != nullptr && entry.write->moment.line > step_before_save_;
  if (!is_plain || is_unsaved || boot_ == nullptr) return FateOf(entry.write);
  if (boot_->saved_state.find(quoted.substr(1, quoted.size() - 2)) == std::string::npos)
    return FateOf(entry.write);
  return "The saved state has this command, so the constructor has dropped it.";
}

}  // namespace tests::diagnosis::writes
