# The parts of tests/cluster/ that watch the calls of clerks.
raftlab_unit_test(calls_test DEPS test_cluster local_host kvserver_program)
