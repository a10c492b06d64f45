# The libraries of other projects that the framework links.

# A project that includes Raftlab may build these three itself.
if(NOT TARGET nlohmann_json::nlohmann_json)
  find_package(nlohmann_json REQUIRED)
endif()
if(NOT TARGET absl::strings)
  find_package(absl REQUIRED)
endif()
if(NOT TARGET GTest::gtest)
  find_package(GTest REQUIRED)
endif()
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
if(PROJECT_IS_TOP_LEVEL)
  include(${CMAKE_CURRENT_LIST_DIR}/unpacked_boost.cmake)
  raftlab_use_unpacked_boost("${CMAKE_CURRENT_LIST_DIR}/../build/boost/usr")
endif()
find_package(Boost 1.81 CONFIG REQUIRED COMPONENTS fiber context)

# raftlab_link_statically(RESULT): Abseil and Boost are linked statically from now on, where the system has both forms;
# their own CMake files name the shared one. RESULT lists these targets. Every run and every life of a server is a fork,
# and that is cheaper for a program with few shared libraries.
function(raftlab_link_statically result)
  # Later versions do not keep the whole of these libraries (raftlab_loads_servers), and a server may need any part.
  if(CMAKE_VERSION VERSION_GREATER_EQUAL 3.26)
    set(${result} "" PARENT_SCOPE)
    return()
  endif()
  get_directory_property(targets IMPORTED_TARGETS)
  list(FILTER targets INCLUDE REGEX "^(absl|Boost)::")
  foreach(target ${targets})
    get_target_property(configurations ${target} IMPORTED_CONFIGURATIONS)
    foreach(configuration ${configurations})
      get_target_property(shared ${target} IMPORTED_LOCATION_${configuration})
      string(REGEX REPLACE "\\.so[.0-9]*$" ".a" static "${shared}")
      if(EXISTS "${static}")
        set_target_properties(${target} PROPERTIES IMPORTED_LOCATION_${configuration} "${static}")
        list(APPEND found ${target})
      endif()
    endforeach()
  endforeach()
  set(${result} ${found} PARENT_SCOPE)
endfunction()
if(PROJECT_IS_TOP_LEVEL)
  raftlab_link_statically(raftlab_static_libraries)
endif()

# The libraries that a server may use, wherever it runs. Old versions of Abseil lack some of them.
set(raftlab_server_libraries ZLIB::ZLIB Threads::Threads)
foreach(name any bad_any_cast bad_optional_access bad_variant_access btree check cord crc32c flat_hash_map flat_hash_set hash int128 log
             node_hash_map node_hash_set random_distributions random_random status statusor str_format strings synchronization time)
  if(TARGET absl::${name})
    list(APPEND raftlab_server_libraries absl::${name})
  endif()
endforeach()
