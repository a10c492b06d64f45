# The oracles, on made-up messages.
raftlab_unit_test(message_oracles_test
  SOURCES apply_oracle_test.cc commit_oracle_test.cc election_oracle_test.cc log_oracle_test.cc members_oracle_test.cc
          message_oracles_test.cc promise_oracle_test.cc steady_oracle_test.cc term_oracle_test.cc
  DEPS test_oracles)
raftlab_unit_test(diagnosis_test SOURCES diagnosis_elections_test.cc diagnosis_logs_test.cc log_tree_test.cc DEPS test_oracles)
raftlab_unit_test(shard_oracles_test SOURCES shard_oracles_test.cc DEPS shardkv_test_support local_host shardkv_program)
raftlab_unit_test(compaction_watch_test SOURCES compaction_watch_test.cc DEPS raft_test_support local_host raft_program)
raftlab_unit_test(persister_test SOURCES persister_test.cc DEPS report raft)

# Rare runs in which a correct server looks wrong.
raftlab_check(only_voter_after_a_crash COMMAND raft_tests --gtest_filter=Raft2F.Swarm --seed 1501 --strategy random)
raftlab_check(only_voter_by_an_old_entry COMMAND raft_tests --gtest_filter=Raft2F.Swarm --seed 1747 --strategy pct)
raftlab_check(call_behind_slow_saves COMMAND paxos_tests --gtest_filter=PaxosPB.Swarm --seed 47 --strategy fifo)
raftlab_check(starved_at_a_mutex COMMAND shardkv_tests --gtest_filter=Shard4D.Elder --seed 528 --strategy pct)
