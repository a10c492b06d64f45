raftlab_unit_test(linearizability_test
                  LONG KvRandom.TheFastPathAgreesWithTheDefinition KvRandom.*OnLargerHistories KvRepeats.AgreesWithTheDefinition
                       KvGenerated.* Transactions.AgreesWithAllOrders Search.*OnVersionedKeys
                  DEPS linearizability)
