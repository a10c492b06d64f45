# The build of a student's folder. It is the top CMakeLists.txt of the folder's view (view.py), and has the same
# targets as a handout. It compiles only the student's and the course's files, and takes the rest from the installed package.
cmake_minimum_required(VERSION 3.25)

# From the view: share, folder, all_labs, labs (the received ones), published, and for each lab LAB_root (the tree that has
# its folder), LAB_builds_on, LAB_given, LAB_own_tests, LAB_course_tests and LAB_has_graded_scenarios. course_support has
# the other sources of the course's tests (course_view.py).
include("${CMAKE_SOURCE_DIR}/folder.cmake")
cmake_path(SET prefix NORMALIZE "${share}/../..")
set(programs "${prefix}lib/raftlab/programs")
# From ../package/CMakeLists.txt: compiler, options, and LAB_ready for each of the package's labs.
include("${programs}/package.cmake")
include("${share}/cmake/ignore_conda.cmake")

if(NOT DEFINED CMAKE_CXX_COMPILER AND EXISTS "${compiler}")
  set(CMAKE_CXX_COMPILER "${compiler}")
endif()
project(raftlab_folder LANGUAGES CXX)
raftlab_ignore_conda()
include("${share}/cmake/solution.cmake")
include("${share}/cmake/lab_targets.cmake")
cmake_path(SET tools NORMALIZE "${compiler}/../..")
list(APPEND CMAKE_PREFIX_PATH "${tools}")  # an environment of conda has the libraries beside the compiler
set(RAFTLAB_RACES OFF)  # only the servers are instrumented, and not the tests
find_package(raftlab REQUIRED PATHS "${prefix}" NO_DEFAULT_PATH)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_FLAGS_RELEASE "")
set(CMAKE_CXX_FLAGS_DEBUG "")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
file(CREATE_LINK "${programs}/tests/node_host" ${PROJECT_BINARY_DIR}/tests/node_host SYMBOLIC)
add_custom_target(node_host)
file(CREATE_LINK "${programs}/tests/libraftlab_variables.so" ${PROJECT_BINARY_DIR}/tests/libraftlab_variables.so SYMBOLIC)
add_custom_target(raftlab_variables)

# ---- The options: those of the grader. ----

if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  list(REMOVE_ITEM options -fno-inline-functions-called-once)
  list(APPEND options -Wthread-safety -Werror -Wno-error=unused-value -Wno-unused-private-field)
else()
  list(APPEND options --param=ggc-min-heapsize=1000000)
endif()
if(EXISTS "${tools}/unpacked.txt")  # clang and editors need the clone's Boost too (cmake/unpacked_boost.cmake)
  list(APPEND options "-isystem${tools}/include")
endif()
if(CMAKE_BUILD_TYPE STREQUAL Debug)
  list(REMOVE_ITEM options -O1 -g1 -DNDEBUG)
  list(APPEND options -O0 -g3)
endif()
if(LAB_SANITIZE MATCHES undefined)  # the sanitizer's own report says more than a trap
  list(REMOVE_ITEM options -fsanitize-undefined-trap-on-error)
endif()
if(LAB_SANITIZE)
  list(APPEND options -fsanitize=${LAB_SANITIZE} -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${LAB_SANITIZE})
endif()
raftlab_race_options(raftlab_race_options ${options} "${CMAKE_CXX_FLAGS}")
set(solution_options ${options} -Wall -Wextra -Wno-missing-field-initializers -Wno-unused-parameter -DLAB_SOLUTION=1)
set(roots "${share}")
foreach(lab ${all_labs})
  list(APPEND roots "${${lab}_root}")
endforeach()
list(REMOVE_DUPLICATES roots)
# Reports show only paths such as raft/raft.cc (sim/world/symbolize.cc). Of two maps that fit, the later one counts.
foreach(place "${folder}" "${PROJECT_SOURCE_DIR}" ${roots})
  list(APPEND solution_options "-fdebug-prefix-map=${place}/=" "-fmacro-prefix-map=${place}/=")
endforeach()
list(APPEND solution_options "-fdebug-prefix-map=${PROJECT_BINARY_DIR}=")
set(moved)
if(LAB_ON_PUBLISHED_RAFT)
  if(NOT published)
    message(FATAL_ERROR "This preset needs your course's solution-2D.tar.gz. Unpack it in your folder, and try again.")
  endif()
  set(moved "raft ${published}/raft")
  list(APPEND solution_options "-iquote${published}")
endif()
if(LAB_ON_PAXOS AND NOT EXISTS "${folder}/paxos/paxos_log.h")
  message(FATAL_ERROR "This folder has no stage PC, which is the log on Paxos.")
endif()
# A given file comes before a student's copy of it.
foreach(place "${programs}" ${roots} "${folder}")
  list(APPEND solution_options "-I${place}")
endforeach()
add_compile_options(${solution_options})
separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS}")
list(PREPEND solution_options ${flags})

# The package has the common headers precompiled. Another compiler or other options need their own.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${options} ${raftlab_race_options} "-I${programs}" "-I${share}" -Werror=invalid-pch -H
                        -include cmake/precompiled.h -fsyntax-only -x c++ /dev/null
                WORKING_DIRECTORY ${PROJECT_BINARY_DIR} OUTPUT_QUIET ERROR_VARIABLE read)
set(instrumented_precompiled "${programs}/cmake/precompiled.h.gch")
set(instrumented_header -include cmake/precompiled.h)
if(NOT read MATCHES "^! ")
  add_library(raftlab_precompiled OBJECT "${share}/cmake/precompiled.cc")
  target_compile_options(raftlab_precompiled PRIVATE ${raftlab_race_options})
  target_precompile_headers(raftlab_precompiled PRIVATE "${share}/cmake/precompiled.h")
  set(instrumented_precompiled raftlab_precompiled)
  set(instrumented_header -include ${PROJECT_BINARY_DIR}/CMakeFiles/raftlab_precompiled.dir/cmake_pch.hxx)
endif()
set(plain_header "-include${share}/cmake/precompiled.h")  # the precompiled headers do not fit

# ---- The framework. ----

file(GLOB archives "${programs}/archives/*_test_support.a" "${programs}/archives/libtest_oracles.a")
set(framework "${programs}/archives/libsim_isolation.a" raftlab::test_cluster raftlab::linearizability)
add_library(nothing OBJECT "${share}/cmake/precompiled.cc")  # CMake wants a source in each program

# cmake/lab_targets.cmake needs these three.
function(raftlab_link_player name lab)
  # The player comes first, because it needs parts of the other archives.
  get_target_property(others ${name} LINK_LIBRARIES)
  set_property(TARGET ${name} PROPERTY LINK_LIBRARIES
               -Wl,--whole-archive "${programs}/archives/lib${lab}_play_archive.a" -Wl,--no-whole-archive ${others})
endfunction()
function(raftlab_own_test_code name lab)
  add_library(${name} OBJECT ${ARGN})
  target_compile_options(${name} PRIVATE ${plain_header} "-iquote${${lab}_root}/tests/${lab}" "-I${share}/report")
  set_source_files_properties(${${lab}_own_tests} PROPERTIES COMPILE_OPTIONS "-includetests/harness/own_tests.h")
endfunction()
function(raftlab_test_program name lab host)
  add_executable(${name} $<TARGET_OBJECTS:nothing> ${ARGN})
  if(TARGET ${lab}_course)
    target_link_libraries(${name} PRIVATE ${lab}_course course_support)
  endif()
  set(whole "${programs}/archives/lib${host}_archive.a")
  if(TARGET ${lab}_given_files)
    target_link_libraries(${name} PRIVATE ${lab}_given_files)
  else()
    list(APPEND whole "${programs}/archives/lib${lab}_public_tests.a")
  endif()
  # The lab's own archive comes first, because other labs may use the same names.
  set(support "${archives}")
  list(FILTER support INCLUDE REGEX "/lib${lab}_test_support[.]a$")
  target_link_libraries(${name} PRIVATE -Wl,--whole-archive ${whole} -Wl,--no-whole-archive
    -Wl,--start-group ${support} ${archives} -Wl,--end-group ${framework})
endfunction()

# ---- The public tests of the course. They are graded tests, so the judge has them, and none of the student's code. ----

function(add_course_code name kind)
  add_library(${name} ${kind} ${ARGN})
  target_compile_options(${name} PRIVATE ${plain_header} "-iquote${PROJECT_SOURCE_DIR}/course" "-I${share}/report"
                         "-ffile-prefix-map=${PROJECT_SOURCE_DIR}/course/=")
  # An include without a folder may mean a header of Raftlab, as if the source lay beside it.
  foreach(source ${ARGN})
    if(source MATCHES "^course/(tests/[^/]*)/")
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "-iquote${share}/${CMAKE_MATCH_1}")
    endif()
  endforeach()
endfunction()
foreach(lab ${labs})
  if(${lab}_course_tests)
    add_course_code(${lab}_course OBJECT ${${lab}_course_tests})
    if(NOT TARGET course_support)
      add_course_code(course_support STATIC ${course_support} $<TARGET_OBJECTS:nothing>)
    endif()
  endif()
endforeach()

# ---- The labs. ----

set(solution_builder "${programs}/runner/raftlab_solution")
set(solution_host node_host)
set(solution_framework "${PROJECT_SOURCE_DIR}")
set(solution_work "${folder}")
set(solution_our_folders ${roots} "${programs}")
set(solution_options_target nothing)
# A lab that the folder has not received may still have given sources for the labs above it.
foreach(lab ${all_labs})
  if(LAB_ON_PAXOS AND "raft" IN_LIST ${lab}_builds_on AND NOT lab STREQUAL paxos)
    list(APPEND ${lab}_builds_on paxos)
    set(${lab}_extra_tests "${share}/tests/paxos/paxos_pc_rules_test.cc")
  endif()
  set(${lab}_include_options "-iquote${${lab}_root}/${lab}")
  set(ready)
  if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT LAB_SANITIZE)
    foreach(source ${${lab}_ready})
      list(APPEND ready "${lab}/${source} ${programs}/archives/lib${lab}_ready.a")
    endforeach()
  endif()
  # If the package was built without this lab, the first build also compiles its tests. So it joins the sources, which is faster.
  set(joined)
  if(lab IN_LIST labs AND NOT EXISTS "${programs}/archives/lib${lab}_public_tests.a")
    raftlab_add_given_files(${lab})
    set(joined RARELY_EDITED)
  endif()
  raftlab_describe_solution(${lab} ${joined} MOVED ${moved} READY ${ready})
endforeach()

foreach(lab ${labs})
  raftlab_add_solution(${lab})
  target_link_libraries(${lab} INTERFACE raftlab::labrpc)
  raftlab_add_own_tests(${lab} ${${lab}_own_tests} ${${lab}_extra_tests})
  raftlab_add_test_programs(${lab})
endforeach()
