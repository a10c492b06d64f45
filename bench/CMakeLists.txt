# Google Benchmark programs, one a layer; not run by ctest. time_suite.sh times the whole of lab 2, isolation.sh
# what isolated servers cost.

function(raftlab_benchmark name)
  cmake_parse_arguments(ARG "" "" "DEPS" ${ARGN})
  add_executable(${name} ${name}.cc)
  target_compile_options(${name} PRIVATE ${raftlab_quick_to_run})
  target_link_libraries(${name} PRIVATE raftlab_flags ${ARG_DEPS} benchmark::benchmark_main)
endfunction()

raftlab_benchmark(labgob_bench DEPS labgob)
raftlab_benchmark(linearizability_bench DEPS linearizability)
raftlab_benchmark(sim_bench DEPS report)
raftlab_benchmark(labrpc_bench DEPS report labrpc)
raftlab_benchmark(raft_bench DEPS raft_program report)
# With lab 4's tests and their harness, and a main() of its own.
raftlab_benchmark(shard_scale_bench DEPS shardkv_test_objects shardkv_program local_host)

# The tests without the message oracles, for oracles.sh.
add_executable(raft_tests_plain EXCLUDE_FROM_ALL no_oracles.cc)
target_link_libraries(raft_tests_plain PRIVATE raft_test_objects raft_program local_host)
target_link_options(raft_tests_plain PRIVATE -Wl,-z,muldefs)  # the first definition counts
