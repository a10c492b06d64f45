// Part of Raftlab, under the MIT License (see LICENSE).
//
// The failures of a ShardCluster, with their facts.

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/shown.h"
#include "tests/harness/plural.h"
#include "tests/kvraft/diagnosis/inspection.h"
#include "tests/shardkv/control_picture.h"
#include "tests/shardkv/diagnosis/shard_evidence.h"
#include "tests/shardkv/guesses.h"
#include "tests/shardkv/rules.h"
#include "tests/shardkv/shard_cluster.h"

namespace tests {
namespace {

using service::FieldHistory;
using service::ShardEvidence;

// A working clerk or group makes several rounds of calls in this time.
constexpr sim::Nanos kLately = 5'000'000'000;

bool HasAdoptions(const GroupHistory& past) {
  return std::ranges::count(past.events(), GroupHistory::Event::Kind::kAdoption,
                            &GroupHistory::Event::kind) > 0;
}

// Shows the code on both sides of the move's first call.
void AddCallsOfMove(const GroupHistory& past, const ShardMove& move, sim::Diagnosis* diagnosis) {
  const sim::Nanos began = std::min(service::AdoptionOf(past, move.from, move.number),
                                    service::AdoptionOf(past, move.to, move.number));
  const CallJournal::Entries calls = service::CallsSince(past, began, move.from, move.to);
  if (calls.empty()) return;
  const auto answered = std::ranges::find_if(calls, [&calls](const CallJournal::Entry* it) {
    const labrpc::Call& first = calls.front()->call;
    return it->is_answered() &&
           std::tie(it->call.from, it->call.method) == std::tie(first.from, first.method);
  });
  diagnosis->traced_outputs = {calls.front()->request_output};
  if (answered != calls.end()) diagnosis->traced_outputs.push_back((*answered)->reply_output);
}

}  // namespace

void ShardCluster::PrepareReports() {
  service::Groups names;
  for (const int node : Controllers()) names[node] = controller_->name();
  for (int number = 0; number < groups(); ++number) {
    for (const int node : NodesOf(number)) names[node] = group(number).name();
  }
  service::InspectService(std::move(names));
  sim::AddGuesses(shardkv_guesses::kOfRules);
  if (groups() == 0) return;

  sim::Evidence& evidence = machines_.world().evidence();
  const auto remove_table = [&evidence](const BasicCluster* servers) {
    evidence.RemoveStates(servers);
  };
  remove_table(controller_.get());
  remove_table(other_controller_.get());
  for (const auto& servers : groups_) remove_table(servers.get());
  evidence.AddStates(this, [this] { return DescribeGroups(); });
}

std::vector<std::string> ShardCluster::DescribeGroups() const {
  constexpr char kRow[] = "%-5s  %-19s  %-6s  %7s  %-20s  %s";
  std::vector<std::string> rows = {absl::StrFormat(kRow, "group", "running servers", "leader",
                                                   "applied", "configuration", "its shards")};
  for (const auto& servers : groups_) {
    const Gid gid = past_.PartyOf(servers->NodeOf(0));
    std::vector<std::string> running;
    for (int server = 0; server < servers->size(); ++server) {
      if (servers->up(server)) running.push_back(absl::StrCat("n", servers->NodeOf(server)));
    }
    const int64_t number = service::AdoptedBy(past_, gid);
    std::vector<size_t> shards;
    for (size_t shard = 0; shard < past_.shards() && past_.configs().contains(number); ++shard) {
      if (past_.configs().at(number).shards[shard] == gid) shards.push_back(shard);
    }
    const std::optional<sim::NodeId> leader = servers->Health().leader;
    const std::string adopted =
        number == 0
            ? "none reported"
            : absl::StrCat(number, " since ", shown::Time(service::AdoptionOf(past_, gid, number)));
    rows.push_back(absl::StrFormat(kRow, absl::StrCat(gid),
                                   running.empty() ? "none" : absl::StrJoin(running, " "),
                                   leader.has_value() ? absl::StrCat("n", *leader) : "-",
                                   absl::StrCat(servers->last_committed()), adopted,
                                   shards.empty() ? "-" : absl::StrJoin(shards, " ")));
  }
  return rows;
}

std::string ShardCluster::DescribeAdoptions() const {
  if (!HasAdoptions(past_)) return "No server has reported a configuration with ReportAdopted().";
  std::vector<std::string> numbers;
  for (int group = 0; group < groups(); ++group) {
    const bool is_down = !groups_[static_cast<size_t>(group)]->Health().has_majority;
    numbers.push_back(
        absl::StrCat(LastAdopted(group), " in group ", GidOf(group), is_down ? " (down)" : ""));
  }
  return absl::StrFormat("After %s, the reported configuration is %s.",
                         Counted(changes_.size(), "change"), absl::StrJoin(numbers, ", "));
}

bool ShardCluster::BlameClerk(const ClientWork& late, int owner, sim::Diagnosis* diagnosis) const {
  const sim::Nanos since = std::max(late.began, controller_->world().now() - 2 * kLately);
  const auto has_called = [&](Party party) {
    const auto is_its_call = [&](const CallJournal::Entry& it) {
      return it.call.from == late.node && past_.PartyOf(it.call.to) == party;
    };
    return !past_.calls().Find(since, is_its_call).empty();
  };
  const bool calls_elsewhere = std::ranges::any_of(
      groups_, [&](const auto& servers) { return has_called(past_.PartyOf(servers->NodeOf(0))); });
  if (owner < 0 || !calls_elsewhere) return false;
  if (has_called(kControllers) || has_called(kOtherControllers) || has_called(GidOf(owner)))
    return false;
  diagnosis->seen.push_back(absl::StrFormat(
      "The clerk has called neither group %d nor the controller in the last %s.", GidOf(owner),
      shown::Duration(absl::Nanoseconds(controller_->world().now() - since))));
  diagnosis->summary = diagnosis->seen.back();
  diagnosis->step = shardkv_guesses::kStaleClerk.Text();
  return true;
}

bool ShardCluster::BlameRaft(sim::Diagnosis* diagnosis) const {
  for (const auto& servers : groups_) {
    const RaftHealth health = servers->Health();
    if (!health.needs_own_entry && !health.blocked.has_value()) continue;
    servers->AddFacts(/*is_late=*/true, diagnosis);
    return true;
  }
  return false;
}

// All other groups may be waiting for the one with the oldest configuration.
void ShardCluster::AddGroupBehind(sim::Diagnosis* diagnosis) const {
  int behind = -1;
  for (int group = 0; group < groups(); ++group) {
    if (!groups_[static_cast<size_t>(group)]->Health().has_majority) continue;
    if (behind < 0 || LastAdopted(group) < LastAdopted(behind)) behind = group;
  }
  if (behind < 0 || LastAdopted(behind) >= std::ssize(changes_)) return;
  if (!HasAdoptions(past_)) return;
  const sim::Nanos since = controller_->world().now() - kLately;
  const CallJournal::Entries queries =
      service::CallsSince(past_, since, GidOf(behind), kControllers);
  if (queries.empty())
    diagnosis->seen.push_back(
        absl::StrFormat("Group %d has not called the controller in the last %s.", GidOf(behind),
                        shown::Duration(absl::Nanoseconds(kLately))));
}

sim::Diagnosis ShardCluster::DiagnoseLateness(const ClientWork& late, const std::string& key) {
  const Config& newest = past_.newest();
  const size_t shard = shardkv::ShardOf(key, past_.shards());
  const bool knows_owner = shard < newest.shards.size() && newest.shards[shard] >= GidOf(0) &&
                           newest.shards[shard] < GidOf(groups());
  const int owner = knows_owner ? static_cast<int>(newest.shards[shard] - GidOf(0)) : -1;
  // The test may have made a configuration that only the clerk has seen.
  const bool is_current = knows_owner && newest.number == std::ssize(changes_);
  sim::Diagnosis diagnosis = DescribeLateWork(
      past_.calls(), late, is_current ? group(owner).Health().leader : std::nullopt);
  const std::string owned = knows_owner
                                ? absl::StrFormat(", which configuration %d gives to group %d",
                                                  newest.number, GidOf(owner))
                                : "";
  diagnosis.seen.insert(
      diagnosis.seen.begin() + (diagnosis.seen.empty() ? 0 : 1),
      absl::StrFormat("The key is in shard %d%s. %s", shard, owned, DescribeAdoptions()));

  const CallJournal::Entries refusals =
      past_.calls().Find(late.began, [&](const CallJournal::Entry& it) {
        const bool is_its_answer =
            it.call.from == late.node && GroupOf(it.call.to) >= 0 && it.is_answered();
        return is_its_answer && !service::HasValue(shown::Fields(it.call.reply), "kWrongLeader");
      });
  const bool has_guess =
      BlameClerk(late, owner, &diagnosis) || BlameRaft(&diagnosis) || !diagnosis.step.empty();
  // A transaction has no single key, and may as well be waiting for a lock.
  if (has_guess || refusals.empty() || !late.key.has_value()) {
    if (!has_guess) controller_->AddFacts(/*is_late=*/true, &diagnosis);
    service::Inquire({.is_explained = true});
    return diagnosis;
  }
  // The clerk and the handler do their part, so their lines would only distract.
  diagnosis.traced_outputs.clear();
  AddGroupBehind(&diagnosis);
  const sim::NodeId last = refusals.back()->call.to;
  const sim::NodeId server = group(GroupOf(last)).Health().leader.value_or(last);
  diagnosis.servers = {server, late.node};
  service::Inquire({[this, server, shard](const FieldHistory& fields) {
    return ShardEvidence(fields, past_).OfRefusal(server, shard);
  }});
  return diagnosis;
}

sim::Diagnosis ShardCluster::DiagnoseResults(const std::vector<ClientWork>& work) {
  sim::Diagnosis diagnosis = DescribeWork(past_.calls(), work);
  // The failure's message has the controller's answer. The calls add something only after a lost reply.
  const auto has_lost_reply = [this](const ClientWork& it) {
    return CountLostReplies(past_.calls(), it) > 0;
  };
  if (groups() == 0 && past_.calls().copies().empty() && std::ranges::none_of(work, has_lost_reply))
    diagnosis = {.servers = diagnosis.servers, .until = diagnosis.until, .is_complete = true};
  controller_->AddFacts(/*is_late=*/false, &diagnosis);
  for (const auto& servers : groups_) servers->AddFacts(/*is_late=*/false, &diagnosis);
  if (work.empty() || !work.back().key.has_value()) return diagnosis;

  if (const auto wrong = service::FindWrongResult(past_.calls(), work, &diagnosis)) {
    const std::optional<ShardMove> move = service::FindMoveWithout(past_, *wrong);
    if (move.has_value()) {
      diagnosis.seen.insert(
          diagnosis.seen.begin(),
          absl::StrFormat(
              "The %s had not transferred %s by then. Group %d may have lost it earlier.",
              service::NameOf(*move), linearizability::Quoted(wrong->write.written), move->from));
      AddCallsOfMove(past_, *move, &diagnosis);
    }
    const auto find = [this, wrong = *wrong, move](const FieldHistory& fields) {
      return ShardEvidence(fields, past_).OfWrongResult(wrong, move);
    };
    service::Inquire({find, diagnosis.until});
  } else if (const CallJournal::Entry* const answer = LastAnswerOf(past_.calls(), work.back());
             answer != nullptr && diagnosis.step.empty()) {
    const size_t shard = shardkv::ShardOf(work.back().key.value_or(""), past_.shards());
    const auto find = [this, answer, shard](const FieldHistory& fields) {
      return ShardEvidence(fields, past_).OfShard(answer->call.to, shard, answer->answered_at);
    };
    service::Inquire({find, diagnosis.until});
  }
  return diagnosis;
}

void ShardCluster::FailForSpeed(const sim::Rule& rule, absl::Time began, absl::Time end,
                                std::string message, sim::Explanation explanation) {
  const auto on_world_clock = [this](absl::Time time) {
    return world().now() - absl::ToInt64Nanoseconds(sim::Now() - time);
  };
  std::vector<ClientWork> work = groups() > 0 ? WorkSince(0) : controls_;
  std::erase_if(work, [&](const ClientWork& it) {
    return it.began < on_world_clock(began) || it.returned > on_world_clock(end);
  });
  sim::Diagnosis diagnosis = service::DescribeSlowest(past_.calls(), work, apply_times());
  if (groups() == 0 && 2 * absl::Nanoseconds(controller_timer_.total()) > end - began) {
    diagnosis.step = kvraft_guesses::kSlowRaft.Text();
  }
  Fail(rule, std::move(message), std::move(diagnosis), std::move(explanation));
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message, sim::Explanation explanation) {
  sim::Diagnosis diagnosis;
  if (rule.stage == shardkv_rules::kQuery.stage) {
    diagnosis = DiagnoseResults(controls_);
    if (rule.verdict == sim::Verdict::kLinearizability) SuspectLastControls(world(), controls_);
  } else if (&rule == &shardkv_rules::kDeleteEverywhere || &rule == &shardkv_rules::kDeleteMoved) {
    diagnosis.seen = {DescribeAdoptions()};
    service::Inquire({[this](const FieldHistory& fields) {
      return ShardEvidence(fields, past_).OfLeftovers(WorkSince(0));
    }});
  } else if (groups() > 0) {
    diagnosis.seen = {DescribeAdoptions()};
    AddRecentCalls(past_.calls(), FirstNodeOf(0), ControlNode(0) - 1, &diagnosis);
  }
  Fail(rule, std::move(message), std::move(diagnosis), std::move(explanation));
}

void ShardCluster::Fail(const sim::Rule& rule, std::string message, sim::Diagnosis diagnosis,
                        sim::Explanation explanation) {
  sim::Failure failure = sim::FailureOf(rule, std::move(message), std::move(explanation));
  failure.diagnosis = std::move(diagnosis);
  sim::Fail(std::move(failure));
}

void ShardCluster::FailForLateControl(const sim::Rule& rule, std::string message,
                                      sim::Explanation explanation) {
  const auto oldest = std::ranges::find(controls_, sim::kNever, &ClientWork::returned);
  sim::Diagnosis diagnosis;
  if (oldest != controls_.end())
    diagnosis = DescribeLateWork(past_.calls(), *oldest, controller_->Health().leader);
  controller_->AddFacts(/*is_late=*/true, &diagnosis);
  Fail(rule, std::move(message), std::move(diagnosis), std::move(explanation));
}

}  // namespace tests
