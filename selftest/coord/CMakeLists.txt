set(coord_tests ${PROJECT_SOURCE_DIR}/tests/coord)
raftlab_unit_test(coord_test
  SOURCES tree_test.cc watch_history_test.cc ${coord_tests}/tree_text.cc ${coord_tests}/watch_history.cc
  DEPS coord linearizability)
