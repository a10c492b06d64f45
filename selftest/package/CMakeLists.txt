# The installed Raftlab: a student's folder, the Debian packages, and other systems.
if(NOT TARGET raftlab_student_package)
  return()
endif()
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(python ${CMAKE_COMMAND} -E env PYTHONPATH=${PROJECT_SOURCE_DIR} BUILD=${PROJECT_BINARY_DIR} python3 -B)
raftlab_check(folder ABOUT tools/launcher/workspace.py tools/launcher/assignments.py tools/launcher/updates.py
                    tools/launcher/last_runs.py handout/course/published.py handout/pages/2A.md electives/handout/pages/M?.md
                    tools/runner/feedback/report_additions.cc tools/runner/guide/guided_steps.cc ${terminal}
              COMMAND env LAB_NO_PRACTICE=1 ${python} ${here}/folder_test.py)
if(PROJECT_BINARY_DIR STREQUAL "${PROJECT_SOURCE_DIR}/build/release")  # ./lab start uses that build
  raftlab_check(learner ABOUT ${terminal} tools/launcher/watch.py tools/launcher/read.py tools/launcher/progress.py
                      tools/launcher/last_runs.py tools/launcher/completion.py tools/launcher/testing.py tools/launcher/build.py
                      tools/launcher/hint.py tools/launcher/keys.py handout/pages/steps
                NEEDS gdb COMMAND ${python} ${here}/learner_test.py)
  raftlab_check(play_page ABOUT tools/play ${pictures} tests/play tests/raft/play tools/launcher/scenarios.py
                      tools/launcher/local_server.py
                NEEDS chromium-headless-shell COMMAND ${python} ${here}/play_page_test.py Checkout)
  raftlab_check(play_session ABOUT tools/play ${pictures} tests/play tests/raft/play
                NEEDS chromium-headless-shell COMMAND ${python} ${here}/play_session_test.py)
  raftlab_check(play_in_folder LONG NEEDS chromium-headless-shell COMMAND ${python} ${here}/play_page_test.py Folder)
  raftlab_check(workspaces RANK 1 ABOUT ${the_launcher} tools/publish tools/install COMMAND ${python} ${here}/workspaces_test.py)
  raftlab_check(all_workspaces LONG RANK 5 COMMAND ${python} ${here}/workspaces_test.py --slow)
  raftlab_check(scenarios_in_workspaces LONG RANK 5 COMMAND ${python} ${here}/scenarios_test.py)
  raftlab_check(first_day LONG COLD RANK 5 NEEDS micromamba debootstrap mkdocs chromium-headless-shell COMMAND ${python} ${here}/first_day_test.py)
endif()
set(of_folders tools/install/folder tools/launcher/updates.py handout/update.py handout/editable.py handout/records.py
               handout/files.py handout/usage_error.py selftest/package/forked.py)
raftlab_check(interruption ABOUT ${of_folders} COMMAND ${python} ${here}/interruption_test.py Everyday)
raftlab_check(interruption_long LONG COMMAND ${python} ${here}/interruption_test.py Long)
raftlab_check(damaged_records ABOUT ${of_folders} tools/launcher/needed_labs.py COMMAND ${python} ${here}/damage_test.py)
raftlab_check(first_use ABOUT lab cmake/conda.sh tools/install/portable COMMAND ${python} ${here}/first_use_test.py)
raftlab_check(course_walk LONG COLD NEEDS mkdocs COMMAND env LAB_NO_PRACTICE=1 ${python} ${here}/course_walk_test.py)
raftlab_check(lab_of_course LONG COLD NEEDS mkdocs unzip setpriv
              COMMAND env LAB_NO_PRACTICE=1 ${python} ${here}/lab_of_course_test.py)
set_tests_properties(lab_of_course PROPERTIES RESOURCE_LOCK release_test)  # for the autograder's folder
raftlab_check(packages LONG COLD RANK 5 NEEDS dpkg-deb gdb lintian COMMAND ${python} ${here}/packages_test.py)
foreach(release 12 13)
  raftlab_check(packages_on_debian_${release} SOAK COMMAND ${here}/bare_system.sh ${release})
endforeach()
raftlab_check(student_container SOAK COMMAND ${PROJECT_SOURCE_DIR}/.ci/in-container --student
              sh -c "raftlab start 2A my-raft && cd my-raft && raftlab list")
