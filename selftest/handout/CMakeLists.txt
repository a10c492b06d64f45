# What students receive: made, built, and tried as they will.
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} CXX=${CMAKE_CXX_COMPILER}
    HANDOUT_WORK=${PROJECT_BINARY_DIR}/handout-test python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
foreach(name stages merge update progress)
  raftlab_check(handout_${name} ABOUT *${name}.py COMMAND ${python} ${here}/${name}_test.py)
endforeach()
raftlab_check(handout_damaged_input ABOUT examples/ten-weeks/course.toml COMMAND ${python} ${here}/damaged_input_test.py)
if(LAB_SOLUTION)
  raftlab_check(skeletons ABOUT ${graded_tests} handout COMMAND ${python} -m handout check)
  raftlab_check(printed_solutions ABOUT handout ${raftlab_labs} grading/step_solutions.json tools/install/folder
                selftest/handout/listing_reader.py COMMAND ${python} ${here}/solution_test.py SolutionTest)
  raftlab_check(printed_solutions_graded LONG COMMAND ${python} ${here}/solution_test.py GradeTest)
endif()

# These checks use one folder, and so one compiler cache.
raftlab_check(handout ABOUT ${manual} handout/pages ${graded_tests} ${the_launcher} tools/publish tests/explain tests/play
              .vscode .devcontainer handout/stage_*
              COMMAND ${python} ${here}/release_test.py -k handout_of_2a -k new_lab -k test_solution
              -k line_of_the_solution -k needs_a_stage)
raftlab_check(handout_contents LONG COLD RANK 7 COMMAND ${python} ${here}/release_test.py)
raftlab_check(handouts LONG COLD RANK 7 COMMAND ${python} ${here}/trial_test.py)
raftlab_check(course LONG COLD RANK 7 COMMAND ${python} ${here}/course_test.py CourseTest)
raftlab_check(whole_course SOAK COMMAND ${python} ${here}/course_test.py WholeCourseTest)
set_tests_properties(handout handout_contents handouts course whole_course PROPERTIES RESOURCE_LOCK release_test)

# The long run releases the last stage of labs 1 to 3. Its tests then stay in the compiler's cache for the next lab.
set(release ${PROJECT_SOURCE_DIR}/lab release)
foreach(lab ${raftlab_labs})
  execute_process(COMMAND grep -rqF LAB_GUIDE ${PROJECT_SOURCE_DIR}/handout/skeletons/${lab}
                  ERROR_QUIET RESULT_VARIABLE no_guide)
  list(GET ${lab}_stages -1 last_stage)
  foreach(stage ${${lab}_stages})
    set(kind SOAK)
    if(stage STREQUAL last_stage AND stage MATCHES "^[1-3]")
      set(kind LONG COLD RANK 2)
    endif()
    raftlab_check(handout_${stage} ${kind} COMMAND ${release} ${stage} --out ${PROJECT_BINARY_DIR}/handout-${stage}.tar.gz)
    # Releases of one tree wait for each other, and a waiting step would leave a core idle.
    set_tests_properties(handout_${stage} PROPERTIES RESOURCE_LOCK release)
    raftlab_check(solution_${stage} SOAK COMMAND ${release} --solution ${stage}
                  --out ${PROJECT_BINARY_DIR}/solution-${stage}.tar.gz)
    if(NOT no_guide)
      raftlab_check(handout_bare_${stage} SOAK COMMAND ${release} --skeleton bare ${stage}
                    --out ${PROJECT_BINARY_DIR}/handout-bare-${stage}.tar.gz)
    endif()
  endforeach()
endforeach()
