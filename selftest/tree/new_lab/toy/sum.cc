// Part of Raftlab, under the MIT License (see LICENSE).

#include "toy/sum.h"

namespace toy {

AddReply Add(const AddArgs& args) {
  AddReply answer;
  for (const int64_t number : args.numbers) answer.sum += number;
  return answer;
}

}  // namespace toy
