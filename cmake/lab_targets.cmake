# The programs of a lab. Both a tree and a student's folder (tools/install/folder/) get them from here. A tree compiles the
# framework, and a folder takes it from the package. So each of them defines these functions:
#
#   raftlab_unwatched_code(NAME LAB SOURCE...)        objects of the lab's code that the race detector does not see
#   raftlab_test_program(NAME LAB HOST OBJECT...)     the lab's tests, with local_host or remote_host, and these objects
#   raftlab_link_player(NAME LAB)                     adds the player of scenarios to such a program

# A replay needs the types of a lab's code to show its variables (sim/variables/README.md). It needs no locations of local
# variables, which are slow to compute. These options change no machine code, so the grader goes without them.
set(raftlab_variables_options $<$<NOT:$<CONFIG:Debug>>:-g2> $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-fno-var-tracking>)

# raftlab_add_servers(LAB LIBRARY...): links the target LAB_program with the objects that it needs from these archives or
# targets. LAB_joined serves the run's own process (races.cmake). LAB_server is loaded by a host, which has the framework.
function(raftlab_add_servers lab)
  # A target's file is named, because the target would also bring the framework.
  list(TRANSFORM ARGN REPLACE "^[^/]+$" "$<TARGET_FILE:\\0>" OUTPUT_VARIABLE archives)
  raftlab_join_servers(${lab} ${lab}_program ${archives})
  add_library(${lab}_server MODULE $<TARGET_OBJECTS:${lab}_program>)
  target_link_libraries(${lab}_server PRIVATE -Wl,--start-group ${archives} -Wl,--end-group)
  set(exports ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/server_exports.txt)
  target_link_options(${lab}_server PRIVATE "SHELL:-Xlinker \"--version-script=${exports}\"")
  set_target_properties(${lab}_server PROPERTIES LINKER_LANGUAGE CXX LINK_DEPENDS "${exports}"
                                                 LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/${lab})
  list(FILTER ARGN EXCLUDE REGEX /)
  add_dependencies(${lab}_server ${lab}_program ${ARGN})
  add_dependencies(${lab}_joined ${lab}_program ${ARGN})
endfunction()

# raftlab_add_test_programs(LAB SOURCE...): the sources are those of the lab, with program.cc.
function(raftlab_add_test_programs lab)
  # With the servers in the run's own process, for development...
  raftlab_test_program(${lab}_tests ${lab} local_host ${PROJECT_BINARY_DIR}/${lab}/joined.o)
  # That program has more libraries than a server gets at the grader. This link fails if the lab needs one of them.
  add_executable(${lab}_alone ${PROJECT_BINARY_DIR}/${lab}/joined.o)
  set_source_files_properties(${PROJECT_BINARY_DIR}/${lab}/joined.o PROPERTIES GENERATED ON)
  set_target_properties(${lab}_alone PROPERTIES LINKER_LANGUAGE CXX RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/${lab})
  target_link_libraries(${lab}_alone PRIVATE -s -Wl,--defsym=main=raftlab_program raftlab::labrpc)
  set_target_properties(${lab}_alone PROPERTIES
                        CXX_LINKER_LAUNCHER "bash;${CMAKE_CURRENT_FUNCTION_LIST_DIR}/../tools/runner/link_alone.sh")
  add_dependencies(${lab}_alone ${lab}_joined)
  add_dependencies(${lab}_tests ${lab}_alone)

  # ...the same with a counter for each line of the lab, for ./lab test --coverage...
  raftlab_unwatched_code(${lab}_covered ${lab} ${ARGN})
  # Early inlining gives the count of a line to the functions that the line calls.
  target_compile_options(${lab}_covered PRIVATE --coverage -fprofile-filter-files=${lab}/[^/]*$ $<$<CONFIG:Release>:-Og>
                         $<$<CXX_COMPILER_ID:GNU>:-fno-early-inlining$<SEMICOLON>-Wno-maybe-uninitialized>)
  raftlab_test_program(${lab}_tests_covered ${lab} local_host $<TARGET_OBJECTS:${lab}_covered>)
  target_link_options(${lab}_tests_covered PRIVATE --coverage -Wl,-u,__gcov_dump)
  set_target_properties(${lab}_covered ${lab}_tests_covered PROPERTIES
                        EXCLUDE_FROM_ALL ON UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)

  # ...and with each in a locked-down process, for grading: the judge has no line of a student's code.
  raftlab_test_program(${lab}_judge ${lab} remote_host)

  if(EXISTS ${PROJECT_SOURCE_DIR}/tests/${lab}/play/lab.cc)
    raftlab_add_twins(${lab})
  endif()
endfunction()

# raftlab_add_twins(LAB): each test program once more, with the player of scenarios. Only a command with a scenario builds
# them (tools/launcher/scenarios.py).
function(raftlab_add_twins lab)
  raftlab_test_program(${lab}_tests_play ${lab} local_host ${PROJECT_BINARY_DIR}/${lab}/joined.o)
  add_dependencies(${lab}_tests_play ${lab}_alone)
  raftlab_test_program(${lab}_tests_play_covered ${lab} local_host $<TARGET_OBJECTS:${lab}_covered>)
  target_link_options(${lab}_tests_play_covered PRIVATE --coverage -Wl,-u,__gcov_dump)
  raftlab_test_program(${lab}_judge_play ${lab} remote_host)
  foreach(twin ${lab}_tests_play ${lab}_tests_play_covered ${lab}_judge_play)
    raftlab_link_player(${twin} ${lab})
    set_target_properties(${twin} PROPERTIES EXCLUDE_FROM_ALL ON)
  endforeach()
endfunction()

# raftlab_put_on_paxos(TARGET SCOPE): for this target, another raft/raft.h comes first.
function(raftlab_put_on_paxos target scope)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/on_paxos/raft/raft.h CONTENT
       "#pragma once\n#include \"paxos/paxos_log.h\"\nnamespace raft {\nusing Raft = paxos::PaxosLog;\n}\n")
  target_compile_options(${target} ${scope} "-iquote${PROJECT_BINARY_DIR}/on_paxos")
endfunction()
