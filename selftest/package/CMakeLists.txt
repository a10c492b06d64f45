# The installed Raftlab: a student's folder, the Debian packages, and other systems.
if(NOT TARGET raftlab_student_package)
  return()
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} BUILD=${PROJECT_BINARY_DIR} python3 -B)
raftlab_check(folder COMMAND env LAB_NO_PRACTICE=1 ${python} ${here}/folder_test.py)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")  # ./lab start uses that build
  raftlab_check(learner COMMAND ${python} ${here}/learner_test.py)
  raftlab_check(workspaces RANK 1 COMMAND ${python} ${here}/workspaces_test.py)
  raftlab_check(all_workspaces LONG RANK 5 COMMAND ${python} ${here}/workspaces_test.py --slow)
  raftlab_check(scenarios_in_workspaces LONG RANK 5 COMMAND ${python} ${here}/scenarios_test.py)
endif()
raftlab_check(packages LONG RANK 5 NEEDS dpkg-deb gdb COMMAND ${python} ${here}/packages_test.py)
foreach(release 12 13)
  raftlab_check(packages_on_debian_${release} SOAK COMMAND ${here}/bare_system.sh ${release})
endforeach()
raftlab_check(student_container SOAK COMMAND ${PROJECT_SOURCE_DIR}/.ci/in-container --student
              sh -c "raftlab start 2A my-raft && cd my-raft && raftlab list")
