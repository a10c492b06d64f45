# The command lines of all C++ programs. CLI11 is slow to compile, so only arguments.cc includes it.
find_package(CLI11 REQUIRED)

set(table ${CMAKE_CURRENT_BINARY_DIR}/table.cc)
set(launcher ${PROJECT_SOURCE_DIR}/tools/launcher)
# The launcher names its Python in the environment. The shell reads it, so that the rule is the same without the launcher.
add_custom_command(OUTPUT ${table} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
  DEPENDS ${launcher}/commands.ini ${launcher}/table.py ${launcher}/table_source.py
  COMMAND sh -c [["${RAFTLAB_PYTHON:-python3}" -BEm tools.launcher.table_source "$0"]] ${table} VERBATIM)
set_source_files_properties(${table} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)

raftlab_library(command_line SOURCES arguments.cc ${table} DEPS absl::strings absl::status PRIVATE CLI11::CLI11)
set_target_properties(command_line PROPERTIES UNITY_BUILD OFF)
target_include_directories(command_line PUBLIC ..)
target_compile_options(command_line PRIVATE ${raftlab_quick_to_compile} $<$<CONFIG:Release>:-g0>)
