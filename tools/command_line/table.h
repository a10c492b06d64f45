// Part of Raftlab, under the MIT License (see LICENSE).
//
// The arguments of tools/launcher/commands.ini, for C++. The build writes their source with
// tools/launcher/table_source.py, so a change of the table compiles only that small file.

#ifndef RAFTLAB_COMMAND_LINE_TABLE_H_
#define RAFTLAB_COMMAND_LINE_TABLE_H_

#include <cstdint>
#include <span>

namespace command_line {

// The class Argument in tools/launcher/table.py explains how the table spells these.
enum class Kind : uint8_t { kFlag, kValue, kOptionalValue, kRepeated, kList };

struct Declaration {
  const char* command;
  const char* name;  // "--seed", or "NAMES" for a positional argument
  Kind kind;
  const char* value_name;
  const char* help;  // empty for an option that no help shows
  bool is_required;
  bool is_for_staff;
};

std::span<const Declaration> Declarations();

}  // namespace command_line

#endif  // RAFTLAB_COMMAND_LINE_TABLE_H_
