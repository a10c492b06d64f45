// Part of Raftlab, under the MIT License (see LICENSE).
//
// The description of a C++ type at run time, as bytes. Internal to labgob.

#ifndef RAFTLAB_LABGOB_TYPE_H_
#define RAFTLAB_LABGOB_TYPE_H_

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "labgob/wire.h"

namespace labgob {

// Writes a new struct, without a header.
using WriteDefault = void (*)(Writer&);

struct Type {
  std::string header;  // kMagic and the descriptor, the start of every message.
  std::vector<WriteDefault> write_default;  // One for each struct, in the descriptor's order.
};

// Builds a Type. Each Codec adds its part.
class TypeBuilder {
 public:
  TypeBuilder() { out_.Byte(kMagic); }

  void Add(Kind kind);

  // Adds the names of an enum's values, each as ValueSignature<value>(). The integer must follow.
  void AddEnum(std::initializer_list<std::string_view> signatures);

  // Begins a struct. Returns false if the descriptor already contains it: then add no fields. `id`
  // is unique for each type, and `signature` is TypeSignature<T>().
  bool AddStruct(const void* id, std::string_view signature, size_t fields, WriteDefault write);

  // Adds the name of the next field. The type of the field must follow.
  void AddField(std::string_view name);

  Type Build();

 private:
  Writer out_;
  std::vector<const void*> structs_;
  std::vector<WriteDefault> write_default_;
  size_t types_ = 0;
};

// Returns a text from the compiler that contains the name of T. NameInSignature finds the name:
// `LogEntry` for raft::LogEntry, `Pair` for Pair<int, char>.
template <class T>
constexpr std::string_view TypeSignature() {
  return __PRETTY_FUNCTION__;
}
std::string NameInSignature(std::string_view signature);

// The same for a value of an enum. NameOfValue finds `kOk` for Error::kOk, and nothing for a value
// without a name.
template <auto value>
constexpr std::string_view ValueSignature() {
  return __PRETTY_FUNCTION__;
}
std::string_view NameOfValue(std::string_view signature);

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_TYPE_H_
