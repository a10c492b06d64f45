// Part of Raftlab, under the MIT License (see LICENSE).
//
// The facts of a failed run of lab 5, and the questions that all diagnoses ask about them.
//
// A student chooses the messages. So the judge looks only for the paths and texts that it has given to
// a clerk, and for the field `answers` of the skeleton's reply. Without them, a diagnosis says less.

#ifndef RAFTLAB_TESTS_COORD_DIAGNOSIS_EVIDENCE_H_
#define RAFTLAB_TESTS_COORD_DIAGNOSIS_EVIDENCE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "coord/operation.h"
#include "raft/apply.h"
#include "tests/cluster/shown.h"
#include "tests/coord/diagnosis/traffic.h"
#include "tests/coord/tree_history.h"

namespace tests::coord_diagnosis {

using Exchanges = std::vector<const Exchange*>;

struct Scene {
  int servers = 0;
  int observers = 0;
  sim::Nanos session_timeout = 0;
  sim::Nanos now = 0;
  std::optional<sim::NodeId> leader = {};
  bool has_committed_in_term = true;
  // True if both machines are up, and the links between them.
  std::function<bool(sim::NodeId, sim::NodeId)> reaches = [](sim::NodeId, sim::NodeId) {
    return true;
  };
};

class Evidence : public Scene {
 public:
  Evidence(Scene scene, const Traffic& traffic, const std::vector<TreeCall>& calls);

  sim::NodeId NodeOf(int client) const { return servers + observers + client; }
  bool IsObserver(sim::NodeId node) const { return node >= servers; }

  // The calls that this machine has sent from `since` up to `now`.
  Exchanges CallsFrom(sim::NodeId node, sim::Nanos since) const;
  // The call that has brought this answer to the clerk. Null if the judge cannot tell.
  const Exchange* SourceOf(const TreePlace& place) const;
  // The indices of the applied entries with this text. Empty for an empty text.
  std::vector<int64_t> EntriesWith(std::string_view text) const;
  // The last index that the server had applied since its boot. Nothing if it had applied none.
  std::optional<int64_t> AppliedBy(sim::NodeId server, sim::Nanos at) const;
  // The largest index that any server had applied.
  int64_t CommittedBy(sim::Nanos at) const;
  // Such as "n2 had applied the log through index 4, of 9 committed entries".
  std::string DescribeCopy(sim::NodeId server, sim::Nanos at) const;

  // The last time before `at` at which the server's state was replaced.
  struct Load {
    sim::Nanos at = 0;
    bool is_snapshot = false;
    std::string sentence;
  };
  std::optional<Load> LastLoad(sim::NodeId server, sim::Nanos at) const;

  const Traffic& traffic;
  const std::vector<TreeCall>& calls;

 private:
  struct Applied {
    sim::NodeId server = 0;
    sim::Nanos at = 0;
    int64_t index = 0;
    bool is_snapshot = false;
  };
  const ServerMoment* LastBoot(sim::NodeId server, sim::Nanos at) const;

  std::vector<Applied> applied_;
  std::map<int64_t, std::string> commands_;  // by index
};

// The field `answers` of a reply. Empty if it has none.
std::vector<coord::Answer> AnswersIn(const std::string& reply);
// True if a string of the encoded message is this path.
bool NamesPath(const std::string& message, const std::string& path);
// The last call that has reached its server, or null.
const Exchange* LastArrived(const Exchanges& exchanges);

// The fields of a message.
std::string Shown(const std::string& message);
// "n1 n3", the receivers of the calls.
std::string Receivers(const Exchanges& exchanges);
// A sentence about the request, and one about its reply.
std::vector<std::string> Story(const Exchange& exchange);
void Append(std::vector<std::string>& sentences, const std::vector<std::string>& more);

}  // namespace tests::coord_diagnosis

#endif  // RAFTLAB_TESTS_COORD_DIAGNOSIS_EVIDENCE_H_
