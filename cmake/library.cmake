# Raftlab as a library for other projects (docs/library.md): the targets raftlab::NAME, and the installed files
# that find_package(raftlab) reads.

# The harness of another project: its host. Only the libraries below it call the host, so the archive is linked whole.
# An export does not rename the targets inside of LINK_LIBRARY, so the archive has its public name there.
raftlab_library(project_host SOURCES ${PROJECT_SOURCE_DIR}/tests/harness/project_host.cc DEPS test_cluster)
add_library(raftlab_harness INTERFACE)
target_link_libraries(raftlab_harness INTERFACE
  $<LINK_LIBRARY:WHOLE_ARCHIVE,raftlab::project_host> ${raftlab_prefix}test_cluster ${raftlab_prefix}linearizability)
set_target_properties(raftlab_harness PROPERTIES EXPORT_NAME harness)
# CMake adds a link directory to the run path of a program, where a replay finds the plugin for variables.
set(raftlab_plugin_folder lib/raftlab/programs/tests)
target_link_directories(raftlab_harness INTERFACE
  $<BUILD_INTERFACE:${PROJECT_BINARY_DIR}/tests> $<INSTALL_INTERFACE:${raftlab_plugin_folder}>)
add_dependencies(raftlab_harness raftlab_variables)
add_library(raftlab::harness ALIAS raftlab_harness)

set(archives labgob labgob_json sim report linearizability test_harness project_host)
set(libraries ${archives} viewer labrpc test_cluster)
foreach(name ${libraries})
  set(library ${raftlab_prefix}${name})
  add_library(raftlab::${name} ALIAS ${library})
  target_compile_features(${library} INTERFACE cxx_std_20)
  target_compile_definitions(${library} INTERFACE ${raftlab_code_definitions})
  if(PROJECT_IS_TOP_LEVEL)
    target_include_directories(${library} INTERFACE $<INSTALL_INTERFACE:include/raftlab>)
  else()
    target_include_directories(${library} SYSTEM INTERFACE ${PROJECT_SOURCE_DIR})
  endif()
  if(LAB_SANITIZE)
    target_link_options(${library} INTERFACE -fsanitize=${LAB_SANITIZE})
  endif()
endforeach()

if(NOT PROJECT_IS_TOP_LEVEL)
  # Without optimisation, code on a server's fiber would call the project's instrumented copies of small templates.
  foreach(name sim labgob report)
    target_compile_options(${raftlab_prefix}${name} PRIVATE -O2)
  endforeach()
  # The line of a change is found by frame pointers, through the hooks in sim.
  target_compile_options(${raftlab_prefix}sim PRIVATE -fno-omit-frame-pointer)
  cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL raftlab_instrument_users raftlab_sim)
  return()
endif()

add_custom_target(raftlab_archives DEPENDS ${archives})
add_custom_target(raftlab_libraries DEPENDS raftlab_archives raftlab_variables)

include(CMakePackageConfigHelpers)
set(package ${PROJECT_BINARY_DIR}/raftlab_package)
configure_file(cmake/raftlabConfig.cmake.in ${package}/raftlabConfig.cmake @ONLY)
configure_file(cmake/races.cmake ${package}/races.cmake COPYONLY)
write_basic_package_version_file(${package}/raftlabConfigVersion.cmake COMPATIBILITY SameMajorVersion)

# The component "raftlab" is the students' whole package. "raftlab_library" has only these files, and needs only the
# target raftlab_libraries.
install(TARGETS ${libraries} raftlab_harness EXPORT raftlab ARCHIVE DESTINATION lib/raftlab COMPONENT raftlab)
install(TARGETS ${archives} ARCHIVE DESTINATION lib/raftlab COMPONENT raftlab_library EXCLUDE_FROM_ALL)
raftlab_install_unpacked_boost(COMPONENT raftlab)
raftlab_install_unpacked_boost(COMPONENT raftlab_library EXCLUDE_FROM_ALL)
# A clone builds only the archives that its folders need. find_package() demands all files, so the others are empty.
set(for_folders COMPONENT raftlab_for_folders EXCLUDE_FROM_ALL)
install(TARGETS ${archives} ARCHIVE DESTINATION lib/raftlab OPTIONAL ${for_folders})
foreach(name ${archives})
  set(archive "\${CMAKE_INSTALL_PREFIX}/lib/raftlab/lib${name}.a")
  install(CODE "if(NOT EXISTS \"${archive}\")
      file(WRITE \"${archive}\" \"!<arch>\\n\")
    endif()" ${for_folders})
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cmake/installed_headers.txt)
file(STRINGS cmake/installed_headers.txt raftlab_installed_headers REGEX "^[a-z]")
foreach(component "COMPONENT;raftlab" "COMPONENT;raftlab_library;EXCLUDE_FROM_ALL" "${for_folders}")
  foreach(header ${raftlab_installed_headers})
    cmake_path(GET header PARENT_PATH folder)
    install(FILES ${header} DESTINATION include/raftlab/${folder} ${component})
  endforeach()
  # For a project with AddressSanitizer (races.cmake).
  install(DIRECTORY sim labrpc DESTINATION lib/raftlab/sources ${component} PATTERN *.txt EXCLUDE PATTERN isolation EXCLUDE
          PATTERN variables EXCLUDE REGEX "/(sim|labrpc)/README.md$" EXCLUDE)
  # It is missing without libdw, and in a clone whose folders have not needed it yet.
  install(FILES ${PROJECT_BINARY_DIR}/tests/libraftlab_variables.so DESTINATION ${raftlab_plugin_folder} OPTIONAL ${component})
  install(DIRECTORY ${package}/ DESTINATION lib/cmake/raftlab ${component})
  install(EXPORT raftlab NAMESPACE raftlab:: FILE raftlabTargets.cmake DESTINATION lib/cmake/raftlab ${component})
endforeach()
