// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/term_oracle.h"

#include "absl/strings/str_format.h"
#include "tests/oracles/rules.h"

namespace tests {

using sim::NodeId;

TermOracle::Server& TermOracle::Of(NodeId node) {
  Server& server = servers_[node];
  const int life = world_.incarnation(node);
  if (server.life == life) return server;
  Server next;
  next.life = life;
  next.newest_before = server.newest_before;
  next.newest_before_at = server.newest_before_at;
  if (server.newest > server.newest_before) {
    next.newest_before = server.newest;
    next.newest_before_at = server.newest_at;
  }
  // The first life begins with an empty disk, in term 0. Later lives begin in an unknown term.
  next.was_older = life <= 1;
  return server = next;
}

void TermOracle::Note(Server& server, int64_t term, Moment now) {
  if (term <= server.newest) return;
  server.newest = term;
  server.newest_at = now;
  if (!server.was_there) return;
  if (!server.was_older || server.there.event > server.older.event) server.older = server.there;
  server.was_older = true;
  server.was_there = false;
}

void TermOracle::Spoke(NodeId node, int64_t term, const char* what, Moment now) {
  CheckSurvives(node, term, what, now);
  Note(Of(node), term, now);
  CheckSaved(node, term, what, now);
}

TermOracle::Known TermOracle::Least(NodeId node) {
  const Server& server = Of(node);
  if (server.told > server.newest)
    return {server.told, server.told_at, "had already received a request with"};
  return {server.newest, server.newest_at, "had already sent a message with"};
}

void TermOracle::Answered(const Answer& answer, Moment now) {
  Server& server = Of(answer.node);
  if (answer.answered < answer.before.term) {
    FailForMessage(
        raft_rules::kNewestTerm, {answer.before.at},
        absl::StrFormat(
            "n%d replied to %s from n%d with term %d at %.3f s, but %s term %d at %.3f s",
            answer.node, answer.method, answer.asker, answer.answered, Seconds(now),
            answer.before.how, answer.before.term, Seconds(answer.before.at)),
        {.citation = "A server that sees a newer term adopts it, and its term never decreases "
                     "(Figure 2, Rules for All Servers, rule 2)."});
  }
  if (answer.answered < answer.asked && !answer.may_disregard) {
    if (!old_reply_.has_value()) {
      old_reply_ = sim::FailureOf(
          raft_rules::kNewestTerm,
          absl::StrFormat("n%d replied to %s from n%d for term %d with the older term %d at %.3f s",
                          answer.node, answer.method, answer.asker, answer.asked, answer.answered,
                          Seconds(now)),
          {.citation = "A server adopts a newer term first, and then replies with it (Figure 2, "
                       "Rules for All Servers, rule 2)."});
      // The test may fail for it much later.
      old_reply_->diagnosis = {.traced_outputs = {world_.traced_outputs().current()},
                               .is_complete = true};
      world_.Warn(sim::kJudge, {.text = old_reply_->WholeMessage(),
                                .subject = absl::StrFormat("old term in %s", answer.method)});
    }
    if (answer.asked > server.told) {
      server.told = answer.asked;
      server.told_at = now;
    }
    return;  // the term in this reply is wrong, so it proves nothing about saves
  }
  CheckSurvives(answer.node, answer.answered, "replied", now);
  Note(server, answer.answered, now);
  // The server made the reply after the request had arrived. So at that moment it was in the
  // reply's term or in an older one.
  if (answer.answered < server.newest) {
    if (!server.was_older || answer.arrived.event > server.older.event) {
      server.older = answer.arrived;
    }
    server.was_older = true;
  } else {
    CheckSaved(answer.node, answer.answered, "replied", now);
    if (!server.was_there || answer.arrived.event > server.there.event) {
      server.there = answer.arrived;
    }
    server.was_there = true;
  }
}

void TermOracle::CheckSaved(NodeId node, int64_t term, const char* what, Moment now) {
  const Server& server = Of(node);
  if (term < server.newest || term < 1 || !server.was_older) return;
  if (!saves_.NothingSince(node, server.older.event)) return;
  FailForMessage(
      raft_rules::kSaveTerm, {server.older},
      absl::StrFormat("n%d %s in term %d at %.3f s, but was still in an older term at %.3f s and "
                      "has saved nothing since: after a crash now it would be in the old term "
                      "again. currentTerm is persistent state, saved before sending any message in "
                      "the new term (Figure 2; section 5.1)",
                      node, what, term, Seconds(now), Seconds(server.older)));
}

void TermOracle::CheckSurvives(NodeId node, int64_t term, const char* what, Moment now) {
  const Server& server = Of(node);
  if (term >= server.newest_before) return;
  FailForMessage(
      raft_rules::kSaveTerm, {server.newest_before_at},
      absl::StrFormat("n%d %s in term %d at %.3f s, after its restart, but had already sent a "
                      "message with term %d at %.3f s: currentTerm is persistent state, saved "
                      "before sending any message in the new term (Figure 2)",
                      node, what, term, Seconds(now), server.newest_before,
                      Seconds(server.newest_before_at)));
}

}  // namespace tests
