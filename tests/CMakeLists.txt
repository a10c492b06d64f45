# The graded tests: one program for each lab, from the folder of its name, on the harness, the cluster and the oracles
# that the labs share. A test file has the name of its stage in its own, as in raft_2a_test.cc.

include(${PROJECT_SOURCE_DIR}/cmake/test_sources.cmake)

file(GLOB harness CONFIGURE_DEPENDS harness/*.cc)
list(FILTER harness EXCLUDE REGEX "_host[.]cc$")
raftlab_library(test_harness SOURCES ${harness} DEPS report labgob_json labrpc sim GTest::gtest)
target_compile_options(${raftlab_prefix}test_harness PRIVATE ${raftlab_quick_to_compile})
# Benchmarks have their own main().
set(given_files)
foreach(lab ${raftlab_labs})
  foreach(file ${${lab}_given})
    string(APPEND given_files "${lab}/${file} ")
  endforeach()
endforeach()
set_source_files_properties(harness/main.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                                                       COMPILE_DEFINITIONS "RAFTLAB_GIVEN_FILES=\"${given_files}\"")
# It defines functions under the system's names.
set_source_files_properties(harness/real_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
file(GLOB cluster CONFIGURE_DEPENDS cluster/*.cc)
raftlab_library(test_cluster INTO test_harness SOURCES ${cluster})

# Each test program has the option --explain, unless a course leaves this folder out. In the unit of the harness, it costs
# little. Nothing calls it by name, so the linker must be asked for it.
if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/explain)
  file(GLOB sources CONFIGURE_DEPENDS explain/*.cc)
  raftlab_library(test_explain INTO test_harness SOURCES ${sources})
  target_link_options(${raftlab_prefix}test_harness INTERFACE -Wl,-u,raftlab_has_explain)
endif()

if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

raftlab_objects(local_host SOURCES harness/local_host.cc DEPS sim)
raftlab_objects(remote_host SOURCES harness/remote_host.cc DEPS sim_isolation)
if(TARGET raft)  # a handout of an earlier lab has none
  file(GLOB oracles CONFIGURE_DEPENDS oracles/*.cc oracles/diagnosis/*.cc oracles/situations/*.cc)
  raftlab_library(test_oracles SOURCES ${oracles} DEPS report labrpc labgob sim)
  target_compile_options(test_oracles PRIVATE ${raftlab_quick_to_compile})
  include(play/player.cmake)
endif()

raftlab_program(node_host ${PROJECT_SOURCE_DIR}/sim/isolation/node_host.cc sim_node labrpc labgob sim)
raftlab_loads_servers(node_host)
# A solution's build needs only the symbols that the node host exports, and this program costs just a link.
file(CONFIGURE OUTPUT server_symbols.cc CONTENT "int main() {}\n")
add_executable(server_symbols ${CMAKE_CURRENT_BINARY_DIR}/server_symbols.cc)
target_link_libraries(server_symbols PRIVATE labrpc labgob sim)
set_target_properties(server_symbols PROPERTIES EXPORT_COMPILE_COMMANDS OFF)
raftlab_loads_servers(server_symbols)

# Each lab links only the libraries whose headers its tests include. After an edit of a test, the build looks at the
# includes again. CMake runs again only if a lab needs other libraries.
set(included ${CMAKE_CURRENT_BINARY_DIR}/included.cmake)
set(find_included ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DRESULT=${included}
    -P ${PROJECT_SOURCE_DIR}/cmake/find_included.cmake)
execute_process(COMMAND ${find_included} COMMAND_ERROR_IS_FATAL ANY)
include(${included})
file(TOUCH ${included}.configured)  # there may be new files
add_custom_command(OUTPUT ${included} COMMAND ${find_included} DEPENDS ${included}.configured DEPFILE ${included}.d
                   COMMENT "Re-checking the includes of tests/" VERBATIM)
add_custom_target(included_by_tests ALL DEPENDS ${included})

# raftlab_find_own_tests(RESULT LAB): the sources that a student has added to a handout as tests. They earn no points.
function(raftlab_find_own_tests result lab)
  set(${result} "" PARENT_SCOPE)
  if(NOT EXISTS ${PROJECT_SOURCE_DIR}/MANIFEST.sha256)
    return()
  endif()
  # CMake runs again if a source comes or goes.
  file(GLOB ignored CONFIGURE_DEPENDS ${lab}/*.c[cpx+]* ${lab}/??/*.c[cpx+]* ${PROJECT_SOURCE_DIR}/${lab}/*.c[cpx+]*)
  set(python "$ENV{RAFTLAB_PYTHON}")
  if(NOT python)
    set(python python3)
  endif()
  execute_process(COMMAND ${python} -BEm handout.own_tests ${lab} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                  OUTPUT_VARIABLE sources COMMAND_ERROR_IS_FATAL ANY)
  set(${result} "${sources}" PARENT_SCOPE)
endfunction()

# cmake/lab_targets.cmake needs these two.
function(raftlab_own_test_code name lab)
  add_library(${name} OBJECT ${ARGN})
  raftlab_link(${name} ${lab}_test_support test_cluster)
  target_compile_options(${name} PRIVATE ${raftlab_assert_options} -includetests/harness/own_tests.h)
  target_precompile_headers(${name} REUSE_FROM plain_precompiled)
endfunction()
function(raftlab_test_program name lab host)
  add_executable(${name} $<TARGET_OBJECTS:${host}> ${ARGN})
  if(host STREQUAL remote_host)
    target_link_libraries(${name} PRIVATE sim_isolation)
    add_dependencies(${name} node_host)
  endif()
  target_link_libraries(${name} PRIVATE ${lab}_test_objects)
endfunction()

# raftlab_graded_tests(LAB): the graded tests of one lab. Its other sources are a library, LAB_test_support, which the
# tests of later labs may use as well.
function(raftlab_graded_tests lab)
  set(libraries ${${lab}_includes})
  if(NOT TARGET test_oracles)  # lab S includes them only if the tree has them
    list(REMOVE_ITEM libraries test_oracles)
  endif()
  raftlab_find_own_tests(own_tests ${lab})
  raftlab_test_folders(patterns ${${lab}_root}/tests/${lab})
  list(TRANSFORM patterns APPEND /*.cc)
  file(GLOB support CONFIGURE_DEPENDS ${patterns})
  list(REMOVE_ITEM support ${own_tests} "")
  set(tests ${support})
  list(FILTER support EXCLUDE REGEX "_test[.]cc$")
  if(support)
    raftlab_library(${lab}_test_support SOURCES ${support} DEPS ${libraries})
    target_compile_options(${lab}_test_support PRIVATE ${raftlab_quick_to_compile})
  else()
    add_library(${lab}_test_support INTERFACE)
    target_link_libraries(${lab}_test_support INTERFACE raftlab_flags ${libraries})
  endif()

  list(FILTER tests INCLUDE REGEX "/tests/${lab}/([0-9a-z][a-z]/)?[^/]*_test[.]cc$")
  raftlab_objects(${lab}_test_objects SOURCES ${tests} DEPS ${lab}_test_support)
  target_compile_options(${lab}_test_objects PRIVATE ${raftlab_quick_to_compile})
  # Each source of a course is compiled alone, so that its names never collide with those of a later version.
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/course_sources.txt)
    file(STRINGS course_sources.txt alone)
    set_source_files_properties(${alone} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    if(alone MATCHES "(^|;)${lab}/[^;]*_scenario(_hidden)?_test[.]cc" AND TARGET ${lab}_play)
      set(${lab}_has_graded_scenarios ON)
    endif()
  endif()
  # A hidden test must stay out of the students' package.
  list(FILTER tests INCLUDE REGEX "_hidden_test[.]cc$")
  set_source_files_properties(${tests} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

  raftlab_add_own_tests(${lab} ${own_tests})
  raftlab_add_test_programs(${lab})
  if(LAB_ON_PAXOS AND "paxos" IN_LIST ${lab}_builds_on)
    target_sources(${lab}_test_objects PRIVATE ${paxos_root}/tests/paxos/paxos_pc_rules_test.cc)
    target_link_libraries(${lab}_test_objects PUBLIC paxos_test_support)
  endif()
endfunction()

# A course may make data races and memory errors warnings. Without that entry, the value is not OFF.
set(races rule)
if(EXISTS ${PROJECT_SOURCE_DIR}/course.json)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/course.json)
  file(READ ${PROJECT_SOURCE_DIR}/course.json course_text)
  string(JSON race_is_rule ERROR_VARIABLE ignored GET "${course_text}" race_is_rule)
  if(race_is_rule STREQUAL "OFF")
    set(races warning)
  endif()
  # ctest runs this script, so its tests inherit the course's limits (sim/world/adjustable.h).
  string(JSON limits ERROR_VARIABLE lacks_limits GET "${course_text}" limits)
  if(NOT lacks_limits)
    file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/limits.cmake "set(ENV{RAFTLAB_LIMITS} [==[${limits}]==])\n")
    set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/limits.cmake)
  endif()
endif()

foreach(lab ${raftlab_labs})
  raftlab_graded_tests(${lab})
  # One seed each under ctest, with a label for each stage; ./lab test runs more.
  foreach(stage ${${lab}_stages})
    # gtest_discover_tests() splits a list into several properties, but ctest adds up repeated LABELS.
    set(labels LABELS stage LABELS ${stage})
    if(stage IN_LIST ${lab}_core)
      list(APPEND labels LABELS quick)
    endif()
    gtest_discover_tests(${lab}_tests TEST_FILTER "*${stage}.*" TEST_LIST tests_${stage} EXTRA_ARGS --races ${races}
      PROPERTIES ${labels} TIMEOUT 300 DISCOVERY_TIMEOUT 60 DISCOVERY_MODE PRE_TEST)
  endforeach()
endforeach()
