// Part of Raftlab, under the MIT License (see LICENSE).
//
// A model describes an object to the general search: how each operation changes its state.

#ifndef RAFTLAB_LINEARIZABILITY_MODEL_H_
#define RAFTLAB_LINEARIZABILITY_MODEL_H_

#include <concepts>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "linearizability/fingerprint.h"
#include "linearizability/history.h"

namespace linearizability {

// A model has these functions:
//   Initial()                   The initial state.
//   Step(state, input, output)  The state after the operation. None if this output is impossible in
//                               this state. `output` is null for an open operation: then any output
//                               is possible. The result depends only on the arguments.
//   IsReadOnly(input, output)   True only if no Step with these arguments changes any state.
//                               `output` is null for an open operation. `false` is always correct.
//   Call(input)                 The call as text: `Get("x")`.
//   Result(input, output)       The result as text: `returned "ab"`.
// States are compared with ==, or by a fingerprint, which is faster:
//   Hash(state)                 Equal for equal states, and almost never for different states.
// Optional, for an object made of independent parts (locality, Herlihy and Wing, section 3.2):
//   Part(input)                 The name of the part: the key. No operation uses two parts.
// Optional, for an object with so many states that the search finds no small witness (explain.h):
//   Contradict(one, other)      True only if no history has these two operations of one part.
template <typename M>
concept Model = requires(const M model, const typename M::State state,
                         const typename M::Input input, const typename M::Output output) {
  { model.Initial() } -> std::same_as<typename M::State>;
  { model.Step(state, input, &output) } -> std::same_as<std::optional<typename M::State>>;
  { model.IsReadOnly(input, &output) } -> std::same_as<bool>;
  { model.Call(input) } -> std::same_as<std::string>;
  { model.Result(input, output) } -> std::same_as<std::string>;
};

template <typename M>
concept HasHash = requires(const M model, const typename M::State state) {
  { model.Hash(state) } -> std::same_as<Fingerprint>;
};

template <typename M>
concept HasParts = requires(const M model, const typename M::Input input) {
  { model.Part(input) } -> std::convertible_to<std::string>;
};

template <typename M>
using OperationOf = Operation<typename M::Input, typename M::Output>;

template <typename M>
concept HasContradictions = requires(const M model, const OperationOf<M> operation) {
  { model.Contradict(operation, operation) } -> std::same_as<bool>;
};

template <typename M>
using History = HistoryOf<OperationOf<M>>;

// For example `Get("x") by client 3`.
template <Model M>
std::string DescribeCall(const M& model, const OperationOf<M>& op) {
  return absl::StrCat(model.Call(op.input), " by client ", op.client);
}

// For example `Get("x") by client 3 returned "ab"`, or `... had no answer`.
template <Model M>
std::string Describe(const M& model, const OperationOf<M>& op) {
  return absl::StrCat(DescribeCall(model, op), " ",
                      op.is_open() ? "had no answer" : model.Result(op.input, op.output));
}

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_MODEL_H_
