// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a call to the controller, and the causes of its wrong results.

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

bool MayBeSuccess(const Exchange* e) { return e->is_heard() && Agrees(e->call.reply) != false; }

// The judge's clock may be some microseconds ahead of a clerk that has just booted. So the time of
// the request alone cannot tell.
bool IsOlder(const Exchange& e, const ClientWork& work) {
  return e.call.sent_at < work.began && (!e.is_heard() || e.heard_at <= work.began);
}

// A Join, Leave or Move that has returned.
struct Change {
  const ClientWork& work;
  ShardJournal::Exchanges calls;
  size_t copies = 0;  // entries that equal the last request; an entry may also have another form

  const std::string& request() const { return calls.back()->call.args; }
};

std::vector<Change> ChangesOf(const ShardScene& scene) {
  std::map<std::string_view, size_t> copies;
  for (const auto* entry : scene.journal.EntriesOf(kControllers, 0)) ++copies[entry->step.data];
  std::map<sim::NodeId, ShardJournal::Exchanges> by_clerk;
  for (const Exchange* e : scene.journal.Find(0, [](auto& any) { return any.from == kClients; })) {
    by_clerk[e->call.from].push_back(e);
  }
  std::vector<Change> changes;
  for (const ClientWork& work : scene.changes) {
    if (work.is_open()) continue;
    const ShardJournal::Exchanges& calls = by_clerk[work.node];
    const auto first = std::partition_point(calls.begin(), calls.end(),
                                            [&](const Exchange* e) { return IsOlder(*e, work); });
    const auto end = std::partition_point(
        first, calls.end(), [&](const Exchange* e) { return e->call.sent_at < work.returned; });
    Change change{work, ShardJournal::Exchanges(first, end)};
    if (!change.calls.empty()) change.copies = copies[change.request()];
    changes.push_back(std::move(change));
  }
  return changes;
}

// The clerk has returned without a success.
sim::Diagnosis BlameGivingUp(const std::string& name, const ShardJournal::Exchanges& calls) {
  if (calls.empty()) {
    return {.seen = {Capitalized(name) + " has returned, though its clerk has sent no request."},
            .step = "the clerk's function for " + name + ": it must call a server"};
  }
  return {.seen = {absl::StrFormat("For %s, the clerk called a server %s. It got no success, and "
                                   "yet it returned.",
                                   name, ShowTimes(calls.size()))},
          .step =
              "the loop of the controller's clerk: it must check each reply, and try again until "
              "it succeeds"};
}

// Looks for a clerk that has not sent its change, or has not waited for a success. The other
// searches rely on this one: they need a request of each change.
std::optional<sim::Diagnosis> FindWrongRequest(const std::vector<Change>& changes) {
  for (const Change& change : changes) {
    const std::string& name = change.work.name;
    if (std::ranges::none_of(change.calls, MayBeSuccess)) return BlameGivingUp(name, change.calls);
    const auto differs = [&](const Exchange* e) {
      return DiffersFromChange(e->call.args, change.work.control);
    };
    if (change.work.control.empty() || !std::ranges::all_of(change.calls, differs)) continue;
    return sim::Diagnosis{
        .seen = {absl::StrFormat("For %s, the clerk sent %s.", name, ShowMessage(change.request())),
                 "No request of this call has its operation with all its arguments."},
        .step = "the clerk's function for " + name + ": one request must have all its arguments"};
  }
  return std::nullopt;
}

// Returns true if the retries of some change differ from its first request.
bool FindChangedRetry(const std::vector<Change>& changes, sim::Diagnosis& diagnosis) {
  for (const Change& change : changes) {
    const std::string& first = change.calls.front()->call.args;
    if (first == change.request()) continue;
    diagnosis.seen.push_back(absl::StrFormat("For %s, the clerk first sent %s, and later %s.",
                                             change.work.name, ShowMessage(first),
                                             ShowMessage(change.request())));
    diagnosis.step = "the controller's clerk: all retries of a change need the same number";
    return true;
  }
  return false;
}

// Returns true if a change has returned without an entry. If no entry equals any request, only an
// unchanged log proves that.
bool FindMissingEntry(const ShardScene& scene, const std::vector<Change>& changes,
                      sim::Diagnosis& diagnosis) {
  const auto missing = std::ranges::find(changes, 0U, &Change::copies);
  if (missing == changes.end()) return false;
  const ClientWork& work = missing->work;
  if (std::ranges::none_of(changes, &Change::copies) &&
      !scene.journal.EntriesOf(kControllers, work.began, work.returned).empty()) {
    return false;
  }
  diagnosis.seen.push_back(Capitalized(work.name) +
                           " has returned, but no committed entry has it.");
  diagnosis.step =
      "the end of a request's wait, and the handler's reply: only its own entry is a success; or "
      "the clerk's check of the reply";
  return true;
}

void FindRepeatedEntry(const std::vector<Change>& changes, sim::Diagnosis& diagnosis) {
  const auto repeated = std::ranges::find_if(changes, [](const Change& c) { return c.copies > 1; });
  if (repeated == changes.end()) {
    diagnosis.step =
        "the controller's check for duplicates; or the number that a new configuration gets";
    return;
  }
  diagnosis.seen.push_back(absl::StrFormat(
      "%s is in the log %s, with equal bytes: %s.", Capitalized(repeated->work.name),
      ShowTimes(repeated->copies), ShowMessage(repeated->request())));
  diagnosis.step = "the controller's check for duplicates, when it executes an entry";
}

// The answer `got` is below `least`, or above the number in the Query.
std::string StepOfWrongNumber(const ShardScene& scene, const Exchange& query, int64_t got,
                              int64_t least) {
  const bool exists = scene.configs.contains(least);
  if (got < least &&
      scene.journal.EntriesOf(kControllers, query.call.sent_at, query.answered_at).empty()) {
    return absl::StrCat(
        "the handler of a Query: it has answered without an entry, so its server may be behind",
        exists ? "" : "; or the execution of a change, with its check for duplicates");
  }
  if (got > least || (exists && NumberIn(query.call.args) >= 0)) {
    return "the Query's search for a configuration by its number; or the numbers that the "
           "configurations get, from 0 on";
  }
  return "the way of a change: the clerk's call with its identity and number, the check for "
         "duplicates, and the making of the next configuration; or the Query's search for the "
         "newest configuration";
}

// Returns true if the answer to some Query has a configuration that is too old or too new.
bool FindWrongNumber(const ShardScene& scene, const std::vector<Change>& changes,
                     sim::Diagnosis& diagnosis) {
  std::vector<sim::Nanos> returns;
  for (const Change& change : changes) returns.push_back(change.work.returned);
  std::ranges::sort(returns);
  for (const Exchange* query : scene.journal.Find(
           0, [](const Exchange& e) { return e.to == kControllers && MayBeSuccess(&e); })) {
    const std::optional<int64_t> asked = NumberIn(query->call.args);
    const std::optional<shardkv::Config> config = ConfigIn(query->call.reply);
    if (!asked || !config) continue;
    const int64_t wanted = *asked < 0 ? INT64_MAX : *asked;
    const int64_t made = std::ranges::upper_bound(returns, query->call.sent_at) - returns.begin();
    const int64_t least = std::min(wanted, made);
    if (config->number >= least && config->number <= wanted) continue;
    diagnosis.seen.push_back(absl::StrFormat(
        "n%d answered Query(%d) with configuration %d. Changes that had returned before: %d.",
        query->call.to, *asked, config->number, made));
    if (made > 0 && config->number < least && !scene.configs.contains(least)) {
      for (const Change* change : std::set{&changes.front(), &changes.back()}) {
        diagnosis.seen.push_back(
            absl::StrFormat("n%d sent %s.", change->work.node, ShowMessage(change->request())));
      }
    }
    diagnosis.step = StepOfWrongNumber(scene, *query, config->number, least);
    return true;
  }
  return false;
}

void SayLastAnswer(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  const ShardJournal::Exchanges answers = scene.journal.Find(0, [](const Exchange& e) {
    return e.from == kClients && e.to == kControllers && MayBeSuccess(&e);
  });
  if (answers.empty()) return;
  const Exchange& last = *answers.back();
  const bool has_entry =
      !scene.journal.EntriesOf(kControllers, last.call.sent_at, last.answered_at).empty();
  diagnosis.seen.push_back(
      absl::StrFormat("n%d gave the last answer, to %s. Between that request and its answer, %s "
                      "entry was committed.",
                      last.call.to, ShowMessage(last.call.args), has_entry ? "an" : "no"));
  if (scene.changes.empty()) {
    diagnosis.step = "configuration 0, which the constructor makes; or the answer to a Query";
  } else if (diagnosis.step.empty()) {
    diagnosis.step = absl::StrCat(has_entry ? "" : "the answer to a Query without an entry; or ",
                                  "the execution of a Join, Leave, Move or Query; or the clerk's "
                                  "Query: the number that it sends, and its result");
  }
  if (const ShardJournal::Event* recovery = scene.LastRecovery(last.call.to, 0, scene.now)) {
    diagnosis.seen.push_back(Describe(*recovery));
  }
  if (std::ranges::any_of(answers, [&](const Exchange* e) { return e->call.to != last.call.to; })) {
    diagnosis.seen.emplace_back("Another server gave some of the earlier answers.");
  }
}

sim::Diagnosis BlameDivision(const ShardScene& scene) {
  const sim::Diagnosis division{
      .step =
          "the division of the shards after a Join or Leave; or a later step in the execution "
          "of that request"};
  if (scene.configs.empty()) return division;
  const auto& [number, newest] = *scene.configs.rbegin();
  const auto before = scene.configs.find(number - 1);
  const bool is_unchanged =
      before != scene.configs.end()
          ? before->second.shards == newest.shards && before->second.groups != newest.groups
          : std::ranges::count(newest.shards, shardkv::kNobody) == std::ssize(newest.shards);
  if (!is_unchanged) return division;
  return {.seen = {absl::StrFormat(
              "Configuration %d changes the groups, but moves no shard at all.", number)},
          .step =
              "the execution of a Join or Leave: it must divide the shards again; or that "
              "division itself"};
}

}  // namespace

std::string StepOfClerk(const ClerkBlock& block, const std::string& clerk) {
  switch (block.step) {
    case ClerkBlock::Step::kNoCall:
      return clerk + ": it must call a server";
    case ClerkBlock::Step::kSkipsServer:
      return clerk + ": its choice of the next server";
    case ClerkBlock::Step::kIgnoresAnswer:
      return clerk + ": it must return after a successful answer";
    default:
      return clerk + ": it must try again until it succeeds";
  }
}

namespace {

// Raft commits entries, but no service takes them.
bool FindIdleServices(const ShardScene& scene, Party party, sim::Nanos since,
                      sim::Diagnosis& diagnosis) {
  const RaftHealth health = scene.HealthOf(party);
  const auto is_behind = [&health](int64_t applied) { return applied < health.committed; };
  if (health.applied.empty() || !std::ranges::all_of(health.applied, is_behind) ||
      !scene.journal.EntriesOf(party, since).empty()) {
    return false;
  }
  diagnosis.seen.push_back(
      absl::StrCat("No service of ", NameOf(party), " has taken a new command in the last 5 s."));
  diagnosis.step = absl::StrCat("the fiber that takes entries from the apply channel in ",
                                NameOf(party), ": its start in the constructor, and its waits");
  return true;
}

}  // namespace

void BlameRequest(const ShardScene& scene, Party party, const ClerkBlock& block,
                  sim::Diagnosis& diagnosis) {
  const sim::Nanos since = block.step == ClerkBlock::Step::kNoAnswer
                               ? std::min(block.since, scene.lately())
                               : scene.lately();
  diagnosis.seen.push_back(scene.HealthOf(party).summary);
  if (FindIdleServices(scene, party, since, diagnosis)) return;
  diagnosis.seen.push_back(scene.DescribeLog(party, since));
  const ShardJournal::Exchanges answers = scene.journal.Find(since, [&](const Exchange& e) {
    return e.call.to == scene.HealthOf(party).leader && e.is_answered();
  });
  const auto is_hasty = [&](const Exchange* e) {
    return scene.journal.EntriesOf(party, e->call.sent_at, e->answered_at).empty();
  };
  if (scene.journal.EntriesOf(party, since).empty()) {
    diagnosis.step = absl::StrCat("the way of a request to Raft::Start() in ", NameOf(party));
  } else if (block.step != ClerkBlock::Step::kNoAnswer && !answers.empty() &&
             is_hasty(answers.back())) {
    diagnosis.seen.emplace_back("The leader has refused before it applied the request's entry.");
    diagnosis.step = absl::StrCat("the steps after Raft::Start() in ", NameOf(party),
                                  ": the check of its result, and the wait for the entry");
  } else {
    diagnosis.step = absl::StrCat(
        "the way of a result from the applied entry to the waiting request, or the step that "
        "records this request, in ",
        NameOf(party), "; or the result that the execution of this entry gives");
  }
}

sim::Diagnosis DiagnoseLateControl(const ShardScene& scene, sim::NodeId clerk) {
  sim::Diagnosis diagnosis;
  if (BlameRaft(scene, kControllers, diagnosis)) return diagnosis;
  const std::optional<sim::NodeId> leader = scene.HealthOf(kControllers).leader;
  const ClerkBlock block = scene.clerks.FindBlock(
      clerk, leader ? std::vector{*leader} : std::vector<sim::NodeId>(), scene.now);
  if (!block.sentence.empty()) diagnosis.seen.push_back(block.sentence + ".");
  const std::vector<Talk> talks = scene.TalksOf(scene.journal.Find(
      scene.lately(), [&](const Exchange& e) { return e.call.from == clerk && e.to < 0; }));
  if (block.is_of_clerk()) {
    diagnosis.step = StepOfClerk(block, "the controller's clerk");
  } else if (!talks.empty() && talks.back().agrees() == true) {
    diagnosis.step =
        StepOfClerk({.step = ClerkBlock::Step::kIgnoresAnswer}, "the controller's clerk");
  } else if (block.step != ClerkBlock::Step::kUnknown ||
             (!talks.empty() && talks.back().is_refused())) {
    BlameRequest(scene, kControllers, block, diagnosis);
  }
  return diagnosis;
}

sim::Diagnosis DiagnoseEmptyConfig(const ShardScene& scene, const ClientWork& query) {
  const ShardJournal::Exchanges calls = scene.journal.Find(
      0, [&](const Exchange& e) { return e.call.from == query.node && !IsOlder(e, query); });
  const auto answer = std::ranges::find_if(calls, MayBeSuccess);
  if (answer == calls.end()) return BlameGivingUp(query.name, calls);
  const labrpc::Call& call = (*answer)->call;
  const std::optional<shardkv::Config> config = ConfigIn(call.reply);
  return {
      .seen = {absl::StrFormat("n%d answered %s with %s.", call.to, ShowMessage(call.args),
                               ShowMessage(call.reply))},
      .step =
          config && config->shards.size() == scene.journal.shards()
              ? "the clerk's Query: it must return the configuration in the answer"
              : "the way of a Query's result from the applied entry to the handler's reply; or "
                "configuration 0, which the constructor makes; or the clerk's check of the reply"};
}

sim::Diagnosis DiagnoseWrongControl(const ShardScene& scene, const sim::Rule& rule) {
  namespace rules = shardkv_rules;
  const bool is_of_division = &rule == &rules::kBalance || &rule == &rules::kFewestMoves;
  if (!is_of_division && &rule != &rules::kChangeOnce && &rule != &rules::kConfigurations &&
      &rule != &rules::kQuery && &rule != &rules::kSameConfiguration &&
      &rule != &rules::kChangeCommitted) {
    return {};
  }
  const std::vector<Change> changes = ChangesOf(scene);
  if (std::optional<sim::Diagnosis> found = FindWrongRequest(changes)) return *found;
  sim::Diagnosis diagnosis;
  if (!scene.changes.empty()) {
    diagnosis.seen.push_back(
        absl::StrFormat("The clients have asked for a change %s. The last is %s.",
                        ShowTimes(scene.changes.size()), scene.changes.back().name));
  }
  if (&rule == &rules::kChangeOnce && FindChangedRetry(changes, diagnosis)) return diagnosis;
  if (!is_of_division && FindMissingEntry(scene, changes, diagnosis)) return diagnosis;
  if (FindWrongNumber(scene, changes, diagnosis)) return diagnosis;
  if (is_of_division) return BlameDivision(scene);
  if (&rule == &rules::kChangeOnce) FindRepeatedEntry(changes, diagnosis);
  if (&rule == &rules::kChangeCommitted) {
    diagnosis.step = "the handler of a change, and its wait: only an applied entry is a success";
  }
  SayLastAnswer(scene, diagnosis);
  return diagnosis;
}

}  // namespace tests
