// Part of Raftlab, under the MIT License (see LICENSE).
//
// Described structs as JSON, and back: the form of every file and line that programs of this
// project write for each other. A struct needs BOOST_DESCRIBE_STRUCT, as for labgob.h, and its
// fields are the keys.
//
// Reading is strict. A missing key, an unknown key and a value of another type are errors that name
// the place: "stages[1].percent is no number". A string that is not UTF-8 becomes
// {"base64": "..."}, so that no byte is lost.

#ifndef RAFTLAB_LABGOB_JSON_H_
#define RAFTLAB_LABGOB_JSON_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <boost/describe.hpp>
#include <boost/mp11.hpp>
#include <boost/pfr.hpp>
#include <nlohmann/json.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "labgob/enum_names.h"

namespace labgob {

namespace json_internal {

// Keeps the order of the fields.
using Written = nlohmann::ordered_json;
using Parsed = nlohmann::json;

template <typename T>
using Members = boost::describe::describe_members<T, boost::describe::mod_public>;

template <typename T>
constexpr void CheckDescription() {
  static_assert(boost::mp11::mp_size<Members<T>>::value == boost::pfr::tuple_size_v<T>,
                "labgob: the description of this struct misses a field");
}

Written Write(const std::string& bytes);
template <typename T>
Written Write(const T& value);
template <typename T>
Written Write(const std::vector<T>& list) {
  Written json = Written::array();
  for (const T& item : list) json.push_back(Write(item));
  return json;
}

template <typename T>
Written Write(const T& value) {
  if constexpr (std::is_arithmetic_v<T>) {
    return value;
  } else if constexpr (std::is_enum_v<T>) {
    return std::string(EnumNames<T>::names[static_cast<size_t>(value)]);
  } else {
    CheckDescription<T>();
    Written json = Written::object();
    boost::mp11::mp_for_each<Members<T>>(
        [&](auto member) { json[member.name] = Write(value.*member.pointer); });
    return json;
  }
}

// Takes values out of parsed JSON, and keeps the first mistake.
class Reader {
 public:
  template <typename T>
  void Read(Parsed& json, const std::string& place, T* value) {
    if constexpr (std::is_enum_v<T>) {
      ReadEnum(json, place, value);
    } else {
      ReadStruct(json, place, value);
    }
  }
  template <typename T>
  void Read(Parsed& json, const std::string& place, std::vector<T>* list) {
    if (!json.is_array()) return Wrong(place, "is no list");
    for (size_t i = 0; i < json.size() && wrong_.empty(); ++i) {
      Read(json[i], absl::StrCat(place, "[", i, "]"), &list->emplace_back());
    }
  }
  void Read(Parsed& json, const std::string& place, std::string* bytes);
  void Read(Parsed& json, const std::string& place, bool* value);
  void Read(Parsed& json, const std::string& place, int* value);
  void Read(Parsed& json, const std::string& place, int64_t* value);
  void Read(Parsed& json, const std::string& place, uint64_t* value);
  void Read(Parsed& json, const std::string& place, double* value);

  const std::string& wrong() const { return wrong_; }

 private:
  template <typename T>
  void ReadStruct(Parsed& json, const std::string& place, T* value) {
    CheckDescription<T>();
    if (!json.is_object()) return Wrong(place, "is no object");
    const std::string prefix = place.empty() ? "" : place + ".";
    size_t found = 0;
    boost::mp11::mp_for_each<Members<T>>([&](auto member) {
      const auto item = json.find(member.name);
      if (item == json.end()) return Wrong(prefix + member.name, "is missing");
      ++found;
      Read(*item, prefix + member.name, &(value->*member.pointer));
    });
    if (found < json.size()) FindUnknown<T>(json, prefix);
  }

  template <typename T>
  void FindUnknown(const Parsed& json, const std::string& prefix) {
    for (const auto& item : json.items()) {
      const std::string& key = item.key();
      bool known = false;
      boost::mp11::mp_for_each<Members<T>>([&](auto member) { known |= key == member.name; });
      if (!known) Wrong(prefix + key, "is unknown");
    }
  }

  template <typename Enum>
  void ReadEnum(const Parsed& json, const std::string& place, Enum* value) {
    size_t at = 0;
    for (const std::string_view name : EnumNames<Enum>::names) {
      if (json == std::string(name)) {
        *value = static_cast<Enum>(at);
        return;
      }
      ++at;
    }
    Wrong(place, "is none of the known words");
  }

  void Wrong(const std::string& place, std::string_view complaint);

  std::string wrong_;
};

}  // namespace json_internal

// For people: one key a line.
std::string DumpJson(const nlohmann::ordered_json& json);
// For programs: one line, with its end.
std::string DumpLine(const nlohmann::ordered_json& json);

template <typename T>
nlohmann::ordered_json ToJson(const T& value) {
  return json_internal::Write(value);
}

template <typename T>
std::string ToLine(const T& value) {
  return DumpLine(ToJson(value));
}

// InvalidArgument if the JSON is not a T; the message names the place and the mistake.
template <typename T>
absl::StatusOr<T> FromJson(nlohmann::json json) {
  json_internal::Reader reader;
  T value;
  reader.Read(json, "", &value);
  if (!reader.wrong().empty()) return absl::InvalidArgumentError(reader.wrong());
  return value;
}

// JSON that somebody else may have written: errors instead of exceptions, and a limit on nesting.
absl::StatusOr<nlohmann::json> ParseJson(std::string_view text);

// A document names its form under "schema"; ReadDocument refuses another one.
template <typename T>
std::string WriteDocument(std::string_view schema, const T& value) {
  nlohmann::ordered_json json = {{"schema", std::string(schema)}};
  json.update(ToJson(value));
  return DumpJson(json);
}
absl::StatusOr<nlohmann::json> OpenDocument(std::string_view schema, std::string_view text);
template <typename T>
absl::StatusOr<T> ReadDocument(std::string_view schema, std::string_view text) {
  absl::StatusOr<nlohmann::json> json = OpenDocument(schema, text);
  if (!json.ok()) return json.status();
  return FromJson<T>(*std::move(json));
}

bool IsUtf8(std::string_view bytes);

}  // namespace labgob

#endif  // RAFTLAB_LABGOB_JSON_H_
