raftlab_unit_test(linearizability_test
                  LONG KvRandom.TheFastPathAgreesWithTheDefinition KvRandom.*OnLargerHistories KvRepeats.AgreesWithTheDefinition
                       KvGenerated.* Transactions.AgreesWithAllOrders Search.*OnVersionedKeys
                  DEPS linearizability)
# The README of release 62a7c7d names this path.
set_target_properties(linearizability_test PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/linearizability)
