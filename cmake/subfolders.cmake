# A student's lab may have subfolders. Both a handout and the build of a student's folder use this file.

# raftlab_add_subfolders(TARGET FOLDER): the library also gets the sources in the subfolders of FOLDER, after its other
# sources. As in tools/runner/labs.cc, a source with the name of a file in FOLDER itself counts as a copy.
function(raftlab_add_subfolders target folder)
  file(GLOB_RECURSE paths CONFIGURE_DEPENDS RELATIVE "${folder}" "${folder}/*/*.cc" "${folder}/*/*.cpp")
  list(FILTER paths EXCLUDE REGEX "(^|/)([.]|CMakeFiles/)")
  foreach(path IN LISTS paths)
    cmake_path(GET path FILENAME name)
    if(NOT EXISTS "${folder}/${name}")
      target_sources(${target} PRIVATE "${folder}/${path}")
      set_source_files_properties("${folder}/${path}" PROPERTIES COMPILE_DEFINITIONS RAFTLAB_IN_SUBFOLDER)
      set(launcher bash "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/compile_or_skip.sh" ${CMAKE_CXX_COMPILER_LAUNCHER})
      set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher}")
    endif()
  endforeach()
endfunction()
