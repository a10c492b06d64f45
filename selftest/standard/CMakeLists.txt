# Small programs in standard C++, right and wrong ones. They are compiled as a student's code is, and run in both modes.
add_library(standard_programs MODULE programs.cc assumptions.cc findings.cc habits.cc right_programs.cc wrong_programs.cc)
target_link_libraries(standard_programs PRIVATE raftlab_flags)
raftlab_instrument(standard_programs)
target_compile_options(standard_programs PRIVATE -w)  # the compiler sees some of the mistakes
target_link_options(standard_programs PRIVATE -Wl,-Bsymbolic)

raftlab_unit_test(standard_test DEPS report sim_isolation labrpc labgob sim)
raftlab_loads_servers(standard_test)
add_dependencies(standard_test node_host standard_programs)
target_compile_definitions(standard_test PRIVATE NODE_HOST="$<TARGET_FILE:node_host>" PROGRAMS="$<TARGET_FILE:standard_programs>"
                                                 ASSUMPTIONS_PAGE="${PROJECT_SOURCE_DIR}/sim/threads/README.md")

# Gradescope's autograder gets conda-forge's compiler and libraries, whose internals differ from Debian's.
raftlab_check(standard_with_conda LONG COLD NEEDS micromamba
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/conda_test.sh ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_BINARY_DIR}/conda)
