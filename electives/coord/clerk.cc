// Part of Raftlab, under the MIT License (see LICENSE).

#include "coord/clerk.h"

#include <algorithm>
#include <limits>
#include <optional>
#include <utility>

#include "sim/sim.h"

namespace coord {

namespace {

// The pause after a round in which no server could answer.
constexpr absl::Duration kElectionPause = absl::Milliseconds(50);

}  // namespace

Clerk::Clerk(std::vector<labrpc::ClientEnd> servers, absl::Duration timeout, OnEvent on_event)
    : servers_(std::move(servers)),
      timeout_(timeout),
      on_event_(std::move(on_event)),
      session_(sim::Random::Int(1, std::numeric_limits<int64_t>::max())) {
  sim::Go("keep session", [this] { KeepSession(); });  // [5B]
}

std::vector<Answer> Clerk::Do(const std::vector<Operation>& operations) {
  sim::MutexLock lock(&mu_);
  // [5B] A server with an old copy may not know of the end yet.
  if (is_closed_) return {operations.size(), Answer{.code = Code::kSessionEnded, .zxid = seen_}};
  const Request request{.operations = operations, .session = session_};
  const bool only_reads = std::ranges::all_of(operations, &Operation::is_read);
  std::vector<Answer> answers = only_reads ? Call(request) : Write(request);
  for (size_t i = 0; i < answers.size(); ++i) {  // [5C]
    if (operations[i].watch) SetWatch(operations[i], answers[i]);
  }
  return answers;
}

std::vector<Answer> Clerk::Write(Request request) {
  BeginTurn();  // [5B]
  request.number = ++last_number_;
  request.timeout_millis = absl::ToInt64Milliseconds(timeout_);  // [5B]
  // [5D] The leader's timeout starts again when it sees the request, which is after this moment.
  const absl::Time sent = sim::Now();
  std::vector<Answer> answers = Call(request);
  if (!answers.empty() && answers[0].code != Code::kSessionEnded) {  // [5D]
    lasts_until_ = sent + timeout_;
  }
  EndTurn();  // [5B]
  return answers;
}

std::vector<Answer> Clerk::Call(const Request& request) {
  for (size_t tries = 1;; ++tries) {
    ClerkArgs args{.request = request, .seen = seen_};
    args.watches = watches_;  // [5C]
    std::optional<Reply> reply = Ask("CoordServer.Do", args);
    if (reply.has_value()) return std::move(reply->answers);
    ChangeServer(tries);
  }
}

std::optional<Reply> Clerk::Ask(std::string_view method, const ClerkArgs& args) {
  const labrpc::ClientEnd& server = servers_[server_];
  mu_.Unlock();
  std::optional<Reply> reply = server.Call<Reply>(method, args);
  mu_.Lock();
  if (!reply.has_value() || !reply->done) return std::nullopt;
  for (const Fired& fired : reply->events) Tell(fired);                              // [5C]
  if (std::ranges::count(reply->answers, Code::kSessionEnded, &Answer::code) > 0) {  // [5B]
    is_closed_ = true;
  }
  // Reads count, too: the next server must not show an older tree than any answer has shown.
  for (const Answer& answer : reply->answers) seen_ = std::max(seen_, answer.zxid);
  return reply;
}

void Clerk::ChangeServer(size_t tries) {
  server_ = (server_ + 1) % servers_.size();
  if (tries % servers_.size() == 0) Pause(kElectionPause);
}

void Clerk::Pause(absl::Duration duration) {
  mu_.Unlock();
  sim::SleepFor(duration);
  mu_.Lock();
}

}  // namespace coord
