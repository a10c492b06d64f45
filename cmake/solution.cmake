# A lab's solution in a build. CMake compiles none of its sources. Each build runs the program raftlab_solution, which makes
# the same plan as ./lab submit and the grader (tools/runner/solution/plan.h), and has its own cache of objects.
#
# A tree, a student's folder (tools/install/folder/) and a course (handout/course/) set these variables first:
#
#   solution_builder                           that program, as a target or a path
#   solution_host                              a program in tests/ of the build that exports all that a server may call
#   solution_framework, solution_work          the tree with the given files, and the tree with the student's
#   solution_our_folders                       all other places of Raftlab's headers
#   solution_options                           for all code of a lab
#   solution_options_target                    any target, because a generator expression about the compiler needs one
#   instrumented_header, plain_header           the options that include the common headers, with and without the race detector
#   instrumented_precompiled, plain_precompiled the targets or files that have these headers precompiled, if any

# A replay needs the types of a lab's code to show its variables (sim/variables/README.md). It needs no locations of local
# variables, which are slow to compute. These options change no machine code, so the grader goes without them.
set(raftlab_variables_options $<$<NOT:$<CONFIG:Debug>>:-g2> $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU>>:-fno-var-tracking>)

# `int term_ = 0;` in a function hides the member, and no report could tell that. The third warning is about headers, and g++
# takes the sources of a unit for headers.
set(raftlab_solution_warnings -Wshadow -Wno-error=shadow $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# Unless it is told the format of an object, GNU nm loads the linker plugins. Where clang is installed, that takes twenty
# times as long as the listing. Other programs called nm lack the option.
set(raftlab_nm_options --target=elf64-little)
execute_process(COMMAND ${CMAKE_NM} ${raftlab_nm_options} -D ${CMAKE_COMMAND} RESULT_VARIABLE nm_fails OUTPUT_QUIET ERROR_QUIET)
if(nm_fails)
  set(raftlab_nm_options)
endif()

# raftlab_counting_options(RESULT LAB): for ./lab test --coverage. Early inlining gives the count of a line to the functions
# that the line calls.
function(raftlab_counting_options result lab)
  set(${result} --coverage -fprofile-filter-files=${lab}/[^/]*$ $<$<CONFIG:Release>:-Og>
      $<$<CXX_COMPILER_ID:GNU>:-fno-early-inlining> $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized> PARENT_SCOPE)
endfunction()

# raftlab_include_options(RESULT LAB): where the code of a lab finds the student's headers, in addition to the top of the tree.
function(raftlab_include_options result lab)
  set(options ${${lab}_include_options})
  foreach(each ${lab} ${${lab}_builds_on})  # for #include <log.h>
    set(top ${solution_work})
    if(DEFINED raftlab_electives)  # Raftlab's own tree
      set(top ${${each}_root})
    endif()
    list(APPEND options "-idirafter${top}/${each}")
  endforeach()
  if(LAB_ON_PAXOS AND "paxos" IN_LIST ${lab}_builds_on)  # another raft/raft.h comes first
    file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/on_paxos/raft/raft.h CONTENT
         "#pragma once\n#include \"paxos/paxos_log.h\"\nnamespace raft {\nusing Raft = paxos::PaxosLog;\n}\n")
    list(PREPEND options "-iquote${PROJECT_BINARY_DIR}/on_paxos")
  endif()
  set(${result} "${options}" PARENT_SCOPE)
endfunction()

# raftlab_request(STRING|LIST|BOOL KEY VALUE...): appends a member of a JSON object to the variable `request`.
function(raftlab_request type key)
  set(json "${ARGN}")
  list(TRANSFORM json REPLACE "([\\\"])" "\\\\\\1")
  list(TRANSFORM json REPLACE "\t" "\\\\t")
  list(JOIN json "\", \"" json)
  if(type STREQUAL "BOOL")
    set(json "$<IF:$<BOOL:${json}>,true,false>")
  elseif(type STREQUAL "STRING" OR ARGC GREATER 2)
    set(json "\"${json}\"")
  endif()
  if(type STREQUAL "LIST")
    set(json "[${json}]")
  endif()
  set(request "${request},\n\"${key}\": ${json}" PARENT_SCOPE)
endfunction()

# raftlab_write_command(FILE OPTION...): writes a compiler command, one argument per line. This file is not JSON, because an
# option may be a generator expression, and CMake 3.25 cannot escape the result of one.
function(raftlab_write_command file)
  set(command ${CMAKE_CXX_COMPILER_LAUNCHER} ${CMAKE_CXX_COMPILER} ${ARGN})
  list(TRANSFORM command REPLACE "^.*TARGET_PROPERTY.*$" "$<JOIN:\\0,\n>")  # it expands to a list
  list(JOIN command "\n" lines)
  file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/${file} CONTENT "${lines}\n"
       CONDITION $<COMPILE_LANGUAGE:CXX> TARGET ${solution_options_target})
endfunction()

# raftlab_precompiled_files(RESULT TARGET_OR_FILE)
function(raftlab_precompiled_files result)
  set(files ${ARGN})
  if(TARGET "${ARGN}")
    set(header ${PROJECT_BINARY_DIR}/CMakeFiles/${ARGN}.dir/cmake_pch.hxx)
    set(files ${header}.gch ${header}.pch)
  endif()
  set(${result} "${files}" PARENT_SCOPE)
endfunction()

# raftlab_describe_solution(LAB [RARELY_EDITED] [MOVED "LAB FOLDER"...] [READY "SOURCE ARCHIVE"...]): writes LAB/request.json for
# tools/runner/solution/local_build.cc. With RARELY_EDITED, the first build joins all sources that it can. MOVED names the labs whose
# solutions lie in another folder. A READY given source is compiled already.
function(raftlab_describe_solution lab)
  cmake_parse_arguments(ARG RARELY_EDITED "" "MOVED;READY" ${ARGN})
  set(request "")
  raftlab_request(STRING framework "${solution_framework}")
  raftlab_request(STRING work "${solution_work}")
  raftlab_request(LIST our_folders ${PROJECT_BINARY_DIR} ${solution_our_folders})
  raftlab_request(LIST moved ${ARG_MOVED})
  raftlab_request(LIST ready ${ARG_READY})
  raftlab_request(BOOL rarely_edited ${ARG_RARELY_EDITED})
  set(on_paxos NO)
  if(LAB_ON_PAXOS AND "paxos" IN_LIST ${lab}_builds_on)
    set(on_paxos YES)
  endif()
  raftlab_request(BOOL on_paxos ${on_paxos})

  raftlab_request(STRING compiler ${CMAKE_CXX_COMPILER})
  raftlab_include_options(includes ${lab})
  set(options ${solution_options} ${raftlab_solution_warnings} ${includes})
  raftlab_write_command(${lab}/objects.command ${options} ${raftlab_race_options} ${raftlab_variables_options} ${instrumented_header})
  raftlab_precompiled_files(files ${instrumented_precompiled})
  raftlab_request(LIST objects_depends ${files})
  raftlab_counting_options(counting ${lab})
  raftlab_write_command(${lab}/covered.command ${options} ${counting} ${plain_header})
  raftlab_precompiled_files(files ${plain_precompiled})
  raftlab_request(LIST covered_depends ${files})

  set(linker ${CMAKE_LINKER})
  if(linker MATCHES "lld[-0-9]*$")  # CMake's choice for clang, if it is installed; it has no --force-group-allocation
    set(linker ld)
  endif()
  raftlab_request(STRING linker ${linker})
  raftlab_request(STRING nm ${CMAKE_NM})
  raftlab_request(LIST nm_options ${raftlab_nm_options})
  raftlab_request(STRING objcopy ${CMAKE_OBJCOPY})
  list(LENGTH raftlab_race_options own_templates)
  raftlab_request(BOOL own_templates ${own_templates})
  set(link_options ${raftlab_fast_linker})
  set(node_host "")
  if(LAB_SANITIZE)
    list(APPEND link_options -fsanitize=${LAB_SANITIZE})
  elseif(NOT CMAKE_CROSSCOMPILING)  # ldd cannot read a program of another machine
    set(node_host ${PROJECT_BINARY_DIR}/tests/${solution_host})
  endif()
  raftlab_request(LIST link_options ${link_options})
  raftlab_request(STRING node_host ${node_host})
  string(SUBSTRING "${request}" 1 -1 members)  # without the first comma
  file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/${lab}/request.json CONTENT "{${members}\n}\n")
endfunction()

# raftlab_build_step(TARGET LAB HEADERS [--covered] BYPRODUCTS file...): the step runs in each build, because only the plan knows
# its inputs. It has the terminal, so that a student sees each error at once; the launcher hides its own line.
function(raftlab_build_step target lab headers)
  cmake_parse_arguments(ARG "" "" BYPRODUCTS ${ARGN})
  list(TRANSFORM ARG_BYPRODUCTS PREPEND ${PROJECT_BINARY_DIR}/${lab}/)
  add_custom_target(${target} COMMAND ${solution_builder} ${PROJECT_BINARY_DIR} ${lab} ${ARG_UNPARSED_ARGUMENTS}
                    BYPRODUCTS ${ARG_BYPRODUCTS} COMMENT "Re-checking the solution of ${lab}" USES_TERMINAL VERBATIM)
  foreach(needed ${instrumented_precompiled} ${headers})
    if(TARGET ${needed})
      add_dependencies(${target} ${needed})
    endif()
  endforeach()
  if(NOT LAB_SANITIZE)  # its symbols tell which libraries a server may use
    add_dependencies(${target} ${solution_host})
  endif()
endfunction()

# raftlab_add_solution(LAB): the targets of a lab's code. tools/runner/solution/local_outputs.h explains the files.
#
#   LAB_server           LAB/libLAB_server.so, which a host loads
#   LAB_joined           the step that makes all these files
#   LAB, LAB_program     libraries with the same objects, without program.cc and with it
#   LAB_covered          LAB/covered.o
function(raftlab_add_solution lab)
  set(folder ${PROJECT_BINARY_DIR}/${lab})
  raftlab_build_step(${lab}_joined ${lab} "" BYPRODUCTS joined.o program.o archived.txt solution_version.cc)
  raftlab_build_step(${lab}_covered ${lab} "${plain_precompiled}" --covered BYPRODUCTS covered.o)

  # Only a library has a $<TARGET_FILE>. The step has linked this one already, so CMake's link only renews its date.
  add_library(${lab}_server MODULE ${folder}/joined.o)
  set(renew sh "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/renew_date.sh" ${folder}/lib${lab}_server.so)
  set_target_properties(${lab}_server PROPERTIES LINKER_LANGUAGE CXX LIBRARY_OUTPUT_DIRECTORY ${folder}
                        CXX_LINKER_LAUNCHER "${renew}")
  add_dependencies(${lab}_server ${lab}_joined)

  # CMake cannot archive objects that it does not know. So the plan's objects are added to the archive that it has made.
  add_library(${lab} STATIC ${folder}/solution_version.cc)
  add_custom_command(TARGET ${lab} POST_BUILD COMMAND ${CMAKE_AR} qsD $<TARGET_FILE:${lab}> @${folder}/archived.txt VERBATIM)
  raftlab_include_options(includes ${lab})
  target_compile_options(${lab} INTERFACE ${includes})
  add_library(${lab}_program STATIC ${folder}/program.o)
  target_link_libraries(${lab}_program PUBLIC ${lab})
  set_target_properties(${lab} ${lab}_program PROPERTIES LINKER_LANGUAGE CXX UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
  foreach(target ${lab} ${lab}_program)
    add_dependencies(${target} ${lab}_server)
  endforeach()
endfunction()
