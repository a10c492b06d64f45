// Part of Raftlab, under the MIT License (see LICENSE).

#include "tests/cluster/calls.h"

#include <utility>

#include "sim/failure.h"

namespace tests {

using labrpc::Call;

bool IsRequest(const Call& call, std::string_view method) {
  return call.state == Call::State::kRequestSent && (method.empty() || call.method == method);
}

bool IsReply(const Call& call, std::string_view method) {
  return call.state == Call::State::kReplySent && (method.empty() || call.method == method);
}

bool IsBetween(const Call& call, int from, int to) { return call.from == from && call.to == to; }

void Skip(std::string why) { sim::Fail(sim::Verdict::kSkip, std::move(why)); }

}  // namespace tests
