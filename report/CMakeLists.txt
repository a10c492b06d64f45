# Reports and pictures of runs. The tools use text/ and viewer/ without the simulator.
file(GLOB sources CONFIGURE_DEPENDS text/*.cc viewer/*.cc)
raftlab_library(viewer INTO labgob_json SOURCES ${sources})
file(GLOB page RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS viewer/*.html viewer/*.css viewer/*.js)
raftlab_embed(labgob_json ${page})

file(GLOB sources CONFIGURE_DEPENDS *.cc story/*.cc)
raftlab_library(report SOURCES ${sources} DEPS viewer sim)
target_compile_options(${raftlab_prefix}report PRIVATE ${raftlab_quick_to_compile})
# The tests of a lab include "viewer/facts.h".
target_include_directories(${raftlab_prefix}report INTERFACE $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>
                                                             $<INSTALL_INTERFACE:include/raftlab/report>)
