# Only for staff: submissions, grades and their reports, known bugs, releases.
find_package(OpenSSL REQUIRED GLOBAL)
find_package(LibArchive REQUIRED GLOBAL)
find_package(yaml-cpp REQUIRED GLOBAL)
find_package(ICU REQUIRED COMPONENTS uc i18n GLOBAL)

file(GLOB sources CONFIGURE_DEPENDS model/*.cc tables/*.cc)
raftlab_library(tables SOURCES ${sources} DEPS runner PRIVATE ICU::uc ICU::i18n)

file(GLOB sources CONFIGURE_DEPENDS students/*.cc)
raftlab_library(students SOURCES ${sources} DEPS tables)

file(GLOB sources CONFIGURE_DEPENDS reports/*.cc reports/*/*.cc)
set(extensions)
if(RAFTLAB_CMARK)
  find_library(RAFTLAB_CMARK_EXTENSIONS NAMES libcmark-gfm-extensions.a cmark-gfm-extensions REQUIRED)
  set(extensions ${RAFTLAB_CMARK_EXTENSIONS})
endif()
raftlab_library(reports SOURCES ${sources} DEPS ${extensions} students cmark_gfm)
file(GLOB embedded CONFIGURE_DEPENDS reports/html/*.html reports/html/*.css reports/html/*.js)
raftlab_embed(reports ${embedded})
# Prism colours the sources in the reader's browser. conda-forge does not have it, so the reports also work without it.
find_path(RAFTLAB_PRISM components/prism-cpp.min.js PATHS /usr/share/nodejs/prismjs NO_DEFAULT_PATH)
set(prism)
if(EXISTS ${RAFTLAB_PRISM}/components/prism-cpp.min.js)
  foreach(part core clike c cpp)
    file(READ ${RAFTLAB_PRISM}/components/prism-${part}.min.js text)
    string(APPEND prism "${text}\n")
  endforeach()
endif()
# It has its own source, so that installing Prism after the first build does not compile all reports again.
file(CONFIGURE OUTPUT prism.cc @ONLY CONTENT
     "namespace embedded {\nextern const char prism_js[] = R\"embedded(@prism@)embedded\";\n}\n")
target_sources(reports PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/prism.cc)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/prism.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON
                                                                            SKIP_PRECOMPILE_HEADERS ON)

file(GLOB sources CONFIGURE_DEPENDS submissions/*.cc submissions/compile/*.cc submissions/entries/*.cc)
raftlab_library(submissions SOURCES ${sources} DEPS students PRIVATE labgob LibArchive::LibArchive OpenSSL::Crypto yaml-cpp)
raftlab_embed(submissions ../cmake/framework_folders.txt)
# For toolchain.cc, the common headers are precompiled without this machine's paths.
set(precompiled ${CMAKE_CURRENT_BINARY_DIR}/precompiled.h.gch)
add_custom_command(OUTPUT ${precompiled} DEPFILE ${precompiled}.d WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
  COMMAND ${CMAKE_CXX_COMPILER} ${raftlab_students_options} -I. -x c++-header cmake/precompiled.h -o ${precompiled}
          -MD -MF ${precompiled}.d -MT ${precompiled}
  # Ninja would look for the project's headers in the build folder, and build this again each time.
  COMMAND sed -i "s, \\([a-z]\\), ${PROJECT_SOURCE_DIR}/\\1,g" ${precompiled}.d VERBATIM)
add_custom_target(students_precompiled DEPENDS ${precompiled})
add_dependencies(submissions students_precompiled)
target_compile_definitions(submissions PRIVATE RAFTLAB_PRECOMPILED="${precompiled}")

file(GLOB sources CONFIGURE_DEPENDS gradebook/*.cc gradebook/*/*.cc)
raftlab_library(gradebook SOURCES ${sources} DEPS reports submissions Threads::Threads)
file(GLOB sources CONFIGURE_DEPENDS migrations/*.cc)
raftlab_library(migrations INTO gradebook SOURCES ${sources})
set_target_properties(gradebook PROPERTIES UNITY_BUILD_BATCH_SIZE 32)  # as one unit, it needs the most memory of the build

file(GLOB sources CONFIGURE_DEPENDS known_bugs/*.cc)
list(FILTER sources EXCLUDE REGEX "_host[.]cc$")
raftlab_library(known_bugs SOURCES ${sources} DEPS reports submissions)
raftlab_embed(known_bugs known_bugs/kill_matrix.css)
# The tests of each lab on servers that are loaded into the run's own process, for ./lab mutants.
raftlab_objects(loaded_host SOURCES known_bugs/loaded_host.cc DEPS sim)
foreach(lab ${raftlab_labs})
  add_executable(${lab}_tests_loaded $<TARGET_OBJECTS:loaded_host>)
  target_link_libraries(${lab}_tests_loaded PRIVATE ${lab}_test_objects ${CMAKE_DL_LIBS})
  raftlab_loads_servers(${lab}_tests_loaded)
endforeach()

file(GLOB sources CONFIGURE_DEPENDS *.cc commands/*.cc)
list(FILTER sources EXCLUDE REGEX "(main|lend_command)[.]cc$")
raftlab_library(grading SOURCES ${sources} DEPS gradebook known_bugs)
set(shared ../tools/runner/commands)
raftlab_program(raftlab_staff "commands/main.cc;commands/lend_command.cc;${shared}/subcommands.cc;${shared}/tool.cc" grading command_line)
raftlab_program(raftlab_reference "commands/reference_main.cc;course_site.cc;${shared}/tool.cc" campaign command_line)
add_dependencies(raftlab_reference sim)  # the tests need it anyway, and it keeps all cores busy meanwhile
