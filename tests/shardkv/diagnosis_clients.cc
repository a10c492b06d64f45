// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chains of a clerk and of a transaction.

#include <algorithm>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/message_reading.h"

namespace tests {
namespace {

using Exchange = Journal::Exchange;

bool SaysLocked(const Talk& talk) {
  return talk.answer != nullptr && HasValueLike(talk.answer->call.reply, "Lock");
}

class ClientChain {
 public:
  ClientChain(const Scene& scene, const ClientWork& late) : scene_(scene), late_(late) {}

  sim::Diagnosis Follow() && {
    SayDeafClients();
    if (BlameRaft(scene_, kControllers, out_) || FindInClerk()) return std::move(out_);
    for (const Party group : owners_) {
      if (BlameRaft(scene_, group, out_)) return std::move(out_);
    }
    late_.is_transaction ? FollowTransaction() : FollowOperation();
    return std::move(out_);
  }

 private:
  void Say(std::string sentence) { out_.seen.push_back(std::move(sentence)); }
  bool Blame(std::string step) {
    out_.step = std::move(step);
    return true;
  }
  std::vector<Talk> RecentTalks(const std::function<bool(const Exchange&)>& matches) const {
    return scene_.TalksOf(scene_.journal.Find(std::max(scene_.lately(), late_.began), matches));
  }
  // The clerk's last talk with one of these parties, in the last seconds.
  std::optional<Talk> TalkWith(const std::function<bool(Party)>& matches) const {
    const std::vector<Talk> talks =
        RecentTalks([&](const Exchange& e) { return e.call.from == late_.node && matches(e.to); });
    return talks.empty() ? std::nullopt : std::optional(talks.back());
  }

  bool HasText(const std::string& bytes) const {
    return std::ranges::any_of(late_.writes, [&](const ClientWork::Text& write) {
      return absl::StrContains(bytes, write.text);
    });
  }

  void SayDeafClients() {
    for (const ClientWork& work : scene_.work) {
      if (!work.is_open() || !work.is_deaf) continue;
      Say(absl::StrCat("The test makes a client deaf: its requests arrive, but no answer does. So ",
                       work.name, " stays open, and its clerk repeats it."));
      return;
    }
  }

  // ---- The clerk. ----

  bool FindInClerk() {
    for (const std::string& key : late_.keys) {
      const Party owner = scene_.OwnerOf(key);
      if (owner == shardkv::kNobody || !owners_.insert(owner).second) continue;
      Say(absl::StrFormat("Configuration %d gives the key %s (shard %d) to %s.",
                          scene_.configs.rbegin()->first, linearizability::Quoted(key),
                          scene_.ShardOf(key), NameOf(owner)));
    }
    out_.servers = {late_.node};
    const auto owner = TalkWith([&](Party party) { return owners_.contains(party); });
    const auto other = TalkWith([&](Party party) { return party > 0 && !owners_.contains(party); });
    const auto controller = TalkWith([](Party party) { return party < 0; });
    if (!owner && (other || controller)) return FindWrongAddress(other, controller);

    std::vector<sim::NodeId> leaders;
    if (owner && scene_.HealthOf(owner->last().to).leader) {
      leaders.push_back(*scene_.HealthOf(owner->last().to).leader);
    }
    block_ = scene_.clerks.FindBlock(late_.node, leaders, scene_.now);
    if (owner && owner->is_refused() && block_.step == ClerkBlock::Step::kUnknown) {
      block_ = {.step = ClerkBlock::Step::kRefusal, .server = owner->answer->call.to};
    }
    // A clerk that coordinates gets many a kOk before it may return.
    if (late_.is_transaction && block_.step == ClerkBlock::Step::kIgnoresAnswer)
      block_.step = ClerkBlock::Step::kUnknown;
    Say(owner && block_.step == ClerkBlock::Step::kRefusal ? scene_.Describe(*owner)
                                                           : block_.sentence + ".");
    if (block_.is_of_clerk()) return Blame(StepOfClerk(block_, "the clerk"));
    if (scene_.journal.PartyOf(block_.server) != kControllers) return false;
    BlameRequest(scene_, kControllers, block_, out_);
    return true;
  }

  bool FindWrongAddress(const std::optional<Talk>& group, const std::optional<Talk>& controller) {
    if (group) Say(scene_.Describe(*group));
    if (!controller) {
      Say("In the last 5 s, the clerk has asked neither the owner nor the controller.");
      return Blame(
          "the clerk's loop: after a refusal or silence, it must ask the controller for "
          "the newest configuration");
    }
    if (controller->agrees() == false) {
      const sim::Diagnosis control = DiagnoseLateControl(scene_, late_.node);
      out_.seen.insert(out_.seen.end(), control.seen.begin(), control.seen.end());
      return Blame(control.step);
    }
    Say(scene_.Describe(*controller));
    if (owners_.empty() && !ConfigIn(controller->answer->call.reply)) return true;  // unreadable
    const auto config = ConfigIn(controller->answer->call.reply);
    if (config && config->number < std::ssize(scene_.changes)) {
      const int64_t asked = NumberIn(controller->answer->call.args).value_or(-1);
      return Blame(asked >= 0 && asked <= config->number
                       ? "the number that the clerk asks the controller for: it needs the newest"
                       : "the controller's Query: it does not return the newest configuration");
    }
    if (owners_.empty()) return Blame("the controller's division: no group has the key's shard");
    Say("In the last 5 s, the clerk has not called the owner.");
    return Blame("the clerk's choice of the group: it does not use the controller's answer");
  }

  // ---- A plain operation. ----

  void FollowOperation() {
    if (owners_.empty()) return;
    const Party group = *owners_.begin();
    const auto talk = TalkWith([&](Party party) { return party == group; });
    if (talk && SaysLocked(*talk)) return FollowLock();
    // A server that does not get to execute the command is no matter of shards.
    const bool is_of_replica = talk && talk->answer != nullptr &&
                               HasValueLike(talk->answer->call.reply, "Leader") &&
                               talk->answer->call.to == scene_.HealthOf(group).leader;
    if (!is_of_replica && FindBlockedShard(scene_, group, scene_.ShardOf(late_.keys[0]), out_)) {
      return;
    }
    if (is_of_replica || block_.step == ClerkBlock::Step::kNoAnswer) {
      return BlameRequest(scene_, group, block_, out_);
    }
    if (block_.step != ClerkBlock::Step::kRefusal) return;
    Say(scene_.DescribeAdoption(group));
    Say(scene_.DescribeLog(group, scene_.lately()));
    Say("The group does not have to wait for this shard.");
    const Journal::Event* recovery = scene_.LastRecovery(block_.server, 0, scene_.now);
    if (recovery != nullptr) Say(Describe(*recovery));
    const bool has_snapshot =
        recovery != nullptr && recovery->kind != Journal::Event::Kind::kRestart;
    Blame(
        absl::StrCat("the check whether the group serves the shard, and the state that adopting "
                     "a configuration gives to the shard",
                     has_snapshot ? "; or the state in the snapshot" : ""));
  }

  // ---- A transaction. ----

  void FollowTransaction() {
    for (const Party group : owners_) {
      if (FindBlockedAdoption(scene_, group, out_)) return;
    }
    const auto takes_part = [&](const Exchange& e) {
      if (e.from == kClients) return e.call.from == late_.node && e.to > 0;
      return e.is_between_groups() && (owners_.contains(e.from) || owners_.contains(e.to));
    };
    std::vector<Talk> talks = RecentTalks(takes_part);
    if (const auto locked = std::ranges::find_if(talks, SaysLocked); locked != talks.end()) {
      SayTalks({*locked});
      SayMethods(talks);
      return FollowLock();
    }
    for (const std::string& key : late_.keys) {
      if (FindBlockedShard(scene_, scene_.OwnerOf(key), scene_.ShardOf(key), out_)) return;
    }
    if (block_.step == ClerkBlock::Step::kNoAnswer)
      talks = scene_.TalksOf(scene_.journal.Find(late_.began, takes_part));
    SayTalks(talks);
    for (const Party group : owners_) Say(scene_.DescribeLog(group, late_.began));

    if (FindUnpreparedGroup() || FindRefusedCall(talks)) return;
    Blame(block_.step == ClerkBlock::Step::kNoAnswer
              ? "the coordinator: it waits for ever for a vote, or for a group to finish"
              : "the votes above, and the coordinator's decision on them: attempts end, but the "
                "transaction does not");
  }

  void SayTalks(const std::vector<Talk>& talks) {
    constexpr size_t kMostTalks = 4;
    size_t said = 0;
    for (size_t i = talks.size(); i > 0 && said < kMostTalks; --i) {
      const std::string sentence = scene_.Describe(talks[i - 1]);
      if (std::ranges::count(out_.seen, sentence) > 0) continue;
      Say(sentence);
      ++said;
    }
  }

  void SayMethods(const std::vector<Talk>& talks) {
    std::set<std::string> methods;
    for (const Talk& talk : talks) {
      if (talk.last().is_between_groups() && methods.size() < 8) methods.insert(talk.method());
    }
    if (methods.empty()) return Say("In the last 5 s, no group has called a group.");
    Say("In the last 5 s, the groups have called only " + absl::StrJoin(methods, ", ") + ".");
  }

  bool FindUnpreparedGroup() {
    for (const ClientWork::Text& write : late_.writes) {
      const Party group = scene_.OwnerOf(write.key);
      const auto has_text = [&](const std::string& bytes) {
        return absl::StrContains(bytes, write.text);
      };
      const auto entries = scene_.journal.EntriesOf(group, late_.began);
      if (group == shardkv::kNobody || std::ranges::any_of(entries, [&](const auto* entry) {
            return has_text(entry->step.data);
          })) {
        continue;
      }
      const auto calls = scene_.journal.Find(
          late_.began, [&](const Exchange& e) { return e.to == group && has_text(e.call.args); });
      Say(absl::StrFormat("No entry of %s has the text %s, so that group has never prepared.",
                          NameOf(group), linearizability::Quoted(write.text)));
      if (calls.empty()) return Blame("the coordinator: it must ask each group with a key");
      return Blame(absl::StrCat("the handler of ", shown::Name(calls.back()->call.method), " in ",
                                NameOf(group), ": it gets the steps, but they reach no entry"));
    }
    return false;
  }

  bool FindRefusedCall(const std::vector<Talk>& talks) {
    for (const Talk& talk : talks) {
      if (!talk.last().is_between_groups() || talk.agrees() != false) continue;
      // A coordinator that is still at work refuses questions about its decision.
      if (block_.step == ClerkBlock::Step::kNoAnswer &&
          scene_.journal.PartyOf(block_.server) == talk.last().to &&
          !HasText(talk.last().call.args)) {
        continue;
      }
      if (!scene_.HealthOf(talk.last().to).has_majority) {
        Say(Capitalized(NameOf(talk.last().to)) +
            " is down, and the transaction does not need it.");
        return Blame("the step that waits for the answer to " + talk.method());
      }
      return Blame(absl::StrCat("the handler of ", talk.method(), " in ", NameOf(talk.last().to),
                                ", and the servers that it is sent to: it does not succeed"));
    }
    return false;
  }

  std::string FateOf(const ClientWork& work) const {
    if (!work.is_open()) return "returned at " + shown::Time(work.returned);
    const bool is_silent =
        RecentTalks([&](const Exchange& e) { return e.call.from == work.node; }).empty();
    return is_silent ? "has not returned; its clerk has stopped calling" : "has not returned";
  }

  void FollowLock() {
    const ClientWork* rival = nullptr;  // the last one that has begun, or else that has returned
    size_t passed = 0;
    for (const ClientWork& work : scene_.work) {
      if (&work == &late_ || std::ranges::find_first_of(work.keys, late_.keys) == work.keys.end()) {
        continue;
      }
      passed += work.began > late_.began && !work.is_open() && work.returned >= scene_.lately();
      if (!work.is_transaction) continue;
      if (rival == nullptr || !rival->is_open() || work.is_open()) rival = &work;
    }
    if (passed > 1) {
      Say(
          absl::StrFormat("A key is locked each time. In the last 5 s, %d younger transactions on "
                          "these keys have returned.",
                          passed));
      Blame(
          "the rule that lets a refused transaction through: its age, and the keys that a group "
          "keeps for it");
      return;
    }
    Say("A key stays locked, although no transaction on these keys gets through.");
    Say(rival == nullptr ? "No other transaction has named one of these keys."
                         : absl::StrCat("The last other one with such a key is ", rival->name,
                                        ", which ", FateOf(*rival), "."));
    Blame(rival == nullptr
              ? "the check whether a key is locked, or kept for another transaction; or the end of "
                "this transaction's earlier attempts"
              : "the freeing of keys: a group must hear the decision or ask for it, and then "
                "finish. It must not keep keys for a transaction that does not come back");
  }

  const Scene& scene_;
  const ClientWork& late_;
  sim::Diagnosis out_;
  std::set<Party> owners_;
  ClerkBlock block_;
};

}  // namespace

sim::Diagnosis DiagnoseLateWork(const Scene& scene, const ClientWork& late) {
  return ClientChain(scene, late).Follow();
}

}  // namespace tests
