// Part of Raftlab, under the MIT License (see LICENSE).

#include "toy/sum.h"

namespace toy {

AddReply Add(const AddArgs& args) {
  // Your code here (0A).
  return {};
}

}  // namespace toy
