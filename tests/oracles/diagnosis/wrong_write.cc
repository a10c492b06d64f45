// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/wrong_write.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "report/viewer/recording.h"
#include "tests/oracles/diagnosis/binding.h"
#include "tests/oracles/diagnosis/lost_state.h"
#include "tests/oracles/diagnosis/real_state.h"

namespace tests::diagnosis::writes {
namespace {

using absl::StrFormat;

// Null if the step has not written this field.
const Write* LastWriteOf(const Step& step, Path path) {
  const Write* last = nullptr;
  for (const Write& write : step.writes) {
    if (write.path == path) last = &write;
  }
  return last;
}

// The last removal that the rest of the step has not made up for, or else the last write.
const Write* DecisiveWriteOf(const Step& step, Path log) {
  const Write* const last = LastWriteOf(step, log);
  if (last == nullptr) return nullptr;
  const Write* decisive = last;
  for (const Write& write : step.writes) {
    if (write.path == log && write.begin + write.removed > last->size) decisive = &write;
  }
  return decisive;
}

// What a server remembers until it loses power.
struct Incarnation {
  Fields scalars;  // after its last step
  std::optional<RealLog> log;
  const Write* log_write = nullptr;            // of the last step that has changed the log
  std::map<uint64_t, const Event*> open;       // the arrivals of requests that have no answer yet
  std::map<int64_t, int64_t> installs;         // the last terms of snapshots, by their index
  std::map<int64_t, NodeId> shown_votes;       // by term
  std::map<int64_t, NodeId> leaders;           // by term
  std::map<int64_t, std::set<NodeId>> voters;  // by term
  std::map<std::pair<int64_t, NodeId>, int64_t> acknowledged;  // by term and follower
};

struct Server {
  int64_t cluster_size = 0;
  Incarnation life;
  bool has_met_snapshot = false;
  const Event* boot = nullptr;
  std::map<int64_t, const Item*> promised;       // entries that others count on, by index
  std::map<int64_t, const Write*> entry_writes;  // by index
  std::map<int64_t, int64_t> base_terms;         // of its snapshots, by their index
  std::vector<size_t> standing;                  // the numbers of its findings that are not over
};

class Rules {
 public:
  Rules(const Binding& bound, ClusterKind kind, viewer::Recording* recording)
      : bound_(bound), kind_(kind), recording_(recording), can_read_logs_(!bound.log.empty()) {}

  const std::vector<WrongWrite>& found() const { return found_; }

  void OnEvent(const Event& event) {
    Server& server = servers_[event.node];
    if (event.kind == Event::Kind::kEmptyDisk) restarts_.erase(event.node);
    restarts_.try_emplace(event.node, bound_).first->second.OnEvent(event);
    switch (event.kind) {
      case Event::Kind::kEmptyDisk:
        EndFindings(event.node, [](const WrongWrite&) { return true; });
        server = {.cluster_size = event.index};
        return;
      case Event::Kind::kBoot:
        server.life = {};
        server.boot = &event;
        return;
      case Event::Kind::kSnapshot:
        server.has_met_snapshot = true;
        return;
      case Event::Kind::kSave:
      case Event::Kind::kTook:
        return;
      case Event::Kind::kApplied:
        return NoteOwnCopy(event.index, &server);
      default:
        return OnMessage(event, &server);
    }
  }

  void OnStep(const Step& step, const Fields& fields) {
    Server& server = servers_[step.node];
    if (server.cluster_size == 0) return;  // a client
    if (!step.is_boot) {
      if (LastWriteOf(step, bound_.term) != nullptr) EndFindingsOfTerm(step.node);
      CheckVote(step, fields, server.life);
      CheckRole(step, fields, server);
    }
    const bool has_new_log = std::ranges::any_of(step.writes, [this](const Write& write) {
      return write.path == bound_.log || write.path == bound_.base ||
             write.path == bound_.base_term;
    });
    if (has_new_log && can_read_logs_) CheckLog(step, fields, &server);
    if (step.is_boot) CheckRestart(step, fields, &server);
    restarts_.at(step.node).OnStep(step);
    for (const Write& write : step.writes) {
      const auto field = fields.find(write.path);
      if (field != fields.end() && write.shape != sim::variables::Shape::kSequence)
        server.life.scalars[write.path] = field->second;
    }
  }

 private:
  // A field that is wrong already makes correct code look wrong, so only its first finding counts.
  void Report(WrongWrite wrong) {
    std::vector<size_t>& standing = servers_[wrong.where.node].standing;
    const auto is_alike = [&](const WrongWrite& other) {
      return bound_.VariableAt(other.paths.front()) == bound_.VariableAt(wrong.paths.front());
    };
    if (wrong.kind == WrongWrite::Kind::kRestart) EndFindings(wrong.where.node, is_alike);
    if (std::ranges::any_of(standing, [&](size_t i) { return is_alike(found_[i]); })) return;
    standing.push_back(found_.size());
    found_.push_back(std::move(wrong));
  }

  void Report(const Write& write, std::string sentence, Position entry = {}) {
    Report({.where = write,
            .write = &write,
            .paths = {write.path},
            .sentence = std::move(sentence),
            .entry = entry});
  }

  void EndFindings(NodeId node, absl::FunctionRef<bool(const WrongWrite&)> is_over) {
    std::erase_if(servers_[node].standing,
                  [&](size_t i) { return found_[i].is_over = is_over(found_[i]); });
  }

  void EndFindingsOfTerm(NodeId node) {
    EndFindings(node, [this](const WrongWrite& wrong) {
      return wrong.paths.front() == bound_.vote || wrong.paths.front() == bound_.role;
    });
  }

  // --- What the messages show. ---

  void OnMessage(const Event& event, Server* server) {
    const Request& request = *event.request;
    Incarnation& life = server->life;
    const bool is_vote = request.rpc == Request::kVote;
    if (event.kind == Event::Kind::kSent) {
      if (is_vote) life.shown_votes[request.term] = request.from;
    } else if (event.kind == Event::Kind::kArrived) {
      life.open[event.id] = &event;
      if (!is_vote) life.leaders[request.term] = request.from;
      if (request.rpc != Request::kSnapshot) return;
      life.installs[request.previous.index] = request.previous.term;
      server->has_met_snapshot = true;
    } else if (event.kind == Event::Kind::kAnswered) {
      if (event.reply.yes && is_vote) life.shown_votes[request.term] = request.from;
      if (event.reply.yes && request.rpc == Request::kAppend) {
        CheckAcknowledged(event, life, server->has_met_snapshot);
        NoteAcknowledged(request, server);
      }
      life.open.erase(event.id);
    } else if (event.reply.yes && is_vote) {
      life.voters[request.term].insert(request.to);
    } else if (event.reply.yes) {
      int64_t& index = life.acknowledged[{request.term, request.to}];
      index = std::max(index, request.through());
    }
  }

  // A reply may wait for a save, while a newer leader replaces the entries.
  void NoteAcknowledged(const Request& request, Server* server) const {
    const Incarnation& life = server->life;
    if (!life.log.has_value() || NumberIn(life.scalars, bound_.term) != request.term) return;
    for (int64_t index = request.previous.index; index <= request.through(); ++index) {
      if (life.log->TermAt(index) == request.TermAt(index))
        server->promised[index] = life.log->At(index);
    }
  }

  // A leader that applies an entry with fewer followers than a majority has counted its own copy.
  void NoteOwnCopy(int64_t index, Server* server) const {
    const Incarnation& life = server->life;
    const std::optional<int64_t> term = NumberIn(life.scalars, bound_.term);
    if (kind_.changes_members || !life.log.has_value() || life.log->At(index) == nullptr) return;
    // A single server sends no message that would reveal its term.
    if (server->cluster_size == 1) server->promised[index] = life.log->At(index);
    if (!term.has_value()) return;
    if (life.log->TermAt(index) != term || life.leaders.contains(*term)) return;
    const auto holders = std::ranges::count_if(life.acknowledged, [&](const auto& follower) {
      return follower.first.first == *term && follower.second >= index;
    });
    if (2 * holders <= server->cluster_size) server->promised[index] = life.log->At(index);
  }

  // --- Rules 1 and 2. ---

  void CheckVote(const Step& step, const Fields& fields, const Incarnation& life) {
    const Write* const write = LastWriteOf(step, bound_.vote);
    const std::optional<int64_t> term = NumberIn(fields, bound_.term);
    if (write == nullptr || !term.has_value() || !life.shown_votes.contains(*term)) return;
    const NodeId shown = life.shown_votes.at(*term);
    const std::optional<int64_t> vote = NumberIn(fields, bound_.vote);
    const bool had_vote =
        NumberIn(life.scalars, bound_.term) == term && NumberIn(life.scalars, bound_.vote) == shown;
    // Some designs note the leader here, which can only make them refuse more candidates.
    const bool notes_leader = life.leaders.contains(*term) && vote == life.leaders.at(*term);
    if (!had_vote || vote == shown || notes_leader || write->text.empty()) return;
    const auto first_change = std::ranges::find(step.writes, bound_.vote, &Write::path);
    Report(*first_change, StrFormat("%s goes from %d to %s within term %d", bound_.vote, shown,
                                    first_change->text, *term));
  }

  void CheckRole(const Step& step, const Fields& fields, Server& server) {
    const Write* const write = LastWriteOf(step, bound_.role);
    const std::optional<int64_t> term = NumberIn(fields, bound_.term);
    if (kind_.changes_members || write == nullptr || !term.has_value()) return;
    const std::string_view before = server.life.scalars[bound_.role].text;
    if (write->text != bound_.leader || before == bound_.leader) return;
    std::set<NodeId> voters = server.life.voters[*term];
    voters.insert(step.node);
    if (2 * std::ssize(voters) > server.cluster_size) return;
    Report(*write,
           StrFormat("%s goes from %s to %s in term %d, with the votes of only %d of %d "
                     "servers, its own included",
                     bound_.role, before, write->text, *term, voters.size(), server.cluster_size));
  }

  // --- Rules 3 to 5. ---

  void CheckLog(const Step& step, const Fields& fields, Server* server) {
    std::optional<RealLog> now = RealLogIn(fields, bound_);
    const std::optional<RealLog> old = std::exchange(server->life.log, now);
    if (!now.has_value() || MayHideOffset(step, fields, old, *now, *server))
      return GiveUpLogs(step);
    RecordLog(step, step.node, now);
    if (!old.has_value()) return;
    if (const Write* write = DecisiveWriteOf(step, bound_.log)) server->life.log_write = write;
    EndFindings(step.node, [&now](const WrongWrite& wrong) {
      const Position& entry = wrong.entry;
      return entry.index > 0 &&
             (entry.index <= now->base || now->TermAt(entry.index) >= entry.term);
    });
    const int64_t changed = FirstChange(*old, *now);
    if (old->At(changed) != nullptr && !HasConflict(*old, *now, *server))
      ReportLoss(step, changed, *old, *now);
    if (now->base > old->base) CheckBaseTerm(step, *old, *now, server);
    server->promised.erase(server->promised.lower_bound(changed), server->promised.end());
    for (int64_t index = changed; index <= now->last(); ++index)
      server->entry_writes[index] = LastWriteOf(step, bound_.log);
  }

  // The first index after both snapshots at which the logs differ, or else the one after their end.
  static int64_t FirstChange(const RealLog& old, const RealLog& now) {
    int64_t index = std::max(old.base, now.base) + 1;
    while (old.At(index) != nullptr && IsSameEntry(old.At(index), now.At(index))) ++index;
    return index;
  }

  // A correct log may keep entries that its snapshot covers. Its indices then begin at another field than
  // the bound one, and it would look as if its entries had moved.
  bool MayHideOffset(const Step& step, const Fields& fields, const std::optional<RealLog>& old,
                     const RealLog& now, const Server& server) const {
    if (!old.has_value())
      return bound_.base.empty() && server.boot != nullptr && server.boot->has_snapshot;
    const bool has_lost_entries = old->At(FirstChange(*old, now)) != nullptr;
    if (bound_.base.empty()) {
      const bool may_have_compacted = server.has_met_snapshot || kind_.has_service;
      const bool has_lost_first = has_lost_entries && !IsSameEntry(old->At(1), now.At(1));
      return (may_have_compacted && has_lost_first) || !server.life.installs.empty();
    }
    const int64_t dropped = std::ssize(old->entries) - std::ssize(now.entries);
    if (now.base == old->base || dropped == now.base - old->base) return false;
    if (HasInstalledOver(*old, now, server.life)) return false;
    return (dropped == 0 && !now.entries.empty()) ||
           std::ranges::any_of(step.writes, [&](const Write& write) {
             const std::optional<int64_t> before = NumberIn(server.life.scalars, write.path);
             return before.has_value() && NumberIn(fields, write.path) == *before + dropped;
           });
  }

  // The log now begins after a leader's snapshot, whose last entry it did not have (Figure 13, rule 7).
  static bool HasInstalledOver(const RealLog& old, const RealLog& now, const Incarnation& life) {
    const auto install = life.installs.find(now.base);
    const bool is_installed = now.base != old.base && install != life.installs.end();
    return is_installed && old.TermAt(now.base) != install->second;
  }

  bool HasConflict(const RealLog& old, const RealLog& now, const Server& server) const {
    const Incarnation& life = server.life;
    const int64_t changed = FirstChange(old, now);
    for (const auto& [id, arrival] : life.open) {
      const Request* const request = arrival->request.get();
      if (request->rpc == Request::kVote || request->term < NumberIn(life.scalars, bound_.term))
        continue;
      // A conflict further on is no reason to remove an acknowledged entry.
      const bool must_stay = request->rpc == Request::kAppend && server.promised.contains(changed);
      const int64_t last = must_stay ? std::min(changed, request->through()) : request->through();
      for (int64_t index = request->previous.index; index <= last; ++index) {
        if (old.At(index) != nullptr && old.TermAt(index) != request->TermAt(index)) return true;
      }
    }
    return HasInstalledOver(old, now, life);
  }

  void ReportLoss(const Step& step, int64_t index, const RealLog& old, const RealLog& now) {
    const auto removal = std::ranges::find_if(step.writes, [this](const Write& write) {
      return write.path == bound_.log && write.removed > 0;
    });
    const Write* const write =
        removal != step.writes.end() ? &*removal : LastWriteOf(step, bound_.base);
    if (write == nullptr) return;
    Report(*write,
           StrFormat("index %d of %s had %s, and now has %s, though no current request conflicts "
                     "with it",
                     index, bound_.log, EntryText(old.At(index)), EntryText(now.At(index))),
           {.index = old.last(), .term = old.TermAt(old.last()).value_or(0)});
  }

  std::string BaseTermText(const RealLog& log, int64_t right_term) const {
    const std::string name = bound_.base_term.empty()
                                 ? StrFormat("the term of the first item of %s", bound_.log)
                                 : std::string(bound_.base_term);
    return StrFormat("%s is %d, but the snapshot ends at index %d of term %d", name,
                     log.base_term.value_or(0), log.base, right_term);
  }

  void CheckBaseTerm(const Step& step, const RealLog& old, const RealLog& now, Server* server) {
    const std::optional<int64_t> term = HasInstalledOver(old, now, server->life)
                                            ? server->life.installs.at(now.base)
                                            : old.TermAt(now.base);
    if (!term.has_value() || !now.base_term.has_value()) return;
    server->base_terms[now.base] = *term;
    if (now.base_term == term) return;
    const Write* const write = LastWriteOf(step, bound_.base_term);
    Report(write != nullptr ? *write : *LastWriteOf(step, bound_.base), BaseTermText(now, *term));
  }

  void CheckAcknowledged(const Event& answer, const Incarnation& life, bool has_met_snapshot) {
    const Request& request = *answer.request;
    if (!life.log.has_value() || NumberIn(life.scalars, bound_.term) != request.term) return;
    if (bound_.base.empty() && has_met_snapshot) return;
    int64_t index = std::max(request.previous.index, life.log->base + 1);
    while (index <= request.through() && life.log->TermAt(index) == request.TermAt(index)) ++index;
    if (index > request.through() || !life.open.contains(answer.id)) return;
    const Position entry{.index = index, .term = request.TermAt(index)};
    const std::string sentence =
        StrFormat("its reply acknowledges index %d of term %d, but %s has %s there", index,
                  entry.term, bound_.log, EntryText(life.log->At(index)));
    const bool has_written =
        life.log_write != nullptr && life.log_write->moment.line >= life.open.at(answer.id)->line;
    if (has_written) {
      return Report({.where = *life.log_write,
                     .write = life.log_write,
                     .call = answer.id,
                     .paths = {bound_.log},
                     .sentence = sentence,
                     .entry = entry});
    }
    Report({.kind = WrongWrite::Kind::kMissingWrite,
            .where = {.node = answer.node, .moment = {answer.at, answer.line}},
            .call = answer.id,
            .paths = {bound_.log},
            .sentence = sentence,
            .entry = entry});
  }

  // --- Rule 6. ---

  static std::optional<LostEntry> FindLostEntry(const RealLog& now, Server& server) {
    for (const auto& [index, entry] : server.promised) {
      if (index > now.base && !IsSameEntry(entry, now.At(index)))
        return LostEntry{index, entry, now.At(index), server.entry_writes[index]};
    }
    return std::nullopt;
  }

  void CheckRestart(const Step& boot, const Fields& fields, Server* server) {
    const RealLog now = server->life.log.value_or(RealLog());
    const auto term = server->base_terms.find(now.base);
    const bool has_wrong_term =
        term != server->base_terms.end() && now.base_term.value_or(term->second) != term->second;
    const std::optional<LostEntry> entry =
        server->life.log.has_value() ? FindLostEntry(now, *server) : std::nullopt;
    if (entry.has_value()) server->promised.clear();
    if (auto loss = restarts_.at(boot.node).FindLoss(boot, fields, entry, has_wrong_term))
      return Report(*std::move(loss));
    if (!has_wrong_term || !bound_.base_term.empty()) return;
    Report({.kind = WrongWrite::Kind::kRestart,
            .where = boot.writes.front(),
            .paths = {bound_.log},
            .sentence = "after the restart, " + BaseTermText(now, term->second)});
  }

  // --- The picture. ---

  void RecordLog(const Step& step, NodeId node, const std::optional<RealLog>& log) const {
    if (recording_ == nullptr) return;
    std::vector<std::tuple<int64_t, int64_t>> runs;
    const RealLog known = log.value_or(RealLog());
    for (const Item* entry : known.entries) {
      const int64_t term = entry->term.value_or(0);
      if (runs.empty() || std::get<0>(runs.back()) != term) runs.emplace_back(term, 0);
      ++std::get<1>(runs.back());
    }
    const sim::variables::Moment& moment = step.writes.back().moment;
    recording_->Add("real_log", node, moment.at, moment.line, log.has_value() ? log->base : -1,
                    runs);
  }

  // All servers run the same code, so the doubt concerns all of them.
  void GiveUpLogs(const Step& step) {
    can_read_logs_ = false;
    for (auto& [node, server] : servers_) {
      server.life.log.reset();
      RecordLog(step, node, std::nullopt);
    }
  }

  const Binding& bound_;
  const ClusterKind kind_;
  viewer::Recording* const recording_;
  bool can_read_logs_;
  std::map<NodeId, Server> servers_;
  std::map<NodeId, RestartWatch> restarts_;
  std::vector<WrongWrite> found_;
};

}  // namespace

std::vector<WrongWrite> FindWrongWrites(FieldWalk& walk, const Binding& bound, ClusterKind kind,
                                        viewer::Recording* recording) {
  Rules rules(bound, kind, recording);
  walk.Run([&](const Step& step, const Fields& fields) { rules.OnStep(step, fields); },
           [&](const Event& event, const Fields&) { rules.OnEvent(event); });
  return rules.found();
}

}  // namespace tests::diagnosis::writes
