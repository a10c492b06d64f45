# The build of a student's folder. It is the top CMakeLists.txt of the folder's view (view.py), and has the same
# targets as a handout. It compiles only the student's files, and takes the rest from the installed package.
cmake_minimum_required(VERSION 3.25)

# From the view: share, folder, labs, published, and for each lab LAB_sources, LAB_optional_sources, LAB_published and
# LAB_own_tests.
include("${CMAKE_SOURCE_DIR}/folder.cmake")
cmake_path(SET prefix NORMALIZE "${share}/../..")
set(programs "${prefix}lib/raftlab/programs")
# From ../package/CMakeLists.txt: compiler, options, all_labs, and for each lab LAB_builds_on, LAB_given and LAB_ready.
include("${programs}/package.cmake")
include("${share}/cmake/ignore_conda.cmake")
include("${share}/cmake/own_files.cmake")
include("${share}/cmake/lab_targets.cmake")

if(NOT DEFINED CMAKE_CXX_COMPILER AND EXISTS "${compiler}")
  set(CMAKE_CXX_COMPILER "${compiler}")
endif()
project(raftlab_folder LANGUAGES CXX)
raftlab_ignore_conda()
cmake_path(SET tools NORMALIZE "${compiler}/../..")
list(APPEND CMAKE_PREFIX_PATH "${tools}")  # an environment of conda has the libraries beside the compiler
set(RAFTLAB_RACES OFF)  # only the servers are watched, and not the tests
find_package(raftlab REQUIRED PATHS "${prefix}" NO_DEFAULT_PATH)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_FLAGS_RELEASE "")
set(CMAKE_CXX_FLAGS_DEBUG "")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
file(CREATE_LINK ../CMakeFiles ${PROJECT_BINARY_DIR}/tests/CMakeFiles SYMBOLIC)  # for the counters of --coverage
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
add_compile_options(${options} -Wall -Wextra -Wno-missing-field-initializers -Wno-unused-parameter)
add_compile_definitions(LAB_SOLUTION=1)
# Reports show only paths such as raft/raft.cc (sim/world/symbolize.cc).
foreach(place "${folder}/" "${share}/" "${PROJECT_SOURCE_DIR}/")
  add_compile_options("-fdebug-prefix-map=${place}=" "-fmacro-prefix-map=${place}=")
endforeach()
add_compile_options("-fdebug-prefix-map=${PROJECT_BINARY_DIR}=")
if(LAB_ON_PUBLISHED_RAFT)
  if(NOT published)
    message(FATAL_ERROR "This preset needs your course's solution-2D.tar.gz. Unpack it in your folder, and try again.")
  endif()
  set(raft_sources "${raft_published}")
  set(raft_optional_sources)
  add_compile_options("-iquote${published}")
endif()
if(LAB_ON_PAXOS AND NOT EXISTS "${folder}/paxos/paxos_log.h")
  message(FATAL_ERROR "This folder has no stage PC, which is the log on Paxos.")
endif()
# A given file comes before a student's copy of it.
include_directories("${programs}" "${share}" "${folder}")

# The package has the common headers precompiled. Another compiler or other options need their own.
execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${options} ${raftlab_race_options} "-I${programs}" "-I${share}" -Werror=invalid-pch -H
                        -include cmake/precompiled.h -fsyntax-only -x c++ /dev/null
                WORKING_DIRECTORY ${PROJECT_BINARY_DIR} OUTPUT_QUIET ERROR_VARIABLE read)
if(NOT read MATCHES "^! ")
  add_library(raftlab_precompiled OBJECT "${share}/cmake/precompiled.cc")
  target_compile_options(raftlab_precompiled PRIVATE ${raftlab_race_options})
  target_precompile_headers(raftlab_precompiled PRIVATE "${share}/cmake/precompiled.h")
endif()

# folder_library(NAME KIND LAB [UNWATCHED] SOURCE...): the race detector sees the code, unless it is UNWATCHED.
function(folder_library name kind lab)
  cmake_parse_arguments(ARG UNWATCHED "" "" ${ARGN})
  add_library(${name} ${kind} ${ARG_UNPARSED_ARGUMENTS})
  raftlab_compile_leniently(${name})
  target_compile_options(${name} PRIVATE "-iquote${share}/${lab}")
  foreach(each ${lab} ${${lab}_builds_on})  # for #include <log.h>
    target_compile_options(${name} PRIVATE "-idirafter${folder}/${each}")
  endforeach()
  if(NOT ARG_UNWATCHED)
    target_compile_options(${name} PRIVATE ${raftlab_variables_options})
  endif()
  if(ARG_UNWATCHED AND raftlab_race_options)  # the precompiled headers do not fit
    target_compile_options(${name} PRIVATE "SHELL:-include \"${share}/cmake/precompiled.h\"")
  elseif(TARGET raftlab_precompiled)
    target_compile_options(${name} PRIVATE ${raftlab_race_options})
    target_precompile_headers(${name} REUSE_FROM raftlab_precompiled)
  else()
    target_compile_options(${name} PRIVATE ${raftlab_race_options} "SHELL:-include cmake/precompiled.h")
  endif()
  if("paxos" IN_LIST ${lab}_builds_on AND LAB_ON_PAXOS)
    raftlab_put_on_paxos(${name} PRIVATE)
  endif()
endfunction()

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
function(raftlab_unwatched_code name lab)
  folder_library(${name} OBJECT ${lab} UNWATCHED ${ARGN})
endfunction()
function(raftlab_test_program name lab host)
  add_executable(${name} $<TARGET_OBJECTS:nothing> ${ARGN} ${${lab}_own_objects})
  set(whole "${programs}/archives/lib${host}_archive.a" "${programs}/archives/lib${lab}_public_tests.a")
  # The lab's own archive comes first, because other labs may use the same names.
  set(support "${archives}")
  list(FILTER support INCLUDE REGEX "/lib${lab}_test_support[.]a$")
  # Only a student's own tests make the judge need the student's code. Without them, no edit links the judge again.
  if(host STREQUAL remote_host AND NOT ${lab}_own_objects)
    set(${lab}_libraries)
  endif()
  target_link_libraries(${name} PRIVATE -Wl,--whole-archive ${whole} -Wl,--no-whole-archive
    -Wl,--start-group ${${lab}_libraries} ${support} ${archives} -Wl,--end-group ${framework})
endfunction()

# ---- The labs. ----

# The code of each lab, without program.cc. From these archives, the linker takes only the needed objects.
foreach(lab ${all_labs})
  list(TRANSFORM ${lab}_given PREPEND "${share}/${lab}/")
  list(TRANSFORM ${lab}_ready PREPEND "${share}/${lab}/")
  set(sources ${${lab}_given} ${${lab}_sources})
  if(${lab}_ready AND CMAKE_BUILD_TYPE STREQUAL Release AND NOT LAB_SANITIZE)
    list(REMOVE_ITEM sources ${${lab}_ready})
    list(APPEND ${lab}_code "${programs}/archives/lib${lab}_ready.a")
  endif()
  if(LAB_ON_PAXOS AND "raft" IN_LIST ${lab}_builds_on AND NOT lab STREQUAL paxos)
    list(APPEND ${lab}_builds_on paxos)
    list(APPEND ${lab}_extra_tests "${share}/tests/paxos/paxos_pc_rules_test.cc")
  endif()
  if(sources OR ${lab}_optional_sources)
    folder_library(${lab} STATIC ${lab} ${sources})
    raftlab_add_optional_sources(${lab} ${${lab}_optional_sources})
    list(APPEND ${lab}_code ${lab})
  endif()
endforeach()

foreach(lab ${labs})
  foreach(each ${lab} ${${lab}_builds_on})
    list(APPEND ${lab}_libraries ${${each}_code})
  endforeach()
  if(${lab}_own_tests OR ${lab}_extra_tests)
    raftlab_unwatched_code(${lab}_own ${lab} ${${lab}_own_tests} ${${lab}_extra_tests})
    target_compile_options(${lab}_own PRIVATE "-iquote${share}/tests/${lab}")
    set_source_files_properties(${${lab}_own_tests} PROPERTIES COMPILE_OPTIONS "-includetests/harness/own_tests.h")
    set(${lab}_own_objects $<TARGET_OBJECTS:${lab}_own>)
  endif()

  folder_library(${lab}_program OBJECT ${lab} ${lab}/program.cc)
  raftlab_add_servers(${lab} ${${lab}_libraries})
  raftlab_add_test_programs(${lab} ${lab}/program.cc ${${lab}_sources})
endforeach()
