raftlab_check(shortcuts_fit NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shortcuts_test.py)
raftlab_check(shortcuts LONG NEEDS python3 bwrap COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shortcuts_test.py ${tool})
