// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/state.h"

namespace coord {

void State::Execute(const Request& request) {
  if (HasExecuted(request)) return;  // a duplicate: the clerk got no reply and has retried
  Session& session = sessions[request.session];
  if (request.ends) {  // [5B]
    session.has_ended = true;
    return tree.EndSession(request.session);
  }
  session = {.last_number = request.number};
  session.timeout_millis = request.timeout_millis;  // [5B]
  for (const Operation& operation : request.operations) {
    session.last_answers.push_back(tree.Do(operation, request.session));
  }
}

bool State::HasExecuted(const Request& request) const {
  if (request.session == 0) return true;  // an empty request of a server: there is nothing to do
  // [5B] An ended session executes nothing any more.
  if (HasEnded(request.session)) return true;
  // A clerk sends one request at a time, so all its requests with smaller numbers are done, too.
  const auto session = sessions.find(request.session);
  return session != sessions.end() && session->second.last_number >= request.number;
}

std::vector<Answer> State::AnswersTo(const Request& request) const {
  // A clerk waits only for its newest request, so older answers are not needed.
  const Session& session = sessions.at(request.session);
  // [5B] The session has ended before this request.
  if (request.number != session.last_number) return RefusalsOf(request);
  return session.last_answers;
}

std::vector<Answer> State::Read(const Request& request) {
  if (HasEnded(request.session)) return RefusalsOf(request);  // [5B]
  std::vector<Answer> answers;
  for (const Operation& read : request.operations) {
    answers.push_back(tree.Do(read, request.session));
  }
  return answers;
}

}  // namespace coord
