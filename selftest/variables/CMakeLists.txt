# The variables of a replay (sim/variables/README.md). They need libdw, and their lines need the hooks of the race detector.
if(NOT LAB_SOLUTION OR LAB_SANITIZE)
  return()
endif()
get_target_property(plugin_type raftlab_variables TYPE)
if(NOT plugin_type STREQUAL MODULE_LIBRARY)
  raftlab_check(variables COMMAND sh -c "echo 'skipped: libdw-dev is not installed' && exit 77")
  return()
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/selftest)  # a program looks for the plugin in ../tests/

raftlab_objects(zoo_runs SOURCES zoo_runs.cc DEPS test_harness)
add_executable(zoo zoo.cc)
raftlab_instrument(zoo)
target_compile_options(zoo PRIVATE ${raftlab_variables_options})
target_link_libraries(zoo PRIVATE zoo_runs local_host)
add_dependencies(zoo raftlab_variables)
raftlab_check(variables_zoo ABOUT zoo COMMAND ${here}/zoo_test.py $<TARGET_FILE:zoo>)
set(python env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB_BUILD=${PROJECT_BINARY_DIR} python3 -B)
if(NOT LAB_ON_PAXOS)
  raftlab_check(variables_of_labs ABOUT ${graded_tests} COMMAND ${python} ${here}/labs_test.py)
  set(in_tree env RAFTLAB_ROOT=${PROJECT_SOURCE_DIR} ${python})
  raftlab_check(wrong_write ABOUT tests/raft ${run_reports} COMMAND ${in_tree} ${here}/wrong_write_test.py Everyday)
  raftlab_check(variables_evidence ABOUT tests/raft tests/explain selftest/variables/unfinished ${run_reports}
                COMMAND ${in_tree} ${here}/evidence_test.py)
  raftlab_check(service_evidence ABOUT tests/kvraft tests/shardkv electives/tests/paxos ${run_reports}
                COMMAND ${in_tree} ${here}/service_evidence_test.py Everyday)
  raftlab_check(service_evidence_gate LONG COMMAND ${in_tree} ${here}/service_evidence_test.py Long)
  raftlab_check(wrong_write_gate LONG COMMAND ${in_tree} ${here}/wrong_write_test.py Long)
endif()
raftlab_check(variables_page ABOUT ${pictures} tests/raft tests/oracles/diagnosis
              NEEDS chromium-headless-shell COMMAND ${python} ${here}/page_test.py)

# The other compiler, and DWARF 5. The check standard_with_conda has the zoo with conda-forge's compiler and libraries.
add_custom_command(OUTPUT zoo_clang.o DEPENDS zoo.cc
  COMMAND clang++ -std=c++20 -O1 -gdwarf-5 -DNDEBUG -fPIC -fno-omit-frame-pointer -fsanitize=thread -I${PROJECT_SOURCE_DIR}
          -c ${here}/zoo.cc -o zoo_clang.o VERBATIM)
add_executable(zoo_clang EXCLUDE_FROM_ALL zoo_clang.o)
target_link_libraries(zoo_clang PRIVATE zoo_runs local_host)
add_dependencies(zoo_clang raftlab_variables)
raftlab_check(variables_zoo_clang LONG NEEDS clang++
  COMMAND sh -c "cmake --build \"$0\" --target zoo_clang && \"$@\"" ${PROJECT_BINARY_DIR} ${here}/zoo_test.py $<TARGET_FILE:zoo_clang>)
