// Part of Raftlab, under the MIT License (see LICENSE).
//
// One RPC may carry two kinds of message. A label in brackets after its name, as in "Raft.RequestVote[pre-vote]", lets
// oracles, tests and reports tell them apart. The network removes the label before the server gets the request.

#ifndef RAFTLAB_TESTS_HARNESS_CALL_LABEL_H_
#define RAFTLAB_TESTS_HARNESS_CALL_LABEL_H_

#include <string_view>

namespace tests {

// Returns the label of a request, with its brackets, or nothing. A cluster may set it for its run.
inline std::string_view (*g_label_of_call)(std::string_view method,
                                           std::string_view args) = nullptr;

}  // namespace tests

#endif  // RAFTLAB_TESTS_HARNESS_CALL_LABEL_H_
