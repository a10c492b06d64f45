// Part of Raftlab, under the MIT License (see LICENSE).
//
// The classes of libstdc++, Abseil and the framework. Their private members are found by name, so a
// version with other names gives an unknown type, and no wrong value.

#ifndef RAFTLAB_SIM_VARIABLES_LIBRARY_TYPES_H_
#define RAFTLAB_SIM_VARIABLES_LIBRARY_TYPES_H_

#include <string_view>

#include "sim/variables/debug_info.h"
#include "sim/variables/type_table.h"

namespace sim::variables {

bool IsLibraryClass(std::string_view qualified_name);

// Sets the kind of `type`, and the fields that this kind uses.
void DescribeLibraryClass(TypeTable& table, Die die, std::string_view qualified_name, Type* type);

}  // namespace sim::variables

#endif  // RAFTLAB_SIM_VARIABLES_LIBRARY_TYPES_H_
