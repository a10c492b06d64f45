// Part of Raftlab, under the MIT License (see LICENSE).
//
// The usual macros for propagating an absl::Status, which Debian's Abseil does not provide.
//
//   RETURN_IF_ERROR(MakeFolder("--out", out));
//   ASSIGN_OR_RETURN(const std::string text, ReadTextFile(path));

#ifndef RAFTLAB_RUNNER_SYSTEM_STATUS_MACROS_H_
#define RAFTLAB_RUNNER_SYSTEM_STATUS_MACROS_H_

#include <utility>

#include <boost/preprocessor/cat.hpp>

#include "absl/status/status.h"

#define RETURN_IF_ERROR(...)                                                          \
  do {                                                                                \
    if (absl::Status propagated = (__VA_ARGS__); !propagated.ok()) return propagated; \
  } while (false)

// Expands to several statements, so it needs braces after an `if` or a `for`.
#define ASSIGN_OR_RETURN(target, ...) \
  RAFTLAB_ASSIGN_OR_RETURN(BOOST_PP_CAT(status_or_, __LINE__), target, __VA_ARGS__)

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are declarations
#define RAFTLAB_ASSIGN_OR_RETURN(result, target, ...)  \
  auto result = (__VA_ARGS__);                         \
  if (!result.ok()) return std::move(result).status(); \
  target = *std::move(result)
// NOLINTEND(bugprone-macro-parentheses)

#endif  // RAFTLAB_RUNNER_SYSTEM_STATUS_MACROS_H_
