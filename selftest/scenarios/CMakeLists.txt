if(NOT LAB_SOLUTION OR LAB_SANITIZE OR LAB_ON_PAXOS OR NOT TARGET kvraft_play OR NOT TARGET paxos_play)
  return()
endif()

# The player on servers that are loaded at run time: the reference, a known bug or a variant.
foreach(lab raft kvraft paxos)
  add_executable(${lab}_player $<TARGET_OBJECTS:loaded_host>)
  target_link_libraries(${lab}_player PRIVATE ${lab}_test_objects ${CMAKE_DL_LIBS})
  raftlab_link_player(${lab}_player ${lab})
  raftlab_loads_servers(${lab}_player)
endforeach()

set(python NEEDS python3 COMMAND env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB_ROOT=${PROJECT_SOURCE_DIR}
    RAFTLAB_BUILD=${PROJECT_BINARY_DIR} python3 -B)
raftlab_check(scenario_steps ABOUT tests/play docs/scenarios.md raft_player kvraft_player paxos_player
                    tools/launcher/scenarios.py
              ${python} ${CMAKE_CURRENT_SOURCE_DIR}/steps_test.py)
raftlab_check(scenario_verdicts ABOUT tests/play tests/raft tests/kvraft electives/tests/paxos
              ${python} ${CMAKE_CURRENT_SOURCE_DIR}/verdicts_test.py Everyday)
raftlab_check(scenario_verdicts_long LONG ${python} ${CMAKE_CURRENT_SOURCE_DIR}/verdicts_test.py Long)
