raftlab_unit_test(labgob_test QUICK DEPS labgob)

# Types that labgob refuses: the compiler must say the sentence.
set(LABGOB_COMPILE ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only -I${PROJECT_SOURCE_DIR}
                   ${CMAKE_CURRENT_SOURCE_DIR}/refused_types.cc)
function(labgob_refuses case sentence)
  add_test(NAME Labgob.Refuses_${case} COMMAND ${LABGOB_COMPILE} -DREFUSED_${case})
  set_tests_properties(Labgob.Refuses_${case} PROPERTIES LABELS framework TIMEOUT 120
                       PASS_REGULAR_EXPRESSION "labgob: ${sentence}")
  raftlab_about(Labgob.Refuses_${case} selftest/labgob)
endfunction()
add_test(NAME Labgob.RefusesNothingElse COMMAND ${LABGOB_COMPILE})
set_tests_properties(Labgob.RefusesNothingElse PROPERTIES LABELS framework TIMEOUT 120)
raftlab_about(Labgob.RefusesNothingElse selftest/labgob)
labgob_refuses(MISSED_FIELD "the description of this struct misses a field")
labgob_refuses(NOT_DESCRIBED "this struct is not described: write BOOST_DESCRIBE_STRUCT")
labgob_refuses(POINTER "a pointer or reference means nothing on another machine")
labgob_refuses(SMART_POINTER "a pointer or reference means nothing on another machine")
labgob_refuses(VIEW "a view does not own its bytes")
labgob_refuses(HASH_TABLE "the order in a hash table differs between runs")
labgob_refuses(CONTAINER "of containers only std::vector")

raftlab_fuzzer(labgob_fuzz
  SOURCES selftest/labgob/labgob_fuzz.cc labgob/convert.cc labgob/describe.cc labgob/schema.cc labgob/type.cc
          labgob/labgob.cc labgob/warnings.cc labgob/wire.cc
  DEPS statusor status strings str_format)
