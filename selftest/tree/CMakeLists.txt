raftlab_check(layers ABOUT ARCHITECTURE.md *.h *.cc *.py
              NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/layers_test.py)
raftlab_check(rules NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/rules_test.py)
raftlab_check(guesses NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/guesses_test.py)

raftlab_check(steps COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/steps_test.py $<TARGET_FILE_DIR:raft_tests>)

# The launcher, on systems that are made up.
raftlab_check(launcher ABOUT ${the_launcher} tools/publish/commands_page.py tools/serve/labs
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/launcher_test.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})

raftlab_check(apt ABOUT lab cmake/unpacked_boost.cmake NEEDS apt-get dpkg-deb
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/apt_test.sh ${PROJECT_SOURCE_DIR})

# The commands that run these checks, on a small project.
raftlab_check(long_run ABOUT selftest/selftest.sh selftest/shared tools/upkeep
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/long_run_test.sh ${PROJECT_SOURCE_DIR})

raftlab_check(changed ABOUT tools/upkeep COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/changed_test.py ${PROJECT_BINARY_DIR})
raftlab_check(generate ABOUT handout/pages/make_figures COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/generate_test.py)
raftlab_check(seed_plan ABOUT tests/*/known_bugs electives/tests/*/known_bugs tests/*/seeds.csv tests/*/costs.csv electives/tests/*/costs.csv
              COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/seed_plan_test.py)
raftlab_check(compiler_cache ABOUT selftest/shared NEEDS g++ /usr/bin/python3
              COMMAND python3 -B ${PROJECT_SOURCE_DIR}/selftest/shared/cache_test.py)
raftlab_check(step_output ABOUT selftest/step.sh COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/step_output_test.sh)

# Only ninja can tell which sources a target compiles.
if(CMAKE_GENERATOR STREQUAL Ninja)
  raftlab_check(first_build ABOUT raftlab_reference raft_tests raft
                COMMAND ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR}
                        python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/first_build_test.py ${PROJECT_BINARY_DIR})
endif()

raftlab_check(reconfigure ABOUT tests/CMakeLists.txt COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reconfigure_test.sh ${PROJECT_SOURCE_DIR})

# Does the editor's debugger stop in every lab?
raftlab_check(launch_json LONG COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/launch_test.py ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})

# "Reopen in Container", here and in a handout.
raftlab_check(container SOAK COMMAND ${PROJECT_SOURCE_DIR}/.ci/in-container ./lab list)
raftlab_check(handout_container SOAK COMMAND ${PROJECT_SOURCE_DIR}/.ci/in-container --handout 2A ./lab list)

set(headers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/headers_test.sh ${PROJECT_SOURCE_DIR} ${CMAKE_CXX_COMPILER})
raftlab_check(headers LONG ${headers} ${raftlab_installed_headers})
raftlab_check(all_headers SOAK ${headers})

# Do all stored edits and quotes fit, and do the known bugs still fit after harmless changes?
set(python_in_tree env PYTHONPATH=${PROJECT_SOURCE_DIR} python3 -B)
raftlab_check(edits_and_quotes_fit NEEDS python3 COMMAND env RAFTLAB_NO_ARCHIVES=1 ${python_in_tree} -m grading.known_bugs check)
raftlab_check(misfits_are_named ABOUT grading/known_bugs selftest/fit selftest/shortcuts
              NEEDS python3 git COMMAND ${python_in_tree} ${PROJECT_SOURCE_DIR}/selftest/fit/misfits_test.py)
raftlab_check(design_choices NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/design_choices_test.py)
raftlab_check(generated_bugs NEEDS python3 COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/generated_bugs_test.py)
raftlab_check(known_bug_edits ABOUT grading/known_bugs/releases grading/known_bugs tests/*/known_bugs electives/tests/*/known_bugs tests/*/variants electives/tests/*/variants
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/known_bug_edits_test.py)

# Another version of the formatter has other opinions.
raftlab_check(format ABOUT *.h *.cc NEEDS clang-format-14
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/format_test.sh ${PROJECT_SOURCE_DIR} clang-format-14)

foreach(lab ${raftlab_labs})
  set(situations python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/situations_test.py ${lab} $<TARGET_FILE:${lab}_tests>)
  if(NOT lab MATCHES "^(kvraft|shardkv)$")  # their runs are too long for each day
    raftlab_check(${lab}_situations ABOUT ${lab}_tests NEEDS python3 COMMAND ${situations})
  endif()
  raftlab_check(${lab}_situations_all_seeds LONG NEEDS python3 COMMAND ${situations} --all)
  set(isolated_determinism ${CMAKE_CURRENT_SOURCE_DIR}/isolated_determinism_test.sh $<TARGET_FILE:${lab}_tests>
      $<TARGET_FILE:${lab}_judge> $<TARGET_FILE:node_host> $<TARGET_FILE:${lab}_server>)
  raftlab_check(${lab}_isolated ABOUT ${lab}_tests ${lab}_judge NEEDS jq COMMAND ${isolated_determinism} 6 1 mix)
  raftlab_check(${lab}_isolated_determinism LONG NEEDS jq COMMAND ${isolated_determinism} 1 2 random pct fifo)
  raftlab_check(${lab}_determinism LONG
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism_test.sh $<TARGET_FILE:${lab}_tests>)
endforeach()

set(launcher ${PROJECT_SOURCE_DIR}/lab)
# clang finds what g++ does not: -Wthread-safety checks who holds which mutex, and warnings are errors.
if(LAB_SOLUTION AND NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  raftlab_check(thread_safety ABOUT *.h NEEDS clang++
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/thread_safety_test.sh ${PROJECT_SOURCE_DIR} clang++)
  raftlab_check(clang LONG COLD RANK 4 NEEDS clang++ COMMAND ${launcher} --preset clang test --seeds 2)
  set_tests_properties(clang PROPERTIES FIXTURES_SETUP clang_build)
  # The same seed must give the same run with both compilers.
  foreach(lab ${raftlab_labs})
    raftlab_check(${lab}_clang LONG NEEDS clang++
                  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/determinism_test.sh $<TARGET_FILE:${lab}_tests>
                          ${PROJECT_SOURCE_DIR}/build/clang/tests/${lab}_tests)
    set_tests_properties(${lab}_clang PROPERTIES FIXTURES_REQUIRED clang_build)
  endforeach()
endif()
raftlab_check(benchmarks LONG COLD COMMAND ${CMAKE_COMMAND} --build ${PROJECT_BINARY_DIR} --target bench/all)
raftlab_check(asan LONG COLD RANK 4 COMMAND ${launcher} --preset asan test --seeds 2)
raftlab_check(ubsan LONG COLD RANK 4 COMMAND ${launcher} --preset ubsan test 2 --seeds 2)
foreach(sanitizer asan ubsan)
  raftlab_check(${sanitizer}_many_seeds SOAK COMMAND ${launcher} --preset ${sanitizer} test --seeds 20)
endforeach()
# The reference's services on Multi-Paxos.
raftlab_check(on_paxos LONG COLD RANK 4 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/on_paxos_test.py 3 --seeds 3)
raftlab_check(on_paxos_many_seeds SOAK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/on_paxos_test.py 3 4 --seeds 20)
raftlab_check(many_seeds SOAK COMMAND ${tool} test --seeds 2000)
foreach(release 12 13)
  raftlab_check(debian_${release} SOAK COMMAND ${PROJECT_SOURCE_DIR}/.ci/on-debian ${release} ./lab selftest)
endforeach()
raftlab_check(arm SOAK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/arm_test.sh ${PROJECT_BINARY_DIR})
