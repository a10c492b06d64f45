// Part of Raftlab, under the MIT License (see LICENSE).
//
// The RPCs of Figure 2 and Figure 13, as the oracles read them. Fields are found by name, and other
// fields are ignored. A message that lacks one of the paper's fields ends the run, because the
// oracles need it to check the rules. A student's own fields and RPCs change no rule. The run adds
// a remark about them, since a person should know.

#ifndef RAFTLAB_TESTS_ORACLES_SEEN_MESSAGES_H_
#define RAFTLAB_TESTS_ORACLES_SEEN_MESSAGES_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "raft/members.h"
#include "sim/failure.h"
#include "sim/world/world.h"

namespace tests {

// The moment of an event. Oracles compare event numbers, which are in order. People read the time.
struct Moment {
  uint64_t event = 0;
  sim::Nanos at = 0;
  int64_t line = -1;  // its line in the recording, if there is one (report/viewer/recording.h)
};
inline double Seconds(sim::Nanos at) { return static_cast<double>(at) / 1e9; }
inline double Seconds(const Moment& moment) { return Seconds(moment.at); }

Moment MomentNow(sim::World& world, uint64_t event);

// Fails the run for a broken rule. The picture of the run marks the current event, and the earlier
// ones that it contradicts.
[[noreturn]] void FailSafety(const sim::Rule& rule, const std::vector<Moment>& earlier,
                             std::string message, sim::Explanation explanation = {},
                             int64_t index = 0);
// The same, but returns if the rule is excused (sim/world/excuses.h).
void ReportBreach(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                  sim::Explanation explanation = {}, int64_t index = 0);
// ReportBreach for a rule about messages. Throws SilentFailure if the run looks only for symptoms.
void FailForMessage(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                    sim::Explanation explanation = {});
// The same for an oracle that knows the likely cause better than the rule's guess does.
void FailWithHint(const sim::Rule& rule, const std::vector<Moment>& earlier, std::string message,
                  sim::Explanation explanation, std::string_view hint);
// Ends all checks of messages in this run.
struct SilentFailure {};

// No log is longer than this, even if a message claims it.
inline constexpr int64_t kLargestIndex = int64_t{1} << 40;

struct SeenVote {
  int64_t term = 0;
  int64_t last_log_index = 0;
  int64_t last_log_term = 0;
};

struct SeenEntry {
  int64_t term = 0;
  uint64_t command = 0;                                    // a hash of the command
  std::string shown;                                       // a short form, for reports
  std::shared_ptr<const raft::Members> members = nullptr;  // of a members entry (2F)
};

struct SeenAppend {
  int64_t term = 0;
  int64_t prev_log_index = 0;
  int64_t prev_log_term = 0;  // 0 before the first entry
  std::vector<SeenEntry> entries;
  int64_t leader_commit = 0;
  int64_t sent_prev_log_term = 0;  // as in the message, even before the first entry

  // Index of the last entry, or prev_log_index if there is none. REQUIRES: HasSaneIndices().
  int64_t through() const { return prev_log_index + static_cast<int64_t>(entries.size()); }
  int64_t last_term() const { return entries.empty() ? prev_log_term : entries.back().term; }
  // REQUIRES: prev_log_index <= index <= through().
  int64_t TermOf(int64_t index) const;
  bool HasSaneIndices() const { return prev_log_index >= 0 && prev_log_index <= kLargestIndex; }
};

// Both RPCs have the same messages, and the same rules hold for the votes. Stage 2E adds the second.
inline bool AsksForVote(std::string_view method) {
  return method == "Raft.RequestVote" || method == "Raft.RequestVoteNow";
}

struct SeenSnapshot {
  int64_t term = 0;
  int64_t last_included_index = 0;
  int64_t last_included_term = 0;
};

struct SeenReply {
  int64_t term = 0;
  bool yes = false;  // vote_granted, success
};

class MessageReader {
 public:
  explicit MessageReader(sim::World& world) : world_(world) {}

  // Each fails the run if the message does not have the form of raft/messages.h.
  SeenVote Vote(std::string_view args);
  std::shared_ptr<const SeenAppend> Append(std::string_view args);
  SeenSnapshot Snapshot(std::string_view args);
  std::optional<raft::Members> MembersInSnapshot(std::string_view args);  // 2F
  SeenReply VoteReply(std::string_view reply);
  SeenReply AppendReply(std::string_view reply);
  SeenReply SnapshotReply(std::string_view reply);
  // The messages of 2E. The term is `next_term`, and yes is `would_vote`.
  SeenVote PreVote(std::string_view args);
  SeenReply PreVoteReply(std::string_view reply);
  int64_t TimeoutNow(std::string_view args);        // its term
  int64_t TimeoutNowReply(std::string_view reply);  // the same
  // The term in a reply of the paper's RPCs, and of RequestVoteNow; 0 for any other method.
  int64_t TermOfReply(std::string_view method, std::string_view reply);
  // Notes a call of another method.
  void Other(const std::string& method);

 private:
  struct Kind {
    const char* name;
    bool may_have_more = false;  // a stage asks students to add fields
    std::string description;     // the first bytes of a message that had all fields
  };
  // `Whole` has all fields of the paper, `Message` only the fields that an oracle reads.
  template <class Message, class Whole = Message>
  Message Read(Kind& kind, std::string_view bytes);

  sim::World& world_;
  Kind vote_args_{.name = "RequestVoteArgs"};
  Kind vote_reply_{.name = "RequestVoteReply"};
  Kind append_args_{.name = "AppendEntriesArgs"};
  Kind append_reply_{.name = "AppendEntriesReply", .may_have_more = true};
  Kind snapshot_args_{.name = "InstallSnapshotArgs"};
  Kind snapshot_reply_{.name = "InstallSnapshotReply"};
  Kind pre_vote_args_{.name = "PreVoteArgs"};
  Kind pre_vote_reply_{.name = "PreVoteReply"};
  Kind timeout_now_args_{.name = "TimeoutNowArgs"};
  Kind timeout_now_reply_{.name = "TimeoutNowReply"};
  std::string last_args_;  // of AppendEntries; a leader often sends the same bytes to all
  std::shared_ptr<const SeenAppend> last_append_;
  std::string last_reply_;  // to AppendEntries; most replies have the same bytes
  std::optional<SeenReply> last_append_reply_;
};

}  // namespace tests

#endif  // RAFTLAB_TESTS_ORACLES_SEEN_MESSAGES_H_
