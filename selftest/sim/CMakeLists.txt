raftlab_unit_test(sim_test QUICK
  SOURCES channel_test.cc choices_test.cc crash_test.cc equal_timeouts_test.cc event_choice_test.cc excuses_test.cc fiber_test.cc forbidden_test.cc
          frames_test.cc hangs_test.cc hostile_frames_test.cc impossible_values_test.cc known_failure_test.cc mutex_test.cc program_crash_test.cc
          processor_claims_test.cc report_test.cc strategy_test.cc tape_test.cc trace_test.cc value_origin_test.cc
          world_test.cc
  DEPS report sim_isolation)
# These make the very mistakes that clang's analysis finds at compile time.
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set_source_files_properties(forbidden_test.cc hangs_test.cc mutex_test.cc PROPERTIES
                              COMPILE_OPTIONS -Wno-thread-safety-analysis)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  set_source_files_properties(program_crash_test.cc PROPERTIES COMPILE_OPTIONS -Wno-use-after-free)
endif()

raftlab_fuzzer(frames_fuzz SOURCES selftest/sim/frames_fuzz.cc sim/isolation/frames.cc sim/failure.cc
               DEPS status strings str_format)

# Isolated nodes: the node host of tests/ loads these, as it loads a student's server.
foreach(kind misbehaving throws_early exits_early empty)
  add_library(node_${kind} MODULE nodes_test.cc)
  target_link_libraries(node_${kind} PRIVATE raftlab_flags)
  target_precompile_headers(node_${kind} REUSE_FROM raftlab_precompiled)
  string(TOUPPER ${kind} upper)
  target_compile_definitions(node_${kind} PRIVATE NODE_${upper})
endforeach()
raftlab_unit_test(remote_host_test SOURCES fair_clock_test.cc remote_host_test.cc ALONE processor_test.cc
                  LONG RemoteNodes.TheJudgeOutlives* DEPS report sim_isolation)
# A compiler fuses only with -O2.
set_source_files_properties(processor_test.cc PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)
add_dependencies(remote_host_test node_host node_misbehaving node_throws_early node_exits_early node_empty)
target_compile_definitions(remote_host_test PRIVATE NODE_HOST="$<TARGET_FILE:node_host>"
                                                    NODES="$<TARGET_FILE_DIR:node_misbehaving>")
raftlab_check(overload LONG COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/overload_test.sh ${tool})
