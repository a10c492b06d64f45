# The stored data of earlier releases still opens (docs/upgrading.md).
raftlab_unit_test(old_formats_test SOURCES old_formats_test.cc DEPS migrations)

set(samples ${CMAKE_CURRENT_SOURCE_DIR}/samples)
if(NOT EXISTS ${samples})  # an autograder has no samples, because they contain solutions
  raftlab_check(releases COMMAND sh -c "echo 'skipped: this tree has no selftest/releases/samples' && exit 77")
  return()
endif()

set(python ${CMAKE_COMMAND} -E env RAFTLAB_ROOT=${PROJECT_SOURCE_DIR} RAFTLAB_BUILD=${PROJECT_BINARY_DIR}
    CXX=${CMAKE_CXX_COMPILER} PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(needs python3 xz)
set(of_grades grading/gradebook grading/migrations grading/reports/exports/grade_json.* grading/skeletons.*
    handout/course/link.py)
set(of_courses handout/course)
set(of_free_days grading/gradebook handout/course/schedule.py handout/course/model.py)
set(of_versions grading/gradebook)
set(of_file_lists handout/output_folder.py handout/site/folder.py tools/install/folder/course_files.py)
set(of_histories linearize_command)
set(of_results ${run_reports})
foreach(name grades courses free_days versions file_lists histories results)
  raftlab_check(stored_${name} ABOUT selftest/releases/samples ${of_${name}} NEEDS ${needs} COMMAND ${python} ${here}/${name}_test.py)
endforeach()
raftlab_check(stored_known_bug ABOUT selftest/releases/samples grading/known_bugs NEEDS ${needs} COMMAND ${python} ${here}/known_bug_test.py Everyday)
raftlab_check(stored_known_bug_long LONG NEEDS ${needs} COMMAND ${python} ${here}/known_bug_test.py Long)
raftlab_check(stored_disks ABOUT selftest/releases/samples tools/serve NEEDS ${needs} redis-cli COMMAND ${python} ${here}/disks_test.py)
raftlab_check(stored_trees LONG COLD NEEDS ${needs} COMMAND ${python} ${here}/trees_test.py)
raftlab_check(release_corrections ABOUT selftest/releases/comparison
              NEEDS python3 COMMAND ${python} ${here}/comparison_test.py Everyday)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")  # ./lab uses that build
  raftlab_check(release_comparison LONG COLD RANK 5 NEEDS ${needs} git mkdocs COMMAND ${python} ${here}/comparison_test.py Long)
endif()
