# The tool behind ./lab, as students have it. Staff have one with more subcommands (grading/).
find_package(pugixml REQUIRED GLOBAL)
# Each release of cmark-gfm has its own soname, so the static libraries are preferred. conda-forge lacks it on Arm, where
# students' documents are therefore read as plain text. The system's copy would not fit conda-forge's compiler.
cmake_path(SET environment NORMALIZE "${CMAKE_CXX_COMPILER}/../..")
set(where)
if(IS_DIRECTORY "${environment}/conda-meta")
  set(where NO_DEFAULT_PATH PATHS "${environment}" PATH_SUFFIXES include lib)
endif()
find_path(RAFTLAB_CMARK_HEADERS cmark-gfm.h ${where})
find_library(RAFTLAB_CMARK NAMES libcmark-gfm.a cmark-gfm ${where})
add_library(cmark_gfm INTERFACE)
if(RAFTLAB_CMARK_HEADERS AND RAFTLAB_CMARK)
  target_include_directories(cmark_gfm SYSTEM INTERFACE ${RAFTLAB_CMARK_HEADERS})
  target_link_libraries(cmark_gfm INTERFACE ${RAFTLAB_CMARK})
  target_compile_definitions(cmark_gfm INTERFACE RAFTLAB_HAS_CMARK)
endif()

# The library campaign runs tests and counts points. README's first command waits for no other part of the tool.
file(GLOB commands CONFIGURE_DEPENDS commands/*.cc coverage/*.cc documents/*.cc feedback/*.cc guide/*.cc
     system/namespace_filter.cc system/run_limited.cc system/sandbox.cc)
list(FILTER commands EXCLUDE REGEX "/(main|subcommands|tool)[.]cc$")
file(GLOB solution CONFIGURE_DEPENDS solution/*.cc)
list(FILTER solution EXCLUDE REGEX "/main[.]cc$")
file(GLOB sources CONFIGURE_DEPENDS *.cc results/*.cc system/*.cc)
list(REMOVE_ITEM sources ${commands})
raftlab_library(campaign SOURCES ${sources}
  DEPS labgob_json absl::strings absl::str_format absl::status absl::statusor absl::time pugixml::pugixml ${CMAKE_DL_LIBS})
target_include_directories(campaign PUBLIC ..)
target_compile_definitions(campaign PRIVATE RAFTLAB_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
                           RAFTLAB_BINARY_DIR="${PROJECT_BINARY_DIR}" RAFTLAB_VERSION="${PROJECT_VERSION}")
# The library solution builds a student's files. Each lab's build runs it as a program (cmake/solution.cmake).
raftlab_library(solution INTO campaign SOURCES ${solution})
raftlab_embed(campaign ../../cmake/machine_faults.ini)
raftlab_program(raftlab_solution solution/main.cc solution)
raftlab_library(runner SOURCES ${commands} DEPS solution cmark_gfm PkgConfig::SECCOMP)
# Each version of g++ needs its own gcov.
string(REGEX MATCH "^[0-9]+" major "${CMAKE_CXX_COMPILER_VERSION}")
cmake_path(GET CMAKE_CXX_COMPILER PARENT_PATH tools)
find_program(RAFTLAB_GCOV NAMES gcov-${major} gcov NAMES_PER_DIR HINTS ${tools})
target_compile_definitions(runner PRIVATE RAFTLAB_GCOV="${RAFTLAB_GCOV}")
# The grader and ./lab submit compile students' files as their own release build does. They use the compiler that the
# server's program is built with, so that both speak the same C++.
separate_arguments(options UNIX_COMMAND "-std=c++${CMAKE_CXX_STANDARD} ${CMAKE_CXX_FLAGS_RELEASE}")
list(APPEND options ${raftlab_code_options} ${raftlab_code_definitions} ${raftlab_assert_options})
set(raftlab_plain_options ${options} PARENT_SCOPE)
list(APPEND options ${raftlab_race_options})
set(raftlab_students_options ${options} PARENT_SCOPE)
list(JOIN options " " options)
target_compile_definitions(campaign PRIVATE RAFTLAB_CXX_COMPILER="${CMAKE_CXX_COMPILER}"
                                            RAFTLAB_COMPILER_OPTIONS="${options}")
target_compile_definitions(runner PRIVATE RAFTLAB_CXX_COMPILER="${CMAKE_CXX_COMPILER}")
# The tool waits for others most of the time: its own speed is worth less than that of its compilation.
target_compile_options(campaign PUBLIC ${raftlab_quick_to_compile} $<$<CONFIG:Release>:-g0>)

# tool.cc is in no library, so that a build of a solution does not wait for command_line.
raftlab_program(raftlab "commands/main.cc;commands/subcommands.cc;commands/tool.cc" runner command_line)

# ./lab linearize; apart, since lab 2 does without it.
file(GLOB sources CONFIGURE_DEPENDS linearize/*.cc)
list(FILTER sources EXCLUDE REGEX "_command[.]cc$")
raftlab_library(linearize SOURCES ${sources} DEPS campaign linearizability viewer)
raftlab_program(linearize_command linearize/linearize_command.cc linearize command_line)
