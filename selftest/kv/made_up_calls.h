// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_SELFTEST_KV_MADE_UP_CALLS_H_
#define RAFTLAB_SELFTEST_KV_MADE_UP_CALLS_H_

#include <cstdint>
#include <vector>

#include "labrpc/network.h"

namespace tests {

inline constexpr sim::Nanos kOneSecond = 1'000'000'000;

// The states that an observer sees of a call, up to `last`. Everything happens at `at`.
inline std::vector<labrpc::Call> StatesOf(
    labrpc::Call call, sim::Nanos at, labrpc::Call::State last = labrpc::Call::State::kReplied) {
  static uint64_t ids = 0;
  call.id = ++ids;
  call.sent_at = call.handed_over_at = at;
  std::vector<labrpc::Call> states;
  for (int state = 0; state <= static_cast<int>(last); ++state) {
    call.state = static_cast<labrpc::Call::State>(state);
    states.push_back(call);
  }
  return states;
}

}  // namespace tests

#endif  // RAFTLAB_SELFTEST_KV_MADE_UP_CALLS_H_
