# The simulated world.
file(GLOB sources CONFIGURE_DEPENDS *.cc races/*.cc threads/*.cc world/*.cc)
raftlab_library(sim QUICK SOURCES ${sources}
  DEPS labgob recording ${raftlab_server_libraries} Boost::fiber Boost::context ${CMAKE_DL_LIBS})
set_target_properties(${raftlab_prefix}sim PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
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
