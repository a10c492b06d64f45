// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/state.h"

namespace coord {

void State::Execute(const Request& request) {
  if (HasExecuted(request)) return;  // a duplicate: the clerk got no reply and has retried
  Session& session = sessions[request.session];
  if (request.ends) {
    session.has_ended = true;
    return tree.EndSession(request.session);
  }
  session = {.last_number = request.number, .timeout_millis = request.timeout_millis};
  for (const Operation& operation : request.operations) {
    session.last_answers.push_back(tree.Do(operation, request.session));
  }
}

bool State::HasExecuted(const Request& request) const {
  if (request.session == 0) return true;  // an empty request of a server: there is nothing to do
  const auto session = sessions.find(request.session);
  return session != sessions.end() &&
         (session->second.has_ended || session->second.last_number >= request.number);
}

bool State::HasEnded(int64_t session) const {
  const auto found = sessions.find(session);
  return found != sessions.end() && found->second.has_ended;
}

std::vector<Answer> State::AnswersTo(const Request& request) const {
  const Session& session = sessions.at(request.session);
  const bool was_executed = request.number > 0 && request.number == session.last_number;
  if (was_executed) return session.last_answers;
  return {request.operations.size(), Answer{.code = Code::kSessionEnded, .zxid = tree.zxid}};
}

}  // namespace coord
