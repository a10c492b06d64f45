// Part of Raftlab, under the MIT License (see LICENSE).
//
// The causes of an outcome that is wrong by itself, whatever other clients have done.

#include <algorithm>
#include <cstddef>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "linearizability/kv_model.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {

sim::Diagnosis DiagnoseWrongOutcome(const ShardScene& scene, const ClientWork& work,
                                    bool is_refused) {
  constexpr size_t kMostTalks = 3;
  const ShardJournal::Exchange* const answer = scene.AnswerTo(work);
  if (answer == nullptr) return {};
  sim::Diagnosis found{.seen = {absl::StrFormat("The clerk returned after n%d had answered %s.",
                                                answer->call.to, ShowMessage(answer->call.reply))},
                       .servers = {answer->call.to, work.node}};
  if (Agrees(answer->call.reply) == false ||
      absl::StrContains(ShowMessage(answer->call.reply), "done: false")) {
    found.step = "the clerk: it may return only after an answer that the transaction is done";
    return found;
  }
  const auto is_in_log = [&](const ClientWork::Text& write) {
    return std::ranges::any_of(
        scene.journal.EntriesOf(scene.OwnerOf(write.key), work.began),
        [&](const auto* entry) { return absl::StrContains(entry->step.data, write.text); });
  };
  const auto is_old_answer = [&](const ShardJournal::Exchange& e) {
    return e.call.from == work.node && e.answered_at <= work.began &&
           e.call.reply == answer->call.reply;
  };
  if (!is_refused && !scene.journal.Find(0, is_old_answer).empty()) {
    found.seen.emplace_back("An earlier transaction of this client got the same answer.");
    found.step =
        "the record that a transaction is done: a new transaction must not match it; or the way "
        "of the texts from the groups to the clerk, and the division of the steps among the groups";
    return found;
  }
  if (!is_refused && !std::ranges::all_of(work.writes, is_in_log)) {
    found.seen.emplace_back("Some text of the transaction is in no entry of the key's group.");
    found.step =
        "the coordinator's division of the steps among the groups: each group must get its own";
    return found;
  }
  for (const Talk& talk :
       scene.TalksOf(scene.journal.Find(work.began, &ShardJournal::Exchange::is_between_groups))) {
    if (found.seen.size() <= kMostTalks) found.seen.push_back(scene.Describe(talk));
  }
  found.step = is_refused
                   ? "the execution of a transaction's steps: only a kCheck can refuse it; "
                     "or the way of a refusal from the group to the clerk"
                   : "the way of the texts: a group reads them, the coordinator collects "
                     "and records them, and the clerk returns them. Look for the texts "
                     "in the groups' votes above, and then in the answer to the clerk. Also check "
                     "the division of the steps among the groups: each step must keep its place";
  return found;
}

sim::Diagnosis DiagnoseLonelyTransaction(const ShardScene& scene, const ClientWork& work) {
  sim::Diagnosis found{.seen = {"Only one client works, and there is no fault."},
                       .step =
                           "the execution of the steps, and the order of their results: each step "
                           "sees the earlier ones"};
  const std::vector<ShardJournal::Event>& events = scene.journal.events();
  if (const auto restart = std::ranges::find_if(events, &ShardJournal::Event::is_restart);
      restart != events.end()) {
    found.seen = {"Only one client works.", Describe(*restart)};
    found.step = "the state after a restart, with the snapshot; or " + found.step;
  }
  for (const ClientWork& earlier : scene.work) {
    for (const ClientWork::Text& write : earlier.writes) {
      const auto has_text = [&](const ClientWork::Text& read) {
        return read.key == write.key && !write.text.empty() &&
               absl::StrContains(read.text, write.text);
      };
      if (!earlier.is_refused || std::ranges::none_of(work.reads, has_text)) continue;
      found.seen.push_back(absl::StrFormat("The text %s comes from %s, which was refused.",
                                           linearizability::Quoted(write.text), earlier.name));
      found.step =
          "the end of a refused transaction: the decision must count as an abort, and no group may "
          "carry out its writes";
      return found;
    }
  }
  return found;
}

}  // namespace tests
