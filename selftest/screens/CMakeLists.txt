# The golden screens have the variables of a replay, and the source lines that g++ gives them.
get_target_property(plugin_type raftlab_variables TYPE)
if(NOT LAB_SOLUTION OR LAB_SANITIZE OR LAB_ON_PAXOS OR NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU
   OR NOT plugin_type STREQUAL MODULE_LIBRARY)
  return()
endif()
set(screens env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB_BUILD=${PROJECT_BINARY_DIR}
            python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/screens_test.py)
raftlab_check(screens ABOUT tests/raft selftest/screens COMMAND ${screens} Everyday)
raftlab_check(all_screens LONG COMMAND ${screens} Long)
