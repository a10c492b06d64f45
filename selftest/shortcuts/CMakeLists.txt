raftlab_check(shortcuts LONG NEEDS python3 bwrap COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shortcuts_test.py ${tool})
raftlab_check(prices LONG NEEDS python3 bwrap COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/prices_test.py ${tool})

set(ablations python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ablations_test.py)
raftlab_check(ablations_fit ABOUT selftest/shortcuts handout/pages ${graded_tests} NEEDS python3 COMMAND ${ablations})
raftlab_check(one_ablation ABOUT selftest/shortcuts electives/tests/mapreduce NEEDS python3 bwrap COMMAND ${ablations} ${tool} MB_1_*)
raftlab_check(ablations LONG NEEDS python3 bwrap COMMAND ${ablations} ${tool})
# Grading hundreds of known bugs takes hours.
raftlab_check(ablations_and_bugs SOAK NEEDS python3 bwrap COMMAND ${ablations} ${tool} --bugs 20)

set(next_step python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/next_step_test.py)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")  # tools/practice/programs.py uses that build
  raftlab_check(next_step LONG NEEDS python3 COMMAND ${next_step})
  foreach(name contract verdicts)
    set(command env PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
    raftlab_check(lab_${name} ABOUT selftest/shortcuts tests/raft tests/kvraft NEEDS python3 COMMAND ${command} Everyday)
    raftlab_check(lab_${name}_gate LONG NEEDS python3 COMMAND ${command} Long)
  endforeach()
endif()
