// Part of Raftlab, under the MIT License (see LICENSE).
//
// Tools of directed tests, which hold, lose and deliver single messages.

#ifndef RAFTLAB_TESTS_CLUSTER_CALLS_H_
#define RAFTLAB_TESTS_CLUSTER_CALLS_H_

#include <string>
#include <string_view>

#include "labrpc/network.h"

namespace tests {

// An empty `method` matches any method.
bool IsRequest(const labrpc::Call& call, std::string_view method = "");
bool IsReply(const labrpc::Call& call, std::string_view method = "");
// Matches requests and replies of calls from server `from` to server `to`.
bool IsBetween(const labrpc::Call& call, int from, int to);

// Ends the run without a verdict on the solution, because the test's situation cannot arise.
[[noreturn]] void Skip(std::string why);

}  // namespace tests

#endif  // RAFTLAB_TESTS_CLUSTER_CALLS_H_
