# The tests without the message oracles, for oracles.sh.
add_executable(raft_tests_unwatched EXCLUDE_FROM_ALL no_oracles.cc)
target_link_libraries(raft_tests_unwatched PRIVATE raft_test_objects raft_program local_host)
target_link_options(raft_tests_unwatched PRIVATE -Wl,-z,muldefs)  # the first definition counts
