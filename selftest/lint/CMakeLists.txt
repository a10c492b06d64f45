raftlab_check(lint_findings LONG NEEDS clang-tidy shellcheck flake8 mypy eslint python3 git
              COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/findings_test.sh ${PROJECT_SOURCE_DIR})
raftlab_check(lint_exempt_list ABOUT tools/lint COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/exempt_list_test.sh ${PROJECT_SOURCE_DIR})
