# The checkers and diagnoses need no cluster.
set(coord_tests ${PROJECT_SOURCE_DIR}/tests/coord)
file(GLOB coord_parts CONFIGURE_DEPENDS ${coord_tests}/*_history.cc ${coord_tests}/diagnosis/*.cc)
raftlab_unit_test(coord_test
  SOURCES tree_test.cc watch_history_test.cc diagnosis_test.cc ${coord_parts}
          ${coord_tests}/tree_text.cc ${PROJECT_SOURCE_DIR}/tests/cluster/shown.cc
  DEPS coord linearizability)
