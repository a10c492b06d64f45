# A course is a folder: its file, its handouts and its grades.
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB=${tool} RAFTLAB_BUILD=${PROJECT_BINARY_DIR}
    HANDOUT_WORK=${PROJECT_BINARY_DIR}/handout-test LAB_NO_PRACTICE=1 python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
raftlab_check(course_folder ABOUT handout/course handout/pages ${graded_tests} COMMAND ${python} ${here}/folder_test.py)
raftlab_check(course_published ABOUT handout/course handout/pages docs/planning.md tests/raft
              COMMAND ${python} ${here}/published_test.py)
if(TARGET raftlab_student_package)  # only that build has the archives
  raftlab_check(course_scenario ABOUT handout/course tests/play tests/raft/play tests/raft/variants
                COMMAND ${python} ${here}/linked_test.py Everyday)
  raftlab_check(course_linked LONG COMMAND ${python} ${here}/linked_test.py Long)
endif()
if(LAB_SOLUTION)
  raftlab_check(course_handouts ABOUT handout/course handout/pages tools/publish COMMAND ${python} ${here}/handouts_test.py)
  raftlab_check(course_grades ABOUT handout/course grading/term grading/reports/gradebook* grading/reports/assignments_*
                COMMAND ${python} ${here}/grades_test.py)
  raftlab_check(course_marks ABOUT handout/course ${class_reports} grading/term docs/marks.md
                NEEDS chromium COMMAND ${python} ${here}/marks_test.py)
  raftlab_check(course_own_lab LONG COMMAND ${python} ${here}/own_lab_test.py)
  # They share the folder of the other releases, and so its compiler cache.
  set_tests_properties(course_handouts course_own_lab PROPERTIES RESOURCE_LOCK release_test)
endif()
