// Part of Raftlab, under the MIT License (see LICENSE).
//
// A *message case* is one kind of message, with an older, equal or newer term, that reaches a server in
// one role. This file arranges cases, and figure2_checks.cc checks how the server reacts.

#ifndef RAFTLAB_TESTS_RAFT_SUPPORT_MESSAGE_CASES_H_
#define RAFTLAB_TESTS_RAFT_SUPPORT_MESSAGE_CASES_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "tests/raft/cluster.h"
#include "tests/raft/directed.h"

namespace tests::duties {

enum class Role { kFollower, kCandidate, kLeader };

// The term of the message, compared with the term of its receiver.
enum class Age {
  kOlder,
  kSame,
  kNewer,
  // Replies whose request was sent at least one election ago:
  kSameButLate,
  kNewerButLate,
};

constexpr bool IsNewer(Age age) { return age == Age::kNewer || age == Age::kNewerButLate; }

struct Message {
  std::string_view stage;  // the stage that introduces it
  std::string_view method;
  bool is_reply = false;
  bool fails_log_check = false;  // the candidate's log is outdated, or prevLogIndex is missing
};

struct MessageCase {
  Message message;
  Age age;
  Role role;
};

// The term in a request, or in the reply if the call has one.
int64_t TermOf(const labrpc::Call& call);

// The moment before a case. The server gets no other message, except that a leader which
// must stay in office still hears one follower.
struct Setup {
  int server = 0;
  int partner = 0;                   // a leader's follower, or a candidate's voter
  int rival = 0;                     // the third server
  int64_t term = 0;                  // of the server
  labrpc::Call message;              // a request to repeat, or a held reply
  std::optional<labrpc::Call> vote;  // held: it would elect the candidate
};

class Arranger {
 public:
  // `lag` is the result of MeasureLag(), if any case needs a snapshot. REQUIRES: three servers.
  Arranger(Cluster& cluster, Director& director, int64_t lag)
      : cluster_(cluster), director_(director), lag_(lag) {}

  // Starts over with new servers. Returns nothing if they avoid the case, as correct designs may:
  // with PreVote, for example, a server that is behind never becomes a candidate.
  std::optional<Setup> Arrange(const MessageCase& message_case);
  // Finds out whether a leader or its follower ignores a good candidate of a newer term. Returns false
  // if the servers do not get that far.
  bool ProbeStickiness();
  bool may_be_sticky() const { return may_be_sticky_; }
  // False once the run is too long for another case.
  bool HasTime() const;
  // The last request of `candidate` for the server's vote in `term`, whether it arrived or not.
  std::optional<labrpc::Call> FindVoteRequest(int candidate, int64_t term) const;
  // Waits for the first matching message from Director::sent()[from] on.
  std::optional<labrpc::Call> AwaitSent(size_t from, const Director::Filter& filter,
                                        absl::Duration limit);

 private:
  // The schedules. Each returns the message, and leaves the server in its role.
  std::optional<labrpc::Call> DelayRequest(const MessageCase& message_case);
  std::optional<labrpc::Call> DelayReply(const MessageCase& message_case);
  std::optional<labrpc::Call> GetRequestOfCandidate(const MessageCase& message_case);
  std::optional<labrpc::Call> GetRequestOfLeader(const MessageCase& message_case);
  std::optional<labrpc::Call> GetPromptRefusal(const MessageCase& message_case);

  // Their steps return false, or nothing, if the servers take another course.

  // Boots new servers, and stores their leader in `leader`. With `holds_request`, the leader's
  // RequestVote to `third` is still held.
  bool ElectFirst(int& leader, int& second, int& third, bool holds_request = false);
  // Returns the held vote that would elect `candidate`.
  std::optional<labrpc::Call> Stand(int candidate, int voter);
  bool Elect(int leader, int voter);
  bool TakeRole(Role role);
  // The rival begins this many terms, of which the other servers hear nothing.
  bool LetRivalAdvance(int64_t terms);
  // The rival stays ahead even after the server's next election. REQUIRES: the partner leads.
  bool LetRivalGetFarAhead();
  // A rival that needs a snapshot never gets a vote. So the partner stands in the rival's term too, and
  // its request can show that the server has cleared its vote. Returns the next held snapshot.
  std::optional<labrpc::Call> LetPartnerDrawLevel();
  bool AwaitCandidacy(int candidate, int64_t term);
  bool Commit(int leader, int follower, int64_t entries);
  // Returns a held AppendEntries or InstallSnapshot of `leader` for the server `to`.
  std::optional<labrpc::Call> HoldRequest(std::string_view method, int leader, int to);
  // The same for any method, after ElectFirst().
  std::optional<labrpc::Call> HoldFirstRequest(std::string_view method, int& leader, int& second,
                                               int& to);
  // Delivers a held request, and returns the held reply.
  std::optional<labrpc::Call> HoldReply(const labrpc::Call& request);
  // Waits until the server's election timer is about to expire, so that a missing reset shows.
  bool RunDownTimer();

  // Only the calls of `leader` to `follower` travel. Other requests of the method `held` are held.
  void Link(int leader, int follower, std::string_view held = "");
  std::optional<labrpc::Call> AwaitNext(const Director::Filter& filter);
  bool Await(const std::function<bool()>& happened, absl::Duration limit);
  absl::Duration LimitOfStep() const;
  int64_t TermOfServer(int server) { return cluster_.GetState(server)->term; }

  Cluster& cluster_;
  Director& director_;
  const int64_t lag_;
  bool may_be_sticky_ = true;
  int server_ = 0;
  int partner_ = 0;
  int rival_ = 0;
  std::optional<labrpc::Call> vote_;
  std::optional<labrpc::Call> heartbeat_;  // each wait repeats it, so its receiver stays a follower
  absl::Time heartbeat_due_ = absl::InfinitePast();
  absl::Duration shortest_timeout_ = absl::InfiniteDuration();  // of those seen so far
};

}  // namespace tests::duties

#endif  // RAFTLAB_TESTS_RAFT_SUPPORT_MESSAGE_CASES_H_
