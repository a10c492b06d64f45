// Part of Raftlab, under the MIT License (see LICENSE).

#include "grading/known_bugs/former_ids.h"

#include <algorithm>

#include "sim/rule.h"

namespace grading {
namespace {

struct FormerId {
  std::string_view former;
  std::string_view current;
  // A stage, a lab, or "" for all. Both rules still exist, so elsewhere they must not be confused.
  std::string_view scope;
};

// Add a row whenever a released test reports the same mistake under another id.
constexpr FormerId kFormerIds[] = {
    {"coord.answers", "coord.one-zxid", "5"},
    {"coord.event-first", "coord.event-soon", "5C"},
    {"kvserver.answers", "kvserver.linearizable", "1B"},
    {"kvserver.maybe", "kvserver.answers", "1A"},
    {"kvserver.progress", "kvserver.takes-free-lock", "1C"},
    {"mapreduce.keep-work.never", "mapreduce.keep-work", "MB"},
    {"mapreduce.once", "mapreduce.keep-work", "MB"},
    {"raft.agreement", "raft.election.alone", "2"},
    {"raft.agreement", "raft.election.alone-with-pre-vote", "2"},
    {"raft.append-only", "raft.log-matching", "2B"},
    {"raft.append-only", "raft.message-fields", "2B"},
    {"raft.apply-order", "raft.snapshot-order", "2D"},
    {"raft.lead-own-term", "raft.majority-vote", "2A"},
    {"raft.newest-term", "raft.old-term", "2D"},
    {"raft.pre-vote-first", "raft.agreement", "2F"},
    {"raft.save-entries", "raft.keep-entries", "2B"},
    {"raft.save-entries", "raft.majority-vote", "2C"},
    {"raft.save-term", "raft.save-entries.never", "2C"},
    {"raft.timer-reset", "raft.heartbeat-rate", "2"},
    {"raft.timer-reset", "raft.leader-stays", "2"},
    {"run.no-crash", "run.interface", "2A"},
    {"run.real-time", "kv.progress", "4B"},
    {"shard.change-once", "shard.query", "4"},
    {"shard.configurations", "shard.change-once", "4A"},
    {"shard.configurations", "shard.query", "4"},
    {"shard.query", "shard.change-once", "4A"},
    {"shard.query", "shard.configurations", "4A"},
    {"shard.same-configuration", "shard.query", "4"},
    // Threads, mutexes and busy waits were once refused, and now run until they do harm.
    {"run.interface", "run.at-once", ""},
    {"run.interface", "run.no-crash", ""},
    {"run.interface", "run.no-deadlock", ""},
    {"run.no-hang", "run.at-once", ""},
};

}  // namespace

bool AcceptsRule(std::string_view listed, std::string_view reported, std::string_view stage) {
  const auto is_reported = [&](std::string_view id) {
    return id == reported || id == sim::WithoutCase(reported);
  };
  if (is_reported(listed)) return true;
  return std::ranges::any_of(kFormerIds, [&](const FormerId& it) {
    const bool applies = it.former == listed && stage.starts_with(it.scope);
    return applies && is_reported(it.current);
  });
}

}  // namespace grading
