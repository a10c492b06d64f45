// Part of Raftlab, under the MIT License (see LICENSE).
//
// One number on a primary and its backup. If one of them is gone, the other one goes on alone.
//
// But a server cannot tell a dead partner from a cut link. If both go on alone, clients see two
// different numbers: this is split brain. So a server first asks an arbiter, which says yes only to
// the first one that asks. The idea is from "The Design of a Practical System for Fault-Tolerant
// Virtual Machines", Scales, Nelson and Venkitachalam, 2010.
//
// Any two of the three machines can thus go on, and a single one cannot. That is a majority.

#include "primary_backup.h"

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "labrpc/event_loop.h"
#include "sim/report_to_test.h"
#include "sim/save_state.h"
#include "sim/show_variables.h"

namespace {

constexpr absl::Duration kTick = absl::Milliseconds(100);
constexpr absl::Duration kPatience = absl::Milliseconds(500);

// The primary's state after its operation with this number.
struct Copy {
  int64_t number = 0;
  int64_t value = 0;
};
BOOST_DESCRIBE_STRUCT(Copy, (), (number, value))

class Replica {
 public:
  explicit Replica(const sim::BootImage& image) : has_arbiter_(image.config != kWithoutArbiter) {
    // A crash has taken the number. Bringing a server back is left to Raft.
    const Role first = image.node == kPrimary ? Role::kPrimary : Role::kBackup;
    Become(image.state.empty() ? first : Role::kRetired);
    sim::SaveState("has run");
    loop_.OnCall<Request, Answer>("Execute", std::bind_front(&Replica::Execute, this));
    loop_.On<Copy>("Copy", [this](int /*from*/, const Copy& copy) { TakeCopy(copy); });
    loop_.On<int64_t>("Copied", [this](int /*from*/, int64_t number) { TakeCopied(number); });
    loop_.On<bool>("Verdict", [this](int /*from*/, bool has_won) { TakeVerdict(has_won); });
    loop_.Every(kTick, [this] { Tick(); });
    loop_.Start();
  }

 private:
  enum class Role { kPrimary, kBackup, kAsking, kAlone, kRetired };

  void Become(Role role) {
    constexpr const char* kNames[] = {"primary", "backup", "asking", "primary alone", "retired"};
    role_ = role;
    sim::ShowRole(kNames[static_cast<int>(role)]);
  }

  // A read waits for the backup, too. The backup may have taken over, and have a newer value.
  void Execute(const Request& request, const std::function<void(Answer)>& answer) {
    if (role_ != Role::kPrimary && role_ != Role::kAlone) return answer({});
    Keep({.number = copy_.number + 1, .value = request.write.value_or(copy_.value)});
    waiting_[copy_.number] = [answer, value = copy_.value] { answer({true, value}); };
    if (role_ == Role::kAlone) return AnswerThrough(copy_.number);
    loop_.Send(kBackup, "Copy", copy_);
  }

  void Keep(const Copy& copy) {
    copy_ = copy;
    sim::Show("value", std::to_string(copy_.value));
  }

  void AnswerThrough(int64_t number) {
    while (!waiting_.empty() && waiting_.begin()->first <= number) {
      waiting_.extract(waiting_.begin()).mapped()();
    }
  }

  // A backup that has begun to ask confirms nothing more. So the old primary cannot answer any more.
  void TakeCopy(const Copy& copy) {
    if (role_ != Role::kBackup) return;
    heard_ = sim::Now();
    if (copy.number > copy_.number) Keep(copy);
    loop_.Send(kPrimary, "Copied", copy_.number);
  }

  void TakeCopied(int64_t number) {
    heard_ = sim::Now();
    AnswerThrough(number);
  }

  void Tick() {
    const bool has_partner = role_ == Role::kPrimary || role_ == Role::kBackup;
    if (has_partner && sim::Now() - heard_ > kPatience) Become(Role::kAsking);
    if (role_ == Role::kPrimary) loop_.Send(kBackup, "Copy", copy_);
    if (role_ != Role::kAsking) return;
    has_arbiter_ ? loop_.Send(kArbiter, "Claim", true) : TakeVerdict(true);
  }

  // The loser leaves its waiting clients without an answer: their writes may have reached the winner.
  void TakeVerdict(bool has_won) {
    if (role_ != Role::kAsking) return;
    Become(has_won ? Role::kAlone : Role::kRetired);
    if (has_won) AnswerThrough(copy_.number);
  }

  const bool has_arbiter_;
  labrpc::EventLoop loop_{"Store"};
  Role role_ = Role::kRetired;
  Copy copy_;
  absl::Time heard_ = sim::Now();                     // the partner's last message
  std::map<int64_t, std::function<void()>> waiting_;  // answers, by the number of their operation
};

// A test-and-set. It saves the winner before it answers, so a crash changes nothing.
class Arbiter {
 public:
  explicit Arbiter(const sim::BootImage& image) : winner_(image.state) {
    sim::ShowRole("arbiter");
    loop_.OnCall<Request, Answer>("Execute",
                                  [](const Request&, const auto& answer) { answer({}); });
    loop_.On<bool>("Claim", [this](int from, bool /*unused*/) {
      const std::string name = "n" + std::to_string(from);
      if (winner_.empty()) {
        winner_ = name;
        sim::SaveState(winner_);
      }
      sim::Show("winner", winner_);
      loop_.Send(from, "Verdict", winner_ == name);
    });
    loop_.Start();
  }

 private:
  labrpc::EventLoop loop_{"Store"};
  std::string winner_;
};

}  // namespace

// Each machine runs this at each boot. Its server lives until the machine crashes.
extern "C" void raftlab_program(const sim::BootImage& image) {
  if (image.node == kArbiter) {
    sim::ShowVariables(new Arbiter(image));
  } else {
    sim::ShowVariables(new Replica(image));
  }
}
