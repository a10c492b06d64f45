// Part of Raftlab, under the MIT License (see LICENSE).
//
// The chain of a transaction, behind its clerk.

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "linearizability/kv_model.h"
#include "tests/cluster/shown.h"
#include "tests/shardkv/diagnosis.h"
#include "tests/shardkv/diagnosis/late_votes.h"
#include "tests/shardkv/diagnosis/message_reading.h"
#include "tests/shardkv/diagnosis/outcomes.h"

namespace tests {
namespace {

using Exchange = ShardJournal::Exchange;

class TransactionChain {
 public:
  TransactionChain(const ShardScene& scene, const ClientWork& late, ClerkBlock block,
                   sim::Diagnosis& diagnosis)
      : scene_(scene), late_(late), block_(std::move(block)), out_(diagnosis) {
    for (const std::string& key : late.keys) owners_.insert(scene.OwnerOf(key));
    owners_.erase(shardkv::kNobody);
  }

  void Follow() {
    if (const std::optional<sim::Diagnosis> wrong = FindWrongRequest(scene_, late_)) {
      for (const std::string& sentence : wrong->seen) Say(sentence);
      out_.step = wrong->step;
      return;
    }
    for (const Party group : owners_) {
      if (FindBlockedAdoption(scene_, group, out_)) return;
    }
    const auto takes_part = [&](const Exchange& e) {
      if (e.from == kClients) return e.call.from == late_.node && e.to > 0;
      return e.is_between_groups() && (owners_.contains(e.from) || owners_.contains(e.to));
    };
    if (FindImpatientCoordinator(scene_, out_)) return;
    std::vector<Talk> talks = scene_.RecentTalks(late_, takes_part);
    const auto locked = std::ranges::find_if(talks, &Talk::says_locked);
    // If each attempt ends for another reason, its locks are only a consequence.
    if (locked != talks.end() && DeniedKey(talks) == nullptr && !FindFreedKey(*locked)) {
      SayTalks({*locked});
      if (FindRefusedQuestion(talks, locked->last().to)) return;
      SayMethods(talks);
      FollowLock(locked->last().is_between_groups() && FindSilence(talks, locked->last().to));
      if (locked->answer != nullptr) out_.servers = {locked->answer->call.to};
      if (std::ranges::any_of(owners_,
                              [this](Party group) { return FindImpatientLeader(group); })) {
        out_.step =
            "the moment at which a server gives up a request that waits for its entry; or " +
            out_.step;
      }
      return;
    }
    for (const std::string& key : late_.keys) {
      if (FindBlockedShard(scene_, scene_.OwnerOf(key), scene_.ShardOf(key), out_)) return;
    }
    if (block_.step == ClerkBlock::Step::kNoAnswer)
      talks = scene_.TalksOf(scene_.journal.Find(late_.began, takes_part));
    SayTalks(talks);
    for (const Party group : owners_) Say(scene_.DescribeLog(group, late_.began));

    if (FindUnpreparedGroup() || FindRefusedCall(talks) || FindDeniedKey(talks)) return;
    if (block_.step == ClerkBlock::Step::kNoAnswer) return BlameWait(talks);
    if (FindIgnoredAnswer(talks) || FindRefusedAttempts(talks)) return;
    BlameAttempts(talks);
    if (std::ranges::none_of(talks, &Talk::says_locked)) return;
    Say("Some attempts find a key that is still locked.");
    out_.step += "; or the end of each attempt: the coordinator must tell the groups its decision";
  }

  // `is_silent`: the group with the locked key does not ask for any decision.
  void FollowLock(bool is_silent) {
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
          "keeps for it; or the end of an attempt in a group: an abort must not give up these "
          "keys");
      return;
    }
    Say("The group still calls a key locked, and no transaction on these keys gets through.");
    Say(rival == nullptr ? "No other transaction has named one of these keys."
                         : absl::StrCat("The last other one with such a key is ", rival->name,
                                        ", which ", FateOf(*rival), "."));
    const std::string check = "the check whether a key is locked, or kept for another transaction";
    if (rival == nullptr) {
      Blame(
          "the end of this transaction's earlier attempts, which each group must hear with the "
          "attempt's right name; or " +
          (is_silent ? "the group's loop that asks for a missed decision; or " : std::string()) +
          check);
    } else if (!rival->is_open()) {
      Blame(check +
            ": a group must not keep keys for a transaction that has ended; or the freeing of keys "
            "after a decision");
    } else if (is_silent) {
      Blame(
          "the loop in which a waiting group asks for the decision: the start of its fiber, and "
          "its list of waiting attempts; or the coordinator's servers, which the group must learn "
          "with the steps");
    } else {
      Blame(
          "the freeing of keys: a group must hear the decision or ask for it, and then finish. It "
          "must not keep keys for a transaction that does not come back; or " +
          check);
    }
  }

 private:
  void Say(std::string sentence) { out_.seen.push_back(std::move(sentence)); }
  bool Blame(std::string step) {
    out_.step = std::move(step);
    return true;
  }

  bool HasText(const std::string& bytes) const {
    return std::ranges::any_of(late_.writes, [&](const ClientWork::Text& write) {
      return absl::StrContains(bytes, write.text);
    });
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

  bool FindSilence(const std::vector<Talk>& talks, Party group) {
    const auto is_caller = [group](const Talk& talk) { return talk.last().from == group; };
    if (std::ranges::any_of(talks, is_caller)) return false;
    Say(Capitalized(NameOf(group)) + " has called no group in that time.");
    return true;
  }

  // A leader that stays has no reason to execute some requests of clerks, and to give up others.
  bool FindImpatientLeader(Party group) {
    constexpr size_t kManyRefusals = 5;
    struct Count {
      bool has_agreed = false;
      size_t since_success = 0;
      size_t between_successes = 0;
    };
    const std::optional<sim::NodeId> leader = scene_.HealthOf(group).leader;
    const auto is_for_leader = [&](const Exchange& e) {
      return e.call.to == leader && e.from == kClients && e.is_answered() &&
             !HasValueLike(e.call.reply, "Lock") && !HasValueLike(e.call.reply, "Group");
    };
    std::map<std::string, Count> refusals;  // by method
    for (const Exchange* e : scene_.journal.Find(late_.began, is_for_leader)) {
      Count& count = refusals[e->call.method];
      const std::optional<bool> agrees = Agrees(e->call.reply);
      count.since_success += count.has_agreed && agrees == false;
      if (agrees != true) continue;
      count.has_agreed = true;
      count.between_successes += std::exchange(count.since_success, 0);
      if (count.between_successes < kManyRefusals) continue;
      Say(absl::StrFormat(
          "The leader n%d has executed some calls of %s, and has given up others in between.",
          e->call.to, shown::Name(e->call.method)));
      return true;
    }
    return false;
  }

  // A group has never got its steps. Many designs need the first key's owner as the coordinator.
  bool BlameCoordinator() {
    const std::string step = "the coordinator: it must ask each group with a key";
    const Exchange* const asked = scene_.AnswerTo(late_);
    if (asked == nullptr || asked->to == scene_.OwnerOf(late_.keys.front())) return Blame(step);
    Say(absl::StrCat("The clerk asks ", NameOf(asked->to), ", which does not own the first key."));
    return Blame("the clerk's choice of the group that it asks; or " + step);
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
      Say(
          absl::StrFormat("No entry of %s has the text %s, so that group has never prepared "
                          "this transaction.",
                          NameOf(group), linearizability::Quoted(write.text)));
      if (calls.empty()) return BlameCoordinator();
      const std::string handler = absl::StrCat(
          "the handler of ", shown::Name(calls.back()->call.method), " in ", NameOf(group));
      const bool is_silent =
          scene_.journal.Find(scene_.lately(), &Exchange::is_between_groups).empty();
      if (!is_silent || scene_.journal.EntriesOf(group, scene_.lately()).empty()) {
        return Blame(handler + ": it gets the steps, but they reach no entry");
      }
      Say("The group commits entries for the requests. But in the last 5 s, it has called no "
          "group.");
      return Blame(
          "the coordinator's steps before its first call: the execution of the entry that opens "
          "an attempt, with its result, and the division of the steps among the groups; or the "
          "rest of " +
          handler);
    }
    return false;
  }

  // A group has the newest configuration, and says that a key is not its own. Null if none does.
  const Talk* DeniedKey(const std::vector<Talk>& talks) const {
    for (const Talk& talk : talks) {
      if (talk.answer == nullptr || !owners_.contains(talk.last().to)) continue;
      const std::string& reply = talk.answer->call.reply;
      if (HasValueLike(reply, "NotHere") || HasValueLike(reply, "WrongGroup")) return &talk;
    }
    return nullptr;
  }

  bool FindDeniedKey(const std::vector<Talk>& talks) {
    const Talk* const talk = DeniedKey(talks);
    if (talk == nullptr) return false;
    SayTalks({*talk});
    Say(scene_.DescribeAdoption(talk->last().to));
    return Blame(absl::StrCat("the check whether ", NameOf(talk->last().to),
                              " serves the keys, when it executes ", talk->method(),
                              "; or the state that the adoption of a configuration leaves"));
  }

  // The only transaction on these keys gets them from time to time.
  bool FindFreedKey(const Talk& locked) {
    const auto is_rival = [&](const ClientWork& work) {
      return &work != &late_ && work.is_transaction &&
             std::ranges::find_first_of(work.keys, late_.keys) != work.keys.end();
    };
    const auto is_granted = [](const Exchange* e) {
      return e->is_answered() && Agrees(e->call.reply) == true &&
             !HasValueLike(e->call.reply, "Lock");
    };
    if (std::ranges::any_of(scene_.work, is_rival) ||
        std::ranges::none_of(locked.calls, is_granted)) {
      return false;
    }
    Say("No other transaction has named these keys. Some attempts of this one get them.");
    return true;
  }

  // The group with the locked key asks another group, and gets only refusals.
  bool FindRefusedQuestion(const std::vector<Talk>& talks, Party group) {
    for (const Talk& talk : talks) {
      const Exchange& last = talk.last();
      if (last.from != group || !talk.is_refused() || !scene_.HealthOf(last.to).has_majority ||
          std::ranges::any_of(talk.calls,
                              [](const Exchange* e) { return Agrees(e->call.reply) == true; })) {
        continue;
      }
      SayTalks({talk});
      return Blame(absl::StrCat("the handler of ", talk.method(), " in ", NameOf(last.to),
                                ", and the state that it reads: it always refuses; or the end of "
                                "an attempt, which must update that state"));
    }
    return false;
  }

  // A caller has heard a yes, and goes on to the next server with the same request.
  bool FindIgnoredAnswer(const std::vector<Talk>& talks) {
    for (const Talk& talk : talks) {
      if (!talk.last().is_between_groups()) continue;
      for (size_t i = 1; i < talk.calls.size(); ++i) {
        const Exchange& first = *talk.calls[i - 1];
        const labrpc::Call& next = talk.calls[i]->call;
        if (!first.is_heard() || Agrees(first.call.reply) != true || next.args != first.call.args ||
            next.to == first.call.to || next.sent_at < first.answered_at) {
          continue;
        }
        Say(absl::StrFormat("n%d had a successful answer of n%d to %s. Then it asked n%d the same.",
                            next.from, first.call.to, talk.method(), next.to));
        return Blame("the loop that tries the servers of a group: its check of each reply");
      }
    }
    return false;
  }

  // The coordinator answers each attempt without a question to any group.
  bool FindRefusedAttempts(const std::vector<Talk>& talks) {
    const auto is_between_groups = [](const Talk& talk) { return talk.last().is_between_groups(); };
    if (talks.empty() || std::ranges::any_of(talks, is_between_groups)) return false;
    Say("In the last 5 s, no group has called a group.");
    const Talk& talk = talks.back();
    if (talk.calls.size() < 2 || talk.calls.front()->call.args != talk.last().call.args) {
      return Blame(absl::StrCat("the start of a new attempt in the coordinator",
                                owners_.size() > 1
                                    ? "; or the clerk's choice of the group that it asks"
                                    : "; or the coordinator's decision on its own vote"));
    }
    Say("All requests of the clerk have equal bytes.");
    return Blame(
        "the clerk's retries, and the start of a new attempt in the coordinator: it must tell a "
        "new attempt from one that has ended");
  }

  // Attempts end, but the transaction does not.
  bool BlameAttempts(const std::vector<Talk>& talks) {
    const std::vector<Decision> told = ProtocolOf(scene_, late_).decisions;
    if (const auto commit = std::ranges::find_if(told, &Decision::is_commit);
        commit != told.end()) {
      Say(commit->Describe());
      return Blame(
          "the coordinator's answer to the clerk after a commit, and the clerk's check of it; or "
          "the decision that the coordinator sends");
    }
    for (const Talk& talk : talks) {
      if (!talk.last().is_between_groups() || talk.answer == nullptr ||
          !HasText(talk.last().call.args))
        continue;
      const std::string& vote = talk.answer->call.reply;
      if (!HasValueLike(vote, "k") || HasValueLike(vote, "Yes") || HasValueLike(vote, "Ok") ||
          HasValueLike(vote, "Refus") || talk.says_locked())
        continue;
      return Blame(absl::StrCat("the vote that ", NameOf(talk.last().to),
                                " makes when it executes ", talk.method(),
                                "; or the fields that the coordinator fills in for that request; "
                                "or the coordinator's decision on the votes"));
    }
    return Blame(
        "the coordinator's decision on the votes, the entry that records it, and the answer to the "
        "clerk; or the making of a group's vote, and of the request for it");
  }

  // The coordinator's handler has not returned.
  void BlameWait(const std::vector<Talk>& talks) {
    out_.servers = {block_.server};
    const auto last = std::ranges::find_if(talks.rbegin(), talks.rend(), [](const Talk& talk) {
      return talk.last().is_between_groups();
    });
    Blame(last != talks.rend() && last->agrees() == true
              ? absl::StrCat("the coordinator's wait for the answers to ", last->method(),
                             ", its last call: it does not go on after them")
              : "the coordinator: it waits for ever for a vote, or for a group to finish");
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
      const std::string handler =
          absl::StrCat("the handler of ", talk.method(), " in ", NameOf(talk.last().to),
                       ", and the servers that it is sent to: it does not succeed");
      if (!IsQuestionAfterVotes(talks, talk)) return Blame(handler);
      Say(absl::StrCat("Each group has answered the request with its steps. After that, they ask ",
                       "the coordinator with ", talk.method(), ", and get no decision."));
      return Blame("the coordinator's wait for the votes, which must end with the last vote; or " +
                   handler);
    }
    return false;
  }

  // The groups have answered all calls with steps, and `question` goes the other way without steps.
  bool IsQuestionAfterVotes(const std::vector<Talk>& talks, const Talk& question) const {
    bool has_vote = false;
    for (const Talk& talk : talks) {
      if (!talk.last().is_between_groups() || !HasText(talk.last().call.args)) continue;
      if (talk.last().from != question.last().to || talk.agrees() != true) return false;
      has_vote = true;
    }
    return has_vote && !HasText(question.last().call.args);
  }

  std::string FateOf(const ClientWork& work) const {
    if (!work.is_open()) return "returned at " + shown::Time(work.returned);
    const bool is_silent =
        scene_.RecentTalks(late_, [&](const Exchange& e) { return e.call.from == work.node; })
            .empty();
    return is_silent ? "has not returned; its clerk has stopped calling" : "has not returned";
  }

  const ShardScene& scene_;
  const ClientWork& late_;
  const ClerkBlock block_;
  sim::Diagnosis& out_;
  std::set<Party> owners_;
};

}  // namespace

void FollowTransaction(const ShardScene& scene, const ClientWork& late, const ClerkBlock& block,
                       sim::Diagnosis& diagnosis) {
  TransactionChain(scene, late, block, diagnosis).Follow();
}

void BlameLock(const ShardScene& scene, const ClientWork& late, sim::Diagnosis& diagnosis) {
  TransactionChain(scene, late, {}, diagnosis).FollowLock(/*is_silent=*/false);
}

}  // namespace tests
