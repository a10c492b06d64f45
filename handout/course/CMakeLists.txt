# Links a course's tests and labs with the framework that is built already. linking.py configures this project, and writes
# the file course.cmake into its build folder:
#
#   facts            the package's file with compiler and options (tools/install/package/CMakeLists.txt), if it exists
#   tree             Raftlab's sources, with the course's files among them
#   libraries        the archives of the framework
#   support          the course's sources without a test
#   players          the course's sources for `./lab play`, which are compiled only for their symbols
#   for_students     whether the tree has the files as students get them
#   labs             the labs with tests of the course
#   local, remote    the archives of the two hosts
#   own_labs         the labs whose servers are built here; then also all_labs, with LAB_builds_on and LAB_given
#   programs         Raftlab's programs, which build these servers
#
# and for each lab LAB_sources, LAB_whole (the archives of its tests), LAB_support and LAB_reference. designs.cmake may
# call add_solution() and add_design().
cmake_minimum_required(VERSION 3.25)

include("${CMAKE_BINARY_DIR}/course.cmake")
if(facts)
  include("${facts}")
  set(CMAKE_CXX_COMPILER "${compiler}")
else()
  set(options -std=c++20)
endif()
include("${tree}/cmake/ignore_conda.cmake")
project(raftlab_course LANGUAGES CXX)
raftlab_ignore_conda()
cmake_path(SET tools NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
list(APPEND CMAKE_PREFIX_PATH "${tools}")  # an environment of conda has the libraries beside the compiler
include("${tree}/cmake/dependencies.cmake")
include("${tree}/cmake/lab_targets.cmake")
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

if(own_labs)
  # The servers are built as in a student's folder, with the grader's options and its precompiled headers.
  include("${tree}/cmake/races.cmake")
  include("${tree}/cmake/solution.cmake")
  raftlab_race_options(raftlab_race_options ${options})
  set(solution_builder "${programs}/runner/raftlab_solution")
  set(solution_host node_host)
  set(solution_framework "${tree}")
  set(solution_work "${tree}")
  set(solution_our_folders "${programs}")
  list(GET own_labs 0 first)
  set(solution_options_target ${first}_given_files)
  set(solution_options ${options} -w -DLAB_SOLUTION=1 "-I${PROJECT_BINARY_DIR}/precompiled" "-I${tree}"
      $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000> $<$<CXX_COMPILER_ID:GNU>:-fno-var-tracking>
      "-ffile-prefix-map=${tree}/=" "-fdebug-prefix-map=${PROJECT_BINARY_DIR}=")
  set(instrumented_precompiled "${programs}/grading/precompiled.h.gch")
  set(instrumented_header -include cmake/precompiled.h)
  file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/precompiled/cmake ${PROJECT_BINARY_DIR}/tests)
  file(CREATE_LINK "${instrumented_precompiled}" ${PROJECT_BINARY_DIR}/precompiled/cmake/precompiled.h.gch SYMBOLIC)
  file(CREATE_LINK "${programs}/tests/node_host" ${PROJECT_BINARY_DIR}/tests/node_host SYMBOLIC)
  add_custom_target(node_host)
  foreach(lab ${all_labs})
    raftlab_describe_solution(${lab} RARELY_EDITED)
  endforeach()
  foreach(lab ${own_labs})
    raftlab_add_solution(${lab})
    raftlab_add_given_files(${lab})
    set(${lab}_reference ${PROJECT_BINARY_DIR}/${lab}/joined.o)
    set(${lab}_whole $<TARGET_OBJECTS:${lab}_given_files>)
  endforeach()
endif()

# The judge has no soft assertions. The map keeps the place of the course out of the judge's version.
list(REMOVE_ITEM options -UNDEBUG -DRAFTLAB_SOFT_ASSERT)
if(for_students)
  # A student's debug build keeps the calls in assertions, and those that the optimiser would remove.
  list(APPEND options -O0 -UNDEBUG)
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
endif()
add_compile_options(${options} -Wall -Wextra -Wno-missing-field-initializers -DLAB_SOLUTION=1 "-I${tree}" "-I${tree}/report"
                    "-ffile-prefix-map=${tree}/=" "-fdebug-prefix-map=${PROJECT_BINARY_DIR}="
                    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
add_compile_options("SHELL:-include cmake/precompiled.h")  # as in the tree, so a test may rely on the common headers
add_link_options(${raftlab_fast_linker} $<$<CXX_COMPILER_ID:GNU>:-fno-use-linker-plugin> -Wl,-u,raftlab_has_explain)
link_libraries(Boost::headers nlohmann_json::nlohmann_json)
set(others GTest::gtest ${raftlab_server_libraries} Boost::fiber Boost::context ${CMAKE_DL_LIBS})

list(TRANSFORM support PREPEND "${tree}/")
if(support)
  add_library(course_support STATIC ${support})
  set(support course_support)
endif()
list(TRANSFORM players PREPEND "${tree}/")
if(players)
  add_library(course_players OBJECT ${players})
endif()

# add_tests(NAME LAB ARCHIVE...): a program with all tests of the lab, and the whole of these archives.
function(add_tests name lab)
  add_executable(${name} $<TARGET_OBJECTS:${lab}_course>)
  # The lab's own archive comes first, because other labs may use the same names.
  target_link_libraries(${name} PRIVATE -Wl,--whole-archive ${ARGN} ${${lab}_whole} -Wl,--no-whole-archive
                        -Wl,--start-group ${support} ${${lab}_support} ${libraries} -Wl,--end-group ${others})
endfunction()

# add_solution(NAME FOLDER SOURCE...): objects of a lab. The headers in FOLDER come before those of the reference.
function(add_solution name folder)
  add_library(${name} OBJECT ${ARGN})
  target_compile_options(${name} PRIVATE -w "-iquote${folder}")
  set_target_properties(${name} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
endfunction()

# add_design(NAME LAB SOLUTION...): the lab's tests on another solution, and on those of the labs below it.
function(add_design name lab)
  add_tests(${name} ${lab} "${local}")
  target_link_libraries(${name} PRIVATE ${ARGN})
endfunction()

foreach(lab ${labs})
  list(TRANSFORM ${lab}_sources PREPEND "${tree}/")
  add_library(${lab}_course OBJECT ${${lab}_sources})
  add_tests(${lab}_tests ${lab} "${local}" "${${lab}_reference}")
  add_tests(${lab}_judge ${lab} "${remote}")
  if(lab IN_LIST own_labs)
    add_dependencies(${lab}_tests ${lab}_server ${lab}_given_files)
    add_dependencies(${lab}_judge ${lab}_given_files)
  endif()
endforeach()
include("${CMAKE_BINARY_DIR}/designs.cmake" OPTIONAL)
