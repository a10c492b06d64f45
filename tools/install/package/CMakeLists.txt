# The installed Raftlab, and its Debian packages (../README.md). cmake/library.cmake has the first of three components:
#
#   raftlab   the libraries and their headers
#   student   the command, the compiled public tests, and the students' tree; with raftlab, it is the package raftlab
#   staff     the programs that grade, and the whole source; it is the package raftlab-staff
if(NOT LAB_SOLUTION OR LAB_SANITIZE OR LAB_ON_PAXOS OR LAB_ON_PUBLISHED_RAFT OR NOT CMAKE_BUILD_TYPE STREQUAL Release)
  add_custom_target(raftlab_package COMMAND echo "lab: only a release build can be installed." COMMAND false)
  return()
endif()

set(programs lib/raftlab/programs)
add_custom_target(raftlab_student_package DEPENDS raftlab_libraries students_precompiled)
add_custom_target(raftlab_package DEPENDS raftlab_student_package)

# offer_to_clone(FILE PATH): a clone's students' package has a link at this path, in place of the installed file (../clone/links.py).
function(offer_to_clone file path)
  set_property(DIRECTORY APPEND_STRING PROPERTY clone_links "${path} $<PATH:RELATIVE_PATH,${file},${PROJECT_BINARY_DIR}>\n")
endfunction()

# install_programs(COMPONENT TARGET...): each keeps its path in the build folder, and loses its debug information.
function(install_programs component)
  set(top ${programs})
  set(group raftlab_student_package)
  if(component STREQUAL staff)
    set(top lib/raftlab-staff/programs)
    set(group raftlab_package)
  endif()
  add_dependencies(${group} ${ARGN})
  foreach(target ${ARGN})
    set(file $<TARGET_FILE:${target}>)
    set(mode PROGRAMS)
    if(target MATCHES "^(.*)_server$")
      set(file ${PROJECT_BINARY_DIR}/${CMAKE_MATCH_1}/lib${target}.so)
      set(mode FILES)
    endif()
    set(path "${top}/$<PATH:RELATIVE_PATH,${file},${PROJECT_BINARY_DIR}>")
    if(component STREQUAL student)
      offer_to_clone(${file} ${path})
    endif()
    install(${mode} ${file} DESTINATION "$<PATH:GET_PARENT_PATH,${path}>" COMPONENT ${component})
    install(CODE "execute_process(COMMAND \"${CMAKE_STRIP}\" --strip-unneeded --remove-section=.comment
      \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${path}\" COMMAND_ERROR_IS_FATAL ANY)" COMPONENT ${component})
  endforeach()
endfunction()

# install_archive(TARGET [OBJECTS...]): with objects, the target is a new archive of them.
function(install_archive target)
  if(ARGN)
    add_library(${target} STATIC ${ARGN})
    set_target_properties(${target} PROPERTIES LINKER_LANGUAGE CXX)
  endif()
  add_dependencies(raftlab_student_package ${target})
  install(FILES $<TARGET_FILE:${target}> DESTINATION ${programs}/archives COMPONENT student)
  if(NOT target MATCHES "_ready$")  # a folder of a clone compiles the given files itself
    offer_to_clone($<TARGET_FILE:${target}> ${programs}/archives/$<TARGET_FILE_NAME:${target}>)
  endif()
endfunction()

# install_staff_archive(TARGET OBJECTS): for the link of a course's tests (handout/course/CMakeLists.txt).
function(install_staff_archive target objects)
  # There may be no object. But CMake wants a source, and lintian wants code in each archive.
  file(CONFIGURE OUTPUT ${target}.cc CONTENT "void ${target}_archive() {}\n")
  add_library(${target} STATIC ${objects} ${CMAKE_CURRENT_BINARY_DIR}/${target}.cc)
  set_target_properties(${target} PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
  add_dependencies(raftlab_package ${target})
  set(folder lib/raftlab-staff/programs/archives)
  install(FILES $<TARGET_FILE:${target}> DESTINATION ${folder} COMPONENT staff)
  # A replay on the reference needs the debug information, which is large.
  install(CODE "execute_process(COMMAND \"${CMAKE_OBJCOPY}\" --compress-debug-sections --enable-deterministic-archives
    \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/${folder}/lib${target}.a\" COMMAND_ERROR_IS_FATAL ANY)" COMPONENT staff)
endfunction()

# needs_solution(RESULT LAB FILE): does the given file include a header of a solution, also through other headers?
function(needs_solution result lab file)
  set(${result} TRUE PARENT_SCOPE)
  set(todo ${lab}/${file})
  while(todo)
    list(POP_FRONT todo path)
    list(APPEND seen ${path})
    cmake_path(GET path PARENT_PATH folder)
    cmake_path(GET path FILENAME name)
    if(NOT folder OR (folder IN_LIST raftlab_labs AND NOT name IN_LIST ${folder}_given))
      return()
    elseif(folder IN_LIST raftlab_labs)
      file(STRINGS ${${folder}_root}/${path} includes REGEX "^ *# *include \"")
      list(TRANSFORM includes REPLACE "^[^\"]*\"([^\"]*)\".*" "\\1")
      list(APPEND todo ${includes})
      list(REMOVE_ITEM todo ${seen})
    endif()
  endwhile()
  set(${result} FALSE PARENT_SCOPE)
endfunction()

# ---- The commands. ----

install_programs(staff raftlab_staff raftlab_reference)
foreach(target raftlab raftlab_solution linearize_command raftlab_serve raftlab_wordcount node_host)
  if(TARGET ${target})  # a tree may lack some labs
    install_programs(student ${target})
  endif()
endforeach()
install(FILES ${PROJECT_BINARY_DIR}/grading/precompiled.h.gch DESTINATION ${programs}/cmake COMPONENT student)
offer_to_clone(${PROJECT_BINARY_DIR}/grading/precompiled.h.gch ${programs}/cmake/precompiled.h.gch)

# ---- The labs. ----

install_archive(local_host_archive $<TARGET_OBJECTS:local_host>)
install_archive(remote_host_archive $<TARGET_OBJECTS:remote_host>)
install_archive(sim_isolation)
install_archive(test_oracles)
set(facts "set(compiler \"${CMAKE_CXX_COMPILER}\")\nset(options ${raftlab_plain_options})\n")
list(JOIN raftlab_students_options " " options)
string(APPEND facts "set(precompiled_options ${options})\n")  # for ../portable/first_use.sh
# All that a folder of any lab needs from a clone (../clone/links.py), and all that a course's own lab needs from a checkout.
add_custom_target(raftlab_for_folder DEPENDS test_harness local_host_archive remote_host_archive sim_isolation raftlab_solution node_host
                  students_precompiled)
add_custom_target(raftlab_for_own_labs DEPENDS raftlab_for_folder raftlab_archives raftlab_variables)
foreach(lab ${raftlab_labs})
  install_programs(staff ${lab}_tests ${lab}_judge ${lab}_server)
  install_archive(${lab}_public_tests "$<FILTER:$<TARGET_OBJECTS:${lab}_test_objects>,EXCLUDE,_hidden_test[.]cc[.]o$>")
  get_target_property(type ${lab}_test_support TYPE)
  add_custom_target(${lab}_for_folder DEPENDS raftlab_for_folder ${lab}_public_tests)
  if(type STREQUAL STATIC_LIBRARY)
    install_archive(${lab}_test_support)
    add_dependencies(${lab}_for_folder ${lab}_test_support)
  endif()
  install_staff_archive(${lab}_hidden_tests "$<FILTER:$<TARGET_OBJECTS:${lab}_test_objects>,INCLUDE,_hidden_test[.]cc[.]o$>")
  set_source_files_properties(${PROJECT_BINARY_DIR}/${lab}/joined.o PROPERTIES GENERATED ON)
  install_staff_archive(${lab}_reference ${PROJECT_BINARY_DIR}/${lab}/joined.o)
  add_dependencies(${lab}_reference ${lab}_server)
  # All that the link of a course's tests needs from a checkout (handout/course/linking.py).
  add_custom_target(${lab}_for_course DEPENDS raftlab_archives ${lab}_for_folder ${lab}_hidden_tests ${lab}_reference raftlab_variables)
  if(TARGET ${lab}_play)
    install_archive(${lab}_play_archive $<TARGET_OBJECTS:test_play> $<TARGET_OBJECTS:${lab}_play>)
    install_programs(staff ${lab}_tests_play)  # a website records the scenarios with it
    set_target_properties(${lab}_tests_play PROPERTIES EXCLUDE_FROM_ALL OFF)  # `cmake --install` builds nothing
  endif()
  # A given source is ready if its object is the same for every student.
  set(given ${${lab}_given})
  list(FILTER given INCLUDE REGEX "[.](cc|cpp)$")
  list(REMOVE_ITEM given program.cc)
  set(ready)
  foreach(file ${given})
    needs_solution(is_students ${lab} ${file})
    if(NOT is_students)
      list(APPEND ready ${file})
    endif()
  endforeach()
  if(ready)
    list(TRANSFORM ready PREPEND ${${lab}_root}/${lab}/ OUTPUT_VARIABLE sources)
    raftlab_library(${lab}_ready INSTRUMENTED SOURCES ${sources} DEPS labrpc labgob sim)
    target_compile_options(${lab}_ready PRIVATE ${raftlab_variables_options})
    set_target_properties(${lab}_ready PROPERTIES UNITY_BUILD OFF EXPORT_COMPILE_COMMANDS OFF)
    install_archive(${lab}_ready)
  endif()
  string(APPEND facts "set(${lab}_ready ${ready})\n")
endforeach()
get_directory_property(links clone_links)
file(GENERATE OUTPUT clone_links.txt CONTENT "${links}")
file(CONFIGURE OUTPUT package.cmake @ONLY CONTENT "@facts@")
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/package.cmake DESTINATION ${programs} COMPONENT student)

# ---- The files from the source tree. The students' component is refused if it gives a secret away. ----

# The exercises keep their cache beside the build folder. Outside of build/, that place is not ours.
set(build ${PROJECT_BINARY_DIR})
cmake_path(GET build PARENT_PATH parent)
if(NOT parent STREQUAL ${PROJECT_SOURCE_DIR}/build)
  set(build ${CMAKE_CURRENT_BINARY_DIR}/release)
  file(CREATE_LINK .. ${build} SYMBOLIC)
endif()
foreach(component student staff)
  install(CODE "set(python \"\$ENV{RAFTLAB_PYTHON}\")
    if(NOT python)  # CMake runs without the launcher
      set(python python3)
    endif()
    execute_process(COMMAND \"${CMAKE_COMMAND}\" -E env \"PYTHONPATH=${PROJECT_SOURCE_DIR}\"
    \"RAFTLAB_ROOT=${PROJECT_SOURCE_DIR}\" \"RAFTLAB_BUILD=${build}\" \"\${python}\" -BPm tools.install.package
    ${component} ${PROJECT_VERSION} \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}\" COMMAND_ERROR_IS_FATAL ANY)"
    COMPONENT ${component})
endforeach()

include(debian.cmake)
