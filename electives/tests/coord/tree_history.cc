// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/tree_history.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "coord/tree.h"
#include "tests/coord/rules.h"
#include "tests/coord/tree_text.h"
#include "tests/coord/watch_history.h"

namespace tests {
namespace {

using coord::Answer;
using coord::Code;
using coord::Operation;

// One operation with its answer.
struct Step {
  const TreeCall* call;
  size_t index;  // of the call
  const Operation* operation;
  const Answer* answer;

  int64_t zxid() const { return answer->zxid; }
  bool changes() const {
    return !operation->is_read() && operation->kind != Operation::Kind::kSync &&
           answer->code == Code::kOk;
  }
  // Some answers do not depend on the tree, so a server may give them at once.
  bool has_place() const {
    return answer->code != Code::kBadPath && answer->code != Code::kSessionEnded;
  }
};

std::string NameOf(const Step& step) {
  return absl::StrFormat("client %d's %s", step.call->client, CallText(*step.operation));
}

TreeReport Illegal(const sim::Rule& rule, const std::vector<Step>& steps, std::string sentence,
                   std::string more = "") {
  const linearizability::Finding finding = {std::move(sentence), std::move(more)};
  TreeReport report{{.verdict = linearizability::Verdict::kIllegal,
                     .explanation = finding.Text(),
                     .finding = finding,
                     .culprit = steps.back().index},
                    &rule};
  for (const Step& step : steps) report.witness.push_back(step.index);
  std::ranges::sort(report.witness);
  return report;
}

TreeReport SameZxid(const Step& one, const Step& other) {
  return Illegal(coord_rules::kOneZxid, {one, other},
                 absl::StrFormat("%s and %s have the same zxid, %d, but each change has its own",
                                 NameOf(one), NameOf(other), one.zxid()));
}

// For a client, time never goes back.
std::optional<TreeReport> CheckClients(const std::vector<Step>& steps) {
  std::map<int, const Step*> last;
  for (const Step& step : steps) {
    if (!step.has_place()) continue;
    const Step* before = std::exchange(last[step.call->client], &step);
    if (before == nullptr || step.zxid() > before->zxid()) continue;
    if (step.zxid() == before->zxid() && !step.changes()) continue;
    return Illegal(
        coord_rules::kClientOrder, {*before, step},
        absl::StrFormat("%s has zxid %d, after its %s had zxid %d: %s", NameOf(step), step.zxid(),
                        CallText(*before->operation), before->zxid(),
                        step.changes() ? "each change has a larger zxid than all before it"
                                       : "a client's answers never go back in time"));
  }
  return std::nullopt;
}

// Writes and Syncs come after those that had returned before they were called. And nobody sees a
// change before it was called.
std::optional<TreeReport> CheckTimes(const std::vector<Step>& steps) {
  std::vector<std::tuple<int64_t, bool, const Step*>> moments;  // (time, returns, step)
  for (const Step& step : steps) {
    if (!step.has_place()) continue;
    moments.emplace_back(step.call->call_ns, false, &step);
    moments.emplace_back(*step.call->return_ns, true, &step);
  }
  std::ranges::stable_sort(moments, {}, [](const auto& moment) {
    return std::pair(std::get<0>(moment), std::get<1>(moment));
  });
  const Step* seen = nullptr;    // the answer with the largest zxid so far
  const Step* logged = nullptr;  // the same among writes and Syncs
  const auto is_larger = [](const Step* step, const Step* than) {
    return than == nullptr || step->zxid() > than->zxid();
  };
  for (const auto& [time, returns, step] : moments) {
    const bool is_read = step->operation->is_read();
    if (returns) {
      if (is_larger(step, seen)) seen = step;
      if (!is_read && is_larger(step, logged)) logged = step;
    } else if (step->changes() && !is_larger(step, seen)) {
      return Illegal(
          coord_rules::kWriteOrder, {*seen, *step},
          absl::StrFormat("%s has zxid %d", NameOf(*step), step->zxid()),
          absl::StrFormat("But it began after %s had returned with zxid %d, so it must come later.",
                          NameOf(*seen), seen->zxid()));
    } else if (!is_read && logged != nullptr && step->zxid() < logged->zxid()) {
      return Illegal(
          coord_rules::kWriteOrder, {*logged, *step},
          absl::StrFormat(
              "%s has zxid %d, so it missed %s with zxid %d, which had returned before it began",
              NameOf(*step), step->zxid(), NameOf(*logged), logged->zxid()),
          "Writes and Syncs go through the log.");
    }
  }
  return std::nullopt;
}

// A session does not end while its client is heard, and never comes back.
std::optional<TreeReport> CheckSessions(const std::vector<Step>& steps,
                                        const EndedSessions& ended) {
  std::map<int, const Step*> told;  // the first answer that tells a client of the end
  for (const Step& step : steps) {
    const int client = step.call->client;
    if (step.answer->code == Code::kSessionEnded) {
      told.try_emplace(client, &step);
      if (ended.contains(client)) continue;
      return Illegal(coord_rules::kSessionLives, {step},
                     absl::StrFormat("%s returned kSessionEnded, but this client could "
                                     "reach a server all the time",
                                     NameOf(step)));
    }
    const auto end = told.find(client);
    if (end == told.end() || !step.has_place()) continue;
    return Illegal(coord_rules::kSessionStaysEnded, {*end->second, step},
                   absl::StrFormat("%s was carried out, after its %s had returned kSessionEnded",
                                   NameOf(step), CallText(*end->second->operation)),
                   "An ended session never comes back.");
  }
  return std::nullopt;
}

// The tree of the tests has sessions of its own.
int64_t SessionOf(int client) { return client + 1; }

coord::Event::Kind KindOf(Operation::Kind change) {
  if (change == Operation::Kind::kCreate) return coord::Event::Kind::kCreated;
  return change == Operation::Kind::kDelete ? coord::Event::Kind::kDeleted
                                            : coord::Event::Kind::kDataChanged;
}

// The step names a change `zxid` that no client has asked for. `last` is the change before it.
TreeReport UnknownChange(const Step* last, const Step& step, int64_t known) {
  std::vector<Step> steps = {step};
  if (last != nullptr && last->index != step.index) steps.insert(steps.begin(), *last);
  return Illegal(
      coord_rules::kOneZxid, steps,
      absl::StrFormat("%s returned %s with zxid %d, but the clients know of only %d "
                      "changes up to there",
                      NameOf(step), AnswerText(*step.operation, *step.answer), step.zxid(), known));
}

// Repeats the steps on the given tree.
class Replay {
 public:
  explicit Replay(const EndedSessions& ended) {
    for (const auto& [client, zxid] : ended) {
      if (zxid.has_value()) ends_.emplace(*zxid, client);
    }
  }

  // REQUIRES: the steps come in the order of their zxids, and outlive this object.
  std::optional<TreeReport> Take(const Step& step) {
    while (!ends_.empty() && ends_.begin()->first <= step.zxid()) EndNextSession();
    if (step.answer->code == Code::kSessionEnded) return std::nullopt;
    // An unknown change can make any answer wrong, so the report names it first.
    const int64_t known = tree_.zxid + (step.changes() ? 1 : 0);
    if (!step.has_place() || step.zxid() <= known) return Compare(step);
    TreeReport report = UnknownChange(last_, step, known);
    report.has_unknown_change = true;
    return report;
  }

  const std::vector<TreeChange>& changes() const { return changes_; }

 private:
  void EndNextSession() {
    const auto [zxid, client] = *ends_.begin();
    for (const auto& [path, node] : tree_.nodes) {
      if (node.stat.ephemeral_owner != SessionOf(client)) continue;
      changes_.push_back({zxid, path, coord::Event::Kind::kDeleted});
    }
    tree_.EndSession(SessionOf(client));
    ends_.erase(ends_.begin());
  }

  std::optional<TreeReport> Compare(const Step& step) {
    if (step.changes() && last_ != nullptr && last_->zxid() == step.zxid()) {
      return SameZxid(*last_, step);
    }
    const Answer right = tree_.Do(*step.operation, SessionOf(step.call->client));
    std::string difference = Difference(*step.operation, *step.answer, right);
    if (difference.empty()) difference = DifferenceOfOwners(*step.answer, right);
    if (!difference.empty()) return WrongAnswer(step, difference);
    if (step.has_place() && step.zxid() != right.zxid)
      return UnknownChange(last_, step, right.zxid);
    if (step.changes()) NoteChange(step, right.path.empty() ? step.operation->path : right.path);
    return std::nullopt;
  }

  // The service chooses the number of a session, but only once, and not for two sessions.
  std::string DifferenceOfOwners(const Answer& given, const Answer& right) {
    if (right.stat.ephemeral_owner == 0) return "";
    const int64_t owner = given.stat.ephemeral_owner;
    const int64_t first = owners_.try_emplace(right.stat.ephemeral_owner, owner).first->second;
    if (owner != first) {
      return absl::StrFormat("stat.ephemeral_owner %d, and not %d as before", owner, first);
    }
    const auto has_it = [owner](const auto& session) { return session.second == owner; };
    if (std::ranges::count_if(owners_, has_it) == 1) return "";
    return absl::StrFormat("stat.ephemeral_owner %d, which another session has, too", owner);
  }

  TreeReport WrongAnswer(const Step& step, const std::string& difference) const {
    std::string text =
        absl::StrFormat("%s returned %s, at zxid %d", NameOf(step), difference, step.zxid());
    const auto change = last_changes_.find(step.operation->path);
    if (change == last_changes_.end()) return Illegal(coord_rules::kAnswers, {step}, text);
    return Illegal(coord_rules::kAnswers, {*change->second, step}, text,
                   absl::StrCat("The last change there is ", NameOf(*change->second), " with zxid ",
                                change->second->zxid(), "."));
  }

  void NoteChange(const Step& step, const std::string& path) {
    changes_.push_back({step.zxid(), path, KindOf(step.operation->kind), step.call->call_ns});
    last_ = last_changes_[path] = &step;
    if (step.operation->kind != Operation::Kind::kSet) last_changes_[coord::ParentOf(path)] = &step;
  }

  coord::Tree tree_;
  std::multimap<int64_t, int> ends_;   // clients by the zxid at which their sessions ended
  std::map<int64_t, int64_t> owners_;  // the service's numbers of the sessions
  std::vector<TreeChange> changes_;
  std::map<std::string, const Step*> last_changes_;  // of a node or its children, by path
  const Step* last_ = nullptr;                       // of all changes
};

}  // namespace

TreeReport CheckTree(const std::vector<TreeCall>& calls, const EndedSessions& ended) {
  std::vector<Step> steps;
  for (size_t i = 0; i < calls.size(); ++i) {
    for (size_t j = 0; j < calls[i].answers.size(); ++j) {
      steps.push_back({&calls[i], i, &calls[i].operations[j], &calls[i].answers[j]});
    }
  }
  if (std::optional<TreeReport> report = CheckSessions(steps, ended)) return *std::move(report);

  // A change comes before the answers that see it.
  std::vector<Step> by_zxid = steps;
  std::ranges::stable_sort(
      by_zxid, {}, [](const Step& step) { return std::pair(step.zxid(), !step.changes()); });
  TreeReport report;
  Replay replay(ended);
  for (const Step& step : by_zxid) {
    if (std::optional<TreeReport> wrong = replay.Take(step)) return *std::move(wrong);
    if (step.answer->code == Code::kSessionEnded) continue;
    if (report.order.empty() || report.order.back() != step.index) {
      report.order.push_back(step.index);
    }
  }
  // Two different trees break these rules, too. So they come after the first wrong answer.
  if (std::optional<TreeReport> wrong = CheckClients(steps)) return *std::move(wrong);
  if (std::optional<TreeReport> wrong = CheckTimes(steps)) return *std::move(wrong);
  return CheckWatches(calls, replay.changes(), ended).value_or(report);
}

}  // namespace tests
