# Raftlab as a library, and on other systems.

# The example with the targets of this build: as it is, and with its bug mended.
set(example ${PROJECT_SOURCE_DIR}/examples/register)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${example}/register.cc)
file(READ ${example}/register.cc text)
string(REPLACE "kReadsWriteBack = false" "kReadsWriteBack = true" text "${text}")
file(CONFIGURE OUTPUT mended_register.cc @ONLY CONTENT "@text@")
raftlab_objects(example_test SOURCES ${example}/register_test.cc DEPS raftlab::linearizability raftlab::harness)
raftlab_program(example_tests ${example}/register.cc example_test)
target_compile_options(example_tests PRIVATE ${raftlab_variables_options})
raftlab_program(mended_example_tests ${CMAKE_CURRENT_BINARY_DIR}/mended_register.cc example_test)
target_include_directories(mended_example_tests PRIVATE ${example})
set(example ${PROJECT_SOURCE_DIR}/examples/primary_backup)
raftlab_program(primary_backup_tests "${example}/primary_backup.cc;${example}/primary_backup_test.cc" raftlab::harness)
# The walk of docs/library.md: its program is the page's first block of C++.
set(page ${PROJECT_SOURCE_DIR}/docs/library.md)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${page})
file(READ ${page} text)
string(REGEX MATCH "```cpp\n([^`]*)```" text "${text}")
file(CONFIGURE OUTPUT counter_test.cc @ONLY CONTENT "@CMAKE_MATCH_1@")
raftlab_program(counter_tests ${CMAKE_CURRENT_BINARY_DIR}/counter_test.cc raftlab::harness)
# Small servers and tests, of which many fail on purpose.
add_executable(probes probes.cc)
target_link_libraries(probes PRIVATE raftlab::harness)
raftlab_instrument(probes)
add_executable(callback_tests callbacks_test.cc)
target_link_libraries(callback_tests PRIVATE raftlab::harness)
raftlab_instrument(callback_tests)
raftlab_check(library_callbacks ABOUT callback_tests COMMAND $<TARGET_FILE:callback_tests> --seeds 2)

set(test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/library_test.py ${PROJECT_BINARY_DIR})
raftlab_check(library ABOUT examples docs/library.md ${pictures} example_tests mended_example_tests primary_backup_tests
                    counter_tests probes
              NEEDS python3 COMMAND ${test} InTree SplitBrain Probes RealFiles Seeds Configures)
raftlab_check(wrong_handlers ABOUT selftest/library/library_test.py
              NEEDS python3 COMMAND ${CMAKE_COMMAND} -E env CXX=${CMAKE_CXX_COMPILER} ${test} WrongHandlers)
raftlab_check(library_installed LONG COLD NEEDS python3 COMMAND ${test} Installed)
raftlab_check(library_fetched LONG COLD NEEDS python3 git COMMAND ${test} Fetched)

raftlab_check(conda_choice ABOUT ${the_launcher} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/conda_choice_test.sh ${PROJECT_SOURCE_DIR})
foreach(part student autograder)
  raftlab_check(debian_11_${part} SOAK NEEDS micromamba
                COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/old_system_test.sh ${part} ${PROJECT_BINARY_DIR})
endforeach()
add_dependencies(example_tests raftlab_libraries)  # the checks install them
raftlab_unit_test(old_systems_test SOURCES old_systems_test.cc DEPS sim_node)
raftlab_check(unpacked_boost ABOUT cmake/unpacked_boost.cmake cmake/library.cmake cmake/raftlabConfig.cmake.in
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/unpacked_boost_test.sh ${PROJECT_SOURCE_DIR})
