// Part of Raftlab, under the MIT License (see LICENSE).
//
// The templates of labgob.h. Include labgob.h instead of this file.

#ifndef RAFTLAB_LABGOB_LABGOB_INLINE_H_
#define RAFTLAB_LABGOB_LABGOB_INLINE_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "labgob/codec.h"
#include "labgob/labgob.h"

namespace labgob {

// The parts that are the same for all types. They are no templates, so they are compiled only once,
// and not after each edit of a student.
const Type& MakeType(void (*describe)(TypeBuilder&));
std::string EncodeAny(const Type& type, const void* value, void (*write)(Writer&, const void*));
absl::Status FillAny(std::string_view bytes, const Type& type, void* fresh,
                     bool (*read)(Reader&, void*));

template <class T>
const Type& TypeOf() {
  static const Type& type = MakeType(&Codec<T>::Describe);
  return type;
}

template <class T>
std::string Encode(const T& value) {
  return EncodeAny(TypeOf<T>(), &value, [](Writer& out, const void* any) {
    Codec<T>::Write(out, *static_cast<const T*>(any), 0);
  });
}

// `fresh` must be a new T{}. After an error, its value means nothing.
template <class T>
absl::Status Fill(std::string_view bytes, T& fresh) {
  return FillAny(bytes, TypeOf<T>(), &fresh, [](Reader& in, void* any) {
    return Codec<T>::Read(in, *static_cast<T*>(any), 0);
  });
}

template <class T>
absl::StatusOr<T> Decode(std::string_view bytes) {
  absl::StatusOr<T> result(T{});
  if (absl::Status status = Fill(bytes, *result); !status.ok()) result = std::move(status);
  return result;
}

absl::StatusOr<FieldChanges> CompareFieldsWith(const Type& type, std::string_view bytes);

template <class T>
absl::StatusOr<FieldChanges> CompareFields(std::string_view bytes) {
  return CompareFieldsWith(TypeOf<T>(), bytes);
}

void WarnReused(std::string_view type_signature, std::string_view path);

template <class T>
bool SameBytes(const T& a, const T& b) {
  Writer out_a, out_b;
  Codec<T>::Write(out_a, a, 0);
  Codec<T>::Write(out_b, b, 0);
  return out_a.view() == out_b.view();
}

// True if the values differ. `path` names the field: `.conflict.term`, or "" if T is no struct.
template <class T>
bool Differ(const T& a, const T& b, std::string& path) {
  if constexpr (boost::describe::has_describe_members<T>::value) {
    return [&]<template <class...> class List, class... Field>(List<Field...>*) {
      return ((Differ(a.*Field::pointer, b.*Field::pointer, path) &&
               (path.insert(0, Field::name).insert(0, "."), true)) ||
              ...);
    }(static_cast<Fields<T>*>(nullptr));
  } else {
    return !SameBytes(a, b);
  }
}

template <class T>
absl::Status DecodeInto(std::string_view bytes, T& target) {
  T fresh{};
  std::string path;
  if (Differ(target, fresh, path)) [[unlikely]]
    WarnReused(TypeSignature<T>(), path);
  absl::Status status = Fill(bytes, fresh);
  if (status.ok()) target = std::move(fresh);
  return status;
}

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_LABGOB_INLINE_H_
