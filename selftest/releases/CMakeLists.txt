# Programs and stored data of earlier releases still work (docs/upgrading.md).
raftlab_unit_test(old_formats_test SOURCES old_formats_test.cc DEPS reports)

set(samples ${PROJECT_SOURCE_DIR}/releases/samples)
if(NOT EXISTS ${samples})  # an autograder has no samples, because they contain solutions
  raftlab_check(releases COMMAND sh -c "echo 'skipped: this tree has no releases/samples' && exit 77")
  return()
endif()

# One program has the hidden tests of both releases. Each is built as in the tree of an instructor.
set(unpacked ${CMAKE_CURRENT_BINARY_DIR})
foreach(sample hidden-test-62a7c7d hidden-test-0218729)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${samples}/${sample}.tar.xz)
  file(ARCHIVE_EXTRACT INPUT ${samples}/${sample}.tar.xz DESTINATION ${unpacked}/${sample})
endforeach()
raftlab_program(stored_hidden_tests ${unpacked}/hidden-test-0218729/tests/raft/raft_2c_hidden_test.cc
                local_host raft_test_support raft_program)
raftlab_add_old_tests(stored_hidden_tests raft ${unpacked}/hidden-test-62a7c7d)

set(python ${CMAKE_COMMAND} -E env RAFTLAB_ROOT=${PROJECT_SOURCE_DIR} RAFTLAB_BUILD=${PROJECT_BINARY_DIR}
    CXX=${CMAKE_CXX_COMPILER} PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(needs python3 xz)
set(of_grades grading/term grading/reports/old_formats.* grading/reports/grade_json.* grading/skeletons.*
    handout/course/link.py)
set(of_free_days grading/term handout/course/schedule.py handout/course/model.py)
set(of_versions grading/term)
set(of_histories linearize_command)
set(of_results ${run_reports} docs/upgrading.md)
set(of_hidden_tests stored_hidden_tests)
set(of_known_bug grading/known_bugs)
set(of_library_programs examples)
foreach(name grades free_days versions histories results hidden_tests)
  raftlab_check(stored_${name} ABOUT releases ${of_${name}} NEEDS ${needs} COMMAND ${python} ${here}/${name}_test.py)
endforeach()
foreach(name known_bug library_programs)  # each of these samples must be compiled
  raftlab_check(stored_${name} ABOUT releases ${of_${name}} NEEDS ${needs} COMMAND ${python} ${here}/${name}_test.py Everyday)
  raftlab_check(stored_${name}_long LONG NEEDS ${needs} COMMAND ${python} ${here}/${name}_test.py Long)
endforeach()
raftlab_check(stored_disks ABOUT releases tools/serve NEEDS ${needs} redis-cli COMMAND ${python} ${here}/disks_test.py)
raftlab_check(stored_trees LONG NEEDS ${needs} COMMAND ${python} ${here}/trees_test.py)
raftlab_check(released_offers ABOUT releases/offered.txt docs tools/launcher/commands.ini tools/serve bench .ci
                    tests/*/known_bugs *.h
              NEEDS python3 COMMAND ${python} ${here}/offers_test.py)
raftlab_check(released_options ABOUT releases tools/launcher/commands.ini tools/launcher/command_line.py tools/launcher/table.py
                    tools/launcher/routing.py
              NEEDS ${needs} COMMAND ${python} ${here}/command_lines_test.py OptionsTest)
raftlab_check(released_commands LONG NEEDS ${needs} COMMAND ${python} ${here}/command_lines_test.py RunsTest)
raftlab_check(released_solutions LONG NEEDS ${needs} COMMAND ${python} ${here}/solutions_test.py)
raftlab_check(released_tests LONG NEEDS ${needs} COMMAND ${python} ${here}/graded_tests_test.py)
raftlab_check(release_corrections ABOUT selftest/releases/comparison
              NEEDS python3 COMMAND ${python} ${here}/comparison_test.py Everyday)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")  # ./lab uses that build
  raftlab_check(release_comparison LONG RANK 5 NEEDS ${needs} git mkdocs COMMAND ${python} ${here}/comparison_test.py Long)
endif()
