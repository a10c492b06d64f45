// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/kvraft/early_answer.h"

#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "tests/cluster/clerk_watch.h"
#include "tests/cluster/shown.h"
#include "tests/kvraft/write_path.h"

namespace tests {

using linearizability::KvHistory;
using linearizability::KvInput;
using linearizability::KvOperation;

std::optional<sim::Diagnosis> FindMistakeOfClerk(const KvTrail& trail, const KvHistory& history,
                                                 size_t operation) {
  constexpr char kLoop[] =
      "the clerk's loop over the servers: it may end only after a reply with kOk";
  const KvOperation& done = history[operation];
  const KvTrail::Reply* const reply = trail.LastReplyTo(operation);
  if (reply == nullptr) {
    return sim::Diagnosis{.seen = {absl::StrCat("No reply had reached the clerk when ",
                                                ShowOperation(done), " returned.")},
                          .step = kLoop};
  }
  const std::string got =
      absl::StrFormat("For %s, the clerk sent %s to n%d, and got %s.", ShowOperation(done),
                      shown::Fields(reply->request), reply->server, shown::Fields(reply->bytes));
  if (SaysNotOk(reply->bytes)) {
    return sim::Diagnosis{.seen = {got, "No server's last reply was kOk, but the clerk returned."},
                          .step = kLoop};
  }
  if (!SaysOk(reply->bytes)) return std::nullopt;  // the solution has messages of its own design
  const std::string key = MarkOf({.key = done.input.key});
  if (!absl::StrContains(reply->request, MarkOf(done.input)) ||
      !absl::StrContains(reply->request, key)) {
    return sim::Diagnosis{.seen = {got, "The request lacks the operation's key or text."},
                          .step = "the clerk: the arguments that it builds for this operation"};
  }
  if (absl::StrContains(reply->bytes, done.output.value)) return std::nullopt;
  return sim::Diagnosis{.seen = {got, "The clerk returned a value that this reply does not have."},
                        .step = "the clerk's Get(): the value that it takes from the reply"};
}

sim::Diagnosis DiagnoseEarlyAnswer(const KvTrail& trail, const KvHistory& history,
                                   size_t operation) {
  if (std::optional<sim::Diagnosis> mistake = FindMistakeOfClerk(trail, history, operation))
    return *mistake;
  const KvTrail::Reply& reply = *trail.LastReplyTo(operation);
  const bool is_get = history[operation].input.kind == KvInput::Kind::kGet;
  sim::Diagnosis diagnosis{.servers = {reply.server}};
  diagnosis.seen.push_back(absl::StrFormat(
      "n%d got %s at %s, and answered %s.", reply.server, shown::Fields(reply.request),
      shown::Time(reply.asked_at), shown::Fields(reply.bytes)));
  if (!SaysOk(reply.bytes)) return diagnosis;
  const sim::Nanos waited = reply.received_at - reply.asked_at;
  if (reply.progress.applied_at < reply.asked_at) {
    diagnosis.seen.push_back(
        absl::StrFormat("n%d applied no entry between the request and its answer, which reached "
                        "the clerk %s later.",
                        reply.server, shown::Time(waited)));
    diagnosis.step = absl::StrFormat(
        "n%d's handler of %s, and its wait: it says kOk, although no entry of this request was "
        "applied",
        reply.server, is_get ? "Get" : "PutAppend");
    return diagnosis;
  }
  diagnosis.seen.push_back(
      absl::StrFormat("The last step that n%d applied before its answer was %s.", reply.server,
                      trail.ShowEntry(reply.progress.applied)));
  const auto entry = trail.log().find(reply.progress.applied);
  if (!is_get && entry != trail.log().end() && !NumbersOf(reply.request).empty() &&
      NumbersOf(reply.request) == NumbersOf(entry->second.command)) {
    diagnosis.seen.emplace_back("This entry has the request's numbers.");
    diagnosis.step =
        "the handler of PutAppend: the command that it builds from the request. If that entry is "
        "another request's, the clerk's identity and its numbering of writes";
    return diagnosis;
  }
  diagnosis.step = absl::StrFormat(
      "n%d's match of applied entries to waiting requests, if that entry is another request's. "
      "If it is this request's, the command that the handler builds",
      reply.server);
  return diagnosis;
}

}  // namespace tests
