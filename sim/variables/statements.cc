// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/statements.h"

#include <algorithm>

#include "sim/variables/large_stack.h"

namespace sim::variables {
namespace {

// A frame pointer points to this, on x86-64 and on Arm.
struct StackFrame {
  const StackFrame* caller;
  const void* return_address;
};

}  // namespace

Site SiteOf(const Statement& statement) {
  if (statement.empty()) return {};
  return {statement[0], statement.size() > 1 ? statement[1] : nullptr, statement.size()};
}

std::span<const void* const> ReadReturnAddresses(const void* frame, const Turn& turn,
                                                 std::span<const void*> room) {
  const void* lowest = turn.stack;
  const void* const highest = turn.stack + turn.stack_bytes - sizeof(StackFrame);
  size_t count = 0;
  while (count < room.size() && frame >= lowest && frame <= highest) {
    const auto* const record = static_cast<const StackFrame*>(frame);
    room[count++] = record->return_address;
    lowest = record + 1;
    frame = record->caller;
  }
  return room.first(count);
}

const Statement& StatementFinder::Find(std::span<const void* const> return_addresses,
                                       bool is_boot) {
  found_.clear();
  bool is_special_member_called = false;
  for (const void* const address : return_addresses) {
    if (address == nullptr) break;
    // The return address itself may belong to the next line.
    for (const OwnFrame& own : OwnFramesAt(reinterpret_cast<uintptr_t>(address) - 1)) {
      // A container constructs, moves and destroys its items while it is half changed. So the work of
      // these functions belongs to the statement that has called them.
      if (is_special_member_called) found_.clear();
      found_.push_back(own.line);
      is_special_member_called = own.is_special_member && (!is_boot || found_.size() == 1);
    }
  }
  return found_;
}

const std::vector<StatementFinder::OwnFrame>& StatementFinder::OwnFramesAt(uintptr_t code) {
  const auto [known, is_new] = frames_.try_emplace(code);
  std::vector<OwnFrame>& own = known->second;
  if (!is_new) return own;
  RunOnLargeStack([&] {
    for (const SourceFrame& frame : debug_info_.FramesAt(code)) {
      const std::string file(run_.OwnPath(frame.file));
      if (file.empty()) continue;
      const SourceLine line = {NameOf(frame.function), file, frame.line};
      own.push_back({&lines_.try_emplace(line.ToString(), line).first->second,
                     IsSpecialMember(frame.function)});
    }
  });
  return own;
}

// A lambda has the name of the function that contains it.
std::string StatementFinder::NameOf(Die function) {
  if (function.template_name() != "operator()") return std::string(function.template_name());
  const std::vector<Die> scopes = debug_info_.ScopesOf(function);
  const auto outer = std::ranges::find(scopes, DW_TAG_subprogram, &Die::tag);
  return std::string(outer != scopes.end() ? outer->template_name() : "a lambda");
}

bool StatementFinder::IsSpecialMember(Die function) {
  const std::string_view name = function.template_name();
  if (name.starts_with('~') || name == "operator=") return true;
  const std::vector<Die> scopes = debug_info_.ScopesOf(function);
  return !scopes.empty() && scopes.back().template_name() == name;
}

}  // namespace sim::variables
