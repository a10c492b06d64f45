# The build inside of another project, by FetchContent or add_subdirectory: only the libraries of library.cmake. The
# other project keeps its build type, its flags and its names for targets, and builds only the libraries that it links.

set(raftlab_prefix raftlab_)
set_directory_properties(PROPERTIES EXCLUDE_FROM_ALL ON)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)

include(${CMAKE_CURRENT_LIST_DIR}/raftlab.cmake)
foreach(folder labgob sim labrpc report linearizability tests)
  add_subdirectory(${folder})
endforeach()
include(${CMAKE_CURRENT_LIST_DIR}/library.cmake)
