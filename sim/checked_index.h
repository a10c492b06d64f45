// Part of Raftlab, under the MIT License (see LICENSE).
//
// Adds the index and the size to the report of an index out of range. With _GLIBCXX_ASSERTIONS, libstdc++
// checks operator[] of std::vector, std::deque and std::array through one macro, but passes on only the
// text of the condition. So a lab's code gets another definition, before it includes any container.

#ifndef RAFTLAB_SIM_CHECKED_INDEX_H_
#define RAFTLAB_SIM_CHECKED_INDEX_H_

#include <cstddef>

namespace sim {

// `function` is the __PRETTY_FUNCTION__ of the operator. world/signals.cc has the definition.
[[noreturn, gnu::cold]] void FailForIndex(const char* function, const void* container, size_t index,
                                          size_t size) noexcept;

}  // namespace sim

#if defined(RAFTLAB_SOFT_ASSERT) && __has_include(<debug/assertions.h>)
#include <debug/assertions.h>
#undef __glibcxx_requires_subscript
// NOLINTNEXTLINE(bugprone-reserved-identifier)
#define __glibcxx_requires_subscript(index) \
  ((index) < this->size() ? void()          \
                          : ::sim::FailForIndex(__PRETTY_FUNCTION__, this, index, this->size()))
#endif

#endif  // RAFTLAB_SIM_CHECKED_INDEX_H_
