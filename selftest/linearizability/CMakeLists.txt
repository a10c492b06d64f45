raftlab_unit_test(linearizability_test ALONE kv_repeats_test.cc kv_test.cc transactions_test.cc
                  LONG KvRandom.TheFastPathAgreesWithTheDefinition DEPS linearizability)
