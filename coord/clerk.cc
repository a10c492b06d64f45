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
  sim::Go("keep session", [this] { KeepSession(); });
}

std::vector<Answer> Clerk::Do(const std::vector<Operation>& operations) {
  const Request request{.operations = operations, .session = session_};
  std::vector<Answer> answers = std::ranges::all_of(operations, &Operation::is_read)
                                    ? Call("CoordServer.Do", request, watches_)
                                    : Write(request);
  for (size_t i = 0; i < answers.size(); ++i) {
    if (operations[i].watch) SetWatch(operations[i], answers[i]);
  }
  return answers;
}

std::vector<Answer> Clerk::Write(Request request) {
  {
    sim::MutexLock lock(&turn_mu_);
    while (is_writing_) turn_ended_.Wait(&turn_mu_);
    is_writing_ = true;
  }
  request.number = ++last_number_;
  request.timeout_millis = absl::ToInt64Milliseconds(timeout_);
  const absl::Time sent = sim::Now();
  std::vector<Answer> answers = Call("CoordServer.Do", request, watches_);
  // The servers have counted anew when they executed the request, and that was later.
  if (!answers.empty() && answers[0].code != Code::kSessionEnded) lasts_until_ = sent + timeout_;
  sim::MutexLock lock(&turn_mu_);
  is_writing_ = false;
  turn_ended_.WakeOne();
  return answers;
}

std::vector<Answer> Clerk::Call(std::string_view method, const Request& request,
                                const std::vector<Watch>& watches) {
  for (size_t tries = 1;; ++tries) {
    const ClerkArgs args{.request = request, .seen = seen_, .watches = watches};
    std::optional<Reply> reply = servers_[server_].Call<Reply>(method, args);
    if (reply.has_value() && reply->done) {
      for (const Fired& fired : reply->events) Tell(fired);
      for (const Answer& answer : reply->answers) seen_ = std::max(seen_, answer.zxid);
      return std::move(reply->answers);
    }
    server_ = (server_ + 1) % servers_.size();
    if (tries % servers_.size() == 0) sim::SleepFor(kElectionPause);
  }
}

}  // namespace coord
