# What every folder's CMakeLists.txt is written with. One folder is one library of the same name.

include(${CMAKE_CURRENT_LIST_DIR}/dependencies.cmake)
include(GoogleTest)
include(${CMAKE_CURRENT_LIST_DIR}/races.cmake)
if(PROJECT_IS_TOP_LEVEL)  # another project gets no lab
  include(${CMAKE_CURRENT_LIST_DIR}/solution.cmake)
  include(${CMAKE_CURRENT_LIST_DIR}/lab_targets.cmake)
endif()

add_library(raftlab_flags INTERFACE)
# raftlab_code_options and raftlab_code_definitions change the compiled code, so grading uses them too.
# One object serves a program and a shared object alike; inside of either, a call is still a plain call.
set(raftlab_code_options -fPIC -fno-semantic-interposition)
# A seed must give the same run on Arm. There, char has no sign by default, and a * b + c is rounded only once.
list(APPEND raftlab_code_options -fsigned-char -ffp-contract=off)
# A function that ends without its return value stops the run there (sim/world/signals.cc). Otherwise any code may follow.
if(NOT LAB_SANITIZE MATCHES undefined)
  list(APPEND raftlab_code_options -fsanitize=return -fsanitize-undefined-trap-on-error)
endif()
# An index out of range ends the run there, in every build (sim/world/signals.cc).
set(raftlab_code_definitions -D_GLIBCXX_ASSERTIONS)
# In a lab's code, assert is evaluated, and a failure is a warning (sim/soft_assert.h).
set(raftlab_assert_options -UNDEBUG -DRAFTLAB_SOFT_ASSERT)
# Fields that {.name = ...} leaves out have their defaults.
target_compile_options(raftlab_flags INTERFACE -Wall -Wextra -Wno-missing-field-initializers ${raftlab_code_options})
# LAB_STAFF begin
target_compile_definitions(raftlab_flags INTERFACE LAB_SOLUTION=$<BOOL:${LAB_SOLUTION}>)
# LAB_STAFF end
target_include_directories(raftlab_flags INTERFACE ${PROJECT_SOURCE_DIR})
# LAB_STAFF begin
# Includes and reports name the files of the electives as students have them (handout/layout.py).
set(raftlab_electives ${PROJECT_SOURCE_DIR}/electives)
if(PROJECT_IS_TOP_LEVEL AND EXISTS ${raftlab_electives})
  target_include_directories(raftlab_flags INTERFACE ${raftlab_electives})
  foreach(kind debug macro)
    target_compile_options(raftlab_flags INTERFACE -f${kind}-prefix-map=${raftlab_electives}/=${PROJECT_SOURCE_DIR}/)
  endforeach()
endif()
# LAB_STAFF end
target_compile_definitions(raftlab_flags INTERFACE ${raftlab_code_definitions})
if(CMAKE_CXX_COMPILER_ID MATCHES Clang AND PROJECT_IS_TOP_LEVEL)
  target_compile_options(raftlab_flags INTERFACE -Wthread-safety -Werror -Wno-error=unused-value)
endif()
if(LAB_SANITIZE)
  target_compile_options(raftlab_flags INTERFACE -fsanitize=${LAB_SANITIZE} -fno-sanitize-recover=all)
  # With a sanitizer, g++ gives false warnings of this kind, such as for `return std::nullopt`.
  target_compile_options(raftlab_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
  target_link_options(raftlab_flags INTERFACE -fsanitize=${LAB_SANITIZE})
endif()

raftlab_race_options(raftlab_race_options -fsanitize=${LAB_SANITIZE} "${CMAKE_CXX_FLAGS}")

# An empty function does not use its parameters yet, nor the class its fields.
set(raftlab_unfinished_flags -Wno-unused-parameter $<$<CXX_COMPILER_ID:Clang>:-Wno-unused-private-field>)
# LAB_STAFF begin
if(LAB_SOLUTION)
  set(raftlab_unfinished_flags)
endif()
# LAB_STAFF end

# Most code is compiled with -O1. The first option is for the libraries in which runs spend their time. The second is for
# cold code: tools, reports and the bodies of tests.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  set(raftlab_quick_to_run -O2)
  set(raftlab_quick_to_compile -Og $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)  # <regex> causes false warnings
endif()
if(CMAKE_BUILD_TYPE STREQUAL Release AND CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # The compiler is faster if it collects no garbage below 1 GB, which is twice this parameter, and does not join large functions.
  list(APPEND raftlab_code_options -fno-inline-functions-called-once)
  target_compile_options(raftlab_flags INTERFACE --param=ggc-min-heapsize=500000 ${raftlab_code_options})
endif()

# By default, ccache keeps nothing that uses a precompiled header.
if(CMAKE_CXX_COMPILER_LAUNCHER MATCHES "ccache$")
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_DEPEND=1
       CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime)
endif()

# raftlab_precompile(TARGET HEADERS...): common headers, read once for all sources that reuse them from the target.
function(raftlab_precompile target)
  add_library(${target} OBJECT ${PROJECT_SOURCE_DIR}/cmake/precompiled.cc)
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:raftlab_flags,INTERFACE_COMPILE_OPTIONS>)
  target_compile_definitions(${target} PRIVATE ${raftlab_code_definitions})
  target_precompile_headers(${target} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/precompiled.h ${ARGN})
endfunction()
raftlab_precompile(raftlab_precompiled)
if(PROJECT_IS_TOP_LEVEL)  # another project gets no lab
  raftlab_precompile(solutions_precompiled)
  target_compile_options(solutions_precompiled PRIVATE ${raftlab_race_options} ${raftlab_assert_options})
  raftlab_precompile(plain_precompiled)  # for ./lab test --coverage, and for a student's own tests
  target_compile_options(plain_precompiled PRIVATE ${raftlab_assert_options})
  set_target_properties(plain_precompiled PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

# raftlab_link(TARGET targets...): the target and its users in this project get our flags. Other projects keep their own.
# Inside of another project, the names of our targets begin with raftlab_prefix.
function(raftlab_link target)
  if(PROJECT_IS_TOP_LEVEL)
    target_link_libraries(${target} PUBLIC $<BUILD_INTERFACE:raftlab_flags> ${ARGN})
    return()
  endif()
  target_link_libraries(${target} PRIVATE raftlab_flags)
  set_target_properties(${target} PROPERTIES IS_RAFTLABS ON)
  foreach(library ${ARGN})
    if(TARGET ${raftlab_prefix}${library})
      string(PREPEND library ${raftlab_prefix})
    endif()
    target_link_libraries(${target} PUBLIC ${library})
  endforeach()
endfunction()

# raftlab_instrument(TARGET): the race detector sees the target's code. Its options must come after our other flags.
function(raftlab_instrument target)
  target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:raftlab_flags,INTERFACE_COMPILE_OPTIONS> ${raftlab_race_options}
                         ${raftlab_assert_options})
  target_precompile_headers(${target} REUSE_FROM solutions_precompiled)
endfunction()

# raftlab_library(NAME [QUICK|INSTRUMENTED|INTO lower] [SOURCES a.cc...] DEPS targets...): by default from all sources of the
# current folder. A QUICK library runs faster, and takes longer to compile. The race detector sees the code of an INSTRUMENTED one.
#
# Libraries that use the same templates compile faster as one unit. So with INTO, the archive of that lower library gets
# the code, and NAME is an interface target. It has no DEPS of its own.
function(raftlab_library name)
  cmake_parse_arguments(ARG "QUICK;INSTRUMENTED" "INTO" "SOURCES;DEPS" ${ARGN})
  if(NOT ARG_SOURCES)
    file(GLOB ARG_SOURCES CONFIGURE_DEPENDS *.cc)
  endif()
  string(PREPEND name "${raftlab_prefix}")
  if(ARG_INTO)
    target_sources(${raftlab_prefix}${ARG_INTO} PRIVATE ${ARG_SOURCES})
    set_target_properties(${raftlab_prefix}${ARG_INTO} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
    add_library(${name} INTERFACE)
    target_link_libraries(${name} INTERFACE ${raftlab_prefix}${ARG_INTO})
    return()
  endif()
  add_library(${name} STATIC ${ARG_SOURCES})
  raftlab_link(${name} ${ARG_DEPS})
  if(ARG_QUICK)  # with -O2, g++ cannot use a header that was precompiled with -O1
    target_compile_options(${name} PRIVATE ${raftlab_quick_to_run})
  elseif(ARG_INSTRUMENTED)
    raftlab_instrument(${name})
  else()
    target_precompile_headers(${name} REUSE_FROM raftlab_precompiled)
  endif()
endfunction()

# raftlab_objects(NAME SOURCES a.cc... DEPS targets...): compiled once, and linked completely into each program that
# names it.
function(raftlab_objects name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  string(PREPEND name "${raftlab_prefix}")
  add_library(${name} OBJECT ${ARG_SOURCES})
  raftlab_link(${name} ${ARG_DEPS})
  target_precompile_headers(${name} REUSE_FROM raftlab_precompiled)
endfunction()

# raftlab_program(NAME main.cc targets...)
function(raftlab_program name main)
  add_executable(${name} ${main})
  target_link_libraries(${name} PRIVATE ${ARGN})
  target_precompile_headers(${name} REUSE_FROM raftlab_precompiled)
endfunction()

# raftlab_embed(TARGET FILES...): the target's sources may include "grading/reports/html/page.css.h", for example, which has the
# text of the file page.css as the constant embedded::page_css. So a program finds its pages on every machine.
function(raftlab_embed target)
  foreach(file ${ARGN})
    cmake_path(ABSOLUTE_PATH file NORMALIZE)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
    file(READ ${file} text)
    cmake_path(GET file FILENAME name)
    string(MAKE_C_IDENTIFIER ${name} name)
    cmake_path(RELATIVE_PATH file BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/embedded/${file}.h @ONLY CONTENT
"#pragma once
namespace embedded {
inline constexpr char @name@[] = R\"embedded(@text@)embedded\";
}
")
  endforeach()
  target_include_directories(${raftlab_prefix}${target} PRIVATE ${PROJECT_BINARY_DIR}/embedded)
endfunction()

# raftlab_read_list(RESULT JSON KEY...): the words of a list in a lab's manifest.
function(raftlab_read_list result json)
  string(JSON length LENGTH "${json}" ${ARGN})
  set(words)
  if(length GREATER 0)
    math(EXPR last "${length} - 1")
    foreach(i RANGE ${last})
      string(JSON word GET "${json}" ${ARGN} ${i})
      list(APPEND words "${word}")
    endforeach()
  endif()
  set(${result} "${words}" PARENT_SCOPE)
endfunction()

# raftlab_find_labs(RESULT): the folders with a manifest, lab.json, by the lab's name. For each LAB, also sets
# LAB_root (the folder with LAB/ and tests/LAB/), LAB_builds_on, LAB_stages, LAB_core and LAB_given.
function(raftlab_find_labs result)
  file(GLOB manifests CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/*/lab.json ${PROJECT_SOURCE_DIR}/electives/*/lab.json)
  set(named)
  foreach(manifest ${manifests})
    cmake_path(GET manifest PARENT_PATH folder)
    cmake_path(GET folder FILENAME lab)
    cmake_path(GET folder PARENT_PATH root)
    set(${lab}_root ${root} PARENT_SCOPE)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${manifest})
    file(READ ${manifest} json)
    string(JSON name ERROR_VARIABLE wrong GET "${json}" lab)
    if(wrong)
      message(FATAL_ERROR "${lab}/lab.json: ${wrong}")
    endif()
    list(APPEND named "${name}/${lab}")
    raftlab_read_list(builds_on "${json}" builds_on)
    if(LAB_ON_PAXOS AND "raft" IN_LIST builds_on AND NOT lab STREQUAL "paxos")
      list(APPEND builds_on paxos)
    endif()
    foreach(optional given core)
      set(words)
      string(JSON type ERROR_VARIABLE absent TYPE "${json}" ${optional})
      if(NOT absent)
        raftlab_read_list(words "${json}" ${optional})
      endif()
      set(${lab}_${optional} "${words}" PARENT_SCOPE)
    endforeach()
    set(stages)
    string(JSON length LENGTH "${json}" stages)
    math(EXPR last "${length} - 1")
    foreach(i RANGE ${last})
      string(JSON stage GET "${json}" stages ${i} name)
      list(APPEND stages ${stage})
    endforeach()
    set(${lab}_builds_on "${builds_on}" PARENT_SCOPE)
    set(${lab}_stages "${stages}" PARENT_SCOPE)
  endforeach()
  list(SORT named COMPARE NATURAL)
  list(TRANSFORM named REPLACE "^.*/" "")
  set(${result} "${named}" PARENT_SCOPE)
endfunction()

# raftlab_find_moved_labs(RESULT): "LAB FOLDER" for each lab whose solution in this build is not the one in its own folder.
function(raftlab_find_moved_labs result)
  set(moved)
  foreach(lab ${raftlab_labs})
    set(folder)
    if(DEFINED ${lab}_published)
      set(folder ${${lab}_published}/${lab})
    endif()
    # LAB_STAFF begin
    if(NOT LAB_SOLUTION AND EXISTS ${${lab}_root}/handout/skeletons/${lab})
      set(folder ${${lab}_root}/handout/skeletons/${lab})
    endif()
    # LAB_STAFF end
    if(folder)
      list(APPEND moved "${lab} ${folder}")
    endif()
  endforeach()
  set(${result} "${moved}" PARENT_SCOPE)
endfunction()

# raftlab_lab(LAB): the targets of the lab's code (solution.cmake). program.cc boots the servers on a machine.
function(raftlab_lab lab)
  set(solution_builder raftlab_solution)
  set(solution_host server_symbols)
  set(solution_framework ${PROJECT_SOURCE_DIR})
  set(solution_work ${PROJECT_SOURCE_DIR})
  set(solution_options_target solutions_precompiled)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  separate_arguments(solution_options UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}} -std=c++${CMAKE_CXX_STANDARD}")
  # The sources get what CMake would give them as sources of the target LAB, which includes raftlab_flags.
  get_directory_property(definitions COMPILE_DEFINITIONS)
  list(TRANSFORM definitions PREPEND -D)
  set(target_options "$<TARGET_PROPERTY:${lab},COMPILE_OPTIONS>"
      "-D$<JOIN:$<REMOVE_DUPLICATES:$<TARGET_PROPERTY:${lab},COMPILE_DEFINITIONS>>,$<SEMICOLON>-D>"
      "-I$<JOIN:$<REMOVE_DUPLICATES:$<TARGET_PROPERTY:${lab},INCLUDE_DIRECTORIES>>,$<SEMICOLON>-I>")
  list(APPEND solution_options ${definitions} ${target_options} ${raftlab_assert_options} ${raftlab_unfinished_flags})
  set(instrumented_precompiled solutions_precompiled)
  set(plain_precompiled plain_precompiled)
  foreach(kind instrumented plain)
    set(${kind}_header -include ${PROJECT_BINARY_DIR}/CMakeFiles/${${kind}_precompiled}.dir/cmake_pch.hxx)
  endforeach()
  set(${lab}_include_options)
  foreach(each ${lab} ${${lab}_builds_on})
    if(DEFINED ${each}_published)
      list(APPEND ${lab}_include_options "-iquote${${each}_published}")
    endif()
  endforeach()
  set(rarely_edited)
  # LAB_STAFF begin
  set(rarely_edited RARELY_EDITED)
  if(NOT LAB_SOLUTION)
    list(APPEND ${lab}_include_options "-iquote${PROJECT_SOURCE_DIR}/handout/skeletons" "-iquote${raftlab_electives}/handout/skeletons")
  endif()
  # LAB_STAFF end
  raftlab_find_moved_labs(moved)
  raftlab_describe_solution(${lab} ${rarely_edited} MOVED ${moved})
  raftlab_add_solution(${lab})
  raftlab_link(${lab} labrpc labgob sim)
  target_compile_options(${lab} INTERFACE ${raftlab_unfinished_flags})

  # No build needs this target. It puts the lab's sources into compile_commands.json, for editors and linters.
  file(GLOB sources CONFIGURE_DEPENDS ${${lab}_root}/${lab}/*.cc ${${lab}_root}/${lab}/*.cpp)
  list(FILTER sources INCLUDE REGEX "/[A-Za-z0-9_.-]+$")
  add_library(${lab}_for_editors OBJECT EXCLUDE_FROM_ALL ${sources})
  target_link_libraries(${lab}_for_editors PRIVATE ${lab})
  target_compile_options(${lab}_for_editors PRIVATE ${target_options})
  raftlab_instrument(${lab}_for_editors)
  set_target_properties(${lab}_for_editors PROPERTIES UNITY_BUILD OFF)

  # LAB_STAFF begin
  # For ./lab mutants, which compiles some of the objects anew and links them with the others.
  raftlab_include_options(includes ${lab})
  set(options ${solution_options} ${raftlab_solution_warnings} ${includes} ${raftlab_race_options} ${raftlab_variables_options}
      ${instrumented_header})
  file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/${lab}/compiler_options.txt CONTENT "$<JOIN:${options},\n>\n"
       CONDITION $<COMPILE_LANGUAGE:CXX> TARGET ${solution_options_target})
  # LAB_STAFF end
endfunction()

# raftlab_loads_servers(PROGRAM): the program loads a student's server at run time, so it keeps and exports all that a
# server may call.
function(raftlab_loads_servers program)
  set(libraries sim labgob ${raftlab_static_libraries})
  list(JOIN libraries "," libraries)
  set_target_properties(${program} PROPERTIES ENABLE_EXPORTS ON LINK_LIBRARY_OVERRIDE "WHOLE_ARCHIVE,${libraries}")
  # Whole libraries hold the functions, too, that sim/interpose.cc replaces. The first definition counts, and it is sim's.
  target_link_options(${program} PRIVATE -Wl,-z,muldefs,--no-as-needed)
endfunction()
