# The simulated world.
file(GLOB sources CONFIGURE_DEPENDS *.cc races/*.cc threads/*.cc world/*.cc)
raftlab_library(sim QUICK SOURCES ${sources}
  DEPS labgob recording ${raftlab_server_libraries} Boost::fiber Boost::context ${CMAKE_DL_LIBS})
# As one unit, the library would keep one core busy long after the others are done. So it has three of about the same size:
# the machines, the world with labrpc/, and the reports. The inner loops of a run stay within one of the first two.
set_target_properties(${raftlab_prefix}sim PROPERTIES UNITY_BUILD_MODE GROUP)
foreach(source ${sources})
  if(source MATCHES "/world/(equal_timeouts|evidence|excuses|processor|run|situation|trace|world)[.]cc$")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP world)
  elseif(source MATCHES "/world/[^/]*$")
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP reports)
  else()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP machines)
  endif()
endforeach()
file(GLOB network CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/labrpc/*.cc)
set_source_files_properties(${network} PROPERTIES UNITY_GROUP world)
# These define functions under the system's names, or silence a warning.
set_source_files_properties(threads/posix.cc threads/abseil.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_subdirectory(variables)
if(NOT PROJECT_IS_TOP_LEVEL)
  return()
endif()

# Isolated servers have two ends: sim_isolation is in the judge, and sim_node in the node host.
file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} isolation/*.cc)
set(node_sources isolation/lockdown.cc isolation/node_process.cc)
list(REMOVE_ITEM sources ${node_sources} isolation/node_host.cc)
raftlab_library(sim_isolation QUICK SOURCES ${sources} DEPS sim)

find_package(PkgConfig REQUIRED)
set(CMAKE_FIND_LIBRARY_SUFFIXES .a .so)  # statically, as in raftlab_link_statically
pkg_check_modules(SECCOMP REQUIRED IMPORTED_TARGET GLOBAL libseccomp)
raftlab_library(sim_node SOURCES ${node_sources} DEPS sim_isolation PkgConfig::SECCOMP)
