# Where Boost would conflict with the user's packages, ./lab unpacks it into build/boost instead of installing it.

# raftlab_use_unpacked_boost(PREFIX): if Boost is unpacked there, the compiler becomes a script in PREFIX/bin that prefers
# its headers to the system's. CMake is not alone in running the compiler: so do submit, a student's folder and the grader's
# sandbox. They all look for libraries beside the compiler, as they do in a conda environment.
function(raftlab_use_unpacked_boost prefix)
  cmake_path(SET home NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
  if(NOT EXISTS "${prefix}/unpacked.txt" OR EXISTS "${home}/unpacked.txt" OR IS_DIRECTORY "${home}/conda-meta")
    return()
  endif()
  file(REAL_PATH "${prefix}" prefix)
  # Each preset may have another compiler, and two of them may have the same file name.
  cmake_path(GET CMAKE_CXX_COMPILER FILENAME name)
  string(MD5 digest "${CMAKE_CXX_COMPILER}")
  string(SUBSTRING ${digest} 0 8 digest)
  set(script "${prefix}/bin/${name}-${digest}")
  file(CONFIGURE OUTPUT "${script}" @ONLY CONTENT [[#!/bin/sh
exec "@CMAKE_CXX_COMPILER@" -isystem "${0%/bin/*}/include" "$@"
]])
  file(CHMOD "${script}" "${prefix}/bin"
       PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  set(CMAKE_CXX_COMPILER "${script}" PARENT_SCOPE)
  set(CMAKE_PREFIX_PATH "${prefix}" ${CMAKE_PREFIX_PATH} PARENT_SCOPE)
endfunction()

# raftlab_install_unpacked_boost(ARGUMENT...): if the compiler is such a script, the installed library gets a copy of its
# Boost, because the clone may be deleted. raftlabConfig.cmake.in looks there. The arguments are those of install().
function(raftlab_install_unpacked_boost)
  cmake_path(SET home NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
  if(EXISTS "${home}/unpacked.txt")
    install(DIRECTORY "${home}include" "${home}lib" DESTINATION lib/raftlab-boost ${ARGN})
  endif()
endfunction()
