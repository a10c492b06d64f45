# A course is a folder: its file, its handouts and its grades.
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} RAFTLAB=${tool} RAFTLAB_BUILD=${PROJECT_BINARY_DIR}
    HANDOUT_WORK=${PROJECT_BINARY_DIR}/handout-test LAB_NO_PRACTICE=1 python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
raftlab_check(course_folder ABOUT handout/course handout/pages ${graded_tests} COMMAND ${python} ${here}/folder_test.py)
raftlab_check(shared_facts ABOUT handout/course handout/assignments.py tools/launcher/environment.py grading/commands.h
              tests/harness/seeds.h tests/harness/registry.h tools/runner/results
              COMMAND ${python} ${here}/shared_facts_test.py)
raftlab_check(course_published ABOUT handout/course handout/pages docs/syllabus.md tests/raft tools/publish
              COMMAND ${python} ${here}/published_test.py)
raftlab_check(course_contract ABOUT handout/course handout/pages tests/*/rules.h electives/tests/*/rules.h NEEDS markdown-it
              COMMAND ${python} ${here}/contract_test.py)
raftlab_check(course_published_labs ABOUT handout/course handout/cut.py handout/leaks.py examples/batching
                    tools/launcher/staff_labs.py
              COMMAND ${python} ${here}/published_labs_test.py)
raftlab_check(course_top_files ABOUT handout/course handout/tree.py handout/leaks.py handout/release.py cmake/framework_folders.txt
              COMMAND ${python} ${here}/top_files_test.py)
raftlab_check(output_folder ABOUT tools/publish COMMAND ${python} ${here}/output_folder_test.py)
if(TARGET raftlab_student_package)  # only that build has the archives
  raftlab_check(course_scenario ABOUT handout/course tests/play tests/raft/play tests/raft/variants
                      tests/harness grading/commands/export_command.cc
                COMMAND ${python} ${here}/linked_test.py Everyday)
  raftlab_check(course_helpers ABOUT handout/course COMMAND ${python} ${here}/helpers_test.py SymbolsTest Everyday)
  raftlab_check(course_helpers_long LONG COMMAND ${python} ${here}/helpers_test.py Long)
  raftlab_check(course_limits_long LONG COMMAND ${python} ${here}/limits_test.py Long)
  raftlab_check(course_linked LONG COMMAND ${python} ${here}/linked_test.py Long)
endif()
if(LAB_SOLUTION)
  raftlab_check(course_handouts ABOUT handout/course handout/pages tools/publish COMMAND ${python} ${here}/handouts_test.py)
  raftlab_check(course_grades ABOUT handout/course grading/gradebook grading/reports
                COMMAND ${python} ${here}/grades_test.py)
  raftlab_check(course_limits ABOUT handout/course tests/*/rules.h electives/tests/*/rules.h sim/world/adjustable* tools/runner/course*
                      grading/course_site* grading/judge_version*
                COMMAND ${python} ${here}/limits_test.py Entries Runs)
  raftlab_check(course_marks ABOUT handout/course ${class_reports} grading/gradebook docs/marks.md
                NEEDS chromium-headless-shell COMMAND ${python} ${here}/marks_test.py)
  raftlab_check(typed_name ABOUT lab handout/usage_error.py tools/command_line ${terminal} grading/*.cc
                COMMAND ${python} ${here}/typed_name_test.py)
  raftlab_check(course_own_lab LONG COLD COMMAND ${python} ${here}/own_lab_test.py)
  # They share the folder of the other releases, and so its compiler cache.
  set_tests_properties(course_handouts course_own_lab PROPERTIES RESOURCE_LOCK release_test)
endif()
if(LAB_SOLUTION AND TARGET raftlab_student_package)
  # The sample course: what its outputs contain, and whether they work for their receivers.
  raftlab_check(course_outputs ABOUT handout/course handout/site handout/tree.py handout/autograder.py tools/publish
                      grading/reports grading/gradescope selftest/releases/samples/course-all-features.tar.xz
                NEEDS mkdocs COMMAND ${python} ${here}/outputs_test.py Everyday)
  raftlab_check(course_outputs_long LONG COMMAND ${python} ${here}/outputs_test.py Long)
  set(receiver COMMAND ${python} ${here}/receivers_test.py)
  raftlab_check(course_used_handout LONG COLD ${receiver} Handout)
  raftlab_check(course_used_autograder LONG COLD NEEDS unzip setpriv ${receiver} Autograder)
  raftlab_check(course_used_folder LONG ${receiver} Folder)
  set_tests_properties(course_outputs course_outputs_long course_used_handout course_used_autograder course_used_folder
                       PROPERTIES RESOURCE_LOCK release_test)
endif()
