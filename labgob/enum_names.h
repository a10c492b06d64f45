// Part of Raftlab, under the MIT License (see LICENSE).

#ifndef RAFTLAB_LABGOB_ENUM_NAMES_H_
#define RAFTLAB_LABGOB_ENUM_NAMES_H_

namespace labgob {

// Specialise this for an enum in JSON: `names` has a text for each value, in the order of the
// values. It is not in json.h, because that header takes seconds to compile.
template <typename Enum>
struct EnumNames;

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_ENUM_NAMES_H_
