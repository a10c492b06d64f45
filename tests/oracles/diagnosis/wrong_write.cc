// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/diagnosis/wrong_write.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "tests/oracles/diagnosis/binding.h"
#include "tests/oracles/diagnosis/real_state.h"
#include "tests/oracles/diagnosis/scene.h"

namespace tests::diagnosis::writes {
namespace {

using absl::StrFormat;

struct WrongWrite {
  const Write* write = nullptr;
  std::string sentence;
  std::string place;
};

std::string PlaceOfWrite(const Write& write) {
  return StrFormat("%s, %s", write.place, write.cause);
}

// Null if the step has not written this field.
const Write* LastWriteOf(const Step& step, Path path) {
  const Write* last = nullptr;
  for (const Write& write : step.writes) {
    if (write.path == path) last = &write;
  }
  return last;
}

// What a server remembers until it loses power.
struct Incarnation {
  Fields scalars;  // after its last step
  std::optional<RealLog> log;
  std::map<uint64_t, std::shared_ptr<const Request>>
      open;                                    // they have arrived, and have no answer yet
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
  int64_t last_save = -1;                        // its line
  std::map<int64_t, const Item*> promised;       // entries that others count on, by index
  std::map<int64_t, const Write*> entry_writes;  // by index
  std::map<int64_t, int64_t> base_terms;         // of its snapshots, by their index
};

class Rules {
 public:
  Rules(const Binding& bound, ClusterKind kind, viewer::Recording* recording)
      : bound_(bound), kind_(kind), recording_(recording), can_read_logs_(!bound.log.empty()) {}

  const std::optional<WrongWrite>& first() const { return first_; }

  void OnEvent(const Event& event) {
    Server& server = servers_[event.node];
    switch (event.kind) {
      case Event::Kind::kEmptyDisk:
        server = {.cluster_size = event.index};
        return;
      case Event::Kind::kBoot:
        server.life = {};
        server.boot = &event;
        return;
      case Event::Kind::kSave:
        server.last_save = event.line;
        return;
      case Event::Kind::kSnapshot:
        server.has_met_snapshot = true;
        return;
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
      CheckVote(step, fields, server.life);
      CheckRole(step, fields, server);
    }
    const bool has_new_log = std::ranges::any_of(step.writes, [this](const Write& write) {
      return write.path == bound_.log || write.path == bound_.base ||
             write.path == bound_.base_term;
    });
    if (has_new_log && can_read_logs_) CheckLog(step, fields, &server);
    for (const Write& write : step.writes) {
      const auto field = fields.find(write.path);
      if (field != fields.end() && !write.is_sequence)
        server.life.scalars[write.path] = field->second;
    }
  }

 private:
  void Report(const Write& write, std::string sentence, std::string place = "") {
    if (first_.has_value()) return;
    first_ = {&write, std::move(sentence), place.empty() ? PlaceOfWrite(write) : std::move(place)};
  }

  // --- What the messages show. ---

  void OnMessage(const Event& event, Server* server) const {
    const Request& request = *event.request;
    Incarnation& life = server->life;
    const bool is_vote = request.rpc == Request::kVote;
    if (event.kind == Event::Kind::kSent) {
      if (is_vote) life.shown_votes[request.term] = request.from;
    } else if (event.kind == Event::Kind::kArrived) {
      life.open[event.id] = event.request;
      if (!is_vote) life.leaders[request.term] = request.from;
      if (request.rpc != Request::kSnapshot) return;
      life.installs[request.previous.index] = request.previous.term;
      server->has_met_snapshot = true;
    } else if (event.kind == Event::Kind::kAnswered) {
      life.open.erase(event.id);
      if (event.reply.yes && is_vote) life.shown_votes[request.term] = request.from;
      if (event.reply.yes && request.rpc == Request::kAppend) NoteAcknowledged(request, server);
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
    if (kind_.changes_members || !term.has_value() || !life.log.has_value()) return;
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
    if (!old.has_value()) return CheckRestart(step, *now, *server);
    const int64_t changed = FirstChange(*old, *now);
    if (old->At(changed) != nullptr && !HasConflict(*old, *now, server->life))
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

  static bool HasConflict(const RealLog& old, const RealLog& now, const Incarnation& life) {
    for (const auto& [id, request] : life.open) {
      if (request->rpc == Request::kVote) continue;
      for (int64_t index = request->previous.index; index <= request->through(); ++index) {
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
           StrFormat("index %d of %s had %s, and now has %s, though no request conflicts "
                     "with it",
                     index, bound_.log, EntryText(old.At(index)), EntryText(now.At(index))));
  }

  std::string BaseTermText(const RealLog& log, int64_t right_term) const {
    const std::string name = bound_.base_term.empty()
                                 ? StrFormat("the term of the first item of %s", bound_.log)
                                 : std::string(bound_.base_term);
    return StrFormat("%s is %d, but the snapshot ends with index %d of term %d", name,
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

  void CheckRestart(const Step& boot, const RealLog& now, const Server& server) {
    const auto term = server.base_terms.find(now.base);
    if (term != server.base_terms.end() && now.base_term.value_or(term->second) != term->second) {
      return Report(boot.writes.front(), "after the restart, " + BaseTermText(now, term->second),
                    "the code that encodes the state, or the constructor that restores it");
    }
    for (const auto& [index, entry] : server.promised) {
      if (index <= now.base || IsSameEntry(entry, now.At(index))) continue;
      return Report(boot.writes.front(),
                    StrFormat("after the restart, %s has %s at index %d, where others count on %s",
                              bound_.log, EntryText(now.At(index)), index, EntryText(entry)),
                    WhyLost(server, index, *entry));
    }
  }

  static std::string WhyLost(const Server& server, int64_t index, const Item& entry) {
    const auto written = server.entry_writes.find(index);
    const Write* const write = written != server.entry_writes.end() ? written->second : nullptr;
    if (write != nullptr && server.last_save <= write->moment.line)
      return "no save followed its write at " + PlaceOfWrite(*write);
    // Only a short command without escapes has the same bytes in the recorder's text and on the disk.
    const std::string_view quoted = entry.command;
    const bool is_plain = quoted.size() > 2 && quoted.find_first_of("\\\"", 1) == quoted.size() - 1;
    if (!is_plain || server.boot == nullptr)
      return "the code that saves the log, or the constructor that restores it";
    if (server.boot->saved_state.find(quoted.substr(1, quoted.size() - 2)) != std::string::npos)
      return "its saved state has this command, so look at the constructor that restores the log";
    const std::string lacks = "its saved state lacks this command, so look at the code that saves";
    return write != nullptr ? lacks + ", and at its write at " + PlaceOfWrite(*write) : lacks;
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
  std::optional<WrongWrite> first_;
};

}  // namespace

sim::variables::Inspection FindWrongWrite(std::span<const Write> writes,
                                          std::span<const Event> events, ClusterKind kind,
                                          viewer::Recording* recording) {
  FieldWalk walk(writes, events);
  const Binding bound = Bind(walk, kind.has_service);
  Rules rules(bound, kind, recording);
  walk.Run([&](const Step& step, const Fields& fields) { rules.OnStep(step, fields); },
           [&](const Event& event, const Fields&) { rules.OnEvent(event); });
  const std::optional<WrongWrite>& wrong = rules.first();
  if (!wrong.has_value() || kind.has_service) return {.fields = bound.ToString()};
  const Write& write = *wrong->write;
  if (recording != nullptr) {
    recording->Add("wrong_write", write.node, write.moment.at, write.moment.line, wrong->sentence,
                   wrong->place);
  }
  return {.finding = StrFormat("n%d at %s: %s\n  %s\n", write.node, At(write.moment.at),
                               wrong->sentence, wrong->place),
          .fields = bound.ToString()};
}

void InspectVariables(ClusterKind kind) {
  const auto inspect = [kind](std::span<const Write> writes, viewer::Recording* recording) {
    return FindWrongWrite(writes, EventsOfRun(), kind, recording);
  };
  sim::variables::SetInspector({.inspect = inspect, .explains_failures = !kind.has_service});
}

}  // namespace tests::diagnosis::writes
