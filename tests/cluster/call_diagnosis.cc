// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/call_diagnosis.h"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "tests/cluster/guesses.h"
#include "tests/cluster/shown.h"
#include "tests/cluster/waits.h"
#include "tests/harness/plural.h"

namespace tests {
namespace {

using Entry = CallJournal::Entry;
using Entries = CallJournal::Entries;

// A step is missing if it has not happened for this long. No usual timeout or pause is longer.
constexpr sim::Nanos kLongSilence = 2'000'000'000;
constexpr sim::Nanos kRecent = 5'000'000'000;

std::string NameOf(const CallJournal& journal, sim::NodeId node) {
  return journal.world().evidence().NameOf(node);
}

// The calls of each method. The method with the latest call comes first.
std::vector<Entries> ByMethod(const Entries& calls, size_t most) {
  std::map<std::string, Entries> of_method;
  for (const Entry* entry : calls) of_method[entry->call.method].push_back(entry);
  std::vector<Entries> groups;
  groups.reserve(of_method.size());
  for (auto& [method, entries] : of_method) groups.push_back(std::move(entries));
  std::ranges::sort(groups, std::greater(), [](const Entries& it) { return it.back()->call.id; });
  groups.resize(std::min(groups.size(), most));
  return groups;
}

std::string ServerNames(const std::set<sim::NodeId>& servers) {
  return "n" + absl::StrJoin(servers, " n");
}

// Tells the last request of one method, and one recent answer to that caller.
void AddMethod(const CallJournal& journal, const Entries& calls, sim::Diagnosis* diagnosis) {
  const labrpc::Call& last = calls.back()->call;
  std::map<sim::NodeId, const Entry*> answers;
  std::set<sim::NodeId> called;
  size_t count = 0;
  sim::Nanos first = last.sent_at;
  for (const Entry* entry : calls) {
    if (entry->call.from != last.from) continue;
    ++count;
    first = std::min(first, entry->call.sent_at);
    if (last.sent_at - entry->call.sent_at > kRecent) continue;
    called.insert(entry->call.to);
    if (entry->is_answered()) answers[entry->call.to] = entry;
  }
  std::string sentence =
      absl::StrFormat("In the last %s, %s called %s %s%s %s, last at %s with %s.",
                      shown::Duration(absl::Nanoseconds(journal.world().now() - first)),
                      NameOf(journal, last.from), shown::Name(last.method), Times(count),
                      last.sent_at - first > kRecent ? ", recently on" : " on", ServerNames(called),
                      shown::Time(last.sent_at), shown::Fields(last.args));
  diagnosis->traced_outputs.push_back(calls.back()->request_output);
  // The rarest answer is mostly the leader's.
  std::map<std::string, int> counts;
  for (const auto& [server, entry] : answers) ++counts[entry->call.reply];
  const auto rarest = std::ranges::min_element(answers, {}, [&counts](const auto& it) {
    return std::pair(counts[it.second->call.reply], -it.second->answered_at);
  });
  if (rarest == answers.end())
    return diagnosis->seen.push_back(sentence + " None of these servers replied.");
  diagnosis->seen.push_back(absl::StrFormat("%s The last reply from n%d was %s.", sentence,
                                            rarest->first,
                                            shown::Fields(rarest->second->call.reply)));
  diagnosis->traced_outputs.push_back(rarest->second->reply_output);
}

// The oldest request that a running server has not answered for a long time, or null.
const Entry* FindUnanswered(const Entries& calls, const sim::World& world) {
  std::map<sim::NodeId, const Entry*> open;  // the first request after each server's last answer
  for (const Entry* entry : calls) {
    const labrpc::Call& call = entry->call;
    if (entry->is_answered()) open.erase(call.to);
    const bool is_alive = world.up(call.to) && world.incarnation(call.to) == call.to_incarnation;
    if (!entry->is_answered() && is_alive && world.now() - entry->arrived_at >= kLongSilence) {
      open.emplace(call.to, entry);
    }
  }
  return open.empty() ? nullptr : open.begin()->second;
}

void AddFinished(const CallJournal& journal, const ClientWork& work, sim::Diagnosis* diagnosis) {
  const Entries calls = journal.Find(work.began, [&work](const Entry& entry) {
    return entry.call.from == work.node && entry.call.sent_at <= work.returned;
  });
  const Entry* const last = LastAnswerOf(journal, work);
  if (last == nullptr) {
    diagnosis->seen.push_back(
        absl::StrFormat("During %s, the client made %s and received no reply.", work.name,
                        Counted(calls.size(), "call")));
    if (!calls.empty()) diagnosis->traced_outputs.push_back(calls.back()->request_output);
    diagnosis->servers.insert(diagnosis->servers.begin(), work.node);
    return;
  }
  const labrpc::Call& call = last->call;
  const size_t lost = CountLostReplies(journal, work);
  diagnosis->seen.push_back(absl::StrFormat(
      "During %s, the client called %s%s. The last reply it received was from n%d: %s for %s.",
      work.name, Times(calls.size()),
      lost > 0 ? absl::StrCat(", and ", lost, " of the replies did not reach it") : "", call.to,
      shown::Fields(call.reply), shown::Fields(call.args)));
  diagnosis->traced_outputs.insert(diagnosis->traced_outputs.begin(),
                                   {last->reply_output, last->request_output});
  diagnosis->servers.insert(diagnosis->servers.begin(), {call.to, work.node});
}

}  // namespace

const Entry* LastAnswerOf(const CallJournal& journal, const ClientWork& work) {
  const Entries heard = journal.Find(work.began, [&work](const Entry& entry) {
    return entry.call.from == work.node && entry.is_heard() && entry.heard_at <= work.returned;
  });
  return heard.empty() ? nullptr : *std::ranges::max_element(heard, {}, &Entry::heard_at);
}

size_t CountLostReplies(const CallJournal& journal, const ClientWork& work) {
  const auto is_lost = [&work](const Entry& entry) {
    return entry.call.from == work.node && entry.answered_at <= work.returned &&
           entry.heard_at > work.returned;
  };
  return journal.Find(work.began, is_lost).size();
}

sim::Diagnosis DescribeWork(const CallJournal& journal, std::vector<ClientWork> work) {
  constexpr size_t kMostOperations = 3;
  std::erase_if(work, [&journal](const ClientWork& it) { return !journal.Covers(it.began); });
  std::ranges::stable_sort(work, {}, &ClientWork::began);
  sim::Diagnosis diagnosis{.summary = ""};
  for (size_t i = work.size() - std::min(work.size(), kMostOperations); i < work.size(); ++i) {
    AddFinished(journal, work[i], &diagnosis);
  }
  if (work.empty()) return diagnosis;
  if (const std::optional<std::string>& key = work.back().key)
    diagnosis.object = {"key", absl::StrCat("\"", *key, "\"")};
  diagnosis.until = std::ranges::max_element(work, {}, &ClientWork::returned)->returned;
  return diagnosis;
}

sim::Diagnosis DescribeLateWork(const CallJournal& journal, const ClientWork& late,
                                std::optional<sim::NodeId> helper) {
  constexpr size_t kMostMethods = 2;
  sim::World& world = journal.world();
  const sim::Nanos since = journal.Covers(late.began) ? late.began : world.now() - kRecent;
  if (!journal.Covers(since)) return {};
  const Entries calls =
      journal.Find(since, [&late](const Entry& entry) { return entry.call.from == late.node; });
  sim::Diagnosis diagnosis{.servers = {late.node}, .summary = ""};
  // The request itself comes before the client's other calls, such as its questions to a controller.
  std::vector<Entries> methods = ByMethod(calls, kMostMethods);
  std::stable_partition(methods.begin(), methods.end(), [&late](const Entries& it) {
    const std::string key = absl::StrCat("\"", late.key.value_or(""), "\"");
    return shown::Fields(it.back()->call.args).find(key) != std::string::npos;
  });
  for (const Entries& of_method : methods) AddMethod(journal, of_method, &diagnosis);
  const std::string period = shown::Duration(absl::Nanoseconds(world.now() - since));
  const auto calls_helper = [&](const Entry* entry) { return entry->call.to == helper; };
  if (const Entry* const open = FindUnanswered(calls, world)) {
    const sim::NodeId server = open->call.to;
    diagnosis.seen.push_back(absl::StrFormat("n%d has not replied to the %s that arrived at %s.",
                                             server, shown::Name(open->call.method),
                                             shown::Time(open->arrived_at)));
    diagnosis.summary = diagnosis.seen.back();
    const size_t facts = diagnosis.seen.size();
    AddWaits(world, server, &diagnosis, open->call.method);
    if (diagnosis.seen.size() > facts) *diagnosis.summary += " " + diagnosis.seen[facts];
    diagnosis.marks = {{server, sim::EventMark::On::kRequest, open->call.id}};
    diagnosis.step = clerk_guesses::kSilentHandler.Text();
    diagnosis.servers = {server, late.node};
  } else if (calls.empty() || world.now() - calls.back()->call.sent_at >= kLongSilence) {
    if (calls.empty())
      diagnosis.seen.push_back(absl::StrFormat("%s has made no call in the last %s.",
                                               NameOf(journal, late.node), period));
    AddWaits(world, late.node, &diagnosis);
    if (!diagnosis.seen.empty()) diagnosis.summary = diagnosis.seen.back();
    diagnosis.marks = {{late.node}};
    diagnosis.step = clerk_guesses::kSilentClerk.Text();
  } else if (helper.has_value() && std::ranges::none_of(calls, calls_helper)) {
    diagnosis.seen.push_back(absl::StrFormat("%s has not called n%d in the last %s.",
                                             NameOf(journal, late.node), *helper, period));
    diagnosis.summary = diagnosis.seen.back();
    diagnosis.step = clerk_guesses::kSkippedServer.Text();
  } else if (helper.has_value()) {
    diagnosis.servers.push_back(*helper);
  }
  return diagnosis;
}

void AddRecentCalls(const CallJournal& journal, sim::NodeId first, sim::NodeId last,
                    sim::Diagnosis* diagnosis) {
  const auto is_theirs = [=](const Entry& entry) {
    return entry.call.from >= first && entry.call.from <= last;
  };
  Entries calls = journal.Find(journal.world().now() - kRecent, is_theirs);
  if (calls.empty()) calls = journal.Find(0, is_theirs);
  if (calls.empty() && journal.Covers(0)) {
    diagnosis->seen.push_back(
        first == last ? absl::StrFormat("n%d has made no call of its own.", first)
                      : absl::StrFormat("n%d to n%d have made no call of their own.", first, last));
  }
  AddCalls(journal, calls, diagnosis);
}

std::string AddCalls(const CallJournal& journal, const Entries& calls, sim::Diagnosis* diagnosis) {
  constexpr size_t kMostMethods = 3;
  std::vector<std::string> methods;
  for (const Entries& of_method : ByMethod(calls, kMostMethods)) {
    AddMethod(journal, of_method, diagnosis);
    methods.push_back(shown::Name(of_method.back()->call.method));
  }
  return absl::StrJoin(methods, " and ");
}

sim::Diagnosis DescribeOpenRequests(const CallJournal& journal, sim::NodeId node) {
  const Entries open = journal.Find(journal.world().now() - kRecent, [node](const Entry& entry) {
    return entry.call.to == node && entry.arrived_at != sim::kNever && !entry.is_answered();
  });
  if (open.empty()) return {.servers = {node}};
  const labrpc::Call& call = open.back()->call;
  return {.seen = {absl::StrFormat("At %s, n%d received %s from n%d with %s, and has not replied.",
                                   shown::Time(open.back()->arrived_at), node,
                                   shown::Name(call.method), call.from, shown::Fields(call.args))},
          .servers = {node},
          .traced_outputs = {open.back()->request_output},
          .summary = ""};
}

sim::Diagnosis DescribeSpeed(const CallJournal& journal, size_t operations) {
  const Entries calls = journal.Find(0, &Entry::is_answered);
  if (!journal.Covers(0) || calls.empty() || operations == 0) return {};
  double in_servers = 0;
  for (const Entry* entry : calls)
    in_servers += static_cast<double>(entry->answered_at - entry->arrived_at) / 1e6;
  const auto count = static_cast<double>(operations);
  return {
      .seen = {absl::StrFormat(
          "On average, the servers handled %.1f calls per operation, and spent %.1f ms on them.",
          static_cast<double>(calls.size()) / count, in_servers / count)},
      .traced_outputs = {calls.back()->request_output, calls.back()->reply_output}};
}

}  // namespace tests
