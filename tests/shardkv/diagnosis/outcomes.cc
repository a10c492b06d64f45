// Part of Raftlab, under the MIT License (see LICENSE).
//
// The causes of a wrong outcome that show in its own messages, whatever other clients have done.

#include "tests/shardkv/diagnosis/outcomes.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "labgob/labgob.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/message_reading.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

// The text of a message, from `part` of a field's name up to one of `ends`. The field may be nested.
std::string FieldIn(std::string_view bytes, std::string_view part, std::string_view ends = ",}") {
  constexpr size_t kMostChars = 1000;
  const std::string text = labgob::Describe(bytes, kMostChars).value_or("");
  const size_t begin = text.find(part);
  return begin == text.npos ? "" : text.substr(begin, text.find_first_of(ends, begin) - begin);
}

// The first call with which the clerk gives the work to a group, or null.
const Exchange* RequestOf(const ShardScene& scene, const ClientWork& work) {
  const ShardJournal::Exchanges calls = scene.journal.Find(work.began, [&](const Exchange& e) {
    return e.call.from == work.node && e.to > 0 && e.call.sent_at <= work.returned &&
           (work.writes.empty() || absl::StrContains(e.call.args, work.writes[0].text));
  });
  return calls.empty() ? nullptr : calls.front();
}

// A group's last vote before the commit, if it is a no. Or null.
const Exchange* MissingYes(const Protocol& protocol, const Decision& commit) {
  std::map<Party, const Exchange*> last_votes;
  for (const Exchange* vote : protocol.votes) {
    if (vote->heard_at <= commit.exchange->call.sent_at && Agrees(vote->call.reply) != false &&
        FieldIn(vote->call.args, "client", "}") == commit.attempt) {
      last_votes[vote->to] = vote;
    }
  }
  for (const auto& [group, vote] : last_votes) {
    if (HasValueLike(vote->call.reply, "Lock") || HasValueLike(vote->call.reply, "NotHere"))
      return vote;
  }
  return nullptr;
}

// Both decisions are of one attempt.
std::string StepOfSplit(const Protocol& protocol, const Decision& commit, const Decision& abort) {
  const std::string entry =
      "the execution of the entry with a decision, and its result: an earlier decision counts";
  const std::string answer = "the coordinator's answer to a group's question";
  if (!commit.is_answer && !abort.is_answer)
    return "the decision that the coordinator sends; or " + entry +
           "; or the start of an attempt: a repeated request must not open it again";
  if (commit.is_answer) return answer + ": it must come from the log; or " + entry;
  if (abort.exchange->to != commit.exchange->from) {
    return "the servers that a waiting group asks: it must learn the coordinator's servers with "
           "the steps";
  }
  const bool is_left_out = std::ranges::none_of(protocol.decisions, [&](const Decision& told) {
    return told.is_commit && told.group() == abort.group();
  });
  return is_left_out ? "the coordinator's list of the groups that get the commit: " +
                           NameOf(abort.group()) + " got no call with it; or " + answer
                     : answer + "; or its wait until each group has finished; or " + entry;
}

}  // namespace

std::string Decision::Describe() const {
  return absl::StrFormat("At %s, %s%s told %s to %s.",
                         shown::Time(is_answer ? exchange->answered_at : exchange->call.sent_at),
                         is_answer ? "the answer to " : "", shown::Name(exchange->call.method),
                         NameOf(group()), is_commit ? "commit" : "abort");
}

Protocol ProtocolOf(const ShardScene& scene, const ClientWork& work) {
  const Exchange* const request = RequestOf(scene, work);
  if (request == nullptr || !work.is_transaction) return {};
  const std::string client = FieldIn(request->call.args, "client");
  const std::string sequence = FieldIn(request->call.args, "seq");
  if (client.empty() || sequence.empty()) return {};
  Protocol found;
  for (const Exchange* e : scene.journal.Find(work.began, &Exchange::is_between_groups)) {
    const std::string& args = e->call.args;
    if (FieldIn(args, "client") != client || FieldIn(args, "seq") != sequence) continue;
    if (!FieldIn(args, "key").empty()) {
      found.votes.push_back(e);
      continue;
    }
    // With one method for all requests, an unused field would look like an abort.
    if (!VerbOf(args).empty()) continue;
    std::string flag = FieldIn(args, "commit");
    const bool is_answer = flag.empty() && e->is_heard() && Agrees(e->call.reply) == true;
    if (is_answer) flag = FieldIn(e->call.reply, "commit");
    if (!flag.ends_with("true") && !flag.ends_with("false")) continue;
    found.decisions.push_back({.exchange = e,
                               .attempt = FieldIn(args, "client", "}"),
                               .is_commit = flag.ends_with("true"),
                               .is_answer = is_answer});
  }
  return found;
}

std::optional<sim::Diagnosis> FindWrongRequest(const ShardScene& scene, const ClientWork& work) {
  const Exchange* const request = RequestOf(scene, work);
  if (request == nullptr || (!work.is_transaction && work.writes.empty())) return std::nullopt;
  const labrpc::Call& call = request->call;
  sim::Diagnosis found{
      .seen = {absl::StrCat("For ", work.name, ", the clerk sent ", ShowMessage(call.args), ".")},
      .servers = {work.node}};
  if (!work.is_transaction && HasValueLike(call.args, "kPut") != work.writes[0].is_whole &&
      HasValueLike(call.args, "kAppend") == work.writes[0].is_whole) {
    found.step = "the clerk's Put and Append: the request must name the right operation";
    return found;
  }
  const std::string client = FieldIn(call.args, "client");
  const std::string sequence = FieldIn(call.args, "seq");
  const ShardJournal::Exchanges twins = scene.journal.Find(0, [&](const Exchange& e) {
    return e.from == kClients && e.call.method == call.method && !client.empty() &&
           FieldIn(e.call.args, "client") == client &&
           (e.call.from != work.node ||
            (e.call.sent_at < work.began && !sequence.empty() &&
             FieldIn(e.call.args, "seq") == sequence &&
             (work.is_transaction || !HasValueLike(e.call.args, "kGet"))));
  });
  if (twins.empty()) return std::nullopt;
  const bool is_own = twins[0]->call.from == work.node;
  found.seen.push_back(absl::StrCat(is_own ? "For earlier work, it sent" : "Another clerk sent",
                                    " the same identity: ", ShowMessage(twins[0]->call.args), "."));
  found.step = is_own ? "the clerk's request: each new write or transaction needs the next number"
                      : "the clerk's identity: each clerk needs its own, and must send it with "
                        "each write and transaction";
  return found;
}

std::optional<sim::Diagnosis> FindWrongDecision(const ShardScene& scene, const ClientWork& work) {
  const Protocol protocol = ProtocolOf(scene, work);
  const auto commit = std::ranges::find_if(protocol.decisions, &Decision::is_commit);
  if (commit == protocol.decisions.end()) return std::nullopt;
  sim::Diagnosis found{
      .seen = {"The judge follows one attempt of " + work.name + ".", commit->Describe()}};
  // A coordinator may forget a commit that the group has finished. Then a late answer does no harm.
  std::map<Party, sim::Nanos> finished;
  for (const Decision& told : protocol.decisions) {
    if (told.is_commit && Agrees(told.exchange->call.reply) == true)
      finished.try_emplace(told.group(), told.exchange->answered_at);
  }
  for (const Decision& other : protocol.decisions) {
    const auto end = finished.find(other.group());
    const bool is_late =
        other.is_answer && end != finished.end() && end->second < other.exchange->answered_at;
    if (other.is_commit || other.attempt != commit->attempt || is_late) continue;
    found.seen.push_back(other.Describe());
    found.step = StepOfSplit(protocol, *commit, other);
    return found;
  }
  const Exchange* const no = MissingYes(protocol, *commit);
  if (no == nullptr) return std::nullopt;
  found.seen.push_back(
      absl::StrCat("But ", NameOf(no->to), " had voted ", ShowMessage(no->call.reply), "."));
  found.step =
      "the coordinator's count of the votes: it may commit only after a yes of each group; or the "
      "decision that it tells";
  return found;
}

sim::Diagnosis DiagnoseWrongOutcome(const ShardScene& scene, const ClientWork& work,
                                    bool is_refused) {
  constexpr size_t kMostTalks = 3;
  const Exchange* const answer = scene.AnswerTo(work);
  if (answer == nullptr) return {};
  if (std::optional<sim::Diagnosis> wrong = FindWrongRequest(scene, work)) return *wrong;
  sim::Diagnosis found{.seen = {absl::StrFormat("The clerk returned after n%d had answered %s.",
                                                answer->call.to, ShowMessage(answer->call.reply))},
                       .servers = {answer->call.to, work.node}};
  if (Agrees(answer->call.reply) == false ||
      absl::StrContains(ShowMessage(answer->call.reply), "done: false")) {
    found.step = "the clerk: it may return only after an answer that the transaction is done";
    return found;
  }
  if (std::optional<sim::Diagnosis> wrong = FindWrongDecision(scene, work)) return *wrong;
  const auto is_in_log = [&](const ClientWork::Text& write) {
    return std::ranges::any_of(
        scene.journal.EntriesOf(scene.OwnerOf(write.key), work.began),
        [&](const auto* entry) { return absl::StrContains(entry->step.data, write.text); });
  };
  const auto is_old_answer = [&](const Exchange& e) {
    return e.call.from == work.node && e.answered_at <= work.began &&
           e.call.reply == answer->call.reply;
  };
  ShardJournal::Exchanges calls = ProtocolOf(scene, work).votes;
  if (!is_refused && calls.empty() && !scene.journal.Find(0, is_old_answer).empty()) {
    found.seen.emplace_back("An earlier transaction of this client got the same answer.");
    found.step =
        "the record that a transaction is done: a new transaction must not match it; or the way "
        "of the texts from the groups to the clerk, and the division of the steps among the groups";
    return found;
  }
  if (!is_refused && !std::ranges::all_of(work.writes, is_in_log)) {
    found.seen.emplace_back("Some text of the transaction is in no entry of the key's group.");
    found.step =
        "the coordinator's division of the steps among the groups: each group must get its own; or "
        "its wait for all votes";
    return found;
  }
  if (calls.empty()) calls = scene.journal.Find(work.began, &Exchange::is_between_groups);
  for (const Talk& talk : scene.TalksOf(calls)) {
    if (found.seen.size() <= kMostTalks) found.seen.push_back(scene.Describe(talk));
  }
  found.step = is_refused ? "the execution of a transaction's steps: only a kCheck can refuse it; "
                            "or the way of a refusal from the group to the clerk"
                          : "the way of the texts: the coordinator collects all votes, records "
                            "their texts, and answers. If the votes above are wrong: the division "
                            "of the steps among the groups, and their execution";
  return found;
}

sim::Diagnosis DiagnoseLonelyTransaction(const ShardScene& scene, const ClientWork& work) {
  sim::Diagnosis found{.seen = {"Only one client works, and there is no fault."},
                       .step =
                           "the execution of the steps: each step sees the earlier ones; or the "
                           "coordinator's collection of all votes, in the order of the steps; or "
                           "the storing of an earlier transaction's writes"};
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
      const std::vector<Decision> told = ProtocolOf(scene, earlier).decisions;
      const auto commit = std::ranges::find_if(told, &Decision::is_commit);
      if (commit != told.end()) found.seen.push_back(commit->Describe());
      found.step = absl::StrCat(
          "the end of a refused transaction: ",
          commit != told.end()
              ? "the coordinator must tell the groups an abort, so check how it reads its record"
              : "the decision must count as an abort, and no group may carry out its writes");
      return found;
    }
  }
  return found;
}

}  // namespace tests
