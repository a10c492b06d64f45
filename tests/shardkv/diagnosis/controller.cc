// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a call to the controller, and the causes of its wrong results.

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/rules.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

ShardJournal::Exchanges CallsOf(const ShardScene& scene, const ClientWork& change) {
  return scene.journal.Find(change.began, [&](const Exchange& e) {
    return e.call.from == change.node && e.call.sent_at < change.returned;
  });
}

// Returns true if the retries of some change differ from its first request.
bool FindChangedRetry(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  for (const ClientWork& change : scene.changes) {
    const ShardJournal::Exchanges calls = CallsOf(scene, change);
    if (change.is_open() || calls.empty() || calls.front()->call.args == calls.back()->call.args) {
      continue;
    }
    diagnosis.seen.push_back(absl::StrFormat("For %s, the clerk first sent %s, and later %s.",
                                             change.name, ShowMessage(calls.front()->call.args),
                                             ShowMessage(calls.back()->call.args)));
    diagnosis.step = "the controller's clerk: all retries of a change need the same number";
    return true;
  }
  return false;
}

// Counts the entries that equal the change's last request. An entry may also have another form.
size_t CopiesOf(const ShardScene& scene, const ClientWork& change) {
  const ShardJournal::Exchanges calls = CallsOf(scene, change);
  if (calls.empty()) return 0;
  return static_cast<size_t>(
      std::ranges::count(scene.journal.EntriesOf(kControllers, 0), calls.back()->call.args,
                         [](const ShardJournal::Entry* entry) { return entry->step.data; }));
}

// Returns true if a change has returned without an entry, while other changes have one.
bool FindMissingEntry(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  const auto has_entry = [&](const ClientWork& change) { return CopiesOf(scene, change) > 0; };
  if (std::ranges::none_of(scene.changes, has_entry)) return false;
  for (const ClientWork& change : scene.changes) {
    if (change.is_open() || has_entry(change)) continue;
    diagnosis.seen.push_back(Capitalized(change.name) +
                             " has returned, but no committed entry has it.");
    diagnosis.step =
        "the end of a request's wait: only its own entry is a success; or the clerk's check of "
        "the reply; or the clerk's function for this change, which must send it";
    return true;
  }
  return false;
}

// Returns true if the log has some change twice.
bool FindRepeatedEntry(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  for (const ClientWork& change : scene.changes) {
    const size_t copies = CopiesOf(scene, change);
    if (copies < 2) continue;
    const std::string& request = CallsOf(scene, change).back()->call.args;
    diagnosis.seen.push_back(absl::StrFormat("%s is in the log %s, with equal bytes: %s.",
                                             Capitalized(change.name), ShowTimes(copies),
                                             ShowMessage(request)));
    return true;
  }
  return false;
}

// Looks for fewer configurations than changes that have returned.
void FindLostChange(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  const ShardJournal::Exchanges queries = scene.journal.Find(0, [](const Exchange& e) {
    return e.to == kControllers && NumberIn(e.call.args) == -1 && ConfigIn(e.call.reply);
  });
  if (queries.empty()) return;
  const Exchange& query = *queries.back();
  const int64_t newest = ConfigIn(query.call.reply).value_or(shardkv::Config{}).number;
  const auto returned = std::ranges::count_if(scene.changes, [&](const ClientWork& change) {
    return change.returned <= query.call.sent_at;
  });
  if (newest >= returned || scene.journal.EntriesOf(kControllers, query.call.sent_at).empty())
    return;
  diagnosis.seen.push_back(
      absl::StrFormat("A Query gave configuration %d as the newest, though change %d had returned.",
                      newest, returned));
  for (const ClientWork* change : std::set{&scene.changes.front(), &scene.changes.back()}) {
    const ShardJournal::Exchanges calls = CallsOf(scene, *change);
    if (calls.empty()) continue;
    diagnosis.seen.push_back(
        absl::StrFormat("n%d sent %s.", change->node, ShowMessage(calls.back()->call.args)));
  }
  diagnosis.step =
      "the way of a change: the clerk's call with its identity and number, the check for "
      "duplicates, and the making of the next configuration; or the Query's search for the "
      "newest configuration";
}

void SayLastAnswer(const ShardScene& scene, sim::Diagnosis& diagnosis) {
  const ShardJournal::Exchanges answers = scene.journal.Find(0, [](const Exchange& e) {
    return e.from == kClients && e.to == kControllers && e.is_heard() &&
           Agrees(e.call.reply) != false;
  });
  if (answers.empty()) return;
  const Exchange& last = *answers.back();
  const bool has_entry =
      !scene.journal.EntriesOf(kControllers, last.call.sent_at, last.answered_at).empty();
  diagnosis.seen.push_back(
      absl::StrFormat("n%d gave the last answer, to %s. Between that request and its answer, %s "
                      "entry was committed.",
                      last.call.to, ShowMessage(last.call.args), has_entry ? "an" : "no"));
  if (diagnosis.step.empty()) {
    diagnosis.step = absl::StrCat(has_entry ? "" : "the answer to a Query without an entry; or ",
                                  "the execution of a Join, Leave, Move or Query");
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

sim::Diagnosis DiagnoseWrongControl(const ShardScene& scene, const sim::Rule& rule) {
  namespace rules = shardkv_rules;
  sim::Diagnosis diagnosis;
  if (&rule == &rules::kBalance || &rule == &rules::kFewestMoves) {
    return BlameDivision(scene);
  }
  if (&rule != &rules::kChangeOnce && &rule != &rules::kConfigurations && &rule != &rules::kQuery &&
      &rule != &rules::kSameConfiguration) {
    return diagnosis;
  }
  if (!scene.changes.empty()) {
    diagnosis.seen.push_back(
        absl::StrFormat("The clients have asked for a change %s. The last is %s.",
                        ShowTimes(scene.changes.size()), scene.changes.back().name));
  }
  if (&rule == &rules::kChangeOnce && FindChangedRetry(scene, diagnosis)) return diagnosis;
  if (&rule == &rules::kChangeOnce && FindRepeatedEntry(scene, diagnosis)) {
    diagnosis.step = "the controller's check for duplicates, when it executes an entry";
  }
  if (diagnosis.step.empty() && FindMissingEntry(scene, diagnosis)) return diagnosis;
  FindLostChange(scene, diagnosis);
  SayLastAnswer(scene, diagnosis);
  return diagnosis;
}

}  // namespace tests
