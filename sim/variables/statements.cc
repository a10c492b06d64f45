// Part of Raftlab, under the MIT License (see LICENSE).

#include "sim/variables/statements.h"

#include "sim/variables/large_stack.h"

namespace sim::variables {
namespace {

constexpr char kCalledFrom[] = ", called from ";

// A frame pointer points to this, on x86-64 and on Arm.
struct StackFrame {
  const StackFrame* caller;
  uintptr_t return_address;
};

}  // namespace

std::string PlaceOf(const Statement& statement) {
  if (statement.empty()) return "(line unknown)";
  return statement.size() == 1 ? *statement[0] : *statement[0] + kCalledFrom + *statement[1];
}

std::string WithoutCaller(const std::string& place) {
  return place.substr(0, place.find(kCalledFrom));
}

const Statement& StatementFinder::Find(const void* frame, const Turn& turn, bool is_boot) {
  constexpr int kMostFrames = 64;
  found_.clear();
  bool is_special_member_called = false;
  const void* lowest = turn.stack;
  const void* const highest = turn.stack + turn.stack_bytes - sizeof(StackFrame);
  for (int i = 0; i < kMostFrames; ++i) {
    if (frame < lowest || frame > highest) break;
    const auto* const record = static_cast<const StackFrame*>(frame);
    // The return address itself may belong to the next line.
    for (const OwnFrame& own : OwnFramesAt(record->return_address - 1)) {
      // A container constructs, moves and destroys its items while it is half changed. So the work of
      // these functions belongs to the statement that has called them.
      if (is_special_member_called) found_.clear();
      found_.push_back(own.line);
      is_special_member_called = own.is_special_member && (!is_boot || found_.size() == 1);
    }
    lowest = record + 1;
    frame = record->caller;
  }
  return found_;
}

const std::vector<StatementFinder::OwnFrame>& StatementFinder::OwnFramesAt(uintptr_t code) {
  const auto [known, is_new] = frames_.try_emplace(code);
  std::vector<OwnFrame>& own = known->second;
  if (!is_new) return own;
  RunOnLargeStack([&] {
    for (const SourceFrame& frame : debug_info_.FramesAt(code)) {
      std::string line(run_.OwnPath(frame.file));
      if (line.empty()) continue;
      if (frame.line > 0) line.append(":").append(std::to_string(frame.line));
      const std::string_view name = frame.function.template_name();
      line.insert(0, " (").insert(0, name == "operator()" ? "a lambda" : name).append(")");
      own.push_back({&*lines_.insert(line).first, IsSpecialMember(frame.function)});
    }
  });
  return own;
}

bool StatementFinder::IsSpecialMember(Die function) {
  const std::string_view name = function.template_name();
  if (name.starts_with('~') || name == "operator=") return true;
  const std::vector<Die> scopes = debug_info_.ScopesOf(function);
  return !scopes.empty() && scopes.back().template_name() == name;
}

}  // namespace sim::variables
