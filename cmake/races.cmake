# How code is compiled and linked for the race detector (sim/races/detector.h), or else for AddressSanitizer. No program
# links the compiler's own runtime for races. A student's folder and the installed library read this file, too.

# raftlab_race_options(RESULT FLAG...): the options of instrumented code. There are none if one of the flags asks for a
# sanitizer with its own view of the memory, because a compiler refuses two of them.
function(raftlab_race_options result)
  set(options -fsanitize=thread -fno-omit-frame-pointer)
  if("${ARGN}" MATCHES "-fsanitize=[a-z,-]*(address|thread|memory|leak)")
    set(options)
  elseif(CMAKE_CXX_COMPILER_ID MATCHES Clang)
    list(APPEND options -fno-sanitize-thread-func-entry-exit)
  else()
    list(APPEND options --param=tsan-instrument-func-entry-exit=0 -Wno-tsan -fno-gnu-unique)
  endif()
  # An unset variable gets a pattern, which sim/races/uninitialised.h recognises. g++ would lose it if it split a struct.
  if(options AND NOT "${ARGN}" MATCHES "-fsanitize=[a-z,-]*undefined")
    list(APPEND options -ftrivial-auto-var-init=pattern -fsanitize=bool -fno-sanitize-undefined-trap-on-error)
    if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
      list(APPEND options -fno-tree-sra)
    endif()
  endif()
  # A large frame touches each of its pages in turn, so it cannot jump over the guard below a fiber's stack. Older
  # versions of clang can do that only on x86.
  if(options AND (CMAKE_CXX_COMPILER_ID STREQUAL GNU OR CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64))
    list(APPEND options -fstack-clash-protection)
  endif()
  set(${result} ${options} PARENT_SCOPE)
endfunction()

# raftlab_sanitize_addresses(TARGET): the simulated world must tell AddressSanitizer about its stacks, and leave the heap
# to it. So the project compiles the installed sources again, and its programs take nothing from the archive.
function(raftlab_sanitize_addresses target)
  get_target_property(is_installed ${target} IMPORTED)
  set(sanitized ${target})
  if(is_installed)
    set(sanitized raftlab_sanitized_sim)
    get_target_property(folders ${target} INTERFACE_INCLUDE_DIRECTORIES)
    list(FILTER folders INCLUDE REGEX "/include/raftlab$")
    list(GET folders 0 folder)
    cmake_path(SET folder NORMALIZE "${folder}/../../lib/raftlab/sources")
    if(NOT TARGET ${sanitized})
      file(GLOB_RECURSE sources "${folder}/*.cc")
      add_library(${sanitized} OBJECT ${sources})
      target_link_libraries(${sanitized} PRIVATE ${target})
      target_include_directories(${sanitized} PRIVATE "${folder}")
      set_target_properties(${sanitized} PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0 EXCLUDE_FROM_ALL ON)
      set_source_files_properties("${folder}/sim/threads/posix.cc" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    endif()
    set_property(TARGET ${target} APPEND PROPERTY INTERFACE_SOURCES
                 "$<$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>:$<TARGET_OBJECTS:${sanitized}>>")
  endif()
  target_compile_options(${sanitized} PRIVATE -fsanitize=address)
  set_property(TARGET ${target} APPEND PROPERTY INTERFACE_LINK_OPTIONS -fsanitize=address)
endfunction()

# raftlab_instrument_users(TARGET): in another project, the C++ code that links the target has line tables, and is instrumented
# unless RAFTLAB_RACES is OFF. REQUIRES: the project has all its targets, because each of them may ask for a sanitizer.
function(raftlab_instrument_users target)
  string(TOUPPER "CMAKE_CXX_FLAGS_${CMAKE_BUILD_TYPE}" flags_of_type)
  set(flags -fsanitize=${LAB_SANITIZE})
  set(folders ${CMAKE_CURRENT_SOURCE_DIR})
  while(folders)
    list(POP_FRONT folders folder)
    get_directory_property(more DIRECTORY ${folder} SUBDIRECTORIES)
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    list(APPEND folders ${more})
    foreach(variable CMAKE_CXX_FLAGS ${flags_of_type})
      get_directory_property(more DIRECTORY ${folder} DEFINITION ${variable})
      list(APPEND flags ${more})
    endforeach()
    foreach(each ${targets})
      foreach(property COMPILE_OPTIONS INTERFACE_COMPILE_OPTIONS COMPILE_FLAGS)
        get_property(more TARGET ${each} PROPERTY ${property})
        list(APPEND flags ${more})
      endforeach()
    endforeach()
  endwhile()
  if(flags MATCHES "-fsanitize=[a-z,-]*address")
    raftlab_sanitize_addresses(${target})
  endif()
  set(is_users "$<NOT:$<BOOL:$<TARGET_PROPERTY:IS_RAFTLABS>>>")
  # Reports and warnings name lines, which needs line tables. This option would override the project's own level.
  string(REPLACE "$<CONFIG:Debug>:-g" "" flags "${flags}")  # as in sim/variables; the expression below respects it
  if(NOT flags MATCHES "(^|[ ;:])-g")
    set_property(TARGET ${target} APPEND PROPERTY INTERFACE_COMPILE_OPTIONS
                 "$<$<AND:$<COMPILE_LANGUAGE:C,CXX>,${is_users},$<NOT:$<CONFIG:Debug,RelWithDebInfo>>>:-gdwarf-4$<SEMICOLON>-g1>")
  endif()
  raftlab_race_options(options ${flags})
  if(options AND (RAFTLAB_RACES OR NOT DEFINED RAFTLAB_RACES))
    list(JOIN options "$<SEMICOLON>" options)
    set_property(TARGET ${target} APPEND PROPERTY INTERFACE_COMPILE_OPTIONS
                 "$<$<AND:$<COMPILE_LANGUAGE:CXX>,${is_users}>:${options}>")
  endif()
endfunction()
