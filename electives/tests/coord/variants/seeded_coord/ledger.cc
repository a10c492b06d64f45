// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/ledger.h"

#include <algorithm>
#include <string>

#include "coord/design_choices.h"

namespace coord {
namespace {

// Only a clerk that answers by itself can leave the first read after the end to the tree.
bool RefusesReadsAfterEnd() {
  return !kEndedSession.Flag("by itself") || kEndedSession.Flag("the servers refuse reads");
}

}  // namespace

void Ledger::Execute(const Batch& batch, Journal* journal) {
  ++index;
  for (const Command& command : batch.commands) Execute(command, journal);
}

void Ledger::Execute(const Command& command, Journal* journal) {
  const auto [found, is_new] = sessions.try_emplace(command.session);
  Session& session = found->second;
  if (is_new) {
    session.owner = kBeginning.Flag("counts sessions") ? std::ssize(sessions) : command.session;
    session.timeout_millis = command.timeout_millis;
  }
  if (session.has_ended) return;
  if (command.kind == Command::Kind::kExpire) {
    if (command.number == session.last_index) End(&session, journal);
    return;
  }
  session.last_index = index;
  if (command.kind == Command::Kind::kClose) {
    End(&session, journal);
  } else if (command.kind == Command::Kind::kBeat) {
    session.last_beat = std::max(session.last_beat, command.number);
  } else if (command.number > session.last_write) {
    session.last_write = command.number;
    session.answers.clear();
    for (const Operation& operation : command.operations) {
      session.answers.push_back(Change(operation, session.owner, journal));
    }
  }
}

Answer Ledger::Change(const Operation& operation, int64_t owner, Journal* journal) {
  const int64_t before = tree.zxid;
  Answer answer = tree.Do(operation, owner);
  if (tree.zxid == before) return answer;
  if (operation.kind == Operation::Kind::kCreate) {
    journal->Note(tree.zxid, {Event::Kind::kCreated, answer.path});
  } else if (operation.kind == Operation::Kind::kSet) {
    journal->Note(tree.zxid, {Event::Kind::kDataChanged, operation.path});
  } else {
    journal->Note(tree.zxid, {Event::Kind::kDeleted, operation.path});
  }
  return answer;
}

void Ledger::End(Session* session, Journal* journal) {
  session->has_ended = true;
  for (const auto& [path, node] : tree.nodes) {
    if (node.stat.ephemeral_owner == session->owner) {
      journal->Note(tree.zxid + 1, {Event::Kind::kDeleted, path});
    }
  }
  tree.EndSession(session->owner);
}

bool Ledger::HasEnded(int64_t session) const {
  const auto found = sessions.find(session);
  return found != sessions.end() && found->second.has_ended;
}

bool Ledger::HasSettled(const Command& command) const {
  using Kind = Command::Kind;
  if (command.kind == Kind::kRead || command.kind == Kind::kListen) return true;
  const auto found = sessions.find(command.session);
  if (found == sessions.end()) return false;
  const Session& session = found->second;
  if (command.kind == Kind::kBeat && session.last_beat >= command.number) return true;
  if (command.kind == Kind::kWrite && session.last_write >= command.number) return true;
  return session.has_ended;
}

std::vector<Answer> Ledger::AnswersTo(const Command& command) {
  const bool is_write = command.kind == Command::Kind::kWrite;
  if (is_write && sessions.at(command.session).last_write == command.number) {
    return sessions.at(command.session).answers;
  }
  // Nobody waits for the answers of an older write.
  const bool refuses = is_write || (HasEnded(command.session) && RefusesReadsAfterEnd());
  std::vector<Answer> answers;
  answers.reserve(command.operations.size());
  for (const Operation& read : command.operations) {
    answers.push_back(refuses ? Answer{.code = Code::kSessionEnded, .zxid = tree.zxid}
                              : tree.Do(read, 0));
  }
  return answers;
}

}  // namespace coord
