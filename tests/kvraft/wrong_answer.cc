// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/wrong_answer.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/shown.h"
#include "tests/kvraft/early_answer.h"
#include "tests/kvraft/write_path.h"

namespace tests {
namespace {

using linearizability::KvHistory;
using linearizability::KvInput;
using linearizability::KvOperation;
using linearizability::Quoted;

constexpr int64_t kWholeLog = std::numeric_limits<int64_t>::max();

std::string ShowLoad(const KvTrail::Load& load) {
  return absl::StrFormat("At %s, n%d %s a snapshot through index %d.", shown::Time(load.at),
                         load.server, load.at_boot ? "booted from" : "got from its Raft",
                         load.index);
}

// The search for the cause of one wrong Get.
class WrongGet {
 public:
  // The Get must show the first `due` writes, and may show the others.
  WrongGet(const KvTrail& trail, const KvHistory& history, const KvOperation& get,
           const KvTrail::Reply& reply, std::span<const LoggedWrite> writes, size_t due)
      : trail_(trail),
        history_(history),
        get_(get),
        value_(get.output.value),
        reply_(reply),
        writes_(writes),
        due_(writes.first(due)) {}

  sim::Diagnosis Diagnose() && {
    See(absl::StrFormat(
        "The first wrong answer came from n%d at %s: %s for %s. The committed log gives %s.",
        reply_.server, shown::Time(reply_.received_at), Quoted(value_), ShowOperation(get_),
        Quoted(ValueAfter(due_))));
    diagnosis_.servers = {reply_.server};
    diagnosis_.step = FindStep();
    return std::move(diagnosis_);
  }

 private:
  void See(std::string sentence) { diagnosis_.seen.push_back(std::move(sentence)); }
  bool Shows(const LoggedWrite& write) const {
    return !write.text().empty() && absl::StrContains(value_, write.text());
  }
  bool HasOwnEntry() const {
    return HasEntryOfGet(trail_, get_.call_ns, reply_.progress.applied, reply_.request);
  }
  const KvTrail::Load* load() const {
    return reply_.progress.load.has_value() ? &trail_.loads()[*reply_.progress.load] : nullptr;
  }

  // Shows the write's request and its first command. Returns the step that has changed the write.
  std::optional<std::string> FollowWrite(const LoggedWrite& write) {
    See(absl::StrFormat("The clerk sent %s as %s. The write became %s.",
                        ShowOperation(*write.operation),
                        shown::Fields(trail_.calls()[write.number].first_request),
                        trail_.ShowEntry(write.index())));
    const std::optional<sim::Diagnosis> change =
        FindChangeOnTheWay(trail_, history_, write.number, write.index());
    if (!change.has_value()) return std::nullopt;
    for (const std::string& sentence : change->seen) See(sentence);
    return change->step;
  }

  std::string FindStep() {
    const std::string right = ValueAfter(due_);
    if (!right.empty() && value_.size() < right.size() && absl::StrContains(reply_.bytes, right)) {
      See(absl::StrFormat("The reply of n%d has the right value: %s.", reply_.server,
                          shown::Fields(reply_.bytes)));
      return "the clerk's Get(): the value that it takes from the reply";
    }
    if (!due_.empty() && reply_.progress.applied < due_.back().index())
      return ExplainStale(due_.back());
    if (HasEntryOfGet(trail_, 0, kWholeLog) && !HasOwnEntry()) return ExplainWithoutEntry();
    if (const LoggedWrite* twice = FindRepeated()) return ExplainRepeated(*twice);
    // The value consists of the last Put and the writes after it.
    size_t first = writes_.size();
    while (first > 0 &&
           !(writes_[first - 1].is_put() && (first <= due_.size() || Shows(writes_[first - 1]))))
      --first;
    if (first > 0 && Shows(writes_[first - 1]) && !value_.starts_with(writes_[first - 1].text())) {
      return ExplainExecuted(writes_[first - 1], "is not at the beginning of the value");
    }
    for (size_t i = first > 0 ? first - 1 : 0; i < writes_.size(); ++i) {
      const bool is_due = i < due_.size() ||
                          std::ranges::any_of(writes_.subspan(i), [this](const LoggedWrite& later) {
                            return Shows(later);
                          });
      if (is_due && !Shows(writes_[i])) return ExplainMissing(writes_[i]);
    }
    See(absl::StrFormat("The last step that n%d applied before its answer was %s.", reply_.server,
                        trail_.ShowEntry(reply_.progress.applied)));
    return "the execution of applied commands, and the way of a Get's result into its reply";
  }

  std::string ExplainWithoutEntry() {
    if (reply_.progress.applied_at < reply_.asked_at) {
      See(absl::StrFormat("n%d applied no entry between the request and its answer.",
                          reply_.server));
      return "the handler of Get, and its wait: it answers, although no entry of this request was "
             "applied";
    }
    See(absl::StrFormat(
        "n%d had applied no entry that fits the request %s. Its last step before the answer was "
        "%s.",
        reply_.server, shown::Fields(reply_.request), trail_.ShowEntry(reply_.progress.applied)));
    if (!HasEntryOfGet(trail_, 0, kWholeLog, reply_.request)) {
      return "the handler of Get: the command that it builds from the request. If that entry is "
             "another request's, the match of applied entries to waiting requests";
    }
    return "the match of applied entries to waiting requests: only the Get's own entry may give it "
           "a result. Or the handler of Get, after a wait without a result";
  }

  std::string ExplainStale(const LoggedWrite& write) {
    See(absl::StrFormat(
        "Entry %d has %s, and was committed before the Get began. When n%d answered, it had "
        "applied only through index %d.",
        write.index(), ShowOperation(*write.operation), reply_.server, reply_.progress.applied));
    return "the handler of Get: it answers before an entry that was started after the request's "
           "arrival is applied";
  }

  // A write that the value has twice, or that has come back after a later write.
  const LoggedWrite* FindRepeated() const {
    for (const LoggedWrite& write : writes_) {
      if (!Shows(write) || std::ranges::count(writes_, write.text(), &LoggedWrite::text) > 1)
        continue;
      if (value_.find(write.text()) != value_.rfind(write.text())) return &write;
      const auto is_overtaken = [&](const LoggedWrite& other) {
        const bool is_between =
            write.index() < other.index() && other.index() < write.indices.back();
        return is_between && (write.is_put() ? !Shows(other) : other.is_put());
      };
      if (std::ranges::any_of(writes_, is_overtaken)) return &write;
    }
    return nullptr;
  }

  std::string ExplainRepeated(const LoggedWrite& write) {
    See(absl::StrCat("The text of ", ShowOperation(*write.operation), " was written twice."));
    if (const std::optional<std::string> step = FollowWrite(write)) return *step;
    if (write.indices.size() == 1) {
      See("No other entry has this text.");
      if (load() == nullptr || load()->index >= write.index() ||
          !absl::StrContains(load()->snapshot, write.text())) {
        return "the places that change the table: only the execution of an applied entry may do "
               "so, once";
      }
      See(ShowLoad(*load()) + " This snapshot already has the write's text.");
      return "the making of snapshots: the state is newer than the index given to Snapshot()";
    }
    const int64_t second = write.indices[1];
    const KvTrail::Calls& calls = trail_.calls()[write.number];
    if (!calls.changed_request.empty() &&
        trail_.log().at(write.index()).command != trail_.log().at(second).command) {
      See(absl::StrFormat("The clerk's first request was %s. A retry was %s.",
                          shown::Fields(calls.first_request),
                          shown::Fields(calls.changed_request)));
      return "the clerk's retries: each must carry the same identity and number";
    }
    if (trail_.log().at(write.index()).command != trail_.log().at(second).command) {
      See(absl::StrCat("The text is also in ", trail_.ShowEntry(second), "."));
      return "the command that the handler builds, if this one is no retry. Otherwise the check "
             "for duplicates";
    }
    See(absl::StrFormat("Entry %d is the same command, from a retry or a copy.", second));
    const auto is_between = [&](const KvTrail::Load& load) {
      return write.index() <= load.index && load.index < write.indices.back() &&
             load.at < reply_.received_at;
    };
    const auto other = std::ranges::find_if(trail_.loads(), is_between);
    const bool is_inherited =
        load() != nullptr && load()->index >= second && other != trail_.loads().end();
    if (load() != nullptr && (is_between(*load()) || is_inherited)) {
      See(ShowLoad(is_between(*load()) ? *load() : *other) +
          " So it knew the first entry only from this snapshot.");
      return "the making and the loading of snapshots: they must keep the numbers that find "
             "duplicates";
    }
    See("No snapshot came between these entries on the server that answered.");
    return "the check for duplicates when an entry is executed, and the numbers that it remembers";
  }

  std::string ExplainMissing(const LoggedWrite& write) {
    if (load() == nullptr || load()->index < write.index())
      return ExplainExecuted(write, "has left no trace in the value");
    See(absl::StrFormat("The value lacks %s, which is entry %d.", ShowOperation(*write.operation),
                        write.index()));
    // A server that has not loaded a snapshot passes the gap on in its own snapshots.
    const KvTrail::Load* whole = nullptr;
    for (const KvTrail::Load* other = trail_.loads().data(); other <= load(); ++other) {
      if (other->index < write.index() || !absl::StrContains(other->snapshot, write.text()))
        continue;
      if (whole == nullptr || other->server == reply_.server) whole = other;
    }
    if (whole != load())
      See(ShowLoad(*load()) + " The judge does not find the write's text in this snapshot.");
    if (whole == nullptr)
      return "the making of snapshots: the state must hold all entries through the index given to "
             "Snapshot()";
    See(ShowLoad(*whole) + " This snapshot has the write's text.");
    return whole->at_boot
               ? "the loading of the persister's snapshot when the service boots"
               : "the loading of a snapshot that comes from the apply channel (kSnapshot)";
  }

  bool IsAnsweredElsewhere(const LoggedWrite& write) const {
    const KvTrail::Reply* const reply = trail_.LastReplyTo(write.number);
    return reply != nullptr && reply->server != reply_.server;
  }

  // True if an earlier Get has shown the write, and this value has no write that another server has
  // answered.
  bool IsKnownOnlyElsewhere(const LoggedWrite& write) const {
    const auto has_shown = [&](const KvOperation& other) {
      return &other < &get_ && absl::StrContains(other.output.value, write.text());
    };
    return !write.text().empty() && IsAnsweredElsewhere(write) &&
           std::ranges::any_of(history_, has_shown) &&
           std::ranges::none_of(writes_, [this](const LoggedWrite& other) {
             return IsAnsweredElsewhere(other) && Shows(other);
           });
  }

  std::string ExplainExecuted(const LoggedWrite& write, const char* effect) {
    if (const std::optional<std::string> step = FollowWrite(write)) return *step;
    See(absl::StrFormat("n%d has applied this entry, but the write %s.", reply_.server, effect));
    const auto next = std::ranges::find_if(
        writes_, [&](const LoggedWrite& other) { return &other > &write && Shows(other); });
    if (next != writes_.end() && value_.starts_with(next->text())) {
      const bool is_changed =
          FindChangeOnTheWay(trail_, history_, next->number, next->index()).has_value();
      See(absl::StrCat("The value begins with the text of ", ShowOperation(*next->operation), "."));
      if (is_changed) return FollowWrite(*next).value_or("");
    }
    if (IsKnownOnlyElsewhere(write)) {
      See("Another server has answered this write, and an earlier Get has shown it.");
      return "the handling of an applied entry: each server must execute each command, also if no "
             "request waits for it. Or else the execution of a write in the state machine";
    }
    if (next != writes_.end() && !Shows(write) &&
        NumbersOf(trail_.calls()[write.number].first_request).contains(0)) {
      return "the numbers in the clerk's request: the check for duplicates may take 0 for an old "
             "write. Or else the execution of a write in the state machine";
    }
    if (next != writes_.end() || Shows(write))
      return "the execution of a write in the state machine, with its check for duplicates; or the "
             "clerk's number for this write";
    See(absl::StrFormat("The last step before the answer was %s.",
                        trail_.ShowEntry(reply_.progress.applied)));
    if (!HasOwnEntry()) {
      return "the match of applied entries to waiting requests, if each Get should have its own "
             "entry. Otherwise the execution of commands in the state machine";
    }
    return "the state machine's execution of this write or of the Get, with its check for "
           "duplicates. Or the way of the Get's result into the reply. Or the clerk's number for "
           "this write";
  }

  const KvTrail& trail_;
  const KvHistory& history_;
  const KvOperation& get_;
  const std::string& value_;
  const KvTrail::Reply& reply_;
  const std::span<const LoggedWrite> writes_;
  const std::span<const LoggedWrite> due_;
  sim::Diagnosis diagnosis_;
};

}  // namespace

sim::Diagnosis DiagnoseWrongAnswer(const KvTrail& trail, const KvHistory& history,
                                   const std::string& key) {
  const std::vector<LoggedWrite> all = WritesOf(trail, history, key);
  const auto applied_before = [&](sim::Nanos moment) {
    return static_cast<size_t>(std::ranges::count_if(all, [&](const LoggedWrite& write) {
      return trail.log().at(write.index()).applied_at < moment;
    }));
  };
  for (size_t i = 0; i < history.size(); ++i) {
    const KvOperation& get = history[i];
    if (get.input.key != key || get.input.kind != KvInput::Kind::kGet || get.is_open()) continue;
    const size_t due = applied_before(get.call_ns);
    const std::span<const LoggedWrite> writes(all.data(),
                                              applied_before(get.return_ns.value_or(0)));
    size_t fitting = due;
    while (fitting <= writes.size() && ValueAfter(writes.first(fitting)) != get.output.value)
      ++fitting;
    if (fitting <= writes.size()) continue;
    if (std::optional<sim::Diagnosis> mistake = FindMistakeOfClerk(trail, history, i))
      return *mistake;
    if (std::optional<sim::Diagnosis> mistake = FindWrongRequest(trail, writes)) return *mistake;
    return WrongGet(trail, history, get, *trail.LastReplyTo(i), writes, due).Diagnose();
  }
  return {};
}

}  // namespace tests
