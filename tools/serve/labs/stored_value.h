// Part of Raftlab, under the MIT License (see LICENSE).
//
// The form in which the service of lab 3 or 4 keeps the value of a Redis client.
//
// A clerk knows less than Redis must answer. For Get, a missing key is an empty value, and Append
// returns nothing. So a stored value is a plain text, followed by records. Each record has an id. A
// command appends its record, reads the value, and sees what has happened before that record.
//
// A SET stores its text as it is, unless that would be ambiguous. It also removes all records.

#ifndef RAFTLAB_SERVE_LABS_STORED_VALUE_H_
#define RAFTLAB_SERVE_LABS_STORED_VALUE_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace serve {

// For Put.
std::string StoredText(const std::string& text);
// For Append: makes the text longer, and creates a missing key.
std::string TextRecord(uint64_t id, std::string_view text);
// For Append: announces a DEL, and changes nothing. A claim to a missing key does not count.
std::string ClaimRecord(uint64_t id);

struct StoredValue {
  std::optional<std::string> text;  // nothing: the key is missing
  std::optional<uint64_t> first_claim;
  // About the record with the reader's own id:
  bool has_own = false;
  std::optional<size_t> length_at_own;  // just after it; nothing: the key was missing
};

// Takes any bytes. Those that are no record count as text.
StoredValue ReadStored(std::string_view stored, std::optional<uint64_t> own_id = std::nullopt);

}  // namespace serve

#endif  // RAFTLAB_SERVE_LABS_STORED_VALUE_H_
