# The student's sources in a build. A student's folder gets the lists from its view, and does not use the first function.
# handout/own_files.py has the rule.

# raftlab_find_own_sources(LAB FOLDER): sets LAB_sources and LAB_optional_sources to the student's sources in FOLDER, in
# the order in which the linker should prefer them. REQUIRES: LAB_given and LAB_edited have the names from lab.json.
function(raftlab_find_own_sources lab folder)
  file(GLOB_RECURSE ignored CONFIGURE_DEPENDS "${folder}/*.c[cpx+]*")  # CMake runs again if a source comes or goes
  list(JOIN ${lab}_given , given)
  list(JOIN ${lab}_edited , edited)
  execute_process(COMMAND python3 -BEm handout.own_files ${lab} "${folder}" "${given}" "${edited}"
                  WORKING_DIRECTORY "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/.." OUTPUT_VARIABLE rows COMMAND_ERROR_IS_FATAL ANY)
  foreach(role source optional test)
    string(REGEX MATCHALL "\n${role} [^\n]*" ${role} "\n${rows}")
    list(TRANSFORM ${role} REPLACE "^\n${role} " "")
    list(TRANSFORM ${role} PREPEND "${folder}/")
  endforeach()
  set(${lab}_sources "${source}" PARENT_SCOPE)
  set(${lab}_optional_sources ${optional} ${test} PARENT_SCOPE)  # a tree runs only the tests in tests/
endfunction()

# raftlab_compile_leniently(TARGET): for the code of a lab; compile_or_skip.sh explains it.
function(raftlab_compile_leniently target)
  set(launcher bash "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/compile_or_skip.sh" ${CMAKE_CXX_COMPILER_LAUNCHER})
  set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher}")
  # `int term_ = 0;` in a function hides the member, and no report could tell that.
  target_compile_options(${target} PRIVATE -Wshadow -Wno-error=shadow)
endfunction()

# raftlab_add_optional_sources(TARGET SOURCE...): the lab's library also gets these sources, after its others. If one of them
# does not compile, the build goes on without it.
function(raftlab_add_optional_sources target)
  if(ARGN)
    target_sources(${target} PRIVATE ${ARGN})
    set_source_files_properties(${ARGN} PROPERTIES COMPILE_DEFINITIONS RAFTLAB_OPTIONAL_SOURCE)
  endif()
endfunction()
