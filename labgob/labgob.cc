// Part of Raftlab, under the MIT License (see LICENSE).

#include "labgob/labgob.h"

#include <utility>

#include "labgob/convert.h"

namespace labgob {

const Type& MakeType(void (*describe)(TypeBuilder&)) {
  TypeBuilder builder;
  describe(builder);
  return *new Type(builder.Build());
}

std::string EncodeAny(const Type& type, const void* value, void (*write)(Writer&, const void*)) {
  Writer out(type.header);
  write(out, value);
  return out.Take();
}

absl::Status FillAny(std::string_view bytes, const Type& type, void* fresh,
                     bool (*read)(Reader&, void*)) {
  Reader in(bytes);
  std::string converted;
  const bool own_type = in.Prefix(type.header);
  if (!own_type) {
    absl::StatusOr<std::string> conversion = Convert(bytes, type);
    if (!conversion.ok()) return conversion.status();
    converted = *std::move(conversion);
    in = Reader(converted);
  }
  if (read(in, fresh) && in.remaining() == 0) return absl::OkStatus();
  return own_type ? Refuse(bytes, type, in.why()) : Malformed(in.why());
}

}  // namespace labgob
