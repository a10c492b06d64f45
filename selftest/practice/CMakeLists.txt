# ./lab practice, ./lab repair and ./lab interview.
if(LAB_SOLUTION AND NOT LAB_SANITIZE AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB_ROOT=${PROJECT_SOURCE_DIR}
      RAFTLAB_BUILD=${PROJECT_BINARY_DIR} python3 -B)
  set(here ${CMAKE_CURRENT_SOURCE_DIR})
  raftlab_check(practice ABOUT tools/practice tests/raft ${pictures} tools/launcher/practice.py handout/site
                COMMAND ${python} ${here}/exercises_test.py)
  raftlab_check(practice_all_stages LONG COMMAND ${python} ${here}/all_stages_test.py)
  raftlab_check(interview LONG COMMAND ${python} ${here}/interview_test.py)
  raftlab_check(repair_and_interviews LONG NEEDS clang-format-14 COMMAND ${python} ${here}/class_test.py)
endif()
