# The programs of a lab. Both a tree and a student's folder (tools/install/folder/) get them from here. A tree compiles the
# framework, and a folder takes it from the package. So each of them defines these functions:
#
#   raftlab_own_test_code(NAME LAB SOURCE...)         objects of a student's own tests, which the race detector does not see
#   raftlab_test_program(NAME LAB HOST OBJECT...)     the lab's tests, with local_host or remote_host, and these objects
#   raftlab_link_player(NAME LAB)                     adds the player of scenarios to such a program
#
# LAB_has_graded_scenarios is true if a course has a scenario among the lab's tests (tests/play/graded_scenario.h).

# Each edit links a test program again, and gold takes half the time of the default linker. Newer systems may lack it.
include(CheckLinkerFlag)
if(NOT LAB_SANITIZE)
  check_linker_flag(CXX -fuse-ld=gold RAFTLAB_HAS_GOLD)
endif()
if(RAFTLAB_HAS_GOLD AND NOT LAB_SANITIZE)
  set(raftlab_fast_linker -fuse-ld=gold)
endif()

# raftlab_add_own_tests(LAB SOURCE...): each test program of the lab gets these tests (handout/own_tests.py).
function(raftlab_add_own_tests lab)
  if(NOT ARGN)
    return()
  endif()
  raftlab_own_test_code(${lab}_own ${lab} ${ARGN})
  target_compile_options(${lab}_own PRIVATE $<TARGET_PROPERTY:${lab},INTERFACE_COMPILE_OPTIONS> ${raftlab_solution_warnings})
  add_dependencies(${lab}_own ${lab}_server)
  set(launcher bash "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/compile_own_test.sh" ${CMAKE_CXX_COMPILER_LAUNCHER})
  set_target_properties(${lab}_own PROPERTIES UNITY_BUILD OFF CXX_COMPILER_LAUNCHER "${launcher}")
endfunction()

# raftlab_add_given_files(LAB): the object LAB_given_files, for a lab that the prebuilt harness does not know. It names the
# given files, so that a report does not take their lines for the student's (tests/harness/main.cc).
function(raftlab_add_given_files lab)
  set(paths "")
  foreach(each ${lab} ${${lab}_builds_on})
    foreach(file ${${each}_given})
      string(APPEND paths "${each}/${file} ")
    endforeach()
  endforeach()
  file(CONFIGURE OUTPUT ${lab}_given_files.cc @ONLY CONTENT "namespace tests {\nconst char* GivenFiles() { return \"@paths@\"; }\n}\n")
  add_library(${lab}_given_files OBJECT ${CMAKE_CURRENT_BINARY_DIR}/${lab}_given_files.cc)
endfunction()

# raftlab_lab_program(NAME LAB HOST): a program with the lab's tests.
function(raftlab_lab_program name lab host)
  set(folder ${PROJECT_BINARY_DIR}/${lab})
  set(objects)
  if(TARGET ${lab}_own)
    set(objects $<TARGET_OBJECTS:${lab}_own>)
  endif()
  # Only a student's own tests make the judge need the student's code. Without them, no edit links the judge again.
  set(has_solution OFF)
  if(host STREQUAL local_host OR TARGET ${lab}_own)
    set(has_solution ON)
  endif()
  if(name MATCHES "_covered$")
    list(PREPEND objects ${folder}/covered.o)
  elseif(has_solution)
    list(PREPEND objects ${folder}/joined.o)
  endif()
  set_source_files_properties(${folder}/joined.o ${folder}/covered.o PROPERTIES GENERATED ON)
  raftlab_test_program(${name} ${lab} ${host} ${objects})
  if(name MATCHES "_play(_covered)?$" OR ${lab}_has_graded_scenarios)
    raftlab_link_player(${name} ${lab})
  endif()
  target_link_options(${name} PRIVATE ${raftlab_fast_linker} $<$<CXX_COMPILER_ID:GNU>:-fno-use-linker-plugin>)
  # Each edit links this program again, and a build id takes a fifth of gold's time. A judge never gets lld: its version
  # comes from its bytes (grading/judge_version.cc), so they must not depend on the linkers of a machine.
  if(host STREQUAL local_host AND NOT LAB_SANITIZE)
    target_link_options(${name} PRIVATE -Wl,--build-id=none)
    set(launcher ${CMAKE_CXX_LINKER_LAUNCHER} sh "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/link_test_program.sh")
    set_target_properties(${name} PROPERTIES CXX_LINKER_LAUNCHER "${launcher}")
  endif()
  if(has_solution)
    add_dependencies(${name} ${lab}_server)
  endif()
  if(TARGET ${lab}_own)  # a test may call a source that no server needs
    target_link_libraries(${name} PRIVATE ${lab})
  endif()
  if(name MATCHES "_covered$")
    add_dependencies(${name} ${lab}_covered)
    target_link_options(${name} PRIVATE --coverage -Wl,-u,__gcov_dump)
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()

# raftlab_add_test_programs(LAB)
function(raftlab_add_test_programs lab)
  # With the servers in the run's own process, for development...
  raftlab_lab_program(${lab}_tests ${lab} local_host)
  # ...the same with a counter for each line of the lab, for ./lab test --coverage...
  raftlab_lab_program(${lab}_tests_covered ${lab} local_host)
  # ...and with each in a locked-down process, for grading: the judge has no line of a student's code.
  raftlab_lab_program(${lab}_judge ${lab} remote_host)

  if(EXISTS ${PROJECT_SOURCE_DIR}/tests/${lab}/play/lab.cc OR TARGET ${lab}_play)
    raftlab_add_twins(${lab})
  endif()
endfunction()

# raftlab_add_twins(LAB): each test program once more, with the player of scenarios. Only a command with a scenario builds
# them (tools/launcher/scenarios.py).
function(raftlab_add_twins lab)
  raftlab_lab_program(${lab}_tests_play ${lab} local_host)
  raftlab_lab_program(${lab}_tests_play_covered ${lab} local_host)
  raftlab_lab_program(${lab}_judge_play ${lab} remote_host)
  foreach(twin ${lab}_tests_play ${lab}_tests_play_covered ${lab}_judge_play)
    set_target_properties(${twin} PROPERTIES EXCLUDE_FROM_ALL ON)
  endforeach()
endfunction()
