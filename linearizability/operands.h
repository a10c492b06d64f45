// Part of Raftlab, under the MIT License (see LICENSE).
//
// The key and the value of an operation of any model, for its picture.

#ifndef RAFTLAB_LINEARIZABILITY_OPERANDS_H_
#define RAFTLAB_LINEARIZABILITY_OPERANDS_H_

#include <concepts>
#include <optional>
#include <string>

namespace linearizability {

struct KeyAndValue {
  std::string key;
  std::string value = {};  // that the operation has written or read; empty if unknown
};

// The field `value` of an input or an output, if it has such a string.
template <class Fields>
std::string StringValueOf(const Fields& fields) {
  if constexpr (requires { requires std::same_as<decltype(Fields::value), std::string>; }) {
    return fields.value;
  } else {
    return "";
  }
}

// Returns nothing if the model has no keys, or if its operations may use several.
template <class M, class Op>
std::optional<KeyAndValue> OperandsOf(const M& model, const Op& operation) {
  if constexpr (requires { std::string(model.Part(operation.input)); }) {
    KeyAndValue operands = {std::string(model.Part(operation.input)),
                            StringValueOf(operation.input)};
    if (operands.value.empty() && !operation.is_open())
      operands.value = StringValueOf(operation.output);
    return operands;
  } else {
    return std::nullopt;
  }
}

}  // namespace linearizability

#endif  // RAFTLAB_LINEARIZABILITY_OPERANDS_H_
