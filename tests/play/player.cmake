# The player of scenarios, for tests/CMakeLists.txt. Nothing here is built before a program needs it.

# All labs with scenarios use Raft's adapter, and one unit compiles faster than two.
file(GLOB sources CONFIGURE_DEPENDS play/*.cc raft/play/*_adapter.cc)
raftlab_objects(test_play SOURCES ${sources} DEPS test_harness)
set_target_properties(test_play PROPERTIES EXCLUDE_FROM_ALL ON UNITY_BUILD_BATCH_SIZE 0)
target_compile_options(test_play PRIVATE ${raftlab_quick_to_compile})

foreach(lab ${raftlab_labs})
  if(EXISTS ${${lab}_root}/tests/${lab}/play/lab.cc)
    raftlab_objects(${lab}_play SOURCES ${${lab}_root}/tests/${lab}/play/lab.cc DEPS test_harness)
    set_target_properties(${lab}_play PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endforeach()

# cmake/lab_targets.cmake needs this.
function(raftlab_link_player name lab)
  target_link_libraries(${name} PRIVATE test_play ${lab}_play)
endfunction()
