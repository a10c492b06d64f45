# find_package() also searches beside each folder of PATH, before the system's folders. So an active conda environment
# would give its libraries to the system's compiler, which has the headers of other versions.

# raftlab_ignore_conda(): hides the conda environments in PATH, unless the compiler is from one.
function(raftlab_ignore_conda)
  cmake_path(SET home NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
  if(IS_DIRECTORY "${home}/conda-meta")
    return()
  endif()
  cmake_path(CONVERT "$ENV{PATH}" TO_CMAKE_PATH_LIST folders)
  foreach(folder IN LISTS folders)
    get_filename_component(prefix "${folder}/.." ABSOLUTE)
    # A prefix that the user has named with -D stays.
    if(IS_DIRECTORY "${prefix}/conda-meta" AND NOT prefix IN_LIST CMAKE_PREFIX_PATH)
      list(APPEND CMAKE_IGNORE_PREFIX_PATH "${prefix}")
    endif()
  endforeach()
  set(CMAKE_IGNORE_PREFIX_PATH "${CMAKE_IGNORE_PREFIX_PATH}" PARENT_SCOPE)
endfunction()
