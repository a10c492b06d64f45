raftlab_program(made_up_class made_up_class.cc reports)

file(GLOB sources CONFIGURE_DEPENDS reports/*_test.cc)
raftlab_unit_test(reports_test SOURCES ${sources}
  ABOUT selftest/grading/testdata DEPS grading)
target_compile_definitions(reports_test PRIVATE RAFTLAB_GOLDENS="${CMAKE_CURRENT_SOURCE_DIR}/testdata/reports"
                                                FAKE_TESTS="$<TARGET_FILE:fake_tests>")
add_dependencies(reports_test fake_tests)

file(GLOB sources CONFIGURE_DEPENDS gradebook/*_test.cc)
raftlab_unit_test(gradebook_test SOURCES ${sources}
  ABOUT docs/deadlines.md selftest/grading/testdata DEPS gradebook)
target_compile_definitions(gradebook_test PRIVATE RAFTLAB_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

file(GLOB sources CONFIGURE_DEPENDS submissions/*_test.cc)
raftlab_unit_test(submissions_test COLD SOURCES ${sources}
  LONG StudentBuildTest.TheReferenceBuilds StudentBuildTest.AServiceOn* StudentBuildTest.ShardsDoNot*
       StudentBuildTest.*Bomb* StudentBuildTest.ALargeObject* SplitBuildTest.Stray* SplitBuildTest.Rivals* SplitBuildTest.TheWork*
       SharedBuildTest.TheReference* SharedBuildTest.AGivenSourceFinds*
       ArchiveIntake.AHugeFileIsNotTaken ArchiveIntake.ABuildOfAnySizeDoesNoHarm
  DEPS submissions LibArchive::LibArchive)
target_compile_definitions(submissions_test PRIVATE RAFTLAB_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

set(here ${CMAKE_CURRENT_SOURCE_DIR})
raftlab_check(slurm ABOUT grading/cluster COMMAND ${here}/slurm_test.sh ${PROJECT_SOURCE_DIR})
raftlab_check(html_reports ABOUT ${class_reports} made_up_class COMMAND ${here}/html_test.sh $<TARGET_FILE:made_up_class>)
raftlab_check(large_html_reports LONG COMMAND ${here}/html_test.sh $<TARGET_FILE:made_up_class> --large)
raftlab_check(export_command ABOUT ${class_reports} grading/gradebook made_up_class
              NEEDS xmllint COMMAND ${here}/export_test.sh ${tool} $<TARGET_FILE:made_up_class>)

# Each graded submission costs seconds of compiling. So own_files is the everyday case of a class.
set(class_test ${CMAKE_COMMAND} -E env RAFTLAB=${tool} ${PROJECT_SOURCE_DIR}/bench/class.sh)
raftlab_check(one_submission QUICK COLD ABOUT ${class_reports} grading/gradebook tests/raft handout/*.py handout/skeletons
              COMMAND ${here}/one_submission_test.sh ${tool} ${PROJECT_SOURCE_DIR})
raftlab_check(class LONG COLD COMMAND ${class_test} --seeds 1 reference_zip old_term_commit type_error)
raftlab_check(handing_in LONG COMMAND ${here}/handing_in_test.sh ${tool})
raftlab_check(repositories ABOUT grading/gradebook grading/classroom50 COMMAND ${here}/repositories_test.sh ${tool})
raftlab_check(regrade ABOUT grading/gradebook COMMAND ${here}/regrade_test.sh ${tool})
raftlab_check(choices ABOUT grading/gradebook NEEDS python3 COMMAND python3 -B ${here}/choices_test.py ${tool})
raftlab_check(grading_log ABOUT grading/gradebook NEEDS python3 COMMAND python3 -B ${here}/log_test.py ${tool})
raftlab_check(withdraw ABOUT grading/gradebook NEEDS jq COMMAND ${here}/withdraw_test.sh ${tool})
add_library(failing_files MODULE failing_files.cc)
target_link_libraries(failing_files PRIVATE ${CMAKE_DL_LIBS})
target_compile_options(failing_files PRIVATE -U_FORTIFY_SOURCE)  # that would define open() and read() in its headers
set(file_faults python3 -B ${here}/file_faults_test.py ${tool} $<TARGET_FILE:failing_files>)
raftlab_check(file_faults ABOUT grading/gradebook grading/reports/export.* failing_files NEEDS python3 COMMAND ${file_faults} Everyday)
raftlab_check(file_faults_long LONG NEEDS python3 xz COMMAND ${file_faults} Long)
add_library(stopped_clock MODULE laws/stopped_clock.cc)
set(laws env PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B ${here}/laws ${tool} ${CMAKE_CXX_COMPILER}
         $<TARGET_FILE:failing_files> $<TARGET_FILE:stopped_clock>)
# This semester is cheap, and has all that laws/semester_test.py asks for.
raftlab_check(grading_laws ABOUT selftest/grading/laws raftlab_staff failing_files stopped_clock NEEDS python3 git
              COMMAND ${laws} --seeds 326 326)
raftlab_check(grading_laws_long LONG NEEDS python3 git COMMAND ${laws} --seeds 1 10 --long)
raftlab_check(safe_outputs ABOUT grading/gradebook grading/reports/export.* made_up_class NEEDS python3
              COMMAND python3 -B ${here}/safe_outputs_test.py ${tool} $<TARGET_FILE:made_up_class>)
raftlab_check(classroom50 ABOUT grading/classroom50 ${run_reports} NEEDS python3 COMMAND ${here}/classroom50_test.py)
raftlab_check(own_files ABOUT grading/gradebook COMMAND ${here}/own_files_test.sh ${tool})
raftlab_program(intake_list intake_list.cc grading)
raftlab_check(same_files ABOUT selftest/grading/intake_list.cc COMMAND ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR}
              python3 -B ${here}/same_files_test.py $<TARGET_FILE:intake_list>)
raftlab_check(planned_seeds NEEDS python3 COMMAND python3 -B ${here}/planned_seeds_test.py ${tool})
raftlab_check(detector_rules LONG NEEDS python3 COMMAND python3 -B ${here}/detector_rules_test.py ${tool})
raftlab_check(counting LONG NEEDS python3 COMMAND ${here}/counting_test.py ${tool})
raftlab_check(same_points LONG COMMAND ${here}/same_points_test.sh ${tool})
raftlab_check(opaque_raft NEEDS python3 COMMAND ${here}/opaque_test.py)
raftlab_check(reference_copies ABOUT raftlab_staff handout/stage_code.py tools/practice/repair.py NEEDS bwrap
              COMMAND env PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B ${here}/reference_copies_test.py ${tool})
raftlab_check(semester LONG COMMAND ${here}/semester_test.sh ${tool})
raftlab_check(small_semester LONG COMMAND ${here}/whole_semester_test.sh ${tool} 20)
raftlab_check(whole_semester SOAK COMMAND ${here}/whole_semester_test.sh ${tool})
raftlab_check(whole_class SOAK COMMAND ${class_test} --seeds 2 --interrupt)
# An attack must meet the sandbox as it is, without the folder of the checks' cache.
raftlab_check(attacks COLD ABOUT selftest/attacks COMMAND ${here}/attacks_test.sh ${tool} forged_pass zip_slip)
raftlab_check(all_attacks LONG COLD RANK 5 COMMAND ${here}/attacks_test.sh ${tool})
raftlab_check(large_class SOAK COMMAND ${here}/attacks_test.sh ${tool} --crowd)

# Do the tests kill every known bug, and does the command that says so work?
raftlab_check(some_mutants ABOUT tests/raft tests/kvraft grading/known_bugs COMMAND ${tool} mutants --quick --jobs 1 E02 E04 E28 RT4 K01)
raftlab_check(mutants_command LONG COMMAND ${here}/mutants_test.sh ${tool} ${PROJECT_SOURCE_DIR})
set(quick_mutants env RAFTLAB_NO_ARCHIVES=1 ${tool} mutants --quick --sample all)
raftlab_check(known_bugs LONG RANK 1 COMMAND ${quick_mutants} --no-variants --out ${PROJECT_BINARY_DIR}/known-bugs-report)
raftlab_check(variants LONG RANK 3 COMMAND ${quick_mutants} control-* --out ${PROJECT_BINARY_DIR}/variants-report)
raftlab_check(some_draws ABOUT tests/kvserver grading/known_bugs COMMAND ${tool} mutants seeded_kvserver --draws 5 --jobs 1)
raftlab_check(some_draws_of_raft ABOUT tests/raft tests/oracles grading/known_bugs
              COMMAND ${tool} mutants seeded_raft --draws 2..5 --tests 2A,2B,2C,2D --jobs 1 --out ${PROJECT_BINARY_DIR}/raft-draws-report)
raftlab_check(search_finds_window ABOUT tests/raft tests/cluster tests/harness COMMAND ${here}/search_test.sh ${tool})
raftlab_check(draws LONG RANK 4 COMMAND ${tool} mutants --draws 10 --out ${PROJECT_BINARY_DIR}/draws-report)
raftlab_check(many_draws SOAK COMMAND ${tool} mutants --draws 200 --out ${PROJECT_BINARY_DIR}/draws-report)
raftlab_check(mutants SOAK COMMAND env RAFTLAB_NO_ARCHIVES=1 ${tool} mutants)

# The autograder from the zip to the results, as at Gradescope.
set(autograder_test ${PROJECT_SOURCE_DIR}/grading/gradescope/autograder_test.sh ${tool} ${PROJECT_SOURCE_DIR})
raftlab_check(gradescope LONG COLD COMMAND ${autograder_test} ${PROJECT_BINARY_DIR}/gradescope ${PROJECT_BINARY_DIR})
raftlab_check(gradescope_image SOAK COMMAND ${autograder_test} ${PROJECT_BINARY_DIR}/gradescope_image)
