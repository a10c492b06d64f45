# The functions that declare the checks of Raftlab itself (selftest/checks.md).

# raftlab_unit_test(NAME [QUICK] [COLD] [SOURCES a_test.cc...] [ALONE b_test.cc...] [LONG Suite.Test...] [ABOUT paths...]
# DEPS targets...): the framework's own tests, by default all of the current folder. Sources in ALONE share names with
# others. The tests in LONG are left to the long run. ABOUT has the files that the program reads when it runs.
function(raftlab_unit_test name)
  cmake_parse_arguments(ARG "QUICK;COLD" "" "SOURCES;ALONE;LONG;ABOUT;DEPS" ${ARGN})
  if(NOT ARG_SOURCES)
    file(GLOB ARG_SOURCES RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *_test.cc)
    list(REMOVE_ITEM ARG_SOURCES ${ARG_ALONE} "")
  endif()
  add_executable(${name} ${ARG_SOURCES} ${ARG_ALONE})
  set_source_files_properties(${ARG_ALONE} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  target_compile_options(${name} PRIVATE ${raftlab_quick_to_compile})
  target_precompile_headers(${name} REUSE_FROM selftest_precompiled)
  # The harness has a main(), too, and the first one counts.
  target_link_libraries(${name} PRIVATE raftlab_flags GTest::gtest_main ${ARG_DEPS} GTest::gmock GTest::gtest)
  list(JOIN ARG_LONG : long)
  set(kind)
  if(ARG_QUICK)
    set(kind QUICK)
    add_dependencies(quick_checks ${name})
  endif()
  set(cold)
  if(ARG_COLD)
    set(cold COLD)
  endif()
  raftlab_check(${name} ${kind} ${cold} ABOUT ${ARG_ABOUT} COMMAND ${name} --gtest_filter=*-${long})
  if(long)
    raftlab_check(${name}_long LONG ${cold} COMMAND $<TARGET_FILE:${name}> --gtest_filter=${long})
  endif()
endfunction()

# raftlab_about(CHECK subjects...): the changes for which `./lab selftest --changed` runs the check. A subject is a file or
# a folder, a pattern with *, or a program's target, which stands for all sources of the program.
function(raftlab_about name)
  set(subjects)
  foreach(subject ${ARGN})
    file(GLOB found LIST_DIRECTORIES true ${PROJECT_SOURCE_DIR}/${subject})
    if(NOT found AND TARGET ${subject})
      set(subject $<TARGET_FILE:${subject}>)
    endif()
    list(APPEND subjects ${subject})
  endforeach()
  set_property(GLOBAL APPEND_STRING PROPERTY raftlab_checks_about "${name}=${subjects}\n")
endfunction()

# raftlab_check(NAME [QUICK|LONG|SOAK] [COLD] [RANK n] [ABOUT subjects...] [NEEDS programs...] COMMAND words...): a test that is a
# command; exit code 77 skips it. So does a missing program. Without LONG or SOAK, it is part of the everyday
# `./lab selftest`. A QUICK check needs only the target quick_checks.
# A COLD or SOAK check goes without the compiler's cache that the others share (selftest/shared/cc1plus).
# ABOUT is for raftlab_about(). A command that begins with a target is about that target. Without a subject, the check runs
# for every change.
# Each check is a step with a recorded result and CPU time (selftest/step.sh). Steps with a RANK start first: 1, 2, 3...
function(raftlab_check name)
  cmake_parse_arguments(ARG "QUICK;LONG;SOAK;COLD" "RANK" "ABOUT;NEEDS;COMMAND" ${ARGN})
  if(ARG_NEEDS)
    list(PREPEND ARG_COMMAND ${PROJECT_SOURCE_DIR}/selftest/needs.sh ${ARG_NEEDS} --)
  endif()
  list(GET ARG_COMMAND 0 program)
  if(TARGET ${program})
    list(APPEND ARG_ABOUT ${program})
    list(TRANSFORM ARG_COMMAND REPLACE ".+" "$<TARGET_FILE:\\0>" AT 0)
  endif()
  raftlab_about(${name} ${ARG_ABOUT})
  list(PREPEND ARG_COMMAND ${PROJECT_SOURCE_DIR}/selftest/step.sh ${name})
  set(only_with)
  if(ARG_LONG OR ARG_SOAK)
    set(only_with CONFIGURATIONS slow)
    set_property(GLOBAL APPEND PROPERTY raftlab_slow_checks ${name})
  endif()
  add_test(NAME ${name} ${only_with} COMMAND ${ARG_COMMAND})
  set_tests_properties(${name} PROPERTIES LABELS framework TIMEOUT 1200 SKIP_RETURN_CODE 77)
  if(ARG_QUICK)
    set_tests_properties(${name} PROPERTIES LABELS "framework;quick")
  elseif(ARG_LONG)
    set_tests_properties(${name} PROPERTIES LABELS "framework;long" TIMEOUT 7200)
  elseif(ARG_SOAK)
    set_tests_properties(${name} PROPERTIES LABELS "framework;soak" TIMEOUT 86400 PROCESSORS 2)
  endif()
  if(ARG_COLD OR ARG_SOAK)
    set_tests_properties(${name} PROPERTIES ENVIRONMENT_MODIFICATION COMPILER_PATH=unset:)
  endif()
  if(ARG_RANK)
    math(EXPR cost "1000000 - ${ARG_RANK}")  # ctest starts with the highest cost, and measures the others in seconds
    set_tests_properties(${name} PROPERTIES COST ${cost})
  endif()
endfunction()

# raftlab_list_checks(): writes the declarations for their readers. Call it in the top folder, after the last check.
function(raftlab_list_checks)
  get_property(about GLOBAL PROPERTY raftlab_checks_about)
  file(GENERATE OUTPUT checks_about.txt CONTENT "${about}")
  # ctest reads a file of this name for its settings. It must also read the file before its list of tests.
  get_property(slow GLOBAL PROPERTY raftlab_slow_checks)
  set(settings ${PROJECT_BINARY_DIR}/CTestCustom.cmake)
  file(GENERATE OUTPUT ${settings}
       CONTENT "set(slow_checks ${slow})\ninclude(\"${PROJECT_SOURCE_DIR}/selftest/slow_checks.cmake\")\n")
  set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${settings})
endfunction()

# raftlab_fuzzer(TEST SOURCES a_fuzz.cc b.cc... DEPS packages...): builds a libFuzzer program and runs it for a fixed
# number of runs. The sources that it tests are compiled into it, so that they are instrumented too. Their paths begin
# at the root. DEPS are Abseil's names for pkg-config, without absl_.
function(raftlab_fuzzer test)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  list(TRANSFORM ARG_DEPS PREPEND absl_ OUTPUT_VARIABLE packages)
  list(JOIN packages " " packages)
  set(libraries "`pkg-config --libs ${packages}`")  # asking for them here would add seconds to each configuration
  list(TRANSFORM ARG_SOURCES PREPEND ${PROJECT_SOURCE_DIR}/)
  raftlab_check(${test} LONG NEEDS clang++
    COMMAND sh -c "\"$@\" ${libraries} -o fuzzer-${test} && ./fuzzer-${test} -runs=200000 -max_len=4096 -seed=1" sh
    clang++ -std=c++20 -O1 -g -fsanitize=fuzzer,address,undefined -fno-sanitize-recover=all
    -I${PROJECT_SOURCE_DIR} ${ARG_SOURCES})
endfunction()
