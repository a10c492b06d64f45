# Raftlab on machines that differ from ours. All of them are imitated here (docs/other-systems.md).
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} BUILD=${PROJECT_BINARY_DIR} python3 -B)
foreach(name clangd first_error jobs pinned_build stale_builds old_python)
  raftlab_check(machine_${name} ABOUT ${the_launcher} COMMAND ${python} ${here}/${name}_test.py)
endforeach()
raftlab_check(real_old_python LONG NEEDS micromamba COMMAND ${python} ${here}/old_python_test.py --real)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release" AND TARGET raftlab_student_package)  # ./lab uses that build
  raftlab_check(machine_browser ABOUT ${the_launcher} tools/play COMMAND ${python} ${here}/browser_test.py)
  raftlab_check(odd_machines ABOUT lab tools/launcher/doctor tools/launcher/environment.py tools/launcher/packages.py
                      tools/launcher/processes.py tools/launcher/locks.py tools/launcher/stale_builds.py
                COMMAND ${python} ${here}/odd_machines_test.py)
  raftlab_check(all_odd_machines LONG RANK 5 COMMAND ${python} ${here}/odd_machines_test.py --slow)
endif()
