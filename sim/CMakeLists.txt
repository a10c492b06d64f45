# The simulated world.
file(GLOB sources CONFIGURE_DEPENDS *.cc races/*.cc threads/*.cc world/*.cc)
set(libraries labgob ${raftlab_server_libraries} Boost::fiber Boost::context ${CMAKE_DL_LIBS})
# These define functions under the system's names, or silence a warning.
set(replacements threads/posix.cc threads/abseil.cc)
set_source_files_properties(${replacements} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# The inner loops of a run are one optimised unit, with labrpc/. The other sources are compiled with the
# precompiled header, which rules out -O2. Another project needs all of them optimised (cmake/library.cmake).
if(PROJECT_IS_TOP_LEVEL)
  file(GLOB cold world/*.cc ${replacements})
  list(FILTER cold EXCLUDE REGEX "/(evidence|excuses|trace|world)[.]cc$")
  list(REMOVE_ITEM sources ${cold})
  raftlab_objects(sim_cold SOURCES ${cold} DEPS ${libraries})
  list(APPEND sources $<TARGET_OBJECTS:sim_cold>)
endif()
raftlab_library(sim QUICK SOURCES ${sources} DEPS ${libraries})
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
