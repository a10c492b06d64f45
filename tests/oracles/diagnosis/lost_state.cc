// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/lost_state.h"

#include "absl/strings/str_format.h"

namespace tests::diagnosis::writes {

void RestartWatch::OnEvent(const Event& event) {
  if (event.kind == Event::Kind::kBoot) boot_ = &event;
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
  for (const Write& write : step.writes) last_writes_[write.path] = &write;
}

std::optional<WrongWrite> RestartWatch::FindLoss(const Step& boot, const Fields& after,
                                                 const std::optional<LostEntry>& entry,
                                                 bool has_wrong_base_term) {
  Path lost = BrokenPromise(after);
  if (lost.empty() && has_wrong_base_term) lost = bound_.base_term;
  if (lost.empty() && !entry.has_value()) return std::nullopt;
  const Write* const write = lost.empty() ? entry->write : LastWrite(lost);
  WrongWrite loss{.kind = WrongWrite::Kind::kRestart,
                  .where = boot.writes.front(),
                  .write = write,
                  .paths = {lost.empty() ? bound_.log : lost}};
  constexpr char kForm[] = "%s was %s before the crash, and is %s after the restart";
  if (lost.empty()) {
    loss.sentence = absl::StrFormat(
        kForm, absl::StrFormat("index %d of %s", entry->index, bound_.log),
        EntryText(entry->before), entry->after != nullptr ? EntryText(entry->after) : "missing");
  } else {
    if (write == nullptr || !after.contains(lost) || write->text == after.at(lost).text)
      return std::nullopt;
    loss.sentence = absl::StrFormat(kForm, lost, write->text, after.at(lost).text);
  }
  // The story's restart shows these fields beside the lost one.
  for (const Path path : {bound_.term, bound_.vote, bound_.base, bound_.base_term}) {
    const bool is_known = path != lost && LastWrite(path) != nullptr && after.contains(path);
    if (is_known && LastWrite(path)->text != after.at(path).text) loss.paths.push_back(path);
  }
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

}  // namespace tests::diagnosis::writes
