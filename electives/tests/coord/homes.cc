// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/coord/homes.h"

#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "sim/world/occasions.h"
#include "tests/coord/diagnosis.h"
#include "tests/coord/rules.h"

namespace tests {
namespace {

void CheckEndsAtAll(CoordCluster& cluster, int reader, int client) {
  const absl::Time end = sim::Now() + coord_rules::kEndsSessions.time();
  for (; sim::Now() < end; SleepMillis(500)) {
    if (NodesAtHome(cluster, reader, client) > 0) continue;
    return sim::CountOccasion(coord_rules::kEndsSessions, /*is_done=*/true);
  }
  sim::CountOccasion(coord_rules::kEndsSessions, /*is_done=*/false);
  cluster.FailWithDiagnosis(
      coord_rules::kEndsSessions, "the test saw no session end",
      coord_diagnosis::OfClients({client}),
      {.advice = absl::StrFormat("The ephemeral nodes of the silent client %d should have "
                                 "gone %s ago, and are still there.",
                                 client, coord_rules::kEndsSessions.Shown())});
}

}  // namespace

absl::Duration LongestSilence(absl::Duration timeout) {
  return coord_rules::kSessionEnds.count() * timeout + coord_rules::kSessionEnds.time(1);
}

coord::Operation NewEphemeral(CoordCluster& cluster, int client) {
  const std::string text = cluster.NewText();  // compilers evaluate arguments in different orders
  return coord::Ephemeral(coord::Create(cluster.NewPath(client), text));
}

void MoveIn(CoordCluster& cluster, int client, int nodes) {
  cluster.Do(client, coord::Create(CoordCluster::HomeOf(client), cluster.NewText()));
  for (int i = 0; i < nodes; ++i) cluster.Do(client, NewEphemeral(cluster, client));
}

size_t NodesAtHome(CoordCluster& cluster, int reader, int client) {
  const coord::Operation read = coord::Children(CoordCluster::HomeOf(client));
  return cluster.Do(reader, {coord::Sync(), read})[1].children.size();
}

void AwaitEmptyHome(CoordCluster& cluster, int reader, int client, absl::Duration timeout,
                    bool has_no_faults) {
  const absl::Duration limit = LongestSilence(timeout);
  absl::Time end = sim::Now() + limit;
  int64_t term = cluster.servers().Health().term;
  while (true) {
    // The limit holds only under one leader, because a new one gives each client its full timeout.
    const int64_t newest_term = cluster.servers().Health().term;
    if (std::exchange(term, newest_term) != newest_term) end = sim::Now() + limit;
    const bool is_late = sim::Now() > end;  // an earlier question may show an earlier tree
    if (NodesAtHome(cluster, reader, client) == 0) {
      return sim::CountOccasion(coord_rules::kEndsSessions, /*is_done=*/true);
    }
    if (is_late && has_no_faults) CheckEndsAtAll(cluster, reader, client);
    if (is_late) {
      cluster.FailWithDiagnosis(
          coord_rules::kSessionEnds,
          absl::StrFormat("client %d has been silent for %s, and its ephemeral nodes are "
                          "still there",
                          client, absl::FormatDuration(limit)),
          coord_diagnosis::OfClients({client}));
    }
    SleepMillis(100);
  }
}

}  // namespace tests
