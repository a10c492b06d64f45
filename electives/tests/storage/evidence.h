// Part of Raftlab, under the MIT License (see LICENSE).
//
// Explains a wrong result of Open() by the crashes before it.

#ifndef RAFTLAB_TESTS_STORAGE_EVIDENCE_H_
#define RAFTLAB_TESTS_STORAGE_EVIDENCE_H_

#include <map>
#include <string>
#include <vector>

#include "sim/border.h"
#include "storage/program.h"
#include "tests/storage/log_model.h"
#include "tests/storage/simulated_disk.h"

namespace tests {

// The faults since the last successful Open().
struct Evidence {
  struct Interruption {
    storage::LogCall::Kind function = storage::LogCall::Kind::kOpen;
    std::string operation;  // its last one that replaced bytes or names, if any
  };
  sim::NodeId node = 0;
  std::vector<SimulatedDisk::Loss> losses;
  std::vector<Interruption> interrupted;
  std::vector<std::string> errors;           // the first failed operation of each process
  std::map<std::string, std::string> marks;  // of the sectors, after the last fault
  std::string damage;                        // it stays for ever
  bool was_torn = false;                     // that Open() came after a loss
};

[[noreturn]] void FailForRefusal(const Evidence& evidence, const std::string& error);
// REQUIRES: the model has refused the contents.
[[noreturn]] void FailForContents(const Evidence& evidence, const LogModel& model,
                                  const storage::Contents& contents);

}  // namespace tests

#endif  // RAFTLAB_TESTS_STORAGE_EVIDENCE_H_
