// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/oracles/run_events.h"

#include <utility>

#include "report/recorded_variables.h"

namespace tests::diagnosis::writes {
namespace {

// Each run is a process of its own.
std::vector<Event>& NotedEvents() {
  static auto* const events = new std::vector<Event>;
  return *events;
}

// Null for a request that means nothing to the variables, or whose indices no log can have.
std::shared_ptr<const Request> RequestIn(const labrpc::Call& call, MessageReader& reader) {
  Request request{.from = call.from, .to = call.to};
  if (AsksForVote(call.method)) {
    request.rpc = Request::kVote;
    request.term = reader.Vote(call.args).term;
  } else if (call.method == "Raft.AppendEntries") {
    const std::shared_ptr<const SeenAppend> append = reader.Append(call.args);
    request.term = append->term;
    request.previous = {.index = append->prev_log_index, .term = append->prev_log_term};
    for (const SeenEntry& entry : append->entries) request.terms.push_back(entry.term);
  } else if (call.method == "Raft.InstallSnapshot") {
    request.rpc = Request::kSnapshot;
    const SeenSnapshot snapshot = reader.Snapshot(call.args);
    request.term = snapshot.term;
    request.previous = {.index = snapshot.last_included_index, .term = snapshot.last_included_term};
  } else {
    return nullptr;
  }
  if (request.previous.index < 0 || request.previous.index > kLargestIndex) return nullptr;
  return std::make_shared<const Request>(std::move(request));
}

SeenReply ReplyTo(const Request& request, const std::string& reply, MessageReader& reader) {
  if (request.rpc == Request::kVote) return reader.VoteReply(reply);
  if (request.rpc == Request::kAppend) return reader.AppendReply(reply);
  const int64_t term = reader.SnapshotReply(reply).term;
  return {.term = term, .yes = term <= request.term};
}

}  // namespace

void Note(sim::World& world, Event event) {
  if (!sim::variables::IsRunRecorded()) return;
  event.line = world.trace().last_line();
  event.at = world.now();
  if (event.kind == Event::Kind::kBoot || event.kind == Event::Kind::kSave)
    event.has_snapshot = !world.disk(event.node).snapshot.empty();
  NotedEvents().push_back(std::move(event));
}

void NoteMessage(sim::World& world, const labrpc::Call& call, MessageReader& reader) {
  if (!sim::variables::IsRunRecorded()) return;
  Event event{.id = call.id, .request = RequestIn(call, reader)};
  if (event.request == nullptr) return;
  // In the order of labrpc::Call::State.
  constexpr Event::Kind kKinds[] = {Event::Kind::kSent, Event::Kind::kArrived,
                                    Event::Kind::kAnswered, Event::Kind::kReturned};
  event.kind = kKinds[static_cast<size_t>(call.state)];
  const bool is_at_caller =
      event.kind == Event::Kind::kSent || event.kind == Event::Kind::kReturned;
  event.node = is_at_caller ? call.from : call.to;
  if (event.kind >= Event::Kind::kAnswered)
    event.reply = ReplyTo(*event.request, call.reply, reader);
  Note(world, std::move(event));
}

const std::vector<Event>& EventsOfRun() { return NotedEvents(); }

}  // namespace tests::diagnosis::writes
