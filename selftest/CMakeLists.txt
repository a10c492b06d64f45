# The tests of Raftlab itself, which `./lab selftest` runs. Each folder tests the folder of the same name; tree/ has the
# checks of the source tree, releases/ those of earlier releases, standard/ those of standard C++ on a simulated machine,
# and machine/ those of real machines that differ from ours.
set(tool $<TARGET_FILE:raftlab_staff>)
raftlab_precompile(selftest_precompiled <filesystem> <fstream> <gmock/gmock.h> <gtest/gtest.h>)
target_link_libraries(selftest_precompiled PRIVATE GTest::gmock)
# The programs of `./lab selftest --quick`. Its unit tests add themselves.
add_custom_target(quick_checks)
add_dependencies(quick_checks raftlab_staff raft_judge)
foreach(lab ${raftlab_labs})
  if(${lab}_core)
    add_dependencies(quick_checks ${lab}_tests)
  endif()
endforeach()

# Subjects that several checks are ABOUT (declarations.cmake).
set(manual README.md ARCHITECTURE.md CONTRIBUTING.md CHANGELOG.md docs)
set(graded_tests)
foreach(lab ${raftlab_labs})
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${${lab}_root}/tests/${lab})
  list(APPEND graded_tests ${folder})
endforeach()
set(the_launcher lab tools/launcher cmake/machine_faults.ini)
set(class_reports grading/reports selftest/grading/testdata)
set(run_reports tools/runner/results/report_* tools/runner/results/causes.* tools/runner/results/*_report.*)
set(terminal tools/runner/results/screen.* tools/runner/results/terminal.* tools/runner/results/points_text.*)
set(pictures report/viewer/*.js report/viewer/*.css report/viewer/*.html)

foreach(folder sim standard labgob labrpc linearizability kv coord oracles runner serve wordcount storage shortcuts library package solution machine grading handout practice course manual tree viewer variables screens explain scenarios lint releases)
  add_subdirectory(${folder})
endforeach()
