raftlab_program(fake_tests fake_tests.cc labgob_json)
target_compile_options(fake_tests PRIVATE ${raftlab_quick_to_compile})

raftlab_unit_test(runner_test
  SOURCES coverage_test.cc deductions_test.cc diagnostics_test.cc generated_files_test.cc
          labs_test.cc linking_test.cc names_test.cc output_file_test.cc plain_text_test.cc points_test.cc
          pool_test.cc report_text_test.cc sandbox_test.cc screen_test.cc seeds_test.cc step_code_test.cc
          suspects_test.cc
  ABOUT selftest/grading/testdata DEPS runner)
target_compile_definitions(runner_test PRIVATE FAKE_TESTS="$<TARGET_FILE:fake_tests>"
                                               RAFTLAB_GOLDENS="${PROJECT_SOURCE_DIR}/selftest/grading/testdata/reports")
add_dependencies(runner_test fake_tests)

# Histories as text, and what is said of them.
raftlab_unit_test(linearize_test
  SOURCES history_json_test.cc linearize_test.cc ALONE history_plain_test.cc jepsen_history_test.cc
  DEPS linearize)

set(here ${CMAKE_CURRENT_SOURCE_DIR})
raftlab_check(read_only_proc ABOUT runner_test COMMAND ${here}/read_only_proc_test.sh $<TARGET_FILE:runner_test>)
raftlab_check(lab_command_line ABOUT ${run_reports} ${terminal} selftest/runner/testdata fake_tests
              COMMAND ${here}/cli_test.sh ${tool} $<TARGET_FILE:raftlab_reference>
                                      $<TARGET_FILE:fake_tests> ${here}/testdata)
raftlab_check(step_by_step ABOUT ${terminal} selftest/runner/testdata fake_tests
              COMMAND ${here}/step_by_step_test.sh ${tool} $<TARGET_FILE:fake_tests> ${here}/testdata)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND LAB_SOLUTION)
  # The check lab_page_commands runs --coverage in lab 2.
  add_custom_target(covered_for_selftest ALL DEPENDS kvserver_tests_covered raft_tests_covered)
  raftlab_check(coverage ABOUT tests/kvserver ${run_reports} COMMAND ${here}/coverage_test.sh ${tool})

  set(faulty ${CMAKE_CURRENT_BINARY_DIR}/faulty)
  set(server ${PROJECT_SOURCE_DIR}/kvserver/server.cc)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${server})
  file(READ ${server} text)
  # Quotes kvserver/server.cc: `entries_[args.key] =`
  string(REPLACE "  entries_[args.key] =" "  if (args.value.empty()) return {.error = Error::kOk};\n  entries_[args.key] =" text "${text}")
  file(COPY ${PROJECT_SOURCE_DIR}/kvserver DESTINATION ${faulty} PATTERN server.cc EXCLUDE)
  file(CONFIGURE OUTPUT ${faulty}/kvserver/server.cc @ONLY CONTENT "@text@")
  raftlab_program(faulty_kvserver ${faulty}/kvserver/server.cc local_host kvserver_test_objects kvserver_program
                  --coverage -Wl,-u,__gcov_dump)
  raftlab_counting_options(counting kvserver)
  target_compile_options(faulty_kvserver PRIVATE ${raftlab_assert_options} ${counting})
  target_precompile_headers(faulty_kvserver REUSE_FROM plain_precompiled)
  set_target_properties(faulty_kvserver PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
  raftlab_check(comparison ABOUT tests/kvserver ${run_reports} ${terminal}
                COMMAND ${here}/comparison_test.sh ${tool} ${faulty} $<TARGET_FILE:faulty_kvserver>
                                   ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/faulty_kvserver.dir)
endif()
raftlab_check(linearize ABOUT linearize_command ${pictures} COMMAND ${here}/linearize_test.sh $<TARGET_FILE:linearize_command>)

# Lab 1 with habits that behave differently at the grader. Each has the shape of a build folder.
if(LAB_SOLUTION AND NOT LAB_SANITIZE)
  add_library(renamed_program OBJECT ${PROJECT_SOURCE_DIR}/kvserver/program.cc)
  target_link_libraries(renamed_program PRIVATE kvserver)
  target_compile_definitions(renamed_program PRIVATE raftlab_program=reference_program)
  raftlab_instrument(renamed_program)
  foreach(habit STATIC FILE DANGLING)
    set(folder ${CMAKE_CURRENT_BINARY_DIR}/habits/${habit})
    raftlab_library(habit_${habit} INSTRUMENTED SOURCES habits.cc DEPS sim)
    target_compile_definitions(habit_${habit} PRIVATE HABIT_${habit})
    set(objects $<TARGET_OBJECTS:habit_${habit}> $<TARGET_OBJECTS:renamed_program>)
    add_executable(habit_${habit}_tests ${objects} $<TARGET_OBJECTS:local_host>)
    target_link_libraries(habit_${habit}_tests PRIVATE kvserver_test_objects kvserver)
    set_target_properties(habit_${habit}_tests PROPERTIES OUTPUT_NAME kvserver_tests RUNTIME_OUTPUT_DIRECTORY ${folder}/tests)
    add_library(habit_${habit}_server MODULE ${objects})
    target_link_libraries(habit_${habit}_server PRIVATE $<TARGET_FILE:kvserver>)
    add_dependencies(habit_${habit}_server kvserver)
    set_target_properties(habit_${habit}_server PROPERTIES OUTPUT_NAME kvserver_server LIBRARY_OUTPUT_DIRECTORY ${folder}/kvserver)
  endforeach()
  raftlab_check(grader_check ABOUT tests/kvserver ${run_reports} ${terminal}
                COMMAND ${here}/grader_check_test.sh ${tool} ${PROJECT_BINARY_DIR} ${CMAKE_CURRENT_BINARY_DIR}/habits)
endif()
