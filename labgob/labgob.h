// Part of Raftlab, under the MIT License (see LICENSE).
//
// Converts values to bytes and back, for RPCs and for the persister.
//
//   struct LogEntry {
//     int64_t term = 0;
//     std::string command;
//   };
//   BOOST_DESCRIBE_STRUCT(LogEntry, (), (term, command))  // after the struct, with all fields
//
//   std::string bytes = labgob::Encode(entry);
//   absl::StatusOr<LogEntry> decoded = labgob::Decode<LogEntry>(bytes);
//   if (!decoded.ok()) ...  // decoded.status().message() names the wrong field and the reason
//   else ...                // decoded->term, decoded->command
//
// To save several values, make them the fields of one struct and encode the struct.
//
// labgob can encode bool, integers of any width, float, double, std::string, std::vector,
// std::array, std::map, std::set, std::pair and std::optional. It can also encode enums (enum
// class, or with a fixed type), and described structs of all these types. A struct does not compile
// if its description misses a field. Pointers, views and hash tables do not compile either. The
// error then says which type to use instead.
//
// The bytes contain a description of their type, so the writer and the reader may use different
// versions of a struct. Fields are matched by name; their order and the name of the struct do not
// matter. A field that only the bytes have is skipped. A field that only the program has keeps its
// initial value. The width and the sign of an integer may differ if the value fits, and so may
// float and double. Any other difference is an error.
//
// Bytes from an untrusted sender are safe to decode: in the worst case, they cause an error. They
// cannot use more memory than real elements would need. Values nest at most 64 levels deep.
//
// The same value always gives the same bytes. An integer takes one to ten bytes, and small integers
// take the fewest. No function here waits, so you may call all of them while you hold a mutex. Only
// one thread may use the warnings.

#ifndef RAFTLAB_LABGOB_LABGOB_H_
#define RAFTLAB_LABGOB_LABGOB_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "labgob/codec.h"

namespace labgob {

// Returns the value as bytes. There is no error, with one exception: a value nested deeper than 64
// levels, such as a tree, ends the program with a message.
template <class T>
std::string Encode(const T& value);

// Returns the value that was encoded. Fields that the bytes lack have the values of a new T{}.
//
// Returns InvalidArgumentError for empty bytes ("no bytes: nothing was ever saved or sent"), and
// for bytes that are damaged, too long or not from Encode. Type errors name the field:
//   field RequestVoteArgs.term: the bytes hold string, the program wants int64
//   field AppendEntriesArgs.entries[3].term: the bytes hold 300, which does not fit int8
template <class T>
absl::StatusOr<T> Decode(std::string_view bytes);

// Like Decode, but stores the value in `target`. After an error, `target` is unchanged. Unlike in
// Go's labgob, no part of the old value survives.
//
// Warns if `target` was not equal to a new T{}, and names the field. Code that uses a reply object
// twice may take its old content for an answer.
template <class T>
absl::Status DecodeInto(std::string_view bytes, T& target);

// Returns encoded bytes as readable text, without knowledge of the type:
//   RequestVoteArgs{term: 3, candidate_id: 1, last_log_index: 7, last_log_term: 2}
// Strings are quoted and escaped. Long strings and containers are cut to a share of `max_chars` and
// show their length: `[1, 2, 3, ... 997 more]`, `"abc..." (5000 bytes)`. The text has at most
// `max_chars` characters, and ends with `...` if it was cut. Errors as in Decode.
absl::StatusOr<std::string> Describe(std::string_view bytes, size_t max_chars = 400);

// One field of an encoded struct.
struct DescribedField {
  std::string name;        // empty if the bytes hold no struct
  std::string text = {};   // as Describe shows the value, but without the names of structs
  std::string brief = {};  // the same with only the sizes of containers, and with long strings cut
  // The values that `text` shows, at any depth. The strings are whole, and not escaped.
  std::vector<std::string> integers = {};
  std::vector<std::string> strings = {};
};
// Each field gets about `max_chars`. Returns no field for bytes that are not from Encode.
std::vector<DescribedField> DescribeFields(std::string_view bytes, size_t max_chars);

// The fields that T and the structs in the bytes do not share, at any depth: `entries.term`.
struct FieldChanges {
  std::vector<std::string> missing;  // only T has them
  std::vector<std::string> added;    // only the bytes have them
  // The type's description at the start of the bytes. Equal descriptions have equal changes.
  std::string_view description;
};
// Compares only the type descriptions, not the values. Errors as in Decode.
template <class T>
absl::StatusOr<FieldChanges> CompareFields(std::string_view bytes);

// Sets the function that receives each warning, a text without a newline. Without a handler (the
// default, or nullptr), each different warning is printed once to stderr.
void SetWarningHandler(std::function<void(std::string_view)> handler);

// The number of warnings since the program started, printed or not.
int64_t warning_count();

}  // namespace labgob

#include "labgob/labgob_inline.h"  // IWYU pragma: export

#endif  // RAFTLAB_LABGOB_LABGOB_H_
