# The oracles, on made-up messages.
raftlab_unit_test(message_oracles_test
  SOURCES commit_oracle_test.cc election_oracle_test.cc log_oracle_test.cc members_oracle_test.cc message_oracles_test.cc
          promise_oracle_test.cc steady_oracle_test.cc term_oracle_test.cc
  DEPS test_oracles)
raftlab_unit_test(diagnosis_test SOURCES diagnosis_elections_test.cc diagnosis_logs_test.cc log_tree_test.cc DEPS test_oracles)
set(shardkv_tests ${PROJECT_SOURCE_DIR}/tests/shardkv)
raftlab_unit_test(shard_oracles_test
  SOURCES shard_oracles_test.cc ${shardkv_tests}/config_oracle.cc ${shardkv_tests}/owner_oracle.cc
  DEPS shardkv)
file(GLOB shard_diagnoses CONFIGURE_DEPENDS ${shardkv_tests}/diagnosis/*.cc)
raftlab_unit_test(shard_diagnosis_test
  SOURCES shard_diagnosis_test.cc ${shard_diagnoses} ${shardkv_tests}/shard_journal.cc ${shardkv_tests}/shard_scene.cc
          ${PROJECT_SOURCE_DIR}/tests/cluster/clerk_watch.cc ${PROJECT_SOURCE_DIR}/tests/cluster/shown.cc
  DEPS test_oracles linearizability)
raftlab_unit_test(persister_test SOURCES persister_test.cc DEPS raft)
file(GLOB paxos_diagnosis CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/paxos/diagnosis/*.cc)
list(APPEND paxos_diagnosis ${PROJECT_SOURCE_DIR}/tests/paxos/paxos_oracle.cc)
raftlab_unit_test(paxos_diagnosis_test SOURCES paxos_diagnosis_test.cc ${paxos_diagnosis} DEPS test_oracles)

# Rare runs in which a correct server looks wrong.
raftlab_check(only_voter_after_a_crash COMMAND raft_tests --gtest_filter=Raft2F.Swarm --seed 1501 --strategy random)
raftlab_check(only_voter_by_an_old_entry COMMAND raft_tests --gtest_filter=Raft2F.Swarm --seed 1747 --strategy pct)
raftlab_check(call_behind_slow_saves COMMAND paxos_tests --gtest_filter=PaxosPB.Swarm --seed 47 --strategy fifo)
raftlab_check(starved_at_a_mutex COMMAND shardkv_tests --gtest_filter=Shard4D.Elder --seed 528 --strategy pct)
