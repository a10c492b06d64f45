# The plugin that records variables (README.md). Without libdw, its target does nothing, and a replay says what is missing.
find_path(RAFTLAB_LIBDW_HEADERS elfutils/libdw.h)
find_library(RAFTLAB_LIBDW libdw.so)
if(NOT RAFTLAB_LIBDW_HEADERS OR NOT RAFTLAB_LIBDW)
  add_custom_target(raftlab_variables)
  return()
endif()

# The plugin reads freed memory on purpose, and has a libc of its own. So it takes no sanitizer or other flag from the project.
string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
foreach(flags CMAKE_CXX_FLAGS CMAKE_CXX_FLAGS_${type})
  set(${flags} "")
endforeach()
set_directory_properties(PROPERTIES COMPILE_OPTIONS "" LINK_OPTIONS "")

file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_library(raftlab_variables MODULE ${sources})
target_include_directories(raftlab_variables PRIVATE ${PROJECT_SOURCE_DIR} ${RAFTLAB_LIBDW_HEADERS})
target_compile_options(raftlab_variables PRIVATE -O1 -fno-exceptions -Wall -Wextra -Wno-missing-field-initializers $<$<CONFIG:Debug>:-g>)
target_link_libraries(raftlab_variables PRIVATE ${RAFTLAB_LIBDW} ${CMAKE_DL_LIBS})
target_link_options(raftlab_variables PRIVATE -Wl,-Bsymbolic $<$<CONFIG:Release>:-s>)
set_target_properties(raftlab_variables PROPERTIES CXX_VISIBILITY_PRESET hidden DEBUG_POSTFIX ""
                                                   LIBRARY_OUTPUT_DIRECTORY $<1:${PROJECT_BINARY_DIR}/tests>)
