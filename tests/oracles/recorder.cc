// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/recorder.h"

#include <algorithm>
#include <span>
#include <tuple>
#include <utility>

#include <boost/describe.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "tests/oracles/run_events.h"

namespace tests {

// The part of AppendEntriesArgs that has the commands.
struct RecordedEntry {
  std::string command;
};
BOOST_DESCRIBE_STRUCT(RecordedEntry, (), (command))
struct RecordedEntries {
  std::vector<RecordedEntry> entries;
};
BOOST_DESCRIBE_STRUCT(RecordedEntries, (), (entries))

namespace {

using labrpc::Call;
using sim::NodeId;
using viewer::Change;
using EventKind = diagnosis::writes::Event::Kind;

// "entry 5", or "entries 3 to 5".
std::string EntriesFrom(int64_t first, int64_t last) {
  return first == last ? absl::StrCat("entry ", last)
                       : absl::StrFormat("entries %d to %d", first, last);
}

// "entries 3 to 5 of terms 1 to 2". `first` is the index of the first one.
std::string EntriesWithTerms(int64_t first, std::span<const SeenEntry> entries) {
  if (entries.empty()) return "";
  const int64_t oldest = entries.front().term;
  const int64_t newest = entries.back().term;
  return EntriesFrom(first, first + std::ssize(entries) - 1) +
         (oldest == newest ? absl::StrCat(" of term ", newest)
                           : absl::StrFormat(" of terms %d to %d", oldest, newest));
}

// The oracles keep only a few bytes of a command. The picture needs more to show a service's operation.
std::vector<SeenEntry> WithOperations(const Call& call, std::vector<SeenEntry> entries) {
  constexpr size_t kMostChars = 160;
  constexpr size_t kLongestPlain = 60;
  if (entries.empty()) return entries;
  const absl::StatusOr<RecordedEntries> sent = labgob::Decode<RecordedEntries>(call.args);
  if (!sent.ok() || sent->entries.size() != entries.size()) return entries;
  for (size_t i = 0; i < entries.size(); ++i) {
    const std::string& command = sent->entries[i].command;
    if (entries[i].members != nullptr) continue;
    if (const absl::StatusOr<std::string> fields = labgob::Describe(command, kMostChars);
        fields.ok()) {
      entries[i].shown = *fields;
    } else if (command.size() <= kLongestPlain) {
      entries[i].shown = absl::StrCat("\"", absl::Utf8SafeCHexEscape(command), "\"");
    }
  }
  return entries;
}

}  // namespace

Recorder::Recorder(sim::World& world, const Servers& servers)
    : world_(world), reader_(world), states_(servers), logs_(servers) {
  for (NodeId node = servers.first; node < servers.end(); ++node)
    diagnosis::writes::Note(world_, {EventKind::kEmptyDisk, node, servers.count});
  if (!active()) return;
  for (NodeId node = servers.first; node < servers.end(); ++node) recording()->Add("empty", node);
}

// ---- Messages. ----

void Recorder::Moved(const Call& call) {
  diagnosis::writes::NoteMessage(world_, call, reader_);
  if (!active()) return;
  switch (call.state) {
    case Call::State::kRequestSent:
      return RequestLeft(call);
    case Call::State::kHandling:
      return;
    case Call::State::kReplySent:
      return ReplyLeft(call);
    case Call::State::kReplied:
      return Reaches(call.from, reader_.TermOfReply(call.method, call.reply));
  }
}

void Recorder::RequestLeft(const Call& call) {
  const NodeId node = call.from;
  State state = states_[node];
  int64_t term = 0;
  if (AsksForVote(call.method)) {
    const SeenVote vote = reader_.Vote(call.args);
    term = vote.term;
    recording()->Request(call.id, "vote", term);
    EndsAt(node, vote.last_log_index);
    // A leader's last requests for votes may leave after its election.
    if (state.term != term || state.role != Role::kLeader) state.role = Role::kCandidate;
  } else if (call.method == "Raft.AppendEntries") {
    const std::shared_ptr<const SeenAppend> append = reader_.Append(call.args);
    term = append->term;
    std::vector<int64_t> terms;
    for (const SeenEntry& entry : append->entries) terms.push_back(entry.term);
    recording()->Request(call.id, "append", term, terms,
                         EntriesWithTerms(append->prev_log_index + 1, append->entries));
    Holds(node, append->prev_log_index, WithOperations(call, append->entries),
          logs_[node].changed_at);
    state.role = Role::kLeader;
    state.commit = std::max(state.commit, append->leader_commit);
  } else if (call.method == "Raft.InstallSnapshot") {
    term = reader_.Snapshot(call.args).term;
    recording()->Request(call.id, "snapshot", term);
    state.role = Role::kLeader;
  }
  if (term < state.term || term == 0) return;  // a late message, or one of the student's own
  state.term = term;
  state.vote = node;
  Becomes(node, state);
}

void Recorder::ReplyLeft(const Call& call) {
  const NodeId node = call.to;
  if (AsksForVote(call.method)) {
    const SeenReply reply = reader_.VoteReply(call.reply);
    recording()->Reply(call.id, reply.term, reply.yes);
    Reaches(node, reply.term);
    State state = states_[node];
    if (reply.yes) state.vote = call.from;
    Becomes(node, state);
  } else if (call.method == "Raft.AppendEntries") {
    const std::shared_ptr<const SeenAppend> append = reader_.Append(call.args);
    const SeenReply reply = reader_.AppendReply(call.reply);
    recording()->Reply(call.id, reply.term, reply.yes);
    Reaches(node, reply.term);
    if (!reply.yes) return;
    Holds(node, append->prev_log_index, WithOperations(call, append->entries),
          recording()->message(call.id).arrived);
    State state = states_[node];
    state.role = Role::kFollower;
    state.commit = std::max(state.commit, std::min(append->leader_commit, append->through()));
    Becomes(node, state);
  } else if (call.method == "Raft.InstallSnapshot") {
    const SeenSnapshot snapshot = reader_.Snapshot(call.args);
    const SeenReply reply = reader_.SnapshotReply(call.reply);
    const bool takes = reply.term <= snapshot.term;
    recording()->Reply(call.id, reply.term, takes);
    Reaches(node, reply.term);
    if (takes) Compacted(node, snapshot.last_included_index, snapshot.last_included_term);
  }
}

// ---- Logs. ----

void Recorder::Holds(NodeId node, int64_t before, const std::vector<SeenEntry>& entries,
                     int64_t since) {
  Log& log = logs_[node];
  if (entries.empty() || !IsPlausible(log, before)) return;
  auto index = static_cast<size_t>(before);  // of the first entry that differs, from 0
  size_t next = 0;
  while (next < entries.size() && index < log.entries.size() &&
         log.entries[index].term == entries[next].term) {
    ++index;
    ++next;
  }
  if (next < entries.size()) {
    // The judge sees only messages, so the sentence must not claim that the real log has changed.
    const uint64_t message = recording()->line(recording()->last_line()).message;
    const bool is_reply = message != 0 && recording()->message(message).to == node &&
                          recording()->message(message).answered == recording()->last_line();
    std::string sentence =
        (is_reply ? "acknowledges " : "announces ") +
        EntriesWithTerms(static_cast<int64_t>(index) + 1, std::span(entries).subspan(next));
    const size_t keep = std::min(index, log.entries.size());
    const size_t dropped = log.entries.size() - keep;
    const Entries old(log.entries.begin() + static_cast<ptrdiff_t>(keep), log.entries.end());
    log.entries.resize(keep);
    log.entries.resize(index);  // entries before them that no message has shown
    for (; next < entries.size(); ++next) {
      const size_t place = log.entries.size();
      const bool was_applied =
          place - keep < old.size() && static_cast<int64_t>(place) < log.applied;
      log.entries.push_back({.term = entries[next].term,
                             .text = entries[next].shown,
                             .lost = was_applied ? old[place - keep].term : 0});
    }
    Record(node, keep);
    const auto last = static_cast<int64_t>(log.entries.size());
    if (dropped > 0)
      absl::StrAppend(&sentence, ", where it had shown ", dropped == 1 ? "another" : "others");
    recording()->Changed(node, Change::kTook, sentence, last, log.entries.back().term);
  }
  if (log.saved_at > since) log.saved = log.entries;
}

void Recorder::EndsAt(NodeId node, int64_t index) {
  Log& log = logs_[node];
  const auto length = static_cast<int64_t>(log.entries.size());
  if (index < 0 || length <= index) return;
  log.entries.resize(static_cast<size_t>(index));
  Record(node, log.entries.size());
  recording()->Changed(node, Change::kDropped,
                       "asks for votes without " + EntriesFrom(index + 1, length), index);
}

void Recorder::Record(NodeId node, size_t keep) {
  Log& log = logs_[node];
  const auto changed = log.entries.begin() + static_cast<ptrdiff_t>(keep);
  const auto known =
      std::find_if(changed, log.entries.end(), [](const Entry& entry) { return entry.term != 0; });
  std::vector<std::tuple<int64_t, int64_t, int64_t>> entries;
  for (auto entry = known; entry != log.entries.end(); ++entry) {
    entries.emplace_back(entry->term, recording()->Text(entry->text), entry->lost);
  }
  recording()->Add("log", node, keep, known - changed, entries);
  log.changed_at = recording()->last_line();
}

void Recorder::Took(NodeId node, int64_t term, int64_t index, const std::string& command,
                    const Moment& asked) {
  diagnosis::writes::Note(world_, {EventKind::kTook, node, index, term});
  if (active()) Holds(node, index - 1, {{.term = term, .shown = command}}, asked.line);
}

void Recorder::Applied(NodeId node, int64_t index) {
  diagnosis::writes::Note(world_, {EventKind::kApplied, node, index});
  if (active()) logs_[node].applied = index;
}

void Recorder::Compacted(NodeId node, int64_t index, int64_t term) {
  diagnosis::writes::Note(world_, {EventKind::kSnapshot, node, index});
  if (!active()) return;
  Log& log = logs_[node];
  if (index < 1 || !IsPlausible(log, index)) return;
  const auto last = static_cast<size_t>(index) - 1;
  if (last >= log.entries.size() || log.entries[last].term != term) {
    log.entries.assign(last, {});
    log.entries.push_back({.term = term, .text = "in the snapshot"});
    Record(node, 0);
  }
  recording()->Changed(node, Change::kSnapshot,
                       absl::StrCat("has a snapshot through entry ", index), index);
}

void Recorder::Saved(NodeId node) {
  diagnosis::writes::Note(world_, {EventKind::kSave, node});
  if (!active()) return;
  logs_[node].saved = logs_[node].entries;
  logs_[node].saved_at = recording()->last_line();
}

void Recorder::Booted(NodeId node) {
  diagnosis::writes::Note(world_, {EventKind::kBoot, node});
  if (!active()) return;
  State& state = states_[node];
  state = {.role = Role::kFollower, .term = state.term, .vote = state.vote, .commit = 0};
  Log& log = logs_[node];
  log.applied = 0;
  EndsAt(node, static_cast<int64_t>(log.saved.size()));
  const auto term = [](const Entry& entry) { return entry.term; };
  if (std::ranges::equal(log.entries, log.saved, {}, term, term)) return;
  log.entries = log.saved;
  Record(node, 0);
}

void Recorder::BeginAgain(const Servers& servers) {
  for (NodeId node = servers.first; node < servers.end(); ++node) {
    RecordState(node);
    Record(node, 0);
    logs_[node].saved_at = -1;
  }
}

// ---- States. ----

void Recorder::Says(NodeId node, int64_t term, bool leads) {
  if (!active() || term < states_[node].term) return;
  Reaches(node, term);
  State state = states_[node];
  if (!leads && state.role != Role::kLeader) return;
  state.role = leads ? Role::kLeader : Role::kFollower;
  Becomes(node, state);
}

void Recorder::Reaches(NodeId node, int64_t term) {
  State state = states_[node];
  if (term <= state.term) return;
  state.role = Role::kFollower;
  state.term = term;
  state.vote = -1;
  Becomes(node, state);
}

void Recorder::RecordState(NodeId node) {
  constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
  const State& state = states_[node];
  recording()->Add("state", node, kRoles[static_cast<size_t>(state.role)], state.term, state.vote,
                   state.commit);
}

void Recorder::Becomes(NodeId node, const State& state) {
  const State before = std::exchange(states_[node], state);
  if (before == state) return;
  RecordState(node);
  const std::string term = absl::StrCat(" term ", state.term);
  const bool is_new = state.role != before.role || state.term != before.term;
  if (is_new && state.role == Role::kLeader) {
    recording()->Changed(node, Change::kLeads, "leads" + term);
  } else if (is_new && state.role == Role::kCandidate) {
    recording()->Changed(node, Change::kStands, "stands for election in" + term);
  } else if (is_new) {
    recording()->Changed(node, Change::kTerm, "follows in" + term);
  }
  if (state.vote >= 0 && state.vote != node && state.vote != before.vote) {
    recording()->Changed(node, Change::kVote,
                         absl::StrFormat("votes for n%d in%s", state.vote, term));
  }
  if (state.commit > before.commit) {
    recording()->Changed(node, Change::kCommit,
                         absl::StrFormat("knows that entry %d is committed", state.commit),
                         state.commit);
  }
}

}  // namespace tests
