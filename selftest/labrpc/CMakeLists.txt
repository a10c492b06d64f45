raftlab_unit_test(labrpc_test QUICK DEPS report labrpc)
